// Decides where a resumed watch starts, relative to the watch that it continues. `trimast try`, `trimast clients` and
// `trimast run --chaos` all use this rule. They differ only in how they learn what the first watch had delivered.

interface Delivered {
  /** This is the revision of the last event, or 0 if none is known to have been delivered. */
  readonly lastEventRevision: number;
  /** The client has missed nothing up to this revision. */
  readonly caughtUpRevision: number;
}

/**
 * Suppose that a watch sent revision 10, and ended before it could send 14. Resuming `after` 9 is an overlap, which repeats an event.
 * Resuming after 14, or without a revision, leaves a gap.
 */
export function locateResumption(
  after: number | undefined,
  { lastEventRevision, caughtUpRevision }: Delivered,
): "overlap" | "seamless" | "gap" {
  if (after === undefined || after > caughtUpRevision) return "gap";
  return after < lastEventRevision ? "overlap" : "seamless";
}
