import { mkdirSync, writeFileSync } from "node:fs";
import { dirname } from "node:path";
import * as CLUSTER_LIMITS from "../../cluster/limits/index.ts";
import type { Testbed } from "./testbed.ts";

// Saves the evidence of a failed `trimast try` run (a fault injection test of a controller): its log, which ends with
// the verdict, and a recording of the cluster's history that `trimast replay` can show.

/** Returns the paths of the files that belong to one failed run. `basePath` has no extension. */
export const evidenceFilePaths = (basePath: string) => ({
  plan: `${basePath}.json`,
  recording: `${basePath}.recording.gz`,
  log: `${basePath}.log`,
});

export function saveLog(testbed: Testbed, basePath: string, verdict: string): void {
  testbed.log.add("verdict", verdict);
  mkdirSync(dirname(basePath), { recursive: true });
  // `FILE_MODE` is 0600, so that only the owner can read the log.
  writeFileSync(evidenceFilePaths(basePath).log, testbed.redact(testbed.log.text), { mode: CLUSTER_LIMITS.FILE_MODE });
}

/** Saves the log of the setup or of a run without faults if it was aborted, for example by Ctrl-C. */
export function saveLogIfAborted(testbed: Testbed): void {
  const { signal, baselineBasePath } = testbed.config;
  if (signal.aborted && baselineBasePath !== undefined) saveLog(testbed, baselineBasePath, "none: the run was stopped");
}

/** Saves the run's log and recording. */
export async function saveEvidence(testbed: Testbed, basePath: string, verdict: string): Promise<void> {
  saveLog(testbed, basePath, verdict);
  await testbed.cluster.record(evidenceFilePaths(basePath).recording);
}
