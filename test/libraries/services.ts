// Runs clients as the services of one `trimast run --chaos`. Each prints its record into a file, which the load and the checks read.
import { execFile } from "node:child_process";
import { mkdirSync, mkdtempSync, openSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join, resolve } from "node:path";
import { createInterface } from "node:readline";
import type { Readable } from "node:stream";
import type { ChaosJson } from "../../src/cli/chaos/json.ts";
import { PROGRAM } from "../kit/api.ts";

const OUTPUT_BYTES_MAX = 256 * 1024 * 1024;
/** Many clients start at once, and the backoff of client-go alone can take a minute. */
const PATIENCE = "180s";
/** The hooks, the services and the load of a job begin with this. Their files are in the job's own folder. */
export const IN_JOB_FOLDER = 'export RECORDS="$PLAY_FOLDER/job-$TRIMAST_JOB"; mkdir -p "$RECORDS"; touch "$RECORDS/env"; . "$RECORDS/env";';
/** The addresses of a service's own ports at the relay, as words of the shell. */
export const ENDPOINTS = { store: "$ETCD_ENDPOINTS", api: `$(sed -n 's/.*server: "\\{0,1\\}\\([^" ]*\\).*/\\1/p' "$KUBECONFIG")` } as const;

export const toShell = (words: readonly string[]): string => words.map((word) => `'${word.replaceAll("'", "'\\''")}'`).join(" ");
export const toNodeCommand = (file: string, ...args: readonly string[]): readonly string[] => [process.execPath, resolve(file), ...args];

/** A client ends when its input closes, and a service has none. So it reads a named pipe that it holds open itself. */
export function toServiceFlags(name: string, commandLine: string): readonly string[] {
  const [input, record, log] = ["input", "record", "log"].map((ending) => `"$RECORDS/${name}.${ending}"`);
  return ["--service", `${name}=${IN_JOB_FOLDER} [ -p ${input} ] || mkfifo ${input}; exec ${commandLine} <>${input} >>${record} 2>>${log}`];
}

/** The load starts only once `--ready` has passed, and the clients need the load. So the first call of this hook always passes. */
export const toReadyFlags = (commandLine: string): readonly string[] => [
  "--ready",
  `${IN_JOB_FOLDER} mkdir "$RECORDS/load-may-start" 2>/dev/null || ${commandLine}`,
];

/** Calls the function with a new folder, which is removed afterwards unless it is inside `keptIn`. */
export async function withFolder<T>(keptIn: string | undefined, name: string, use: (folder: string) => Promise<T>): Promise<T> {
  if (keptIn !== undefined) mkdirSync(keptIn, { recursive: true });
  const folder = mkdtempSync(join(resolve(keptIn ?? tmpdir()), `${name}-`));
  try {
    return await use(folder);
  } finally {
    if (keptIn === undefined) rmSync(folder, { recursive: true });
  }
}

export interface Ran {
  /** The text that `run --chaos` printed. */
  readonly report: string;
  readonly json: ChaosJson;
}

interface RunOptions {
  readonly folder: string;
  readonly signal: AbortSignal;
  readonly progress?: ((line: string) => void) | undefined;
}

/** Runs `trimast run` with these arguments, and saves both of its reports in the folder. */
export async function runInFolder(args: readonly string[], { folder, signal, progress }: RunOptions): Promise<Ran> {
  const env = { ...process.env, NO_COLOR: "1", PLAY_FOLDER: folder, NODE_COMPILE_CACHE: join(folder, "compiled") };
  const run = [PROGRAM, "run", "--no-recording", "-o", "json", "--patience", PATIENCE, ...args];
  const [stdout, report] = await new Promise<readonly [string, string]>((onEnd) => {
    const child = execFile(process.execPath, run, { env, maxBuffer: OUTPUT_BYTES_MAX, signal }, (_, ...texts) => onEnd(texts));
    createInterface(child.stderr as Readable).on("line", (line) => /^ +chaos[:,]/.test(line) && progress?.(line.trim()));
  });
  writeFileSync(join(folder, "report.txt"), report);
  writeFileSync(join(folder, "report.json"), stdout);
  if (stdout === "") throw new Error(`the run gave no report:\n${report}`);
  return { report, json: JSON.parse(stdout) as ChaosJson };
}

/** Returns the path of a file in the folder of this process's job. */
export const inJobFolder = (name: string): string => join(process.env["RECORDS"] as string, name);

/** Returns a function that gives the whole lines which the service has added to its record since the last call. */
export function followRecord(name: string): () => readonly string[] {
  // A descriptor keeps its position, so each read goes on where the last one ended.
  const file = openSync(inJobFolder(`${name}.record`), "a+");
  let rest = "";
  return () => {
    const lines = (rest + readFileSync(file, "utf8")).split("\n");
    rest = lines.pop() ?? "";
    return lines;
  };
}
