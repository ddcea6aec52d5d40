import type { ChildProcess } from "node:child_process";
import { appendFileSync, readFileSync, renameSync, writeFileSync } from "node:fs";
import { resolve } from "node:path";
import { createInterface } from "node:readline";
import type { Readable } from "node:stream";
import { nodeOptionsWith } from "../../kit/node-options.ts";
import { launchCommand } from "../../kit/processes.ts";
import { until } from "../../kit/until.ts";
import { violation } from "../../kit/violation.ts";
import { type Kill, phaseOf, type Situation, type Steps } from "./steps.ts";

const PROGRAM = resolve(process.env["TRIMAST_CLI"] ?? "dist/trimast.js");
const PRELOAD = resolve("test/chaos/disks/preload.cjs");
/** Root ignores file modes unless it gives up these capabilities. */
const UNPRIVILEGED = process.getuid?.() === 0 ? ["setpriv", "--bounding-set=-dac_override,-dac_read_search"] : [];
const WAIT_MS_MAX = 45_000;
const POLL_MS = 25;
const LAST_LINES = 8;
const LINE_CHARS_MAX = 400;

/** The product missed a time limit or violated safety. Any other error but a `WaitTimeout` is a failure of the harness. */
export class BrokenPromise extends Error {
  override readonly name = "BrokenPromise";
}

/** Polls often, because a fault must follow closely. A probe that throws ends the wait. */
export const waitFor = (what: string, probe: () => Promise<boolean> | boolean) =>
  until(what, probe, { timeoutMs: WAIT_MS_MAX, everyMs: POLL_MS, endsAtError: true });

/** A process is `killed` at a planned step, is `stopped` by the harness, or has `exited` by itself. */
export type State =
  | { readonly kind: "running"; readonly child: ChildProcess }
  | { readonly kind: "killed" | "stopped" }
  | { readonly kind: "exited"; readonly status: number | string };

export interface SubjectOptions {
  readonly name: string;
  /** Its data directory. The log and the plan are files beside it. */
  readonly directory: string;
  readonly clientPort: number;
  readonly steps: Steps;
  readonly onKill: (kill: string) => void;
}

const children = new Set<ChildProcess>();
process.on("exit", () => {
  for (const child of children) child.kill("SIGKILL");
});

/** A data directory, and the process of `trimast` that works on it, one at a time, under preload.cjs. */
export class Subject {
  readonly name: string;
  readonly directory: string;
  readonly endpoint: string;
  state: State = { kind: "stopped" };
  /** Steps reported since the last plan. */
  readonly reached = new Set<string>();
  /** It has renamed data to `*.damaged-N`. The harness resets this. */
  hasSetAside = false;
  readonly #options: SubjectOptions;
  #situation: Situation | undefined;
  #plans = 0;
  #isStopping = false;

  constructor(options: SubjectOptions) {
    this.#options = options;
    this.name = options.name;
    this.directory = options.directory;
    this.endpoint = `http://127.0.0.1:${options.clientPort}`;
    this.plan(undefined);
  }

  get isRunning(): boolean {
    return this.state.kind === "running";
  }

  /** Steps from now on belong to this situation. Takes effect in a running process too. */
  plan(situation: Situation | undefined, kill?: Kill): void {
    this.#situation = situation;
    this.reached.clear();
    if (kill !== undefined) this.note(`to be killed ${kill.when} one of ${JSON.stringify(kill.occurrences)}`);
    writeFileSync(`${this.directory}.plan.tmp`, JSON.stringify({ number: ++this.#plans, kill }));
    renameSync(`${this.directory}.plan.tmp`, `${this.directory}.plan`);
  }

  /** If `command` is given, all steps of the process are reported under that phase. */
  spawn(args: readonly string[], command?: "restore" | "import"): void {
    const settings = { root: this.directory, planFile: `${this.directory}.plan`, clientPort: this.#options.clientPort, command };
    const inherited = Object.entries(process.env).filter(([name]) => !/^(ETCD|TRIMAST)_(?!VERIFY$)/.test(name));
    const env = {
      ...Object.fromEntries(inherited),
      NODE_OPTIONS: nodeOptionsWith(`--require "${PRELOAD}"`),
      CHAOS_STEPS: JSON.stringify(settings),
    };
    this.note(`trimast ${args[0]} starts`);
    const trimast = [...UNPRIVILEGED, process.execPath, PROGRAM, ...args];
    const child = launchCommand(trimast, { env, logFile: `${this.directory}.log`, stdio: ["ignore", "ignore", "ignore", "pipe"] });
    children.add(child);
    this.state = { kind: "running", child };
    this.#isStopping = false;
    let wasKilled = false;
    createInterface({ input: child.stdio[3] as Readable }).on("line", (line) => {
      wasKilled = this.#onReport(line) || wasKilled;
    });
    child.on("close", (code, signal) => {
      children.delete(child);
      const status = code ?? String(signal);
      this.state = wasKilled ? { kind: "killed" } : this.#isStopping ? { kind: "stopped" } : { kind: "exited", status };
      this.note(`${this.state.kind} (${status})`);
    });
  }

  /** Returns true for the report of a kill. */
  #onReport(line: string): boolean {
    const [, what, occurrence, step = ""] = /^(seen|killed) (\d+) (.*)$/.exec(line) ?? [];
    const { steps, onKill } = this.#options;
    if (what === "killed") {
      steps.hit(this.#situation ?? "load", step);
      onKill(step);
      return true;
    }
    this.reached.add(step);
    if (phaseOf(step) === "repair" && step.includes(": rename ")) this.hasSetAside = true;
    // A member without a plan is under load too, and shows the steps that a kill would have cut off.
    steps.seen(this.#situation ?? "load", step, Number(occurrence));
    return false;
  }

  async stop(signal: "SIGTERM" | "SIGKILL"): Promise<void> {
    if (this.state.kind !== "running") return;
    this.note(signal);
    this.#isStopping = true;
    this.state.child.kill(signal);
    await this.ended();
  }

  async ended(): Promise<void> {
    await waitFor(`${this.name} ends`, () => !this.isRunning);
  }

  /** Adds a line of the harness to the process's log. */
  note(text: string): void {
    appendFileSync(`${this.directory}.log`, `== ${new Date().toISOString()} ${text}\n`);
  }

  lastLines(): string {
    const lines = readFileSync(`${this.directory}.log`, "utf8").trimEnd().split("\n").slice(-LAST_LINES);
    return lines.map((line) => `    ${line.slice(0, LINE_CHARS_MAX)}`).join("\n");
  }

  violation(text: string): BrokenPromise {
    return new BrokenPromise(`${violation(`${this.name} ${text}`)}\n${this.lastLines()}`);
  }

  /** A linearizable read succeeds. It uses the JSON gateway, because a gRPC channel backs off while the port is closed. */
  async serves(): Promise<boolean> {
    const request = { method: "POST", body: '{"key":"AA=="}', signal: AbortSignal.timeout(1_000) };
    try {
      const response = await fetch(`${this.endpoint}/v3/kv/range`, request);
      await response.arrayBuffer();
      return response.ok;
    } catch {
      return false;
    }
  }
}
