import { type ChangesPage, type RevisionRange, readChanges, visitHistory } from "../../faults/chaos/index.ts";
import type { StoreState } from "../../faults/findings/index.ts";
import { EventCounters, type EventsQuery, type MatchingEvents } from "../../faults/resumption/index.ts";
import { type Bytes, hexId, maxOf, minOf, utf8Text } from "../../lib/base/index.ts";
import type { StoreMember } from "../../store/etcd/member/index.ts";

// The fault-injection tools record what each client did in a journal. To judge whether a client missed events, they
// compare that journal with the store's MVCC history, which these functions read.

const READ_MS_MAX = 20_000;
/** The state is polled, so a master without a leader must not collect waiting reads. */
const STATE_MS_MAX = 2_000;
/** Keys are truncated to this length, which is longer than any key recorded in a journal. */
const KEY_BYTES_MAX = 4_096;
/** A page ends with the revision in which it reaches this many changes. */
const PAGE_CHANGES_MAX = 10_000;
/** `countMatchingEvents` reads at most this many revisions. If the queries span more, it reads only the newest ones. */
const COUNTED_REVISIONS_MAX = 200_000;

/**
 * Returns the keys changed in a range of revisions. It first waits for a linearizable read barrier (`member.readable`).
 * The read itself is not recorded in the journal.
 */
export async function readChangedKeys(member: StoreMember, { from, to }: RevisionRange): Promise<ChangesPage> {
  await member.readable({ deadlineMonotonicMs: member.nowMs() + READ_MS_MAX });
  const keyText = (key: Bytes): string => utf8Text(key.subarray(0, KEY_BYTES_MAX));
  const range = { from, to: Math.min(to, member.mvcc.revision()) };
  // Compaction may have removed a tombstone at the compact revision itself, so that revision cannot be read either.
  const compactRevision = member.mvcc.compactRevision();
  if (from <= compactRevision) return { kind: "compacted", revision: compactRevision };
  return readChanges((sink) => member.openWatch(sink, "owner"), {
    ...range,
    keyText,
    valueText: () => "",
    changesMax: PAGE_CHANGES_MAX,
    signal: AbortSignal.timeout(READ_MS_MAX),
  });
}

/**
 * Returns, for each query, a summary of the events that a watch on the query's keys would have received. A query covers the
 * revisions with `after < revision <= through`.
 */
export async function countMatchingEvents(member: StoreMember, queries: readonly EventsQuery[]): Promise<readonly MatchingEvents[]> {
  await member.readable({ deadlineMonotonicMs: member.nowMs() + READ_MS_MAX });
  const earliestQueried = minOf(queries.map(({ after }) => after));
  const latestQueried = Math.max(0, maxOf(queries.map(({ through }) => through)));
  const to = Math.min(latestQueried, member.mvcc.revision());
  const from = Math.max(earliestQueried, member.mvcc.compactRevision(), to - COUNTED_REVISIONS_MAX) + 1;

  const counters = new EventCounters(queries);
  const range = { from, to, prevKv: counters.all.some(({ counter }) => counter.needsValues), signal: AbortSignal.timeout(READ_MS_MAX) };
  const interruptingCompaction = await visitHistory(
    (sink) => member.openWatch(sink, "owner"),
    range,
    (event) => counters.add(event),
  );
  return counters.all.map(({ query, counter: { result } }) => {
    const missesFirstRevisions = from > query.after + 1;
    const mayBeIncomplete = missesFirstRevisions || interruptingCompaction !== undefined;
    return mayBeIncomplete ? { ...result, unknown: "the history was compacted, or is too long" } : result;
  });
}

/** Returns the store's revision and its leases, after a linearizable read barrier. */
export async function readStoreState(member: StoreMember): Promise<StoreState> {
  await member.readable({ deadlineMonotonicMs: member.nowMs() + STATE_MS_MAX });
  return { revision: member.mvcc.revision(), leases: member.mvcc.leases().map(({ id }) => hexId(id)) };
}
