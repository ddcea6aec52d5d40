import { NONE } from "./index/revision-log.ts";
import type { Store } from "./store.ts";

/**
 * The point in the store's history that a read sees. As in etcd, the writes of one transaction share a main revision, and are numbered by
 * sub revisions. A read inside a transaction sees only the writes that precede it.
 */
export interface ReadView {
  readonly revision: number;
  readonly visibleSubRevisions: number;
}

/** With this value, a read sees all writes of its revision. */
export const ALL_SUB_REVISIONS = Number.POSITIVE_INFINITY;

export const viewAt = (revision: number): ReadView => ({ revision, visibleSubRevisions: ALL_SUB_REVISIONS });

/** Returns the view of an operation of the running command. In [put a, range, put b], the range sees only a. */
export const viewInCommand = (store: Store, revision: number): ReadView =>
  revision > store.current ? { revision, visibleSubRevisions: store.pendingWriteCount } : viewAt(revision);

/** A read that sees only some writes of its revision also needs the state before that revision. */
export const isCompacted = (store: Store, { revision, visibleSubRevisions }: ReadView): boolean =>
  (visibleSubRevisions === ALL_SUB_REVISIONS ? revision : revision - 1) < store.compactRevision;

function isTooNew({ log }: Store, pos: number, { revision, visibleSubRevisions }: ReadView): boolean {
  const main = log.main(pos);
  return main === revision ? log.sub(pos) >= visibleSubRevisions : main > revision;
}

/** Returns the position of the key's record that the view sees, or NONE if the key did not exist then. */
export function visiblePosition(store: Store, slot: number, view: ReadView): number {
  const { table, log } = store;
  let pos = table.head[slot] as number;
  // In key order each look into the log misses the processor's cache, and a read of the present needs none.
  if (view.visibleSubRevisions === ALL_SUB_REVISIONS && view.revision >= store.readRevision) return table.version[slot] === 0 ? NONE : pos;
  pos = log.newestUpTo(pos, view.revision);
  while (pos !== NONE && isTooNew(store, pos, view)) pos = log.older(pos);
  return pos === NONE || log.isTombstone(pos) ? NONE : pos;
}

/** Returns true if this record is the value that the view sees for its key. */
export function isVisible(store: Store, pos: number, view: ReadView): boolean {
  const newer = store.log.newer(pos);
  return !store.log.isTombstone(pos) && !isTooNew(store, pos, view) && (newer === NONE || isTooNew(store, newer, view));
}
