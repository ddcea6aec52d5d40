import { execFile } from "node:child_process";
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { promisify } from "node:util";
import type { Bytes } from "../../src/lib/base/index.ts";

export interface Shape {
  readonly connections: number;
  readonly streams: number;
}
export const SHAPES = [
  { connections: 100, streams: 10 },
  { connections: 10, streams: 10 },
  { connections: 1, streams: 1 },
] as const satisfies readonly Shape[];
export const nameOf = (s: Shape): string => `${s.connections} x ${s.streams}`;

export interface LoadResult {
  readonly perSecond: number;
  readonly meanMs: number;
  readonly succeeded: number;
  readonly failed: number;
  /** Of each request, where that was asked for. */
  readonly timesMs?: readonly number[];
}

/** A request as it travels in gRPC: one byte "not compressed", four of length, the message. */
export function frameOf(message: Bytes): Buffer {
  const head = Buffer.alloc(5);
  head.writeUInt32BE(message.length, 1);
  return Buffer.concat([head, message]);
}

interface Load {
  readonly url: string;
  /** Posted; nothing: it is a GET. */
  readonly body?: Bytes;
  readonly headers: readonly string[];
  readonly shape: Shape;
  readonly seconds: number;
  /** Instead of the time: h2load only opens connections anew, where a server closes them, until it has made so many. */
  readonly requests?: number;
  /** HTTP/1.1 instead of HTTP/2. */
  readonly isHttp1?: boolean;
  readonly wantsTimes?: boolean;
  /** The command that h2load runs under, with its arguments. */
  readonly within?: readonly [string, ...string[]];
}

/** h2load waits for good when its time is over before all its connections stand: it is given more then. */
const TRIES = 5;

/** One request over and over. */
export async function loadHttp(load: Load): Promise<LoadResult> {
  for (let attempt = 1; ; attempt++) {
    try {
      return await loadOnce({ ...load, seconds: load.seconds * 2 ** (attempt - 1) });
    } catch (error) {
      const hung = (error as { killed?: boolean }).killed === true;
      if (!hung || attempt === TRIES) throw error;
    }
  }
}

async function loadOnce(load: Load): Promise<LoadResult> {
  const folder = mkdtempSync(join(tmpdir(), "trimast-payload-"));
  try {
    const payload = join(folder, "body");
    const log = join(folder, "log");
    if (load.body) writeFileSync(payload, load.body);
    const { connections, streams } = load.shape;
    const [program, ...before] = [...(load.within ?? []), "h2load"];
    const { stdout } = await promisify(execFile)(
      program ?? "h2load",
      [
        ...before,
        ...(load.isHttp1 ? ["--h1"] : []),
        ...(load.wantsTimes ? [`--log-file=${log}`] : []),
        ...["-c", `${connections}`, "-m", `${streams}`, "-t", "1"],
        ...(load.requests === undefined ? ["-D", `${Math.round(load.seconds * 1_000)}ms`] : ["-n", `${load.requests}`]),
        ...[...(load.body ? ["-d", payload] : []), ...load.headers.flatMap((h) => ["-H", h]), load.url],
      ],
      { maxBuffer: 16 * 1024 * 1024, timeout: (load.seconds + 10) * 1_000 },
    );
    return load.wantsTimes ? { ...parse(stdout), timesMs: timesIn(readFileSync(log, "utf8")) } : parse(stdout);
  } finally {
    rmSync(folder, { recursive: true, force: true });
  }
}

/** A line of h2load's log: start, status, microseconds. */
const timesIn = (log: string): readonly number[] =>
  log
    .trim()
    .split("\n")
    .map((line) => Number(line.split("\t")[2]) / 1_000);

export function parse(text: string): LoadResult {
  const number = (pattern: RegExp): number => Number(pattern.exec(text)?.[1] ?? Number.NaN);
  const mean = /time for request:\s+\S+\s+\S+\s+([\d.]+)(us|ms|s)\b/.exec(text);
  return {
    perSecond: number(/finished in .*?, ([\d.]+) req\/s/),
    meanMs: Number(mean?.[1] ?? Number.NaN) * (mean?.[2] === "us" ? 0.001 : mean?.[2] === "s" ? 1_000 : 1),
    succeeded: number(/(\d+) succeeded/),
    failed: number(/(\d+) failed/),
  };
}
