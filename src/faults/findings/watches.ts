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
  /** The last of these watches ended at this time. */
  readonly lastMs: number;
}

const formatWatch = ({ resource, selection }: Resumption["watch"]): string => `watch of ${resource}${selection && ` (${selection})`}`;

function describe({ example: { watch, verdict }, count, eventCount }: SimilarResumptions) {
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
      const missed = first ? `the first event that it missed is ${first}` : "no event has happened since";
      return ["deaf", "not judged", `never reopened its ${subject}${count > 1 ? ` (${count} watches)` : ""}; ${missed}`] as const;
    }
    case "not judged":
      return [
        "unclear watch",
        "not judged",
        `may have missed events at ${pluralize(count, "end")} of its ${subject}: ${verdict.why}`,
      ] as const;
    case "repeated":
      return count < REPETITIONS_MIN
        ? undefined
        : (["repeated", "observation", `got ${events} again in ${resumptions} of its ${subject}`] as const);
    default:
      return undefined;
  }
}

export function toWatchFinding(group: SimilarResumptions): Occurrence | undefined {
  const described = describe(group);
  if (described === undefined) return undefined;
  const [kind, level, text] = described;
  const isInconclusive = kind === "deaf" && group.eventCount === 0;
  return { kind, level, text, isInconclusive, client: group.example.watch, atMs: group.lastMs, faults: group.faults };
}

export const AMBIGUITY = "the record fits several of its watches equally";

/** These ends are shown, and do not keep the run from passing. */
export function toWatchGap({ example: { watch, verdict }, count }: SimilarResumptions): Gap | undefined {
  if (verdict.kind !== "ambiguous" && verdict.kind !== "too early") return undefined;
  const why = verdict.kind === "ambiguous" ? AMBIGUITY : "it ended before it had to reopen the watch";
  return { text: `${pluralize(count, "end")} of the ${formatWatch(watch)} by ${formatClient(watch)}: ${why}`, service: watch.user };
}
