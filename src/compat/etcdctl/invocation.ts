import type { Credentials } from "../../store/etcd/api/index.ts";
import { Client } from "./client.ts";
import type { Environment } from "./environment.ts";
import { badArgs, CommandFailure, EXIT, failWith } from "./failure.ts";
import { applyVariables, GLOBAL_FLAGS, variableOf } from "./global-flags.ts";
import { Input } from "./input.ts";
import { REQUEST_BYTES_MAX } from "./limits.ts";
import { Output } from "./print/output.ts";
import { Printer, type Report } from "./print/printer.ts";
import { type ByteString, decodeText, displayText, encodeText } from "./syntax/byte-string.ts";
import type { FlagTable, ParsedLine } from "./syntax/flags.ts";
import { resolveTarget, type Target } from "./target.ts";

export interface Command {
  /** The arguments, as the help shows them. */
  readonly usage?: string;
  readonly summary: string;
  /** A group's flags apply to its subcommands, and can be set by variables. */
  readonly flags?: FlagTable;
  readonly subcommands?: CommandTable;
  /** The command exists in etcdctl, and is refused with this advice. */
  readonly refusal?: string;
  run?(invocation: Invocation): Promise<void>;
}
export type CommandTable = Readonly<Record<string, Command>>;

/** One run of a command. Global flags take effect when it first needs the store, after it has checked its own arguments. */
export class Invocation {
  readonly line: ParsedLine;
  readonly environment: Environment;
  readonly input: Input;
  readonly out: Output;
  readonly #variableFlags: readonly string[];
  readonly #clients: Client[] = [];
  #printer: Printer | undefined;
  #target: Promise<Target> | undefined;
  #user: Credentials | undefined;

  constructor(line: ParsedLine, environment: Environment, groupFlags: FlagTable) {
    this.line = line;
    this.environment = environment;
    this.input = new Input(() => environment.openInput());
    this.out = new Output((bytes) => environment.writeOutput(bytes));
    this.#variableFlags = Object.keys({ ...GLOBAL_FLAGS, ...groupFlags });
  }

  /** Returns the positional arguments, of which there must be one for each name. */
  expectArgs<const Names extends readonly string[]>(...names: Names): { readonly [N in keyof Names]: ByteString } {
    const { args } = this.line;
    if (args.length === names.length) return args as { readonly [N in keyof Names]: ByteString };
    throw badArgs(
      names.length === 0 ? "the command accepts no arguments" : `the command needs exactly these arguments: ${names.join(", ")}`,
    );
  }

  get printer(): Printer {
    this.#printer ??= new Printer(this.out, this.line.string("write-out"), this.line.boolean("hex"));
    return this.#printer;
  }
  show(report: Report): void {
    this.printer.show(report);
  }

  target(): Promise<Target> {
    this.#target ??= this.#configure();
    return this.#target;
  }

  /** Connects to the given endpoints, or else to all of the target's. */
  async connect(chosen?: readonly string[]): Promise<Client> {
    const { line, environment } = this;
    const target = await this.target();
    const endpoints = chosen ?? target.endpoints;
    if (endpoints.length === 0) throw new CommandFailure(EXIT.badConnection, "etcdclient: no available endpoints");
    const requestBytesMax = Number(line.integer("max-request-bytes"));
    const client = new Client(
      { ...target.optionsFor(endpoints), ...(this.#user && { user: this.#user }) },
      {
        token: decodeText(line.string("auth-jwt-token")) || undefined,
        commandTimeoutMs: line.milliseconds("command-timeout"),
        requestBytesMax: requestBytesMax > 0 ? requestBytesMax : REQUEST_BYTES_MAX,
        warn: (message) => environment.complain(`Warning: ${endpoints.join(",")}: ${message}`),
      },
    );
    this.#clients.push(client);
    const dialTimeoutMs = line.milliseconds("dial-timeout");
    await client.logIn(dialTimeoutMs > 0 ? client.timed(dialTimeoutMs) : client.context).catch(failWith(EXIT.badConnection));
    return client;
  }

  async askPassword(prompt: ByteString): Promise<ByteString> {
    // The terminal must stop echoing before the prompt invites typing.
    const hidden = this.environment.readHiddenLine?.();
    this.out.text(prompt);
    this.out.flush();
    const password = hidden === undefined ? (await this.input.readLine()).text.replace(/\r$/, "") : encodeText(await hidden);
    this.out.line();
    return password;
  }

  close(): void {
    for (const client of this.#clients) client.api.close();
    this.out.flush();
  }

  async #configure(): Promise<Target> {
    applyVariables(this.line, this.#variableFlags, this.environment);
    if (this.line.boolean("debug")) this.#printSettings();
    this.#user = await this.#readUser();
    // An unknown format must fail before anything is sent.
    void this.printer;
    return resolveTarget(this.line, this.environment);
  }

  #printSettings(): void {
    for (const [name, { isSecret }] of Object.entries(GLOBAL_FLAGS)) {
      const value = displayText(this.line.string(name));
      this.environment.complain(`${variableOf(name)}=${isSecret && value !== "" ? "..." : value}`);
    }
  }

  /** etcdctl does not log in if the name or the password is empty. */
  async #readUser(): Promise<Credentials | undefined> {
    const [user, flagged] = [this.line.string("user"), this.line.string("password")];
    if (user === "" || this.line.string("auth-jwt-token") !== "") return undefined;
    const [name, password = await this.askPassword("Password: ")] = flagged === "" ? splitPassword(user) : [user, flagged];
    return name === "" || password === "" ? undefined : { name: decodeText(name), password: decodeText(password) };
  }
}

export function splitPassword(user: ByteString): readonly [ByteString, ByteString?] {
  const colon = user.indexOf(":");
  return colon < 0 ? [user] : [user.slice(0, colon), user.slice(colon + 1)];
}
