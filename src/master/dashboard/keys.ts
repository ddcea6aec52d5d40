import { encryptedBy } from "../../control-plane/apiserver/index.js";
import type { KeyEntry, KeyHistory, KeyLevel, KeyState, LeaseFrame } from "../../dashboard/server/feed/index.js";
import { asBuffer, type Bytes, hexId, NO_BYTES, utf8, utf8Text } from "../../lib/base/index.js";
import { type EtcdApi, type KeyValue, prefixEnd, rangeRequest, type WatchEvent, type WatchResponse } from "../../store/etcd/api/index.js";

/** Names in one answer. */
const ENTRIES_MAX = 200;
const LEASES_MAX = 200;
const STATES_MAX = 100;
const VALUE_CHARS_MAX = 256 * 1024;
const END = Uint8Array.of(0);

/** One level of keys, "/" being what parts them. Each name costs two reads, however many keys are below it. */
export async function keyLevel(etcd: EtcdApi, below: string, after: string): Promise<KeyLevel> {
  const entries: KeyEntry[] = [];
  const last = below === "" ? END : prefixEnd(utf8(below));
  let from: Bytes = after === "" ? utf8(below) : behind(after);
  while (entries.length < ENTRIES_MAX) {
    const key = from.length === 0 ? END : from;
    const { kvs } = await etcd.range({}, rangeRequest({ key, rangeEnd: last, limit: 1, keysOnly: true }));
    if (kvs[0] === undefined) return { below, entries };
    const entry = await entryOf(etcd, below, utf8Text(kvs[0].key));
    entries.push(entry);
    from = behind(entry.name);
  }
  const next = (entries.at(-1) as KeyEntry).name;
  return { below, entries, next };
}
async function entryOf(etcd: EtcdApi, below: string, key: string): Promise<KeyEntry> {
  const slash = key.indexOf("/", below.length + (key[below.length] === "/" ? 1 : 0));
  if (slash < 0) return { name: key, count: 1, isFolder: false };
  const name = key.slice(0, slash + 1);
  const { count } = await etcd.range({}, rangeRequest({ key: utf8(name), rangeEnd: prefixEnd(utf8(name)), countOnly: true }));
  return { name, count, isFolder: true };
}
/** The first key that is neither this one nor in this folder. */
const behind = (name: string): Bytes => (name.endsWith("/") ? prefixEnd(utf8(name)) : utf8(`${name}\0`));

export function keyHistory(etcd: EtcdApi, name: string): Promise<KeyHistory> {
  return new Promise((resolve, reject) => {
    const states: KeyState[] = [];
    const open = (startRevision: number) => {
      const stream = etcd.watch(
        {},
        { deliver, closed: (error) => stream === current && reject(new Error(error?.message ?? "the store closed the watch")) },
      );
      stream.create({
        key: utf8(name),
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
      if (r.created || r.events.length > 0) return;
      const done = current;
      done.close();
      present(etcd, name, states).then((all) => resolve({ name, states: all.slice(-STATES_MAX) }), reject);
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
  const { kvs } = await etcd.range({}, rangeRequest({ key: utf8(name) }));
  return kvs.map(stateOf);
}

function stateOf({ modRevision, version, lease, value }: KeyValue): KeyState {
  const by = encryptedBy(value);
  if (by !== undefined) return { revision: modRevision, version, lease: lease === 0n ? "" : hexId(lease), value: `encrypted as ${by}` };
  const bytes = asBuffer(value);
  const text = bytes.toString("utf8");
  const isBinary = !Buffer.from(text, "utf8").equals(bytes);
  const whole = isBinary ? bytes.toString("base64") : text;
  return {
    revision: modRevision,
    version,
    lease: lease === 0n ? "" : hexId(lease),
    value: whole.slice(0, VALUE_CHARS_MAX),
    ...(isBinary ? { isBinary } : {}),
    ...(whole.length > VALUE_CHARS_MAX ? { totalBytes: bytes.length } : {}),
  };
}

export async function leasesIn(etcd: EtcdApi): Promise<readonly LeaseFrame[]> {
  const { leases } = await etcd.leaseLeases({});
  return Promise.all(
    leases.slice(0, LEASES_MAX).map(async (id): Promise<LeaseFrame> => {
      const { ttl, grantedTtl, keys } = await etcd.leaseTimeToLive({}, { id, keys: true });
      return { id: hexId(id), ttlSeconds: ttl, grantedSeconds: grantedTtl, keys: keys.map(utf8Text) };
    }),
  );
}
