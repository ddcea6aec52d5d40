import { tmpdir } from "node:os";
import { join } from "node:path";
import { DiskError } from "../../lib/host/index.ts";

// `trimast verify` checks the integrity of the store's data, like fsck. Its report is a list of checks. This module has
// their types and constructors.

/**
 * The result of a check, as it appears in the JSON output: "sound" if the check found no problem, "unsound" if it found one,
 * and "unknown" if it was inconclusive.
 */
export type Verdict = "sound" | "unsound" | "unknown";

/** One line of the report. Scripts read these fields, so none may be removed. */
export interface Check {
  /** A member's name, an endpoint, or "cluster". */
  readonly subject: string;
  /**
   * What was checked:
   * - "directory": the member's data directory as a whole.
   * - "record": the record on disk that holds the Raft term and vote (etcd's HardState).
   * - "log": the WAL.
   * - "state": the backend's files, which hold the applied key-value data.
   * - "repair": whether damaged files remain from a repair that has not finished.
   * - "start": a prediction of whether the member's next startup will succeed.
   * - "status": whether a running member responds and belongs to this cluster.
   * - "alarm": etcd alarms, such as NOSPACE.
   * - "data": whether the members have the same key-value data.
   * - "configuration": the cluster's configuration file.
   * - "keys": the private keys and certificates.
   */
  readonly part: "directory" | "record" | "log" | "state" | "repair" | "start" | "status" | "alarm" | "data" | "configuration" | "keys";
  readonly verdict: Verdict;
  readonly detail: string;
  /** Tells the operator what to do about the problem. */
  readonly fix?: string;
}
/** A check that has not been assigned to a subject yet. `checksFor` does that. */
export type Finding = Omit<Check, "subject">;

export const CLUSTER_SUBJECT = "cluster";

export const soundFinding = (part: Check["part"], detail: string): Finding => ({ part, verdict: "sound", detail });
export const unsoundFinding = (part: Check["part"], detail: string, fix?: string): Finding => ({
  part,
  verdict: "unsound",
  detail,
  ...(fix === undefined ? {} : { fix }),
});
export const unknownFinding = (part: Check["part"], detail: string, fix: string): Finding => ({
  part,
  verdict: "unknown",
  detail,
  fix,
});

export const checksFor = (subject: string, ...findings: readonly Finding[]): readonly Check[] =>
  findings.map((finding) => ({ subject, ...finding }));

/** Returns the worst verdict. An empty list of checks does not count as sound. */
export function overallVerdict(checks: readonly Check[]): Verdict {
  if (checks.some((check) => check.verdict === "unsound")) return "unsound";
  return checks.length > 0 && checks.every((check) => check.verdict === "sound") ? "sound" : "unknown";
}

export const errorMessage = (error: unknown): string => (error instanceof Error ? error.message : String(error));

/** An I/O error proves nothing about the data, so the verdict is unknown. */
export const unreadableFinding = (part: Check["part"], error: unknown): Finding =>
  unknownFinding(part, `cannot be read: ${errorMessage(error)}`, `${adviseForIoError(error)}; then verify again`);

/** A stopped member's backend is read through a copy in the temporary directory. */
function adviseForIoError(error: unknown): string {
  const isAboutCopy = error instanceof DiskError && (error.path === tmpdir() || error.path.startsWith(join(tmpdir(), "trimast-copy-")));
  return isAboutCopy
    ? "set TMPDIR to a writable folder with room, such as /dev/shm in a container"
    : "remove the cause, or run as the directory's owner";
}
