import { NO_BYTES, NO_LEASE } from "../../lib/base/index.ts";
import { type KeyRange, putRequest } from "../../store/etcd/api/index.ts";
import { readers } from "../../store/etcd/checked/index.ts";
import * as validate from "./arguments.ts";
import { createElection } from "./election.ts";
import { oneKey, readRange, toText, update, withPrefix, write } from "./keys.ts";
import { grantLease, toLease } from "./lease.ts";
import { acquire, type Contender, toLock, tryAcquire } from "./lock.ts";
import { runWhileHeld } from "./run-while-held.ts";
import type { Session } from "./session.ts";
import type { Entry, Hold, Kv, Lock } from "./types.ts";
import { UpdateQueues } from "./update-queues.ts";
import { flattenBatches, openWatch } from "./watch.ts";

// Builds the handle that `trimast/kv` gives to programs (see `Kv` in `types.ts`). Each method validates its arguments
// and delegates to the module for keys, watches, leases, locks or elections. The `Session` sends the etcd calls and
// retries them.

/** `label` names the argument in a validation error, as in "get: key". */
const parseKeyRange = (key: unknown, prefix: boolean, label: string): KeyRange =>
  prefix ? withPrefix(readers.requireBytes(key, label)) : oneKey(validate.readKey(key, label));

function keyMethods(session: Session): Pick<Kv, "get" | "list" | "put" | "delete" | "update" | "watch"> {
  const updateQueues = new UpdateQueues(session);
  return {
    get: async (key, options) => {
      const range = oneKey(validate.readKey(key, "get: key"));
      const readOptions = { description: `get "${toText(range.key)}"`, ...validate.readCallOptions(options, "get: options") };
      return (await readRange(session, range, readOptions)).entries[0];
    },
    list: async (prefix, options) => {
      const start = readers.requireBytes(prefix, "list: prefix");
      const readOptions = { description: `list "${toText(start)}"`, ...validate.readListOptions(options, "list: options") };
      return (await readRange(session, withPrefix(start), readOptions)).entries;
    },
    put: async (key, value, options) => {
      const { lease = NO_LEASE, ...conditions } = validate.readPutOptions(options, "put: options");
      const put = putRequest({ key: validate.readKey(key, "put: key"), value: readers.requireBytes(value, "put: value"), lease });
      return (await write(session, put, conditions)).header.revision;
    },
    delete: async (key, options) => {
      const { prefix, ...conditions } = validate.readDeleteOptions(options, "delete: options");
      if (prefix && conditions.ifRevision !== undefined)
        throw new TypeError("delete: ifRevision applies to a single key: omit either ifRevision or prefix");
      // An empty prefix usually comes from an unset variable, and would delete every key.
      const range = (prefix ? withPrefix : oneKey)(validate.readKey(key, "delete: key"));
      const [result] = (await write(session, { kind: "deleteRange", ...range, prevKv: false }, conditions)).responses;
      return result?.kind === "deleteRange" ? result.deleted : 0;
    },
    update: async (key, change, options) => {
      // This throws unless `change` is a function.
      readers.callback(change, "update: change");
      const checkedChange = async (current: Entry | undefined) =>
        readers.requireBytes(await change(current), "update: the result of change");
      const keyBytes = validate.readKey(key, "update: key");
      const conditions = validate.readUpdateOptions(options, "update: options");
      return updateQueues.run(keyBytes, conditions.signal, () => update(session, keyBytes, checkedChange, conditions));
    },
    watch: (key, options) => {
      const { prefix, ...start } = validate.readWatchOptions(options, "watch: options");
      if (start.initial && start.after !== undefined)
        throw new TypeError("watch: initial and after both set the start of the watch: omit one");
      return openWatch(session, parseKeyRange(key, prefix, "watch: key"), start, flattenBatches);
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

/** Creates the handle. `closeStore` is called once, after the handle has released its leases and locks. */
export function createKv(session: Session, closeStore: () => Promise<void> | void): Kv {
  let closing: Promise<void> | undefined;
  const close = (): Promise<void> => {
    closing ??= session.close().then(closeStore);
    return closing;
  };
  return {
    ...keyMethods(session),
    ...lockMethods(session),
    lease: async (ttl, options) => {
      const grantOptions = { ttl: validate.readTtl(ttl, "lease: ttl"), ...validate.readCallOptions(options, "lease: options") };
      return toLease(await grantLease(session, grantOptions));
    },
    election: (name) => createElection(session, validate.readName(name, "election: name")),
    close,
    [Symbol.asyncDispose]: close,
  };
}
