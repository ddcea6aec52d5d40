import type { Coverage } from "../chaos/index.ts";
import type { Finding, FindingName, Gap } from "../findings/index.ts";

/** Was the client served? Was its data right? Do the user's own checks hold? */
export const QUESTIONS = ["served", "data", "checks"] as const;
export type Question = (typeof QUESTIONS)[number];

export const SOURCES = ["relay", "journals", "history", "probes"] as const;
export type SourceName = (typeof SOURCES)[number];

/** A source counts only if it has delivered something, and has no problem. */
export interface Source {
  readonly records: number;
  readonly problems: readonly Gap[];
}

export type CheckFlag = "--check" | "--always" | "--test-suite";

export interface ServiceEvidence {
  /** This is false if the fault aims at requests of a kind that the service did not make. */
  readonly isConcerned: boolean;
  /** The service got a response or an event after the fault had taken effect. */
  readonly wasServed: boolean;
  /** These count the watches that the fault ended, and those of them that have neither a verdict nor a finding. */
  readonly watches: { readonly ended: number; readonly open: number };
}

export interface FaultEvidence {
  readonly name: string;
  /** It can also show what these faults show. */
  readonly standsFor?: readonly string[] | undefined;
  /** The fault is played in order to answer this question. */
  readonly question: "served" | "data";
  /** A fault is "not played" if the command's end cut it short, if it missed its aim, or if a premise of the run did not hold. */
  readonly course: "had effect" | "no effect" | "not played";
  /** This says what was missing if the fault had no effect, or was not played. */
  readonly whyNot: string;
  /** It was not played, and no replay was left to make up for it. */
  readonly isOwed?: boolean;
  /** This has an entry for each service, and for each user that bypasses the relay. */
  readonly services: Readonly<Record<string, ServiceEvidence>>;
  /** These checks passed during or after the fault. */
  readonly passedChecks: readonly CheckFlag[];
}

/** This is all that the verdict of a chaos run depends on, apart from the user's flags. */
export interface Evidence {
  /** This is 0 if the run itself stopped the command. */
  readonly commandCode: number;
  readonly wasInterrupted: boolean;
  /** The application or its checks never worked, so the run could not do its job. */
  readonly setupProblem: (Gap & { readonly details: string }) | undefined;
  readonly sources: Readonly<Record<SourceName, Source>>;
  readonly checks: readonly CheckFlag[];
  readonly faults: readonly FaultEvidence[];
  /** This has an entry for each fault that was selected. */
  readonly coverage: Readonly<Record<string, Coverage>>;
  /** Each finding lists the checks that held after its last occurrence. */
  readonly findings: readonly (Finding & { readonly heldAfterwards: readonly CheckFlag[] })[];
  /** These services made no call at all. */
  readonly unseenServices: readonly string[];
  /** Pods cannot use the relay, so their waits are unknown. That matters only to `--max-wait`. */
  readonly unmeasuredPods: Gap | undefined;
  /** These ends of watches are only shown. */
  readonly gaps: readonly Gap[];
}

export interface Policy {
  readonly isStrict: boolean;
  readonly requiresVerdict: boolean;
  readonly failOn: readonly FindingName[];
  readonly allow: readonly FindingName[];
  readonly hasMaxWait: boolean;
  /** The user asked for these faults by their own names, or by that of a group. The default faults are in neither list. */
  readonly namedFaults: readonly string[];
  readonly groupedFaults: readonly string[];
  readonly endsWhenCovered: boolean;
  /** This is true for `--faults none`. */
  readonly hasOnlyOwnFaults?: boolean;
}
