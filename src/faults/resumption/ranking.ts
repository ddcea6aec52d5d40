import type { EndedWatch, Watch } from "./watch.ts";

// Guesses which ended watch (the predecessor) a new watch resumes. Neither the etcd nor the Kubernetes protocol links the two.
//
// A rank says how well a new watch matches an ended one, and a lower rank is a better match:
//
//   0, 1  The new watch continues exactly where the old one stopped.
//   2, 3  It starts at another, earlier revision.
//   4, 5  It starts at a later revision, or requested none.
//
// In each pair, the first rank applies if the old watch's end was recorded before the new one was opened. The second applies if the end
// was recorded afterwards, which happens when a server is slow to notice that a client has gone.
const EXACT_REVISION_RANK = 0;
const EARLIER_REVISION_RANK = 2;
const LATER_REVISION_RANK = 4;

/** Returns the best match. On a tie, the watch that ended last wins. */
export function findBestPredecessor(candidates: readonly EndedWatch[], newWatch: Watch): EndedWatch | undefined {
  let best: { readonly watch: EndedWatch; readonly rank: number } | undefined;
  for (const watch of candidates) {
    const rank = rankMatch(watch, newWatch);
    if (best === undefined || rank < best.rank || (rank === best.rank && watch.end.atMs > best.watch.end.atMs)) best = { watch, rank };
  }
  return best?.watch;
}

/** Returns whether the new watch continued at exactly the revision that the old watch had reached. */
export const isExactMatch = (ended: EndedWatch, newWatch: Watch): boolean => rankMatch(ended, newWatch) < EARLIER_REVISION_RANK;

function rankMatch(ended: EndedWatch, newWatch: Watch): number {
  const wasStillOpen = ended.end.atMs > newWatch.opening.atMs;
  return rankRevision(ended, newWatch) + (wasStillOpen ? 1 : 0);
}

function rankRevision(ended: EndedWatch, { requestedRevision, opening }: Watch): number {
  const { lastEventRevision, caughtUpRevision } = ended.progressAt(opening.atMs);
  if (requestedRevision === undefined || requestedRevision > caughtUpRevision) return LATER_REVISION_RANK;
  // A client may correctly continue from its last event, or from a later bookmark.
  if (requestedRevision === lastEventRevision || requestedRevision === caughtUpRevision) return EXACT_REVISION_RANK;
  return EARLIER_REVISION_RANK;
}
