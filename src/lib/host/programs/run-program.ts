import type { Bytes } from "../../base/index.ts";
import { startProgram } from "./child.ts";
import { ProgramError, type ProgramResult } from "./program-error.ts";

export interface ProgramOptions {
  /** Standard input; none by default. */
  readonly input?: string | Bytes;
  readonly cwd?: string;
  readonly env?: Readonly<Record<string, string | undefined>>;
  /** Default: PROGRAM_MS. The program is killed then. */
  readonly timeoutMs?: number;
  /** The program leaves a process behind that keeps its outputs open: they are read until the program itself ends. */
  readonly leavesProcess?: boolean;
  /** Limit of each of the two outputs. Default: OUTPUT_BYTES_MAX. */
  readonly outputBytesMax?: number;
}
const PROGRAM_MS = 60_000;
const OUTPUT_BYTES_MAX = 1024 * 1024;
const KILLED_CODE = 137;

/** Runs a program to its end. Rejects with ProgramError if it cannot start or exits with another code than 0. */
export async function runProgram(program: string, args: readonly string[], options: ProgramOptions = {}): Promise<ProgramResult> {
  const result = await tryProgram(program, args, options);
  if (result.exitCode === 0) return result;
  const why = result.stderr.trim().split("\n").at(-1) ?? "";
  throw new ProgramError(`${program} ${args[0] ?? ""}: ${why === "" ? `exit code ${result.exitCode}` : why}`, result);
}

/** As `runProgram`, but every exit code is a result. */
export async function tryProgram(program: string, args: readonly string[], options: ProgramOptions = {}): Promise<ProgramResult> {
  const { input, cwd, env, timeoutMs = PROGRAM_MS, outputBytesMax = OUTPUT_BYTES_MAX } = options;
  const child = await startProgram(program, args, {
    ...(cwd === undefined ? {} : { cwd }),
    ...(env === undefined ? {} : { env }),
    stdio: "pipe",
    timeout: timeoutMs,
    killSignal: "SIGKILL",
  });
  const stdout = collect(child.stdout, outputBytesMax);
  const stderr = collect(child.stderr, outputBytesMax);
  // A program may end without reading its input.
  child.stdin.on("error", () => {});
  child.stdin.end(input);
  return new Promise((resolve) => {
    child.on(options.leavesProcess === true ? "exit" : "close", (code: number | null) => {
      resolve({ exitCode: code ?? KILLED_CODE, stdout: stdout(), stderr: stderr() });
      child.stdout.destroy();
      child.stderr.destroy();
    });
  });
}

function collect(stream: NodeJS.ReadableStream, bytesMax: number): () => string {
  const parts: Buffer[] = [];
  let bytes = 0;
  stream.on("data", (part: Buffer) => {
    if (bytes < bytesMax) parts.push(part.subarray(0, bytesMax - bytes));
    bytes += part.length;
  });
  return () => Buffer.concat(parts).toString("utf8") + (bytes > bytesMax ? `\n(${bytes - bytesMax} more bytes)` : "");
}
