import { type ChildProcess, spawn } from "node:child_process";
import { once } from "node:events";
import { cpSync, mkdirSync, readFileSync, symlinkSync, writeFileSync } from "node:fs";
import { dirname, join, resolve } from "node:path";
import type { Ended } from "../kit/command-line.ts";

export const ROOT = resolve(import.meta.dirname, "../..");
export const PROGRAM = "node_modules/trimast/dist/trimast.js";
const COMMAND_MS_MAX = 280_000;

type Variables = Readonly<Record<string, string | undefined>>;

/** How commands start: as which user, with which variables, and on which machine. */
export interface Shell {
  /** The command line that starts Node.js. A wrapper must exec it or forward signals to it. */
  readonly node: readonly string[];
  readonly env: Variables;
}

export interface Running {
  readonly ended: Promise<Ended>;
  stop(): Promise<Ended>;
}

/** A user's project directory, in which the tests run commands. */
export class Project {
  readonly directory: string;
  readonly shell: Shell;
  readonly #children = new Set<ChildProcess>();

  constructor(directory: string, shell: Shell) {
    this.directory = directory;
    this.shell = shell;
  }

  /** Copies the build, so that the package's own path has the project's name in it too. */
  install(): void {
    const into = this.path("node_modules/trimast");
    const isCopied = (path: string): boolean => path !== join(ROOT, "dist/program/code");
    for (const name of ["dist", "package.json", "cluster-configs"])
      cpSync(join(ROOT, name), join(into, name), { recursive: true, filter: isCopied });
    symlinkSync(join(ROOT, "node_modules"), join(into, "node_modules"), "junction");
  }

  path(name: string): string {
    return join(this.directory, name);
  }
  read(name: string): string {
    return readFileSync(this.path(name), "utf8");
  }
  write(name: string, content: string | Uint8Array): void {
    mkdirSync(dirname(this.path(name)), { recursive: true });
    writeFileSync(this.path(name), content);
  }

  start(args: readonly string[], env: Variables = {}, timeoutMs = COMMAND_MS_MAX): Running {
    const [program = "", ...before] = this.shell.node;
    const options = { cwd: this.directory, env: { ...this.shell.env, ...env }, timeout: timeoutMs };
    const child = spawn(program, [...before, ...args], { ...options, stdio: ["ignore", "pipe", "pipe"], killSignal: "SIGKILL" });
    this.#children.add(child);
    const output = { stdout: "", stderr: "" };
    for (const name of ["stdout", "stderr"] as const) child[name].setEncoding("utf8").on("data", (text) => (output[name] += text));
    const ended = once(child, "close").then(([code]) => ({ code, ...output }));
    const stop = (): Promise<Ended> => {
      child.kill();
      return ended;
    };
    return { ended, stop };
  }

  /** Returns the output of Node.js with these arguments. Any exit code but 0 is an error. */
  async node(args: readonly string[], env: Variables = {}): Promise<string> {
    const { code, stdout, stderr } = await this.start(args, env).ended;
    if (code !== 0) throw new Error(`${args.join(" ")}: exit code ${code}\n${stdout}\n${stderr}`);
    return stdout + stderr;
  }
  trimast(...args: readonly string[]): Promise<string> {
    return this.node([PROGRAM, ...args]);
  }
  /** Runs a `trimast` command that may fail, and returns its exit code and output. */
  attempt(...args: readonly string[]): Promise<Ended> {
    return this.start([PROGRAM, ...args]).ended;
  }

  /** Ends whatever still runs after a failure. */
  async close(): Promise<void> {
    for (const child of this.#children) child.kill("SIGKILL");
    await this.attempt("reset", "--yes");
  }
}
