import { toFlagName } from "../../faults/chaos/index.js";
import type { ChaosReport } from "../../testing/chaos/index.js";
import type { ReportedFinding } from "./findings.js";

/** Every form of the report is made from this. */
export interface ChaosResult {
  readonly report: ChaosReport;
  readonly findings: readonly ReportedFinding[];
  readonly command: readonly string[];
  readonly exitCode: number;
  /** Returns the command line that plays the fault with this index alone, or the whole run again. */
  replayCommand(fault: number | undefined): string;
}

/** Returns the index of the fault during or after which the user's check failed. */
export function findFailedCheck({ application, faults }: ChaosReport): number | undefined {
  const end = application?.end;
  const index = faults.findLastIndex(({ name }) => end?.kind === "failed" && toFlagName(name) === end.fault);
  return index < 0 ? undefined : index;
}
