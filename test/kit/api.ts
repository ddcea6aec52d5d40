import { execFile } from "node:child_process";
import { mkdtempSync, readFileSync, rmSync } from "node:fs";
import { Agent, request } from "node:https";
import { tmpdir } from "node:os";
import { join, resolve } from "node:path";
import { createSecureContext, type SecureContext } from "node:tls";
import { promisify } from "node:util";
import { parse } from "yaml";
import { outputOf } from "./commands.ts";
import { lastSeen } from "./until.ts";

/** TRIMAST_CLI: another build of the same. */
export const PROGRAM = process.env["TRIMAST_CLI"] ?? resolve(import.meta.dirname, "../../dist/trimast.js");
const FIRST_BYTES_MS_MAX = 60_000;
const KUBECTL_MS_MAX = 120_000;
const COMMAND_MS_MAX = 600_000;
const LEADERLESS_MS_MAX = 30_000;
/** Between two attempts of what was told to come back later. */
const AGAIN_MS = 100;
const exec = promisify(execFile);

export interface Answer {
  readonly code: number;
  readonly headers: Readonly<Record<string, string | string[] | undefined>>;
  readonly text: string;
  /** The body as JSON. */
  json(): Readonly<Record<string, unknown>>;
}
interface Access {
  readonly server: string;
  readonly ca: Buffer;
  readonly cert: Buffer;
  readonly key: Buffer;
}

/** Real masters that serve the API, started as a user starts them, on free ports and in a directory of their own. */
export class TestApi {
  readonly directory: string;
  readonly kubeconfig: string;
  readonly #access: Access;
  /** Made once: it takes a client longer than a handshake. */
  readonly #credentials: { readonly secureContext: SecureContext };
  #agent: Agent | false = false;

  private constructor(directory: string, access: Access) {
    this.directory = directory;
    this.kubeconfig = join(directory, "kubeconfig");
    this.#access = access;
    const { ca, cert, key } = access;
    this.#credentials = { secureContext: createSecureContext({ ca, cert, key }) };
  }

  /** `loops`: scheduler and controllers too; `nodes`: hollow ones; `up`: further flags. */
  static async start(
    masters: 1 | 3,
    more: { readonly loops?: boolean; readonly nodes?: number; readonly up?: readonly string[] } = {},
  ): Promise<TestApi> {
    const directory = mkdtempSync(join(tmpdir(), "trimast-api-"));
    const roles = more.loops ? "store,apiserver,scheduler,controllers" : "store,apiserver";
    const place = ["--ports", "auto", "--data-dir", directory, "--detach"];
    const args = ["up", "--masters", String(masters), "--roles", roles, "--nodes", String(more.nodes ?? 0), ...place, ...(more.up ?? [])];
    try {
      await exec(process.execPath, [PROGRAM, ...args]);
    } catch (error) {
      rmSync(directory, { recursive: true, force: true });
      throw error;
    }
    return new TestApi(directory, accessOf(join(directory, "kubeconfig")));
  }

  /** A cluster that somebody else started; with an older kubeconfig than its own, where one is named. */
  static of(directory: string, kubeconfig = join(directory, "kubeconfig")): TestApi {
    return new TestApi(directory, accessOf(kubeconfig));
  }

  /** Each master's own address, without the common one before it. */
  get servers(): readonly string[] {
    return this.#masters.map((m) => m.apiUrl);
  }
  /** Where each master's store answers, with its metrics. */
  get stores(): readonly string[] {
    return this.#masters.flatMap((m) => m.clientUrls.slice(0, 1));
  }
  get #masters(): readonly { readonly apiUrl: string; readonly clientUrls: readonly string[] }[] {
    return JSON.parse(readFileSync(join(this.directory, "cluster.json"), "utf8")).spec.masters;
  }

  /** Where the administrator asks, and what is shown there. */
  get access(): Access {
    return this.#access;
  }

  /** A verb of the command line about this cluster. */
  async trimast(...args: readonly string[]): Promise<string> {
    return outputOf({ program: PROGRAM, args: [...args, "--data-dir", this.directory], timeoutMs: COMMAND_MS_MAX });
  }
  /** Whoever leads: an election may be on when it is asked for. */
  async killLeader(): Promise<void> {
    await this.trimast("wait", "--for=leader", "--timeout", "60s");
    await this.trimast("kill", "leader");
  }
  async kubectl(...args: readonly string[]): Promise<string> {
    return (await exec("kubectl", [...args], { env: { ...process.env, KUBECONFIG: this.kubeconfig }, timeout: KUBECTL_MS_MAX })).stdout;
  }

  /** One request as the administrator, on a connection of its own. While the store elects, it is made again, as clients do that are told to. */
  request(method: string, path: string, body?: unknown, headers: Readonly<Record<string, string>> = {}): Promise<Answer> {
    // After 500 the write may be stored. Tests have no other writer, so a second one sets the same values, or is refused with 404 or 409.
    const addsUp = () => JSON.stringify(body ?? {}).includes('"generateName"') || Array.isArray(body);
    const isRepeatable = ({ code, text }: Answer) =>
      text.includes("the store has no quorum or no leader at the moment") && (code === 503 || (code === 500 && !addsUp()));
    const ask = () => this.requestAt(this.#access.server, method, path, body, headers);
    return lastSeen(ask, (answer) => !isRepeatable(answer), { timeoutMs: LEADERLESS_MS_MAX, everyMs: AGAIN_MS });
  }
  /** Requests share connections from now on, for a test that makes thousands: each would shake hands otherwise. Masters must stay up then. */
  keepConnections(): void {
    this.#agent = new Agent({ keepAlive: true });
  }
  /** One request to one master. */
  requestAt(server: string, method: string, path: string, body: unknown, headers: Readonly<Record<string, string>>): Promise<Answer> {
    const text = body === undefined ? undefined : typeof body === "string" ? body : JSON.stringify(body);
    const sent = { ...(text === undefined ? {} : { "content-type": "application/json" }), ...headers };
    return new Promise((done, fail) => {
      const req = request(`${server}${path}`, { method, ...this.#credentials, agent: this.#agent, headers: sent }, (res) => {
        const chunks: Buffer[] = [];
        res.on("data", (c: Buffer) => chunks.push(c));
        res.on("error", fail);
        res.on("end", () => {
          const got = Buffer.concat(chunks).toString("utf8");
          done({ code: res.statusCode ?? 0, headers: res.headers, text: got, json: () => JSON.parse(got) });
        });
      });
      req.on("error", fail);
      req.end(text);
    });
  }

  /** How an answer begins that may never end: its head and its first bytes; none of them when none come in a while. */
  begin(path: string, headers: Readonly<Record<string, string>> = {}): Promise<Omit<Answer, "json">> {
    const { server } = this.#access;
    return new Promise((done, fail) => {
      const req = request(`${server}${path}`, { ...this.#credentials, agent: false, headers }, (res) => {
        const answer = (text: string): void => {
          done({ code: res.statusCode ?? 0, headers: res.headers, text });
          req.destroy();
        };
        res.once("data", (first: Buffer) => answer(first.toString("utf8")));
        res.once("end", () => answer(""));
        req.setTimeout(FIRST_BYTES_MS_MAX, () => answer(""));
      });
      req.on("error", fail);
      req.end();
    });
  }

  /** Lines of a stream as they come, until `close`; without `line` they are only read. */
  watch(
    path: string,
    line?: (event: { readonly type: string; readonly object: { readonly metadata: Record<string, string> } }) => void,
  ): { close(): void; readonly ended: Promise<void> } {
    const { server } = this.#access;
    let rest = "";
    let over: () => void = () => {};
    const ended = new Promise<void>((done) => {
      over = done;
    });
    const req = request(`${server}${path}`, { ...this.#credentials, agent: false }, (res) => {
      res.on("close", over);
      // A refusal is no event.
      if (res.statusCode !== 200 || line === undefined) return void res.resume();
      res.setEncoding("utf8");
      res.on("data", (chunk: string) => {
        const lines = (rest + chunk).split("\n");
        rest = lines.pop() ?? "";
        for (const one of lines) line(JSON.parse(one));
      });
    });
    req.on("error", over);
    req.end();
    return { close: () => req.destroy(), ended };
  }

  async stop(): Promise<void> {
    if (this.#agent !== false) this.#agent.destroy();
    await this.trimast("down").catch(() => {});
    // A master that was just killed may have been writing.
    rmSync(this.directory, { recursive: true, force: true, maxRetries: 10, retryDelay: 100 });
  }
}

function accessOf(file: string): Access {
  const config = parse(readFileSync(file, "utf8"));
  const [cluster] = config.clusters;
  const [user] = config.users;
  const bytes = (text: string): Buffer => Buffer.from(text, "base64");
  return {
    server: cluster.cluster.server,
    ca: bytes(cluster.cluster["certificate-authority-data"]),
    cert: bytes(user.user["client-certificate-data"]),
    key: bytes(user.user["client-key-data"]),
  };
}
