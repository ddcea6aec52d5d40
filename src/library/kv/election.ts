import { utf8 } from "../../lib/base/index.js";
import { putRequest } from "../../store/etcd/api/index.js";
import { readers } from "../../store/etcd/checked/index.js";
import { readCallOptions, readHoldOptions } from "./arguments.js";
import { awaitClaim, type Claim, checkHolder, oldestOf, queueOf, runHolding, toLock } from "./claim.js";
import { toEntry, write } from "./keys.js";
import type { Session } from "./session.js";
import type { Election, Entry, Leadership } from "./types.js";
import { type Batches, openWatch } from "./watch.js";

// Implements leader election for `trimast/kv`, compatible with etcd's concurrency package. An election is a lock whose
// key has a value: the oldest key under the election's name is the leader.

const { bytes, callback } = readers;

function toLeadership(session: Session, claim: Claim): Leadership {
  return {
    ...toLock(claim),
    proclaim: async (value) => {
      const put = putRequest({ key: utf8(claim.key), value: bytes(value, "proclaim: value"), lease: claim.lease.id });
      await write(session, put, { ifHeld: claim });
    },
  };
}

/**
 * Yields each change of the leader or its value. Candidates are compared only at the end of a revision, because one
 * that is deleted together with the leader never led.
 */
async function* eachLeader(name: string, batches: Batches): AsyncGenerator<Entry | undefined> {
  const candidates = new Map<string, Entry>();
  let lastReported: string | undefined;
  for await (const batch of batches)
    for (const [index, change] of batch.entries()) {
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
      if (state !== lastReported) yield leader && checkHolder(name, leader);
      lastReported = state;
    }
}

export function createElection(session: Session, name: string): Election {
  const readClaiming = (verb: string, value: unknown, options: unknown) => ({
    name,
    value: bytes(value, `${verb}: value`),
    ...readHoldOptions(options, `${verb}: options`),
  });
  return {
    lead: async (value, work, options) => {
      const claiming = readClaiming("lead", value, options);
      callback(work, "lead: work");
      for (;;) {
        const claim = await awaitClaim(session, claiming);
        const leadership = toLeadership(session, claim);
        const outcome = await runHolding(session, claim, claiming.signal, (signal) => work(signal, { ...leadership, signal }));
        if (outcome.kind === "done") return outcome.value;
      }
    },
    campaign: async (value, options) => {
      const claim = await awaitClaim(session, readClaiming("campaign", value, options));
      claim.lease.releaseOnClose();
      return toLeadership(session, claim);
    },
    leader: async (options) => {
      const call = { what: `reading the leader of "${name}"`, ...readCallOptions(options, "leader: options") };
      const [oldest] = (await session.repeat(call, (context) => session.api.range(context, oldestOf(name)))).kvs;
      return oldest && checkHolder(name, toEntry(oldest));
    },
    observe: (options) =>
      openWatch(session, queueOf(name), { initial: true, after: undefined, ...readCallOptions(options, "observe: options") }, (batches) =>
        eachLeader(name, batches),
      ),
  };
}
