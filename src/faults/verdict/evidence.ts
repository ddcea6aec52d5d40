import type { Coverage } from "../chaos/index.ts";
import type { Finding, FindingKind, Gap } from "../findings/index.ts";

/** Was the client served? Was its data right? Do the user's own checks hold? */
export const QUESTIONS = ["served", "data", "checks"] as const;
export type Question = (typeof QUESTIONS)[number];

export const SOURCES = ["relay", "journals", "history"] as const;
export type SourceName = (typeof SOURCES)[number];

/** A source counts only if it has delivered something, and has no problem. */
export interface Source {
  readonly records: number;
  readonly problems: readonly Gap[];
}

export type CheckFlag = "--check" | "--always";

export interface FaultEvidence {
  readonly name: string;
  /** It can also show what these faults show. */
  readonly standsFor?: readonly string[] | undefined;
  /** The fault is played in order to answer this question. */
  readonly question: "served" | "data";
  /** It ends watches, and answers its question only through them. */
  readonly aimsAtWatches: boolean;
  /** "cut short" means that the command ended before a long fault had outlasted the clients' timers. */
  readonly course: "had effect" | "no effect" | "cut short";
  /** This says what was missing if the fault had no effect. */
  readonly whyNot: string;
  /** The evidence shows how a client fared after the fault had begun. */
  readonly hasReaction: boolean;
  /** These count the watches that the fault ended. */
  readonly watches: { readonly ended: number; readonly judged: number };
  /** These checks passed during or after the fault. */
  readonly passedChecks: readonly CheckFlag[];
}

/** This is all that the verdict of a chaos run depends on, apart from the user's flags. */
export interface Evidence {
  /** This is 0 if the run itself stopped the command. */
  readonly commandCode: number;
  /** The application or its checks never worked, so the run could not do its job. */
  readonly setupProblem: (Gap & { readonly details: string }) | undefined;
  readonly sources: Readonly<Record<SourceName, Source>>;
  readonly checks: readonly CheckFlag[];
  readonly faults: readonly FaultEvidence[];
  /** This has an entry for each fault that was selected. */
  readonly coverage: Readonly<Record<string, Coverage>>;
  readonly findings: readonly Finding[];
  /** Pods cannot use the relay, so their waits are unknown. That matters only to `--max-wait`. */
  readonly unmeasuredPods: Gap | undefined;
  /** Single watches or clients were not judged. */
  readonly gaps: readonly Gap[];
}

export interface Policy {
  readonly isStrict: boolean;
  readonly requiresVerdict: boolean;
  readonly failOn: readonly FindingKind[];
  readonly allow: readonly FindingKind[];
  readonly hasMaxWait: boolean;
  /** The user asked for these faults by their own names, or by that of a group. The default faults are in neither list. */
  readonly namedFaults: readonly string[];
  readonly groupedFaults: readonly string[];
  /** This is true for `--faults none`. */
  readonly hasOnlyOwnFaults?: boolean;
}
