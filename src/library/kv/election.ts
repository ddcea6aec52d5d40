import { utf8 } from "../../lib/base/index.js";
import { putRequest } from "../../store/etcd/api/index.js";
import { readers } from "../../store/etcd/checked/index.js";
import { readCallOptions, readLockOptions } from "./arguments.js";
import { toEntry, write } from "./keys.js";
import { acquire, type LockEntry, lockQueueKeyRange, oldestKeyRequest, requireLease, runWhileHeld, toLock } from "./lock.js";
import type { Session } from "./session.js";
import type { Election, Entry, Leadership } from "./types.js";
import { type Batches, openWatch } from "./watch.js";

// Implements leader election for `trimast/kv`, compatible with etcd's concurrency package. An election is a lock whose
// key has a value: the oldest key under the election's name is the leader. A key there without a lease is an error,
// because it would never expire.

// These validate a caller's argument. Their second parameter names the argument in the error message.
const { bytes: requireBytes, callback: requireFunction } = readers;

function toLeadership(session: Session, lockEntry: LockEntry): Leadership {
  return {
    ...toLock(lockEntry),
    proclaim: async (value) => {
      const put = putRequest({ key: utf8(lockEntry.key), value: requireBytes(value, "proclaim: value"), lease: lockEntry.lease.id });
      await write(session, put, { ifHeld: lockEntry });
    },
  };
}

/**
 * Yields each change of the leader or its value. Candidates are compared only at the end of a revision, because one
 * that is deleted together with the leader never led.
 */
async function* leaderChanges(name: string, batches: Batches): AsyncGenerator<Entry | undefined> {
  const candidates = new Map<string, Entry>();
  let lastReported: string | undefined;
  for await (const batch of batches)
    for (const [index, change] of batch.entries()) {
      // A reset lists all current keys, which replace the known ones.
      if (change.type === "reset") {
        candidates.clear();
        for (const entry of change.entries) candidates.set(entry.key, entry);
      } else if (change.type === "put") {
        const { type: _, ...entry } = change;
        candidates.set(entry.key, entry);
      } else candidates.delete(change.key);
      if (batch[index + 1]?.revision === change.revision) continue;
      let leader: Entry | undefined;
      for (const entry of candidates.values()) if (leader === undefined || entry.createRevision < leader.createRevision) leader = entry;
      const state = `${leader?.revision} ${leader?.key}`;
      if (state !== lastReported) yield leader && requireLease(name, leader);
      lastReported = state;
    }
}

export function createElection(session: Session, name: string): Election {
  const readLockRequest = (verb: string, value: unknown, options: unknown) => ({
    name,
    value: requireBytes(value, `${verb}: value`),
    ...readLockOptions(options, `${verb}: options`),
  });
  return {
    lead: async (value, work, options) => {
      const lockRequest = readLockRequest("lead", value, options);
      requireFunction(work, "lead: work");
      for (;;) {
        const lockEntry = await acquire(session, lockRequest);
        const leadership = toLeadership(session, lockEntry);
        const outcome = await runWhileHeld(session, lockEntry, lockRequest.signal, (signal) => work(signal, { ...leadership, signal }));
        // If the leadership was lost before `work` finished, campaign again.
        if (outcome.kind === "done") return outcome.value;
      }
    },
    campaign: async (value, options) => {
      const lockEntry = await acquire(session, readLockRequest("campaign", value, options));
      lockEntry.lease.releaseOnClose();
      return toLeadership(session, lockEntry);
    },
    leader: async (options) => {
      // `what` describes the operation in error messages.
      const call = { what: `reading the leader of "${name}"`, ...readCallOptions(options, "leader: options") };
      const [oldest] = (await session.retry(call, (context) => session.api.range(context, oldestKeyRequest(name)))).kvs;
      return oldest && requireLease(name, toEntry(oldest));
    },
    observe: (options) =>
      openWatch(
        session,
        lockQueueKeyRange(name),
        { initial: true, after: undefined, ...readCallOptions(options, "observe: options") },
        (batches) => leaderChanges(name, batches),
      ),
  };
}
