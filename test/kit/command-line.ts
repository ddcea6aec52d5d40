import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join, resolve } from "node:path";
import { type ClusterFile, isAlive } from "../../src/cluster/directory/index.ts";
import type { ProcessRef } from "../../src/lib/host/process/index.ts";
import { type Ended, runCommand } from "./commands.ts";
import { longRunChecks } from "./long-run-checks.ts";

/** TRIMAST_CLI: another build of the same. */
const PROGRAM = resolve(process.env["TRIMAST_CLI"] ?? resolve(import.meta.dirname, "../../dist/trimast.js"));
/** A command that does not end is a result too: it is killed then, and has no exit code. */
const COMMAND_MS_MAX = 200_000;

export type { Ended };
export interface RunOptions {
  readonly env?: Readonly<Record<string, string>>;
  /** Below the workshop's directory. */
  readonly cwd?: string;
  readonly timeoutMs?: number;
}

/** A directory in which commands are typed as a user types them. Whatever they leave running is ended with it. */
export class Workshop {
  readonly directory = mkdtempSync(join(tmpdir(), "trimast-cli-"));
  readonly #dataDirs = new Set<string>();

  path(...parts: readonly string[]): string {
    return join(this.directory, ...parts);
  }
  write(path: string, text: string): void {
    mkdirSync(dirname(this.path(path)), { recursive: true });
    writeFileSync(this.path(path), text);
  }
  read(path: string): string {
    return readFileSync(this.path(path), "utf8");
  }
  clusterFile(dataDir: string): ClusterFile {
    return JSON.parse(this.read(join(dataDir, "cluster.json"))) as ClusterFile;
  }

  run(args: readonly string[], options: RunOptions = {}): Promise<Ended> {
    const cwd = this.path(options.cwd ?? "");
    const named = args[args.indexOf("--data-dir") + 1];
    if (args.includes("--data-dir") && named !== undefined) this.#dataDirs.add(resolve(cwd, named));
    const inherited = Object.entries(process.env).filter(([k]) => !/^(ETCD|TRIMAST)_/.test(k));
    const env = { ...Object.fromEntries(inherited), ...longRunChecks(), NO_COLOR: "1", ...options.env };
    const { timeoutMs = COMMAND_MS_MAX } = options;
    return runCommand({ program: PROGRAM, args, env, cwd, timeoutMs, needsOwnProcess: options.env !== undefined });
  }
  /** What it prints; anything but success is an error with its words. */
  async done(...args: readonly string[]): Promise<string> {
    const { code, stdout, stderr } = await this.run(args);
    if (code !== 0) throw new Error(`trimast ${args.join(" ")}: exit code ${code}\n${stdout}\n${stderr}`);
    return stdout;
  }

  async close(): Promise<void> {
    for (const dataDir of this.#dataDirs) {
      const left = this.#processesIn(dataDir);
      // Many tests are about commands that start nothing.
      if (left.some((ref) => isAlive(ref))) await this.run(["down", "--data-dir", dataDir]);
      for (const ref of left) if (isAlive(ref)) process.kill(ref.pid, "SIGKILL");
    }
    rmSync(this.directory, { recursive: true, force: true });
  }
  #processesIn(dataDir: string): readonly ProcessRef[] {
    try {
      const file = JSON.parse(readFileSync(join(dataDir, "cluster.json"), "utf8")) as ClusterFile;
      return [...file.masters, ...(file.nodes ?? []), ...[file.supervisor, file.detachedSupervisor].flatMap((one) => one ?? [])];
    } catch {
      return [];
    }
  }
}
