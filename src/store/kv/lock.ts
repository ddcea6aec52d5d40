import { assertDefined, type Bytes, utf8 } from "../../lib/base/index.ts";
import { putRequest, type RangeRequest, rangeRequest } from "../etcd/api/index.ts";
import { hasCode, LeaseLost, LockLost, messageOf } from "./errors.ts";
import { getFirstKey, oneKey, revisionEquals, toEntry, withPrefix } from "./keys.ts";
import { grantLease, type RenewingLease } from "./lease.ts";
import { CALL_MS_MAX } from "./limits.ts";
import { AbortScope } from "./scope.ts";
import type { Session } from "./session.ts";
import type { Entry, Lock } from "./types.ts";
import { followChanges } from "./watch.ts";

// Implements the locks and elections of `trimast/kv` with the same recipe as etcd's concurrency package. Each contender
// queues up by creating the key NAME/LEASE_ID under its own lease, and the contender with the oldest key holds the lock.

export interface Contender {
  readonly key: string;
  /** The fencing token, which is the key's create revision. */
  readonly fence: number;
  /** Aborts when the key is lost. */
  readonly signal: AbortSignal;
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

/** Resolves when the lock is held, waiting through outages. A contender that loses its key while it waits queues up again. */
export async function acquire(session: Session, lockRequest: LockRequest): Promise<Contender> {
  const timeoutMs = Number.POSITIVE_INFINITY;
  for (;;) {
    const lease = await grantLease(session, { ttl: lockRequest.ttl, signal: lockRequest.signal, timeoutMs });
    const waiting = new AbortScope(lockRequest.signal, lease.signal);
    try {
      const { contender, isOldest } = await enqueue(session, lease, lockRequest, { signal: waiting.signal, timeoutMs });
      waiting.addParent(contender.signal);
      if (!isOldest) await waitUntilOldest(session, lockRequest.name, contender, waiting.signal);
      waiting.signal.throwIfAborted();
      return contender;
    } catch (error) {
      // This is not awaited, because the caller may have given up on an unresponsive store.
      void lease.release();
      if (!isKeyOrLeaseLost(error) || lockRequest.signal?.aborted) throw error;
    } finally {
      waiting.detach();
    }
  }
}

/** Resolves with undefined if another contender holds the lock. */
export async function tryAcquire(session: Session, lockRequest: LockRequest): Promise<Contender | undefined> {
  const timeoutMs = CALL_MS_MAX;
  const lease = await grantLease(session, { ttl: lockRequest.ttl, signal: lockRequest.signal, timeoutMs });
  const scope = new AbortScope(lockRequest.signal, lease.signal);
  try {
    const { contender, isOldest } = await enqueue(session, lease, lockRequest, { signal: scope.signal, timeoutMs });
    scope.addParent(contender.signal);
    scope.signal.throwIfAborted();
    if (isOldest) return contender;
    await lease.release();
    return undefined;
  } catch (error) {
    void lease.release();
    throw error;
  } finally {
    scope.detach();
  }
}

function isKeyOrLeaseLost(error: unknown): boolean {
  if (error instanceof LeaseLost || hasCode(error, "leaseNotFound")) return true;
  if (!(error instanceof LockLost)) return false;
  // A LockLost without a cause means that the key was deleted. Otherwise the cause is the lost lease, or a request that the store
  // rejected, such as a forbidden watch. After a rejection, queueing up again would not help.
  const wasKeyDeleted = error.cause === undefined;
  return wasKeyDeleted || error.cause instanceof LeaseLost;
}

/** Creates the contender's key. The transaction is safe to retry, because a second attempt finds the key that the first one created. */
async function enqueue(
  session: Session,
  lease: RenewingLease,
  { name, value }: LockRequest,
  call: { signal: AbortSignal; timeoutMs: number },
) {
  const key = `${name}/${lease.id.toString(16)}`;
  const keyBytes = utf8(key);
  const request = {
    kind: "txn",
    compare: [revisionEquals(keyBytes, "create", 0)],
    success: [putRequest({ key: keyBytes, value, lease: lease.id }), oldestKeyRequest(name)],
    failure: [rangeRequest({ key: keyBytes }), oldestKeyRequest(name)],
  } as const;
  const result = await session.retryIdempotentWrite({ description: `lock "${name}"`, ...call }, (context) =>
    session.api.txn(context, request),
  );

  const { revision } = result.header;
  const [ownKeyResponse, oldestKeyResponse] = result.responses;
  const createRevision = result.succeeded ? revision : assertDefined(getFirstKey(ownKeyResponse), "a key that exists").createRevision;
  const oldest = requireLease(name, toEntry(assertDefined(getFirstKey(oldestKeyResponse), "a key in the queue")));

  const signal = watchForLoss(session, name, lease, { key: keyBytes, createRevision, seenAtRevision: revision });
  const contender: Contender = { key, fence: createRevision, signal, lease };
  return { contender, isOldest: oldest.createRevision === createRevision };
}

interface ObservedKey {
  readonly key: Bytes;
  readonly createRevision: number;
  readonly seenAtRevision: number;
}

/** Returns a signal that aborts when the contender's key is deleted, its lease ends, or the session closes. */
function watchForLoss(session: Session, name: string, lease: RenewingLease, ownKey: ObservedKey): AbortSignal {
  const toAbortReason = (cause: unknown): unknown => {
    if (cause === session.closing.reason) return cause;
    return new LockLost(`"${name}" is not held any more: ${messageOf(cause)}`, { cause });
  };

  const scope = new AbortScope();
  scope.addParent(lease.signal, toAbortReason);
  waitForDeletion(session, ownKey, scope.signal).then(
    () => scope.abort(new LockLost(`"${name}" is not held any more: its key was deleted`)),
    (error: unknown) => scope.abort(toAbortReason(error)),
  );
  return scope.signal;
}

async function waitForDeletion(session: Session, { key, createRevision, seenAtRevision }: ObservedKey, signal: AbortSignal): Promise<void> {
  for await (const batch of followChanges(session, oneKey(key), seenAtRevision, signal)) {
    for (const change of batch) {
      if (change.type === "delete") return;
      // After a compaction the watch delivers only the current state, in which the key may be missing or created again.
      if (change.type === "reset" && change.entries[0]?.createRevision !== createRevision) return;
    }
  }
}

/**
 * Waits until this contender has the oldest key. It watches only the next older key, so that a release wakes a single
 * waiter. Each read also verifies that its own key still exists.
 */
async function waitUntilOldest(session: Session, name: string, { key, fence }: Contender, signal: AbortSignal): Promise<void> {
  const readPredecessor = rangeRequest({ ...oldestKeyRequest(name), sortOrder: "descend", maxCreateRevision: fence - 1 });
  const ownKeyExists = revisionEquals(utf8(key), "create", fence);
  const request = { kind: "txn", compare: [ownKeyExists], success: [readPredecessor], failure: [] } as const;
  const call = { description: `lock "${name}"`, signal, timeoutMs: Number.POSITIVE_INFINITY };
  for (;;) {
    const { succeeded, responses, header } = await session.retry(call, (context) => session.api.txn(context, request));
    if (!succeeded) throw new LockLost(`"${key}" was deleted while waiting for the lock`);
    const predecessor = getFirstKey(responses[0]);
    if (predecessor === undefined) return;
    requireLease(name, toEntry(predecessor));
    const observed = { key: predecessor.key, createRevision: predecessor.createRevision, seenAtRevision: header.revision };
    await waitForDeletion(session, observed, signal);
  }
}

export function toLock({ key, fence, signal, lease }: Contender): Lock {
  const release = (): Promise<void> => lease.release();
  return { key, fence, signal, release, [Symbol.asyncDispose]: release };
}
