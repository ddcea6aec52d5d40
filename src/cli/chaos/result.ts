import type { Verdict } from "../../faults/verdict/index.ts";
import type { ChaosReport } from "../../testing/chaos/index.ts";

/** Every form of the report is made from this. */
export interface ChaosResult {
  readonly report: ChaosReport;
  /** `report` joins these, of which each is the record of one cluster. */
  readonly jobs: readonly ChaosReport[];
  readonly verdict: Verdict;
  readonly command: readonly string[];
  readonly exitCode: number;
  /** Returns the command line that plays the fault with this index alone, or the whole run again. */
  replayCommand(fault: number | undefined): string;
}
