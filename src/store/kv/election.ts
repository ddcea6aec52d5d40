import { utf8 } from "../../lib/base/index.ts";
import { putRequest } from "../etcd/api/index.ts";
import { readers } from "../etcd/checked/index.ts";
import { readCallOptions, readLockOptions } from "./arguments.ts";
import { toEntry, write } from "./keys.ts";
import { acquire, type Contender, lockQueueKeyRange, oldestKeyRequest, requireLease, toLock } from "./lock.ts";
import { runWhileHeld } from "./run-while-held.ts";
import type { Session } from "./session.ts";
import type { Change, Election, Entry, Leadership } from "./types.ts";
import { type Batches, openWatch } from "./watch.ts";

// Implements leader election for `trimast/kv`, compatible with etcd's concurrency package. An election is a lock whose
// key has a value: the oldest key under the election's name is the leader. A key there without a lease is an error,
// because it would never expire.

function toLeadership(session: Session, holder: Contender): Leadership {
  return {
    ...toLock(holder),
    proclaim: async (value) => {
      const put = putRequest({ key: utf8(holder.key), value: readers.requireBytes(value, "proclaim: value"), lease: holder.lease.id });
      await write(session, put, { ifHeld: holder });
    },
  };
}

function applyChange(candidates: Map<string, Entry>, change: Change): void {
  if (change.type === "reset") {
    candidates.clear();
    for (const entry of change.entries) candidates.set(entry.key, entry);
  } else if (change.type === "put") {
    const { type: _, ...entry } = change;
    candidates.set(entry.key, entry);
  } else {
    candidates.delete(change.key);
  }
}

function findOldest(entries: Iterable<Entry>): Entry | undefined {
  let oldest: Entry | undefined;
  for (const entry of entries) if (oldest === undefined || entry.createRevision < oldest.createRevision) oldest = entry;
  return oldest;
}

/** Yields the leader whenever it or its value changes, and undefined if there is none. */
async function* leaderChanges(name: string, batches: Batches): AsyncGenerator<Entry | undefined> {
  const candidates = new Map<string, Entry>();
  let lastFingerprint: string | undefined;
  for await (const batch of batches) {
    for (const [index, change] of batch.entries()) {
      applyChange(candidates, change);
      // If one transaction deletes both the leader and the next candidate, that candidate never led. So apply the whole revision first.
      const isRevisionComplete = batch[index + 1]?.revision !== change.revision;
      if (!isRevisionComplete) continue;

      const leader = findOldest(candidates.values());
      const fingerprint = `${leader?.revision} ${leader?.key}`;
      if (fingerprint !== lastFingerprint) yield leader && requireLease(name, leader);
      lastFingerprint = fingerprint;
    }
  }
}

export function createElection(session: Session, name: string): Election {
  const readLockRequest = (methodName: string, value: unknown, options: unknown) => ({
    name,
    value: readers.requireBytes(value, `${methodName}: value`),
    ...readLockOptions(options, `${methodName}: options`),
  });
  return {
    lead: async (value, work, options) => {
      const lockRequest = readLockRequest("lead", value, options);
      // This throws a TypeError unless `work` is a function.
      readers.callback(work, "lead: work");
      for (;;) {
        const holder = await acquire(session, lockRequest);
        const leadership = toLeadership(session, holder);
        const outcome = await runWhileHeld(session, holder, lockRequest.signal, (signal) => work(signal, { ...leadership, signal }));
        // If the leadership was lost before `work` finished, campaign again.
        if (outcome.kind === "done") return outcome.value;
      }
    },
    campaign: async (value, options) => {
      const holder = await acquire(session, readLockRequest("campaign", value, options));
      holder.lease.releaseOnClose();
      return toLeadership(session, holder);
    },
    leader: async (options) => {
      const call = { description: `reading the leader of "${name}"`, ...readCallOptions(options, "leader: options") };
      const response = await session.retry(call, (context) => session.api.range(context, oldestKeyRequest(name)));
      const [oldest] = response.kvs;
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
