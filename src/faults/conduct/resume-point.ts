// This is the only judge of resumed watches. Its callers differ in their evidence: `trimast try` and `trimast clients` know which event an
// injected fault withheld, whereas `trimast run --chaos` infers that from the journals and the store's history.

interface Evidence {
  /** The new watch requests the events after this revision. Without one, it starts at the present. */
  readonly after: number | undefined;
  /** The new watch begins with an event for each existing object. The value tells whether a bookmark marks the end of those events. */
  readonly initial: "marked" | "unmarked" | undefined;
  /** This is the revision of the old watch's last event, or 0 if none is known to have been delivered. */
  readonly lastEventRevision: number;
  /** The client has missed nothing up to this revision. */
  readonly caughtUpRevision: number;
  /** The client has read the watched keys at the revision that it requests. */
  readonly startsAtRead?: boolean;
  /** A read has shown the client the result of all changes between the two watches. */
  readonly hasReadGap?: boolean;
}

export type ResumptionKind = "starts over" | "continues" | "repeats" | "skips" | "skips deletions";

/**
 * Suppose that a watch sent revision 10, and ended before it could send 14. Resuming after 9 repeats an event. Resuming after 14, or
 * without a revision, skips one. The caller blames the client only if it can show that such an event existed.
 */
export function judgeResumption(evidence: Evidence): ResumptionKind {
  const { after, initial, lastEventRevision, caughtUpRevision, startsAtRead, hasReadGap } = evidence;
  // Initial events with their bookmark (sendInitialEvents) are as good as a new list.
  if (initial === "marked") return "starts over";
  if (after !== undefined && after <= caughtUpRevision) {
    if (startsAtRead) return "starts over";
    return after < lastEventRevision ? "repeats" : "continues";
  }
  if (hasReadGap) return "starts over";
  // Initial events show the objects that were created or updated in the gap, but not those that were deleted.
  return initial === undefined ? "skips" : "skips deletions";
}
