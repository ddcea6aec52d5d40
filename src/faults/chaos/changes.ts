import type { Bytes } from "../../lib/base/index.ts";
import type { WatchEvent, WatchResponse, WatchSink, WatchStream } from "../../store/etcd/api/index.ts";
import type { Change } from "./change-index.ts";

// Reads a range of revisions from a store member by watching all keys. Chaos tests compare this history with the writes
// that were acknowledged to clients.

/** Both bounds are inclusive. */
export interface RevisionRange {
  readonly from: number;
  readonly to: number;
}
export type ChangesPage =
  /** `endsAt` is set if the page was full before the end of the range. It is then its last revision. */
  | { readonly kind: "changes"; readonly changes: readonly Change[]; readonly endsAt?: number }
  | { readonly kind: "compacted"; readonly revision: number };

interface ReadOptions extends RevisionRange {
  /** These two functions decode keys and values into the strings of a `Change`. */
  readonly keyText: (key: Bytes) => string;
  readonly valueText: (value: Bytes) => string;
  readonly changesMax?: number;
  readonly signal: AbortSignal;
}

const ALL_KEYS = { key: Uint8Array.of(0), rangeEnd: Uint8Array.of(0) };
/** Every revision from this one on has at least one change. */
const FIRST_CHANGE_REVISION = 2;

/**
 * Visits all events of one member, waiting until it has reached `to`. If a compaction prevents that, returns the compaction's revision.
 * `visit` may return true to make the event's revision the last.
 */
export async function visitHistory(
  openWatch: (sink: WatchSink) => WatchStream,
  { from, to, signal, prevKv = false }: RevisionRange & { readonly signal: AbortSignal; readonly prevKv?: boolean },
  visit: (event: WatchEvent) => unknown,
): Promise<number | undefined> {
  if (to < Math.max(from, FIRST_CHANGE_REVISION)) return undefined;
  let stream: WatchStream | undefined;
  let last = to;
  return new Promise<number | undefined>((resolve, reject) => {
    const deliver = ({ canceled, compactRevision, cancelReason, events }: WatchResponse): void => {
      if (compactRevision > 0) return resolve(compactRevision);
      if (canceled) return reject(new Error(cancelReason));
      for (const event of events) if (event.kv.modRevision <= last && visit(event) === true) last = event.kv.modRevision;
      if ((events.at(-1)?.kv.modRevision ?? 0) >= last) resolve(undefined);
    };
    signal.addEventListener("abort", () => reject(new Error(`the history did not reach revision ${to} in time`)), { once: true });
    stream = openWatch({ deliver, closed: (error) => reject(new Error(error?.message ?? "the store closed the watch")) });
    stream.create({ ...ALL_KEYS, startRevision: from, progressNotify: false, filters: [], prevKv, watchId: 0n, fragment: false });
  }).finally(() => stream?.close());
}

export async function readChanges(
  openWatch: (sink: WatchSink) => WatchStream,
  { keyText, valueText, changesMax = Number.POSITIVE_INFINITY, ...range }: ReadOptions,
): Promise<ChangesPage> {
  const changes: Change[] = [];
  const revision = await visitHistory(openWatch, range, ({ type, kv }) => {
    changes.push({ revision: kv.modRevision, key: keyText(kv.key), value: type === "put" ? valueText(kv.value) : undefined });
    return changes.length >= changesMax;
  });
  const endsAt = changes.length >= changesMax ? changes.at(-1)?.revision : undefined;
  return revision === undefined ? { kind: "changes", changes, ...(endsAt !== undefined && { endsAt }) } : { kind: "compacted", revision };
}
