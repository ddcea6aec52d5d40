import type { Bytes } from "../../lib/base/index.js";
import type { WatchResponse, WatchSink, WatchStream } from "../../store/etcd/api/index.js";
import type { Change } from "./history.js";

/** Both ends are included. */
export interface RevisionRange {
  readonly from: number;
  readonly to: number;
}
export type ChangesPage =
  | { readonly kind: "changes"; readonly changes: readonly Change[] }
  | { readonly kind: "compacted"; readonly revision: number };

interface ReadOptions extends RevisionRange {
  readonly keyText: (key: Bytes) => string;
  readonly valueText: (value: Bytes) => string;
  readonly signal: AbortSignal;
}

const ALL_KEYS = { key: Uint8Array.of(0), rangeEnd: Uint8Array.of(0) };
/** Every revision from this one on has at least one change. */
const FIRST_CHANGE = 2;

/** One member's history of all keys. It waits until the member has reached `to`. */
export async function readChanges(
  open: (sink: WatchSink) => WatchStream,
  { from, to, keyText, valueText, signal }: ReadOptions,
): Promise<ChangesPage> {
  const changes: Change[] = [];
  if (to < Math.max(from, FIRST_CHANGE)) return { kind: "changes", changes };
  let stream: WatchStream | undefined;
  return new Promise<ChangesPage>((resolve, reject) => {
    const deliver = ({ canceled, compactRevision, cancelReason, events }: WatchResponse): void => {
      if (compactRevision > 0) return resolve({ kind: "compacted", revision: compactRevision });
      if (canceled) return reject(new Error(cancelReason));
      for (const { type, kv } of events)
        if (kv.modRevision <= to)
          changes.push({ revision: kv.modRevision, key: keyText(kv.key), value: type === "put" ? valueText(kv.value) : undefined });
      if ((events.at(-1)?.kv.modRevision ?? 0) >= to) resolve({ kind: "changes", changes });
    };
    signal.addEventListener("abort", () => reject(new Error(`the history did not reach revision ${to} in time`)), { once: true });
    stream = open({ deliver, closed: (error) => reject(new Error(error?.message ?? "the store closed the watch")) });
    stream.create({ ...ALL_KEYS, startRevision: from, progressNotify: false, filters: [], prevKv: false, watchId: 0n, fragment: false });
  }).finally(() => stream?.close());
}
