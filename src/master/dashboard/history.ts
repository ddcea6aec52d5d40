import { encryptedBy } from "../../control-plane/apiserver/index.ts";
import {
  type Change,
  changeOf,
  type HistoryPage,
  isFields,
  type ListKeys,
  type ShownDifference,
  type Value,
} from "../../dashboard/server/history/index.ts";
import { parseApiVersion } from "../../kube/meta/index.ts";
import { kindSchema, type Schema } from "../../kube/schema/index.ts";
import { hideSecretValues } from "../../kube/secrets/index.ts";
import { asBuffer, type Bytes, parseJson, utf8, utf8Text } from "../../lib/base/index.ts";
import { type EtcdApi, prefixEnd, type WatchEvent, type WatchResponse, type WatchStream } from "../../store/etcd/api/index.ts";

const ROOT = utf8("/registry/");
/** Changes in one answer. */
const PAGE_MAX = 500;
/** Heartbeats of nodes and loops, and events: thousands an hour, and none of them is why something broke. */
const NOISE = /^\/registry\/(?:leases|events|masterleases|events\.k8s\.io|ranges|health)(?:\/|$)/;

/**
 * The store's own history, from a revision on. It reaches back to the last compaction. A watch with a beginning in the past reads it, so that it
 * costs the store no more than a client that was away.
 */
export function historyFrom(etcd: EtcdApi, from: number): Promise<HistoryPage> {
  return new Promise((resolve, reject) => {
    const changes: Change[] = [];
    let oldest = Math.max(1, from);
    let stream: WatchStream | undefined;
    const end = (page: Omit<HistoryPage, "oldest" | "changes">): void => {
      stream?.close();
      stream = undefined;
      resolve({ oldest, changes, ...page });
    };
    const deliver = (r: WatchResponse): void => {
      if (stream === undefined) return;
      if (r.canceled && r.compactRevision > 0) return begin(r.compactRevision);
      if (r.canceled) return reject(new Error(r.cancelReason));
      for (const event of r.events) {
        const change = changeIn(event);
        if (change !== undefined) changes.push(change);
      }
      const last = r.events.at(-1)?.kv.modRevision;
      if (last !== undefined && changes.length >= PAGE_MAX) return end({ newest: Math.max(last, r.header.revision), next: last + 1 });
      // An answer without events says that there are none up to its revision.
      if (!r.created && last === undefined) end({ newest: r.header.revision });
    };
    const begin = (at: number): void => {
      oldest = at;
      stream?.close();
      const opened = etcd.watch(
        {},
        { deliver, closed: (error) => stream === opened && reject(new Error(error?.message ?? "the store closed the watch")) },
      );
      stream = opened;
      const rest = { progressNotify: false, filters: [], prevKv: true, watchId: 0n, fragment: false };
      opened.create({ key: ROOT, rangeEnd: prefixEnd(ROOT), startRevision: at, ...rest });
      opened.requestProgress();
    };
    begin(oldest);
  });
}

function changeIn({ type, kv, prevKv }: WatchEvent): Change | undefined {
  if (NOISE.test(utf8Text(kv.key))) return undefined;
  // If a change encrypts or decrypts an object, only one side is readable: it would look like a new or a deleted object.
  if (encryptedBy(kv.value) !== undefined || (prevKv !== undefined && encryptedBy(prevKv.value) !== undefined)) return undefined;
  const [before, after] = [objectIn(prevKv?.value), type === "put" ? objectIn(kv.value) : undefined];
  const change = changeOf(kv.modRevision, before, after, listKeysOf(after));
  // At the compacted revision the store has forgotten the previous value, and the write would look like a creation.
  if (change?.how === "created" && kv.version > 1) return { ...change, how: "changed", by: "", atMs: 0 };
  return change?.kind === "Secret" ? { ...change, what: change.what.map(withoutValues) } : change;
}

/** The lists of custom resources are summarized by position. The page compares them by their schema when a change is opened. */
const listKeysOf =
  (object: Value | undefined): ListKeys =>
  (path) => {
    const version = isFields(object) ? parseApiVersion(String(object["apiVersion"])) : undefined;
    let schema: Schema | undefined =
      version && isFields(object) ? kindSchema({ ...version, kind: String(object["kind"]) })?.root : undefined;
    for (const step of path) {
      if (schema?.kind === "object") schema = schema.fields.get(step)?.schema;
      else schema = schema?.kind === "list" ? schema.items : schema?.kind === "map" ? schema.values : undefined;
    }
    return schema?.kind === "list" ? schema.keys : [];
  };

const withoutValues = ({ path, before, after }: ShownDifference): ShownDifference => ({
  path,
  ...(before !== undefined && { before: hideSecretValues(before, path) }),
  ...(after !== undefined && { after: hideSecretValues(after, path) }),
});
function objectIn(bytes: Bytes | undefined): Value | undefined {
  if (bytes === undefined || bytes.length === 0) return undefined;
  try {
    return parseJson(asBuffer(bytes).toString("utf8")) as Value;
  } catch {
    // Counters of addresses and the like are no objects.
    return undefined;
  }
}
