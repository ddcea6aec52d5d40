import { runAll, runIfShort, WorkMeter } from "../../lib/base/index.ts";
import { EtcdError, type KeyValue, type RangeRequest, type RangeResult } from "../etcd/api/index.ts";
import { NONE } from "./index/revision-log.ts";
import { READ_STEP_WORK, RECORD_WORK } from "./limits.ts";
import { readRangeInSteps } from "./long-range.ts";
import { buildKeyValue, NO_KVS, pointRange, recordReadCost, tryQuickCount } from "./range-items.ts";
import { viewAt } from "./read-view.ts";
import type { Store } from "./store.ts";
import { hasRevisionFilters, isSorted, keySpan, validateRange } from "./validate.ts";

// The fast path for etcd's Range requests. Reads that fit in one step, which is the work allowed without yielding to the
// event loop (READ_STEP_WORK), are served here, and longer ones by long-range.ts. In the in-memory index, a "slot"
// identifies a key, and a position (`pos`) identifies one record of the revision log.

/** Serves a range from the present state, including the writes of a running transaction. Throws EtcdError. */
export const range = (store: Store, request: RangeRequest): RangeResult =>
  shortRange(store, request) ??
  runAll(readRangeInSteps(store, request, viewAt(revisionToRead(store, request)), new WorkMeter(READ_STEP_WORK)));

/** Reads a range, or returns undefined if that takes more than one step of work. */
export function shortRange(store: Store, request: RangeRequest): RangeResult | undefined {
  const revision = revisionToRead(store, request);
  if (request.rangeEnd.length === 0) return pointRange(store, request, revision);
  const isInKeyOrder = request.countOnly || !(isSorted(request) || hasRevisionFilters(request));
  return isInKeyOrder ? keyOrderRange(store, request, revision) : tryInOneStep(store, request, revision);
}
const tryInOneStep = (store: Store, request: RangeRequest, revision: number): RangeResult | undefined =>
  runIfShort(readRangeInSteps(store, request, viewAt(revision), new WorkMeter(READ_STEP_WORK)));

/**
 * Validates the request and returns the revision to read: the requested one, or else `currentRevision`. Its default,
 * `store.readRevision`, includes the writes of a running transaction, whereas `store.current` does not. Throws EtcdError.
 */
export function revisionToRead(store: Store, request: RangeRequest, currentRevision = store.readRevision): number {
  const errorCode = validateRange(request);
  if (errorCode !== undefined) throw new EtcdError(errorCode);
  if (request.revision > currentRevision) throw new EtcdError("futureRevision");
  const revision = request.revision <= 0 ? currentRevision : request.revision;
  if (revision < store.compactRevision) throw new EtcdError("compacted");
  return revision;
}

/** A reusable buffer for the positions in the current range. Records are read only once the range is known to be short. */
const positions = new Uint32Array(Math.ceil(READ_STEP_WORK / RECORD_WORK));

/** Serves a range that needs no sorting or filtering. It returns the keys up to the limit, and only counts the remaining ones. */
function keyOrderRange(store: Store, request: RangeRequest, revision: number): RangeResult | undefined {
  const span = keySpan(request);
  if (span.kind === "point") return pointRange(store, request, revision);
  if (request.countOnly) {
    const count = tryQuickCount(store, span.from, span.to, revision);
    return count === undefined ? tryInOneStep(store, request, revision) : { kind: "range", kvs: NO_KVS, more: false, count };
  }
  const limit = request.limit > 0 ? request.limit : Number.POSITIVE_INFINITY;
  let length = 0;
  let work = 0;
  let firstKeyAfterLimit: string | undefined;
  store.tree.scan(span.from, span.to, (slot) => {
    const pos = store.posAt(slot, revision);
    // NONE means that the key did not exist at this revision.
    if (pos === NONE) work++;
    else if (length === limit) firstKeyAfterLimit = store.table.keys[slot];
    else {
      positions[length++] = pos;
      work += request.keysOnly ? RECORD_WORK : recordReadCost(store, pos);
    }
    return firstKeyAfterLimit === undefined && work < READ_STEP_WORK;
  });
  if (work >= READ_STEP_WORK) return undefined;
  const countAfterLimit = firstKeyAfterLimit === undefined ? 0 : tryQuickCount(store, firstKeyAfterLimit, span.to, revision);
  if (countAfterLimit === undefined) return tryInOneStep(store, request, revision);
  const kvs: KeyValue[] = [];
  for (let i = 0; i < length; i++) kvs.push(buildKeyValue(store, request, positions[i] as number));
  return { kind: "range", kvs, more: countAfterLimit > 0, count: length + countAfterLimit };
}

/**
 * Checks a range inside a transaction before anything is executed. After the first compaction a negative revision counts as compacted: etcd
 * compares it before it interprets it as "newest".
 */
export function checkRangeRevision(store: Store, request: RangeRequest): "futureRevision" | "compacted" | undefined {
  if (request.revision === 0) return undefined;
  if (request.revision > store.current) return "futureRevision";
  return request.revision < store.compactRevision ? "compacted" : undefined;
}
