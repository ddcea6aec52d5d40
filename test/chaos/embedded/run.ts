// An embedded store in processes of its own: one on disk that is filled, emptied and killed, and one in memory with a small heap.
import { execFile, spawn } from "node:child_process";
import { once } from "node:events";
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join, resolve } from "node:path";
import { createInterface } from "node:readline";
import { promisify } from "node:util";
import { type Random, seededRandom } from "../../../src/lib/base/index.ts";

const LIFE_MS_MAX = 120_000;
const KILL_DELAY_MS_MAX = 40;
const HEAP_MB = 128;

export interface QuotaReport {
  accepted: number;
  refused: number;
  killed: number;
  closed: number;
}

/** Kills the program shortly after the start of a random step, unless it has closed its store by then. */
async function playLife(directory: string, random: Random, report: QuotaReport): Promise<void> {
  const args = [resolve("test/chaos/embedded/quota-program.ts"), directory, String(random.uint32())];
  const child = spawn(process.execPath, args, { stdio: ["ignore", "pipe", "pipe"], timeout: LIFE_MS_MAX });
  const errorOutput = child.stderr.toArray();
  const delayMs = random.below(KILL_DELAY_MS_MAX);
  let stepsLeft = 1 + random.below(6);
  createInterface(child.stdout).on("line", (line) => {
    if (line === "accepted" || line === "refused") report[line]++;
    else if (--stepsLeft === 0) setTimeout(() => child.kill("SIGKILL"), delayMs);
  });
  const [code, signal] = await once(child, "close");
  const errorText = Buffer.concat(await errorOutput).toString();
  if ((code !== 0 && signal !== "SIGKILL") || errorText.includes("AssertionError"))
    throw new Error(`the program ended with ${code ?? signal}: ${errorText}`);
  report[code === 0 ? "closed" : "killed"]++;
}

/** Rejects if the store refuses a write that fits, or accepts one that does not. */
export async function runQuotaRounds({ seed, rounds }: { readonly seed: number; readonly rounds: number }): Promise<QuotaReport> {
  const directory = mkdtempSync(join(tmpdir(), "trimast-embedded-"));
  const random = seededRandom(seed);
  const report = { accepted: 0, refused: 0, killed: 0, closed: 0 };
  try {
    for (let round = 0; round < rounds; round++) await playLife(directory, random, report);
  } finally {
    rmSync(directory, { recursive: true, force: true });
  }
  return report;
}

export interface MemoryReport {
  /** The heap and the buffers after a garbage collection, beyond those of an empty store, at even steps of the run. */
  readonly heldBytes: readonly number[];
  /** What the quota counts at the end. */
  readonly countedBytes: number;
  readonly quotaBytes: number;
}

/** Rejects if a write fails, or if the process runs out of heap. */
export async function runInSmallHeap(workload: "counter" | "transactions" | "lasting keys" | "new keys", count: number) {
  const program = resolve("test/chaos/embedded/memory-program.ts");
  const args = ["--expose-gc", `--max-old-space-size=${HEAP_MB}`, program, workload, String(count)];
  const { stdout } = await promisify(execFile)(process.execPath, args);
  return JSON.parse(stdout) as MemoryReport;
}
