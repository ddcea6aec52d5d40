// Plays the long faults on each library, as it is commonly used and with the settings that the manual says it needs.
import { type PlayOptions, playUntilAllMet, type Result } from "./bugs/play.ts";
import { formatResults, listFalseFailures, listProblems } from "./bugs/verdicts.ts";
import { installClient } from "./install.ts";
import type { Subject } from "./subjects.ts";

/** A plain client that is deaf after a compaction meets no further fault, so compaction has a run of its own. */
export const LONG_RUNS = {
  plain: { isHardened: false, faults: "long-kill,long-pause,long-cut,majority-down,all-down,watch-drop,overload" },
  compaction: { isHardened: false, faults: "compaction" },
  hardened: { isHardened: true, faults: "all" },
} as const;

function listDisagreements(result: Result): readonly string[] {
  const { name, harms, hasCaughtUp, failures, notJudged, warnings } = result;
  const isUnreported = (harms.includes("skipped") || !hasCaughtUp) && failures.length + notJudged.length + warnings.length === 0;
  return isUnreported ? [`${name} is not reported: ${harms.join(", ")}`] : listFalseFailures(result);
}

export async function playLongFaults(
  run: keyof typeof LONG_RUNS,
  subjects: readonly Subject[],
  options: Pick<PlayOptions, "seed" | "folder" | "signal" | "progress">,
) {
  const { isHardened, faults } = LONG_RUNS[run];
  const participants = subjects.map((subject) => {
    const command = [...(isHardened ? ["env", "HARDENED=1"] : []), ...installClient(subject)];
    return { name: subject.name, side: subject.side, watches: true, mayStall: !isHardened, command };
  });
  const { report, results, exitCodes } = await playUntilAllMet(participants, { ...options, faults, isChecked: isHardened });
  const wrong = results.flatMap(isHardened ? listProblems : listDisagreements);
  if (isHardened && exitCodes.some((code) => code !== 0)) wrong.push(`the run exited with ${exitCodes.join(", ")}`);
  return { text: [report, `${run}:`, formatResults(results)].join("\n"), wrong: wrong.map((line) => `${run}: ${line}`) };
}
