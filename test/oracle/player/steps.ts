// Executes the steps of one scenario, and formats each response as it appears in a recording.
import { writeFileSync } from "node:fs";
import type { IncomingHttpHeaders, IncomingMessage } from "node:http";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { lastSeen } from "../../kit/until.ts";
import { formatJson, type Json, parseJson, valueAt } from "./json.ts";
import {
  EVENTS_MS_MAX,
  EVENTS_POLL_MS,
  EVENTS_SURPLUS_MS,
  EVENTS_UNCOUNTED_MS,
  RETRY_MS_MAX,
  RETRY_PAUSE_MS,
  RETRY_PAUSE_MS_MAX,
  RETRY_PAUSE_SHARE,
} from "./limits.ts";
import { EtcdMasks } from "./mask-etcd.ts";
import { maskJson } from "./mask-json.ts";
import { dropDescriptions, maskText } from "./mask-text.ts";
import { answerLines, type Step } from "./scenario.ts";
import { type Headers, hasHeader, onLines, type Server } from "./server.ts";
import { type Target, Workspace } from "./workspace.ts";

type Answers = readonly string[];
interface Watch {
  readonly response: IncomingMessage;
  readonly lines: string[];
  /** False for a response that arrived whole with its headers: recordings do not note its end. */
  readonly isStream: boolean;
}

const KEEP_MANAGED_FIELDS = / keep=managedFields\b/g;
const RAW = / raw$/;
const RESPONSE_HEADERS = [
  "content-type",
  "warning",
  "location",
  "allow",
  "retry-after",
  "vary",
  "www-authenticate",
  "x-content-type-options",
];
const WATCH_HEADERS = ["content-type", "warning"];

/** A step's line without the player's options. */
function commandOf(step: Step): string {
  const text = step.text.replace(KEEP_MANAGED_FIELDS, "");
  return step.kind === "shell" ? text : text.replace(RAW, "");
}
const firstLine = (text: string): string => maskText(text).split("\n")[0] ?? "";
function headLines(status: number | undefined, headers: IncomingHttpHeaders, names: readonly string[]): Answers {
  const present = names.filter((name) => headers[name] !== undefined);
  return [`= ${status}`, ...present.map((name) => `= ${name}: ${maskText(String(headers[name]))}`)];
}

export class StepRunner {
  readonly #server: Server;
  readonly #workspace: Workspace;
  readonly #watches = new Map<string, Watch>();
  #etcdMasks: EtcdMasks | undefined;
  /** The unmasked answer of the last command or request, for captures. */
  #lastAnswer: Json = null;

  constructor(server: Server, target: Target) {
    this.#server = server;
    this.#workspace = new Workspace(target);
  }

  /** Deletes what an earlier run left under the scenario's key prefix, and takes the current revision as R0. */
  async prepareEtcd(prefix: string): Promise<void> {
    await this.#workspace.run(`etcdctl del --prefix ${prefix}`);
    const { stdout } = await this.#workspace.run("etcdctl get trimast-oracle -w json");
    const revision = Number(valueAt(parseJson(stdout), "header.revision") ?? 1);
    this.#workspace.variables.set("R0", String(revision));
    this.#etcdMasks = new EtcdMasks(revision);
  }

  /** Never rejects: an error becomes the step's output, and is compared like any other. */
  async run(step: Step): Promise<Answers> {
    try {
      return await this.#execute(step);
    } catch (error) {
      return [`? ${firstLine(error instanceof Error ? error.message : String(error))}`];
    }
  }

  close(): void {
    for (const { response } of this.#watches.values()) response.destroy();
    this.#workspace.remove();
  }

  async #execute(step: Step): Promise<Answers> {
    const command = commandOf(step);
    const [first = "", second] = command.split(" ");
    const input = this.#workspace.expand(step.input.join("\n"));
    switch (step.kind) {
      case "file":
        writeFileSync(join(this.#workspace.directory, command), `${input}\n`);
        return [];
      case "capture":
        if (second !== undefined) this.#workspace.variables.set(first, String(valueAt(this.#lastAnswer, second) ?? ""));
        return second === undefined ? ["? a capture needs a name and a path"] : [];
      case "shell":
        return this.#shell(step, command, input);
      case "retry":
        return this.#retry(command);
      case "request":
        return this.#request(step, { method: first, path: second ?? "", body: input });
      case "watch":
        return this.#watch(step, { name: first, path: second ?? "" });
      case "events":
        return this.#events(step, first, second === undefined ? undefined : Number(second));
    }
  }

  async #shell(step: Step, command: string, input: string): Promise<Answers> {
    const { stdout, stderr, exit } = await this.#workspace.run(command, input === "" ? "" : `${input}\n`);
    const json = parseJson(stdout);
    this.#lastAnswer = json ?? stdout.trim();
    const text = /\bkubectl explain\b/.test(command) ? dropDescriptions(stdout) : stdout;
    const output = typeof json === "object" && json !== null ? formatJson(this.#maskJson(step, json)) : this.#maskOutput(text);
    return [...answerLines("  ", output), ...answerLines("! ", this.#maskOutput(stderr)), ...(exit === 0 ? [] : [`? ${exit}`])];
  }

  async #retry(command: string): Promise<Answers> {
    const startMs = performance.now();
    for (let pauseMs = RETRY_PAUSE_MS; ; pauseMs = Math.min(2 * pauseMs, RETRY_PAUSE_MS_MAX)) {
      const { stdout, stderr, exit } = await this.#workspace.run(command);
      if (exit === 0) return [];
      const waitedMs = performance.now() - startMs;
      if (waitedMs >= RETRY_MS_MAX) return [`? never: ${firstLine(stderr || stdout)}`];
      await sleep(Math.max(pauseMs, waitedMs * RETRY_PAUSE_SHARE));
    }
  }

  async #request(step: Step, { method, path, body }: Readonly<Record<"method" | "path" | "body", string>>): Promise<Answers> {
    const own = this.#headersOf(step);
    const headers = body === "" || hasHeader(own, "content-type") ? own : { ...own, "Content-Type": "application/json" };
    const response = await this.#server.send({ method, path: this.#workspace.expand(path), headers, body: body || undefined });
    const type = response.headers["content-type"] ?? "";
    const json = type.includes("json") && !RAW.test(step.text) ? parseJson(response.body) : undefined;
    this.#lastAnswer = json ?? response.body;
    const head = headLines(response.status, response.headers, RESPONSE_HEADERS);
    if (/protobuf|cbor/.test(type)) return [...head, ...answerLines("  ", `<${type}>`)];
    return [...head, ...answerLines("  ", json === undefined ? maskText(response.body) : formatJson(this.#maskJson(step, json)))];
  }

  async #watch(step: Step, { name, path }: Readonly<Record<"name" | "path", string>>): Promise<Answers> {
    const response = await this.#server.open({ method: "GET", path: this.#workspace.expand(path), headers: this.#headersOf(step) });
    const lines: string[] = [];
    onLines(response, (line) => lines.push(line));
    this.#watches.get(name)?.response.destroy();
    this.#watches.set(name, { response, lines, isStream: !response.complete });
    return headLines(response.statusCode, response.headers, WATCH_HEADERS);
  }

  async #events(step: Step, name: string, count: number | undefined): Promise<Answers> {
    const watch = this.#watches.get(name);
    if (watch === undefined) throw new Error(`no watch ${name}`);
    const { lines, response } = watch;
    const hasAll = () => lines.length >= (count ?? 0) || response.readableEnded;
    await lastSeen(hasAll, Boolean, { timeoutMs: EVENTS_MS_MAX, everyMs: EVENTS_POLL_MS });
    await sleep(count === undefined ? EVENTS_UNCOUNTED_MS : EVENTS_SURPLUS_MS);
    const events = lines.splice(0).flatMap((line) => answerLines("  ", JSON.stringify(this.#maskJson(step, parseJson(line) ?? line))));
    return watch.isStream && response.readableEnded ? [...events, "? ended"] : events;
  }

  #headersOf(step: Step): Headers {
    const pairs = step.headers.map((line) => {
      const colon = line.indexOf(":");
      return [line.slice(0, colon), this.#workspace.expand(line.slice(colon + 1).trim())] as const;
    });
    return Object.fromEntries(pairs);
  }

  #maskJson(step: Step, value: Json): Json {
    if (this.#etcdMasks !== undefined) return this.#etcdMasks.json(value);
    return maskJson(value, { keepsManagedFields: step.text.search(KEEP_MANAGED_FIELDS) >= 0 });
  }

  #maskOutput(output: string): string {
    const text = output.replaceAll(this.#workspace.directory, "<dir>");
    return this.#etcdMasks === undefined ? maskText(text) : this.#etcdMasks.text(text);
  }
}
