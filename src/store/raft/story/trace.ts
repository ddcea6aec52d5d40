import { listNames } from "./sentences.ts";

/** One step of a write, as `member` observed it. `ms` counts from the moment at which the write was received. */
export type TraceStep = { readonly member: string; readonly ms: number } & (
  | { readonly kind: "received" | "noLeader" | "committed" | "applied" | "discarded" }
  | { readonly kind: "forwarded" | "leaderKnown"; readonly leader: string }
  | { readonly kind: "appended"; readonly index: number; readonly term: number }
  | { readonly kind: "synced"; readonly by: string }
);

/** Says what an unfinished write was waiting for. */
export type WriteWait =
  | { readonly kind: "election" }
  /** The leader has not received the write, or has not reported on it. */
  | { readonly kind: "leader"; readonly leader: string }
  | { readonly kind: "syncs"; readonly needed: number; readonly from: readonly string[] }
  /** The write is committed, but this member has not stored or applied it. */
  | { readonly kind: "apply"; readonly member: string };

export interface WriteTrace {
  readonly steps: readonly TraceStep[];
  /** These leaders got the write, but did not report their steps. */
  readonly unknownAt: readonly string[];
  /** This is absent if the write was applied. */
  readonly waitsFor?: WriteWait;
}

export function describeStep(step: TraceStep): string {
  const { member } = step;
  switch (step.kind) {
    case "received":
      return `${member} received the write`;
    case "noLeader":
      return `${member} has no leader`;
    case "leaderKnown":
      return `${member} has a leader: ${step.leader}`;
    case "forwarded":
      return `${member} forwarded it to the leader ${step.leader}`;
    case "appended":
      return `${member} appended it to its log, as entry ${step.index} of term ${step.term}`;
    case "synced":
      return step.by === member ? `${member} synced it to its disk` : `${member} learned that ${step.by} has synced it`;
    case "committed":
      return `${member} knows that it is committed: a majority has synced it`;
    case "discarded":
      return `${member} discarded the entry, because a new leader lacks it`;
    case "applied":
      return `${member} applied it, and responded`;
  }
}

export function describeWait(wait: WriteWait): string {
  switch (wait.kind) {
    case "election":
      return "it waits for a leader to be elected";
    case "leader":
      return `it waits for the leader ${wait.leader}`;
    case "syncs":
      return `it waits for ${wait.needed < wait.from.length ? `${wait.needed} of ` : ""}${listNames(wait.from)} to sync it`;
    case "apply":
      return `it is committed, and waits for ${wait.member} to store and apply it`;
  }
}
