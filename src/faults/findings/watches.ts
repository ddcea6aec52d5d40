import { pluralize } from "../../lib/base/words/index.ts";
import type { Resumption } from "../resumption/index.ts";
import { formatClient, type Gap, type Occurrence } from "./finding.ts";
import { REPETITIONS_MIN } from "./limits.ts";

// Turns the verdicts on resumed watches into findings.

/** A group of resumptions with the same verdict, whose watches had the same client, resource and selectors. */
export interface SimilarResumptions {
  readonly example: Resumption;
  readonly count: number;
  /** This is the total number of events that they skipped or repeated. */
  readonly eventCount: number;
  readonly faults: readonly number[];
  /** The client has since shown that it may no longer want these watches. */
  readonly hasChangedPlan: boolean;
}

export const formatWatch = ({ resource, selection }: Resumption["watch"]): string =>
  `watch of ${resource}${selection && ` (${selection})`}`;

function describe({ example: { watch, verdict }, count, eventCount, hasChangedPlan }: SimilarResumptions) {
  const [subject, resumptions, events] = [formatWatch(watch), pluralize(count, "resumption"), pluralize(eventCount, "event")];
  const first = "first" in verdict && verdict.first ? `${JSON.stringify(verdict.first.key)} at revision ${verdict.first.revision}` : "";
  switch (verdict.kind) {
    case "skipped":
      return ["skipped", "failure", `skipped ${events} in ${resumptions} of its ${subject}; the first is ${first}`] as const;
    case "would skip": {
      // A Kubernetes watch without a revision starts with the current objects, so it only misses deletions.
      const missed = watch.side === "api" ? "deletion" : "event";
      return ["skipped", "warning", `gave no revision in ${resumptions} of its ${subject}, but no ${missed} fell into the gap`] as const;
    }
    case "deaf": {
      const text = `never reopened its ${subject}${count > 1 ? ` (${count} watches)` : ""}; the first event that it missed is ${first}`;
      return hasChangedPlan
        ? (["deaf", "warning", `${text}, but it may have changed its plan`] as const)
        : (["deaf", "failure", text] as const);
    }
    case "repeated":
      return count < REPETITIONS_MIN
        ? undefined
        : (["repeated", "warning", `got ${events} again in ${resumptions} of its ${subject}`] as const);
    default:
      return undefined;
  }
}

export function toWatchFinding(group: SimilarResumptions): Occurrence | undefined {
  const described = describe(group);
  if (described === undefined) return undefined;
  const [kind, level, text] = described;
  return { kind, level, text, client: group.example.watch, atMs: group.example.endedMs, faults: group.faults };
}

export function toWatchGap({ example: { watch, verdict }, count }: SimilarResumptions): Gap | undefined {
  if (verdict.kind !== "not judged") return undefined;
  return { text: `${pluralize(count, "end")} of the ${formatWatch(watch)} by ${formatClient(watch)}: ${verdict.why}` };
}
