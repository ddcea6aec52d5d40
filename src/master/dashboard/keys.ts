import { isUtf8 } from "node:buffer";
import { encryptedBy } from "../../control-plane/apiserver/index.ts";
import {
  FEED_LIMITS,
  isReadableText,
  type KeyEntry,
  type KeyHistory,
  type KeyLevel,
  type KeyState,
  type LeaseFrame,
} from "../../dashboard/server/feed/index.ts";
import { asBuffer, concatBytes, hexId, NO_BYTES } from "../../lib/base/index.ts";
import { type EtcdApi, type KeyValue, prefixEnd, rangeRequest, type WatchEvent, type WatchResponse } from "../../store/etcd/api/index.ts";
import { formatKeyName, parseKeyName } from "./key-names.ts";

/** Names in one answer. */
const ENTRIES_MAX = 200;
const STATES_MAX = 100;
const VALUE_CHARS_MAX = 256 * 1024;
const END = Uint8Array.of(0);
const SLASH = 0x2f;

/** Returns one level of keys, starting at `from`. Each name costs two reads, however many keys are below it. */
export async function keyLevel(etcd: EtcdApi, below: string, from: string): Promise<KeyLevel> {
  const entries: KeyEntry[] = [];
  const prefix = parseKeyName(below);
  const rangeEnd = below === "" ? END : prefixEnd(prefix);
  for (let start = from === "" ? prefix : parseKeyName(from); ;) {
    const { kvs } = await etcd.range({}, rangeRequest({ key: start.length === 0 ? END : start, rangeEnd, limit: 1, keysOnly: true }));
    const key = kvs[0]?.key;
    if (key === undefined) return { below, entries };
    if (entries.length === ENTRIES_MAX) return { below, entries, next: formatKeyName(key) };
    // A slash at the start of a level belongs to the folder's name, as in "/registry/".
    const slash = key.indexOf(SLASH, prefix.length + 1);
    if (slash < 0) {
      entries.push({ name: formatKeyName(key), count: 1, isFolder: false });
      start = concatBytes([key, END]);
      continue;
    }
    const folder = key.subarray(0, slash + 1);
    start = prefixEnd(folder);
    const { count } = await etcd.range({}, rangeRequest({ key: folder, rangeEnd: start, countOnly: true }));
    entries.push({ name: formatKeyName(folder), count, isFolder: true });
  }
}

export function keyHistory(etcd: EtcdApi, name: string): Promise<KeyHistory> {
  return new Promise((resolve, reject) => {
    const states: KeyState[] = [];
    let earlierStates = 0;
    const open = (startRevision: number) => {
      const stream = etcd.watch(
        {},
        { deliver, closed: (error) => stream === current && reject(new Error(error?.message ?? "the store closed the watch")) },
      );
      stream.create({
        key: parseKeyName(name),
        rangeEnd: NO_BYTES,
        startRevision,
        progressNotify: false,
        filters: [],
        prevKv: true,
        watchId: 0n,
        fragment: false,
      });
      stream.requestProgress();
      return stream;
    };
    const deliver = (r: WatchResponse): void => {
      if (r.canceled && r.compactRevision > 0) {
        const before = current;
        current = open(r.compactRevision);
        before.close();
        return;
      }
      for (const event of r.events) states.push(...statesOf(event, states.length === 0));
      earlierStates += states.splice(0, Math.max(0, states.length - STATES_MAX)).length;
      if (r.created || r.events.length > 0) return;
      const done = current;
      done.close();
      present(etcd, name, states).then((all) => resolve({ name, states: all, earlierStates }), reject);
    };
    let current = open(1);
  });
}
/** The state before the first change is older than the history. */
const statesOf = ({ type, kv, prevKv }: WatchEvent, isFirst: boolean): readonly KeyState[] => [
  ...(isFirst && prevKv !== undefined ? [stateOf(prevKv)] : []),
  type === "put" ? stateOf(kv) : { revision: kv.modRevision, version: 0, lease: "" },
];
/** A key that did not change for long is in no history. */
async function present(etcd: EtcdApi, name: string, states: readonly KeyState[]): Promise<readonly KeyState[]> {
  if (states.length > 0) return states;
  const { kvs } = await etcd.range({}, rangeRequest({ key: parseKeyName(name) }));
  return kvs.map(stateOf);
}

function stateOf({ modRevision, version, lease, value }: KeyValue): KeyState {
  const state = { revision: modRevision, version, lease: lease === 0n ? "" : hexId(lease), bytes: value.length };
  const by = encryptedBy(value);
  if (by !== undefined) return { ...state, value: `encrypted as ${by}`, isEncrypted: true };
  const bytes = asBuffer(value);
  const isBinary = !isUtf8(bytes) || !isReadableText(bytes.toString("utf8"));
  const whole = bytes.toString(isBinary ? "base64" : "utf8");
  return {
    ...state,
    value: whole.slice(0, VALUE_CHARS_MAX),
    ...(isBinary && { isBinary }),
    ...(whole.length > VALUE_CHARS_MAX && { isCut: true }),
  };
}

export async function leasesIn(etcd: EtcdApi): Promise<readonly LeaseFrame[]> {
  const { leases } = await etcd.leaseLeases({});
  return Promise.all(
    leases.slice(0, FEED_LIMITS.LEASES_MAX).map(async (id): Promise<LeaseFrame> => {
      const { ttl, grantedTtl, keys } = await etcd.leaseTimeToLive({}, { id, keys: true });
      return { id: hexId(id), ttlSeconds: ttl, grantedSeconds: grantedTtl, keys: keys.map(formatKeyName) };
    }),
  );
}
