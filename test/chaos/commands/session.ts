import { type ChildProcess, spawn } from "node:child_process";
import { mkdtempSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join, resolve } from "node:path";
import type { ClusterFile } from "../../../src/cluster/directory/index.ts";
import { nodeOptionsWith } from "../../kit/node-options.ts";
import { until } from "../../kit/until.ts";
import { type ClusterProcess, listProcesses, MARKER, sendSignal } from "./process-table.ts";

export interface SessionOptions {
  /** The path of trimast.js. */
  readonly program: string;
  readonly masters: number;
  readonly isAttached: boolean;
  readonly imitatesMacOs: boolean;
  readonly favorsResize?: boolean;
}

export interface Interruption {
  readonly signal: "SIGINT" | "SIGKILL";
  readonly afterMs: number;
}
export interface Outcome {
  /** It is null if a signal ended the command, and 0 for a foreground `up` that is ready. */
  readonly code: number | null;
  readonly output: string;
}

/** This is longer than any time limit of the commands. */
const HANG: Interruption = { signal: "SIGKILL", afterMs: 200_000 };
const MACOS_OPTIONS = `--require ${JSON.stringify(resolve("test/chaos/commands/spawn-as-on-macos.cjs"))}`;

export const isForeground = (command: string): boolean => /^up\b/.test(command) && !command.includes("--detach");

/** A user's shell in an empty directory, with the history of what was typed there. */
export class Session {
  readonly directory = mkdtempSync(join(tmpdir(), "trimast-commands-"));
  readonly dataDir = join(this.directory, ".trimast");
  readonly options: SessionOptions;
  readonly history: string[] = [];
  /** The duration of the latest `status`, which tells how fast the machine is now. */
  statusMs = 300;
  readonly #commands = new Set<ChildProcess>();

  constructor(options: SessionOptions) {
    this.options = options;
  }

  get clusterFile(): ClusterFile {
    return JSON.parse(readFileSync(join(this.dataDir, "cluster.json"), "utf8")) as ClusterFile;
  }
  get names(): readonly string[] {
    return this.clusterFile.spec.masters.map(({ name }) => name);
  }
  /** Until a resize has finished, one of the masters may be a learner, have sent its clients away, or have been removed. */
  get isResizing(): boolean {
    return this.clusterFile.resizingTo !== undefined;
  }
  get up(): string {
    return this.options.isAttached ? "up" : "up --detach";
  }
  get processes(): readonly ClusterProcess[] {
    return listProcesses(this.directory);
  }
  get script(): string {
    return [
      `cd "$(mktemp -d)"; export KUBECONFIG=$PWD/config ${MARKER}=$PWD; T="node ${this.options.program}"`,
      ...(this.options.imitatesMacOs ? [`export NODE_OPTIONS='${MACOS_OPTIONS}'`] : []),
      `signal() { for p in $(pgrep -f "$2"); do grep -qzx "${MARKER}=$PWD" /proc/$p/environ && kill -$1 $p; done; }`,
      ...this.history,
    ].join("\n");
  }

  signal(name: string, signal: NodeJS.Signals): void {
    const pattern = { supervisor: "supervisor-process.js", up: "trimast.js up" }[name] ?? `run/${name}.json`;
    this.history.push(`signal ${signal.slice(3)} "${pattern}"`);
    for (const { pid } of this.processes.filter((each) => each.name === name)) sendSignal(pid, signal);
  }

  /** Runs the commands at the same time, and adds them to the history. */
  async type(commands: readonly string[], interruption?: Interruption): Promise<readonly Outcome[]> {
    const outcomes = await Promise.all(commands.map((command) => this.run(command, interruption)));
    const limit = interruption && `timeout --foreground -s ${interruption.signal.slice(3)} ${interruption.afterMs / 1_000} `;
    const lines = commands.map((command, i) => {
      const line = `${(outcomes[i]?.code !== 0 && limit) || ""}$T ${command}`;
      return isForeground(command) ? `(${line} & sleep 5)` : line;
    });
    const codes = outcomes.map(({ code, output }) => /TE\d{4}/.exec(code === 0 ? "" : output)?.[0] ?? code ?? "interrupted");
    this.history.push(`${lines.join(" & ")}${lines.length > 1 ? "; wait" : ""}   # ${codes.join(", ")}`);
    return outcomes;
  }

  run(command: string, { signal, afterMs }: Interruption = HANG): Promise<Outcome> {
    const env = {
      ...Object.fromEntries(Object.entries(process.env).filter(([name]) => !/^(ETCD|TRIMAST)_(?!VERIFY$)/.test(name))),
      ...(this.options.imitatesMacOs && { NODE_OPTIONS: nodeOptionsWith(MACOS_OPTIONS) }),
      [MARKER]: this.directory,
      KUBECONFIG: join(this.directory, "config"),
      NO_COLOR: "1",
    };
    const child = spawn(process.execPath, [this.options.program, ...command.split(" ")], { cwd: this.directory, env });
    this.#commands.add(child.on("exit", () => this.#commands.delete(child)));
    const timer = setTimeout(() => child.kill(signal), afterMs);
    const beganMs = performance.now();
    if (command.startsWith("status"))
      child.on("exit", () => {
        this.statusMs = performance.now() - beganMs;
      });
    let output = "";
    return new Promise<Outcome>((done, reject) => {
      for (const stream of [child.stdout, child.stderr])
        stream.setEncoding("utf8").on("data", (text: string) => {
          output += text;
          if (isForeground(command) && text.includes("hollow nodes joined")) done({ code: 0, output });
        });
      child.on("error", reject).on("close", (code) => done({ code, output }));
    }).finally(() => clearTimeout(timer));
  }

  readonly killAll = (): void => {
    for (const command of this.#commands) command.kill("SIGKILL");
    for (const { pid } of this.processes) sendSignal(pid, "SIGKILL");
  };

  async close({ keepsFiles }: { readonly keepsFiles: boolean }): Promise<void> {
    await until("all processes have ended", () => {
      this.killAll();
      return this.processes.length === 0;
    });
    if (!keepsFiles) rmSync(this.directory, { recursive: true, force: true, maxRetries: 3 });
  }
}
