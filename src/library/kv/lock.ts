import { assertDefined, type Bytes, utf8 } from "../../lib/base/index.js";
import { putRequest, type RangeRequest, rangeRequest } from "../../store/etcd/api/index.js";
import { hasCode, LeaseLost, LockLost, messageOf } from "./errors.js";
import { compareRevision, getFirstKey, oneKey, toEntry, withPrefix } from "./keys.js";
import { grantLease, type RenewingLease } from "./lease.js";
import { CALL_MS_MAX } from "./limits.js";
import { AbortScope } from "./scope.js";
import type { Session } from "./session.js";
import type { Entry, Hold, Lock } from "./types.js";
import { followChanges } from "./watch.js";

// Implements the locks and elections of `trimast/kv` with the same recipe as etcd's concurrency package. Each contender
// creates the key NAME/LEASE_ID under its own lease, and the oldest key holds the lock. A key's create revision is its
// fencing token (`fence`).
//
// An `AbortScope` is an AbortController that also aborts when one of its parent signals does. The parents are passed to its
// constructor or added with `follow`, and `detach` removes them.

/**
 * A contender's key in the queue of a lock or an election, with the lease that keeps it alive. `Hold` contributes the key,
 * its fencing token, and a signal that aborts when the key is lost.
 */
export interface LockEntry extends Hold {
  readonly lease: RenewingLease;
}
export interface LockRequest {
  readonly name: string;
  readonly value: Bytes;
  /** The TTL of the contender's lease, in seconds. */
  readonly ttl: number;
  readonly signal: AbortSignal | undefined;
}

export const lockQueueKeyRange = (name: string) => withPrefix(utf8(`${name}/`));
export const oldestKeyRequest = (name: string): RangeRequest =>
  rangeRequest({ ...lockQueueKeyRange(name), sortTarget: "create", sortOrder: "ascend", limit: 1 });

/** Throws if a key in the queue has no lease. Such a key is ordinary data, and as a holder it would block the queue forever. */
export function requireLease(name: string, entry: Entry): Entry {
  if (entry.lease !== undefined) return entry;
  throw new Error(
    `"${name}" cannot name a lock or an election: the key "${entry.key}" starts with that name but has no lease. ` +
      "Choose another name, or delete that key",
  );
}

/**
 * Resolves when the key that was created at `createRevision` is gone, watching the changes after the revision `after`. If the
 * watch has missed changes, it delivers a "reset" with the key's current state instead.
 */
async function awaitDeletion(session: Session, key: Bytes, position: { createRevision: number; after: number }, signal: AbortSignal) {
  for await (const batch of followChanges(session, oneKey(key), position.after, signal))
    for (const change of batch)
      if (change.type === "delete" || (change.type === "reset" && change.entries[0]?.createRevision !== position.createRevision)) return;
}

/**
 * Creates the contender's key, and watches for its loss. The transaction is safe to retry, because a second attempt
 * finds the key that the first one created.
 */
async function enqueue(
  session: Session,
  lease: RenewingLease,
  { name, value }: LockRequest,
  call: { signal: AbortSignal; limitMs: number },
) {
  const key = `${name}/${lease.id.toString(16)}`;
  const keyBytes = utf8(key);
  const request = {
    kind: "txn",
    compare: [compareRevision(keyBytes, "create", 0)],
    success: [putRequest({ key: keyBytes, value, lease: lease.id }), oldestKeyRequest(name)],
    failure: [rangeRequest({ key: keyBytes }), oldestKeyRequest(name)],
  } as const;
  const result = await session.retryIdempotentWrite({ what: `lock "${name}"`, ...call }, (context) => session.api.txn(context, request));
  const fence = result.succeeded
    ? result.header.revision
    : assertDefined(getFirstKey(result.responses[0]), "a key that exists").createRevision;
  const oldest = requireLease(name, toEntry(assertDefined(getFirstKey(result.responses[1]), "a key in the queue")));
  // This scope aborts when the key is lost, either with its lease or because it was deleted.
  const keyScope = new AbortScope();
  const isClientClosedError = (cause: unknown): boolean => cause === session.closing.reason;
  const toLockLost = (cause: unknown): unknown =>
    isClientClosedError(cause) ? cause : new LockLost(`"${name}" is not held any more: ${messageOf(cause)}`, { cause });
  keyScope.follow(lease.signal, toLockLost);
  awaitDeletion(session, keyBytes, { createRevision: fence, after: result.header.revision }, keyScope.signal).then(
    () => keyScope.abort(new LockLost(`"${name}" is not held any more: its key was deleted`)),
    (error: unknown) => keyScope.abort(toLockLost(error)),
  );
  const lockEntry: LockEntry = { key, fence, signal: keyScope.signal, lease };
  return { lockEntry, isFirst: oldest.createRevision === fence };
}

/**
 * Waits until this contender has the oldest key. It watches only the next older key, so that a release wakes a single
 * waiter. Each read also verifies that its own key still exists.
 */
async function awaitTurn(session: Session, name: string, { key, fence }: LockEntry, signal: AbortSignal): Promise<void> {
  const older = rangeRequest({ ...oldestKeyRequest(name), sortOrder: "descend", maxCreateRevision: fence - 1 });
  const request = { kind: "txn", compare: [compareRevision(utf8(key), "create", fence)], success: [older], failure: [] } as const;
  const call = { what: `lock "${name}"`, signal, limitMs: Number.POSITIVE_INFINITY };
  for (;;) {
    const { succeeded, responses, header } = await session.retry(call, (context) => session.api.txn(context, request));
    if (!succeeded) throw new LockLost(`"${key}" was deleted while waiting for the lock`);
    const predecessor = getFirstKey(responses[0]);
    if (predecessor === undefined) return;
    requireLease(name, toEntry(predecessor));
    await awaitDeletion(session, predecessor.key, { createRevision: predecessor.createRevision, after: header.revision }, signal);
  }
}

/** Resolves with undefined if the contender's key was lost while it waited, or if there is a holder and `shouldWait` is false. */
async function acquireOnce(
  session: Session,
  lockRequest: LockRequest,
  { shouldWait }: { shouldWait: boolean },
): Promise<LockEntry | undefined> {
  // A caller that waits for the lock retries its requests indefinitely. Otherwise the usual timeout for a store call applies.
  const totalTimeoutMs = shouldWait ? Number.POSITIVE_INFINITY : CALL_MS_MAX;
  const lease = await grantLease(session, { ttl: lockRequest.ttl, signal: lockRequest.signal, limitMs: totalTimeoutMs });
  const waiting = new AbortScope(lockRequest.signal, lease.signal);
  try {
    const { lockEntry, isFirst } = await enqueue(session, lease, lockRequest, { signal: waiting.signal, limitMs: totalTimeoutMs });
    waiting.follow(lockEntry.signal);
    if (!isFirst && shouldWait) await awaitTurn(session, lockRequest.name, lockEntry, waiting.signal);
    waiting.signal.throwIfAborted();
    if (isFirst || shouldWait) return lockEntry;
    await lease.release();
    return undefined;
  } catch (error) {
    // This is not awaited, because the caller may have given up on an unresponsive store.
    void lease.release();
    const isEntryLost = error instanceof LeaseLost || error instanceof LockLost || hasCode(error, "leaseNotFound");
    // A LockLost error with a cause other than the loss of the lease means that the store rejected a request, such as a watch that is
    // not permitted. Queueing again would not help then.
    const isRejectedByStore = error instanceof LockLost && error.cause !== undefined && !(error.cause instanceof LeaseLost);
    const shouldQueueAgain = shouldWait && isEntryLost && !isRejectedByStore && !lockRequest.signal?.aborted;
    if (!shouldQueueAgain) throw error;
    return undefined;
  } finally {
    waiting.detach();
  }
}

export const tryAcquire = (session: Session, lockRequest: LockRequest): Promise<LockEntry | undefined> =>
  acquireOnce(session, lockRequest, { shouldWait: false });

/** Resolves when the lock is held, waiting through outages. If a waiter's key is lost before it gets the lock, it safely queues again. */
export async function acquire(session: Session, lockRequest: LockRequest): Promise<LockEntry> {
  for (;;) {
    const lockEntry = await acquireOnce(session, lockRequest, { shouldWait: true });
    if (lockEntry !== undefined) return lockEntry;
  }
}

export function toLock({ key, fence, signal, lease }: LockEntry): Lock {
  const release = (): Promise<void> => lease.release();
  return { key, fence, signal, release, [Symbol.asyncDispose]: release };
}

export type Outcome<T> = { readonly kind: "done"; readonly value: T } | { readonly kind: "lost"; readonly error: LockLost };

/**
 * Runs `work` and then releases the lock. It is not released earlier, even if the caller aborts or closes the client,
 * because `work` may still act as the holder.
 */
export function runWhileHeld<T>(
  session: Session,
  lockEntry: LockEntry,
  signal: AbortSignal | undefined,
  work: (signal: AbortSignal) => T | Promise<T>,
): Promise<Outcome<T>> {
  const scope = new AbortScope(lockEntry.signal, signal);
  const run = async (): Promise<Outcome<T>> => {
    try {
      const value = await work(scope.signal);
      if (lockEntry.signal.reason instanceof LockLost) return { kind: "lost", error: lockEntry.signal.reason };
      lockEntry.signal.throwIfAborted();
      return { kind: "done", value };
    } catch (error) {
      if (lockEntry.signal.reason instanceof LockLost) return { kind: "lost", error: lockEntry.signal.reason };
      // `work` can make a write conditional on holding the lock (the `ifHeld` option). Such a write may fail with LockLost
      // before the watch reports the loss.
      if (error instanceof LockLost && !(await isHeld(session, lockEntry))) return { kind: "lost", error };
      // Replace a generic AbortError from `work` with the reason for which its signal was aborted.
      throw error instanceof Error && error.name === "AbortError" && scope.signal.aborted ? scope.signal.reason : error;
    } finally {
      await lockEntry.lease.release();
    }
  };
  const running = run();
  session.delayCloseUntil(running);
  return running;
}

async function isHeld(session: Session, { key, fence, signal }: LockEntry): Promise<boolean> {
  const request = rangeRequest({ key: utf8(key) });
  const reading = session.retry({ what: `get "${key}"`, signal }, (context) => session.api.range(context, request));
  return reading.then(
    ({ kvs }) => kvs[0]?.createRevision === fence,
    () => false,
  );
}
