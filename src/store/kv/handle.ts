import { NO_BYTES, NO_LEASE } from "../../lib/base/index.ts";
import { type KeyRange, putRequest, rangeRequest } from "../etcd/api/index.ts";
import { readers } from "../etcd/checked/index.ts";
import * as validate from "./arguments.ts";
import { openCache } from "./cache.ts";
import { createElection } from "./election.ts";
import { oneKey, rangeAfter, readPages, readRange, toEntry, toText, update, withPrefix, write } from "./keys.ts";
import { grantLease, toLease } from "./lease.ts";
import { acquire, type Contender, toLock, tryAcquire } from "./lock.ts";
import { runWhileHeld } from "./run-while-held.ts";
import type { Session } from "./session.ts";
import { runTransaction } from "./transaction.ts";
import { listEntries, readTxn, runTxn } from "./txn.ts";
import type { Entry, Hold, Kv, KvNamespace, Lock, Watch } from "./types.ts";
import { UpdateQueues } from "./update-queues.ts";
import { type Batches, flattenBatches, groupByRevision, openWatch } from "./watch.ts";

// Builds the handle that `trimast/kv` gives to programs (see `Kv` in `types.ts`). Each method validates its arguments
// and delegates to the module for keys, watches, leases, locks or elections. The `Session` sends the etcd calls and
// retries them.

/** `label` names the argument in a validation error, as in "get: key". */
const parseKeyRange = (key: unknown, prefix: boolean, label: string): KeyRange =>
  prefix ? withPrefix(readers.requireBytes(key, label)) : oneKey(validate.readKey(key, label));

function readMethods(session: Session): Pick<Kv, "get" | "list" | "pages" | "watch" | "watchRevisions" | "cache"> {
  const watchWith =
    <T>(methodName: string, select: (batches: Batches) => AsyncIterable<T>) =>
    (key: unknown, options: unknown): Watch<T> => {
      const { prefix, ...start } = validate.readWatchOptions(options, `${methodName}: options`);
      if (start.initial && start.after !== undefined)
        throw new TypeError(`${methodName}: initial and after both set the start of the watch: omit one`);
      return openWatch(session, parseKeyRange(key, prefix, `${methodName}: key`), start, select);
    };
  return {
    get: async (key, options) => {
      const request = rangeRequest({ key: validate.readKey(key, "get: key") });
      const call = { description: `get "${toText(request.key)}"`, ...validate.readCallOptions(options, "get: options") };
      const [found] = (await session.retry(call, (context) => session.api.range(context, request))).kvs;
      return found && toEntry(found);
    },
    list: async (prefix, options) => {
      const start = readers.requireBytes(prefix, "list: prefix");
      const { after, ...rest } = validate.readListOptions(options, "list: options");
      return (await readRange(session, rangeAfter(withPrefix(start), after), { description: `list "${toText(start)}"`, ...rest })).entries;
    },
    pages: (prefix, options) => {
      const start = readers.requireBytes(prefix, "pages: prefix");
      const { after, size, signal } = validate.readPagesOptions(options, "pages: options");
      return readPages(session, rangeAfter(withPrefix(start), after), size, { description: `pages "${toText(start)}"`, signal });
    },
    watch: watchWith("watch", flattenBatches),
    watchRevisions: watchWith("watchRevisions", groupByRevision),
    cache: async (prefix, options) =>
      openCache(session, readers.requireBytes(prefix, "cache: prefix"), validate.readCacheOptions(options, "cache: options")),
  };
}

function writeMethods(session: Session): Pick<Kv, "put" | "delete" | "update" | "txn" | "transaction"> {
  const updateQueues = new UpdateQueues(session);
  // Each of these two implements both of its overloads: with `previous`, the result has what the write has replaced.
  const put = async (key: unknown, value: unknown, options: unknown): Promise<unknown> => {
    const { lease = NO_LEASE, previous, ...conditions } = validate.readPutOptions(options, "put: options");
    const request = putRequest({
      key: validate.readKey(key, "put: key"),
      value: readers.requireBytes(value, "put: value"),
      lease,
      prevKv: previous,
    });
    const { header, responses } = await write(session, request, conditions);
    return previous ? { revision: header.revision, previous: listEntries(responses[0])[0] } : header.revision;
  };
  const deleteKeys = async (key: unknown, options: unknown): Promise<unknown> => {
    const { prefix, previous, ...conditions } = validate.readDeleteOptions(options, "delete: options");
    if (prefix && conditions.ifRevision !== undefined)
      throw new TypeError("delete: ifRevision applies to a single key: omit either ifRevision or prefix");
    // An empty prefix usually comes from an unset variable, and would delete every key.
    const range = (prefix ? withPrefix : oneKey)(validate.readKey(key, "delete: key"));
    const { header, responses } = await write(session, { kind: "deleteRange", ...range, prevKv: previous }, conditions);
    const [result] = responses;
    if (previous) return { revision: header.revision, previous: listEntries(result) };
    return result?.kind === "deleteRange" ? result.deleted : 0;
  };
  return {
    put: put as Kv["put"],
    delete: deleteKeys as Kv["delete"],
    txn: async (request, options) => runTxn(session, readTxn(request, "txn: request"), validate.readTxnOptions(options, "txn: options")),
    transaction: async (work, options) =>
      runTransaction(
        session,
        readers.callback<typeof work>(work, "transaction: work"),
        validate.readTxnOptions(options, "transaction: options"),
      ),
    update: async (key, change, options) => {
      // This throws unless `change` is a function.
      readers.callback(change, "update: change");
      const checkedChange = async (current: Entry | undefined) =>
        readers.requireBytes(await change(current), "update: the result of change");
      const keyBytes = validate.readKey(key, "update: key");
      const conditions = validate.readUpdateOptions(options, "update: options");
      return updateQueues.run(keyBytes, conditions.signal, () => update(session, keyBytes, checkedChange, conditions));
    },
  };
}

function lockMethods(session: Session): Pick<Kv, "lock" | "tryLock"> {
  const parseLockRequest = (methodName: string, name: unknown, options: unknown) => ({
    name: validate.readName(name, `${methodName}: name`),
    value: NO_BYTES,
    ...validate.readLockOptions(options, `${methodName}: options`),
  });

  // The caller must release such a lock. If it does not, the lock is released when the handle is closed.
  const toCallerOwnedLock = (holder: Contender): Lock => {
    holder.lease.releaseOnClose();
    return toLock(holder);
  };

  // This implements both overloads: `lock(name, options)` returns the lock, and `lock(name, work, options)` holds it while `work` runs.
  const lock = async (name: unknown, workOrOptions?: unknown, lockOptions?: unknown): Promise<unknown> => {
    const hasWork = typeof workOrOptions === "function" || lockOptions !== undefined;
    if (!hasWork) return toCallerOwnedLock(await acquire(session, parseLockRequest("lock", name, workOrOptions)));

    const work = readers.callback<(hold: Hold) => unknown>(workOrOptions, "lock: work");
    const lockRequest = parseLockRequest("lock", name, lockOptions);
    const holder = await acquire(session, lockRequest);
    const outcome = await runWhileHeld(session, holder, lockRequest.signal, (signal) =>
      work({ key: holder.key, fence: holder.fence, signal }),
    );
    if (outcome.kind === "lost") throw outcome.error;
    return outcome.value;
  };

  return {
    lock: lock as Kv["lock"],
    tryLock: async (name, options) => {
      const holder = await tryAcquire(session, parseLockRequest("tryLock", name, options));
      return holder && toCallerOwnedLock(holder);
    },
  };
}

export function createNamespace(session: Session): KvNamespace {
  return {
    ...readMethods(session),
    ...writeMethods(session),
    ...lockMethods(session),
    lease: async (ttl, options) => {
      const grantOptions = { ttl: validate.readTtl(ttl, "lease: ttl"), ...validate.readCallOptions(options, "lease: options") };
      return toLease(await grantLease(session, grantOptions));
    },
    election: (name) => createElection(session, validate.readName(name, "election: name")),
    // An empty prefix usually comes from an unset variable, and would give access to every key.
    namespace: (prefix) => createNamespace(session.withKeyPrefix(Buffer.from(validate.readKey(prefix, "namespace: prefix")))),
  };
}

/** Creates the handle. `closeStore` is called once, after the handle has released its leases and locks. */
export function createKv(session: Session, closeStore: () => Promise<void> | void): Kv {
  let closing: Promise<void> | undefined;
  const close = (): Promise<void> => {
    closing ??= session.close().then(closeStore);
    return closing;
  };
  return { ...createNamespace(session), close, [Symbol.asyncDispose]: close };
}
