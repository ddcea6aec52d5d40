import { type Bytes, type LeaseId, NO_LEASE, utf8, utf8Text } from "../../../lib/base/index.ts";
import type { Clock } from "../../../lib/host/index.ts";
import {
  type CallContext,
  type Compare,
  type EtcdApi,
  type KeyValue,
  prefixEnd,
  putRequest,
  type RequestOp,
  rangeRequest,
} from "../../../store/etcd/api/index.ts";
import type { Digest } from "../../images/format/index.ts";

export interface StoredManifest {
  /** Its media type. */
  readonly type: string;
  readonly bytes: Bytes;
}
/** Which masters have a blob. */
export interface BlobRecord {
  readonly sizeBytes: number;
  readonly masters: readonly string[];
  /** When a client last asked whether it is there: a push may count on it from then on. */
  readonly usedMs: number;
}
export interface NewManifest extends StoredManifest {
  readonly repository: string;
  readonly digest: Digest;
  readonly tag: string | undefined;
  /** Blobs that must be there. */
  readonly blobs: readonly Digest[];
}

const PREFIX = "/trimast.dev/registry";
const keyOfTag = (repository: string, tag: string): string => `${PREFIX}/tags/${repository}:${tag}`;
const keyOfManifest = (repository: string, digest: Digest): string => `${PREFIX}/manifests/${repository}@${digest}`;
/** The store takes requests of 1.5 MB: a larger manifest lies in several keys. */
const PART_BYTES = 1024 * 1024;
const keyOfParts = (repository: string, digest: Digest): string => `${PREFIX}/manifest-parts/${repository}@${digest}/`;
/** In a manifest's own key then, where JSON would begin. */
const IN_PARTS = 0;
/** Parts go if their manifest does not follow. */
const PARTS_SECONDS = 600;
/** Blobs that the transaction of their manifest checks. Below etcd's limit of 128 operations. */
const CHECKED_MAX = 120;
const USED_TOGETHER = 50;
/** Beside manifests: blobs that were sent to a repository, and not yet named by one. */
const HELD = `${PREFIX}/held/`;
const keyOfHeld = (repository: string, digest: Digest): string => `${HELD}${repository}@${digest}`;
const keyOfBlob = (digest: Digest): string => `${PREFIX}/blobs/${digest}`;
/** `127.0.0.1:5000/app` is another repository, and not a tag of `127.0.0.1`. */
const isTagOf = (prefix: string, key: string): boolean => !key.includes("/", prefix.length);
const CALL_MS = 10_000;
const PAGE = 500;
/** Manifests are up to a megabyte each. */
const MANIFESTS_PAGE = 20;
const RECORD_TRIES_MAX = 10;

/** Manifests, tags, and where the blobs are: the record that all masters share. */
export class Catalog {
  readonly #etcd: EtcdApi;
  readonly #clock: Clock;
  constructor(etcd: EtcdApi, clock: Clock) {
    this.#etcd = etcd;
    this.#clock = clock;
  }
  #context(): CallContext {
    return { deadlineMonotonicMs: this.#clock.monotonicMs() + CALL_MS };
  }
  async #get(key: string): Promise<KeyValue | undefined> {
    return (await this.#etcd.range(this.#context(), rangeRequest({ key: utf8(key) }))).kvs[0];
  }
  async *#below(prefix: string, options: { readonly limit: number; readonly keysOnly?: boolean }): AsyncGenerator<KeyValue> {
    const rangeEnd = prefixEnd(utf8(prefix));
    for (let key: Bytes = utf8(prefix); ;) {
      const { kvs, more } = await this.#etcd.range(this.#context(), rangeRequest({ key, rangeEnd, ...options }));
      yield* kvs;
      const last = kvs.at(-1);
      if (!more || last === undefined) return;
      key = Buffer.concat([last.key, Uint8Array.of(0)]);
    }
  }

  // ---------------------------------------------------------------- manifests and tags

  async tag(repository: string, tag: string): Promise<Digest | undefined> {
    const kv = await this.#get(keyOfTag(repository, tag));
    return kv && (utf8Text(kv.value) as Digest);
  }
  async manifest(repository: string, digest: Digest): Promise<StoredManifest | undefined> {
    const kv = await this.#get(keyOfManifest(repository, digest));
    return kv && this.#whole(kv);
  }
  async hasManifest(repository: string, digest: Digest): Promise<boolean> {
    const request = rangeRequest({ key: utf8(keyOfManifest(repository, digest)), countOnly: true });
    return (await this.#etcd.range(this.#context(), request)).count > 0;
  }
  /** False: a blob that it names is not there, or not any more. */
  async putManifest(manifest: NewManifest): Promise<boolean> {
    const { repository, digest, tag, type, bytes, blobs } = manifest;
    if (!(await this.#useBlobs(blobs.slice(CHECKED_MAX)))) return false;
    const setTag = tag === undefined ? [] : [putRequest({ key: utf8(keyOfTag(repository, tag)), value: utf8(digest) })];
    const named = blobs.slice(0, CHECKED_MAX).map(keyOfBlob).map(exists);
    const isLarge = bytes.length > PART_BYTES;
    if (isLarge && (await this.hasManifest(repository, digest))) return this.#putIf(named, setTag);
    const key = utf8(keyOfManifest(repository, digest));
    if (!isLarge) return this.#putIf(named, [putRequest({ key, value: Buffer.concat([utf8(`${type}\n`), bytes]) }), ...setTag]);
    const { id } = await this.#etcd.leaseGrant(this.#context(), { id: NO_LEASE, ttl: PARTS_SECONDS });
    const parts = await this.#putParts(manifest, id);
    const record = putRequest({ key, value: Buffer.concat([utf8(`${type}\n`), Uint8Array.of(IN_PARTS)]) });
    // From then on they last without the lease.
    const keep = parts.map((part) => putRequest({ key: utf8(part), value: new Uint8Array(0), ignoreValue: true }));
    try {
      return await this.#putIf([...named, ...parts.map(exists)], [record, ...keep, ...setTag]);
    } finally {
      await this.#etcd.leaseRevoke(this.#context(), id).catch(() => {});
    }
  }
  async #putParts({ repository, digest, bytes }: NewManifest, lease: LeaseId): Promise<readonly string[]> {
    const keys: string[] = [];
    for (let at = 0; at < bytes.length; at += PART_BYTES) {
      const key = `${keyOfParts(repository, digest)}${keys.length}`;
      await this.#etcd.put(this.#context(), putRequest({ key: utf8(key), value: bytes.subarray(at, at + PART_BYTES), lease }));
      keys.push(key);
    }
    return keys;
  }
  async #putIf(compare: readonly Compare[], success: readonly RequestOp[]): Promise<boolean> {
    return (await this.#etcd.txn(this.#context(), { kind: "txn", compare, success, failure: [] })).succeeded;
  }
  /** Blobs that were used just now stay until their manifest has come. False: one is not there. */
  async #useBlobs(digests: readonly Digest[]): Promise<boolean> {
    const use = async (digest: Digest): Promise<boolean> => {
      let isThere = false;
      await this.#change(digest, (record) => {
        isThere = record !== undefined;
        return record && { ...record, usedMs: this.#clock.wallMs() };
      });
      return isThere;
    };
    for (let from = 0; from < digests.length; from += USED_TOGETHER) {
      const used = await Promise.all(digests.slice(from, from + USED_TOGETHER).map(use));
      if (used.includes(false)) return false;
    }
    return true;
  }
  async #whole({ key, value }: KeyValue): Promise<StoredManifest> {
    const manifest = decodeManifestValue(value);
    if (manifest.bytes[0] !== IN_PARTS) return manifest;
    const [repository = "", digest] = utf8Text(key).slice(`${PREFIX}/manifests/`.length).split("@");
    const parts: Bytes[] = [];
    for await (const part of this.#below(keyOfParts(repository, digest as Digest), { limit: 1 })) parts.push(part.value);
    return { type: manifest.type, bytes: Buffer.concat(parts) };
  }
  async deleteTag(repository: string, tag: string): Promise<boolean> {
    return this.#delete(keyOfTag(repository, tag));
  }
  /** Its tags go with it. */
  async deleteManifest(repository: string, digest: Digest): Promise<boolean> {
    const prefix = keyOfTag(repository, "");
    const tags: string[] = [];
    for await (const kv of this.#below(prefix, { limit: PAGE })) {
      const key = utf8Text(kv.key);
      if (isTagOf(prefix, key) && utf8Text(kv.value) === digest) tags.push(key);
    }
    for (const tag of tags) await this.#delete(tag);
    const remove = (key: string, rangeEnd: Bytes = new Uint8Array(0)): RequestOp => ({
      kind: "deleteRange",
      key: utf8(key),
      rangeEnd,
      prevKv: false,
    });
    const parts = keyOfParts(repository, digest);
    const success = [remove(keyOfManifest(repository, digest)), remove(parts, prefixEnd(utf8(parts)))];
    const { responses } = await this.#etcd.txn(this.#context(), { kind: "txn", compare: [], success, failure: [] });
    return responses[0]?.kind === "deleteRange" && responses[0].deleted > 0;
  }
  async #delete(key: string): Promise<boolean> {
    const request = { kind: "deleteRange", key: utf8(key), rangeEnd: new Uint8Array(0), prevKv: false } as const;
    return (await this.#etcd.deleteRange(this.#context(), request)).deleted > 0;
  }
  async tags(repository: string): Promise<readonly string[]> {
    const prefix = keyOfTag(repository, "");
    const tags: string[] = [];
    for await (const kv of this.#below(prefix, { limit: PAGE, keysOnly: true })) {
      const key = utf8Text(kv.key);
      if (isTagOf(prefix, key)) tags.push(key.slice(prefix.length));
    }
    return tags;
  }
  async repositories(): Promise<readonly string[]> {
    const prefix = `${PREFIX}/manifests/`;
    const names = new Set<string>();
    for await (const kv of this.#below(prefix, { limit: PAGE, keysOnly: true }))
      names.add(utf8Text(kv.key).slice(prefix.length).split("@")[0] as string);
    return [...names];
  }
  async *manifestsOf(repository: string): AsyncGenerator<Digest> {
    const prefix = `${PREFIX}/manifests/${repository}@`;
    for await (const kv of this.#below(prefix, { limit: PAGE, keysOnly: true })) yield utf8Text(kv.key).slice(prefix.length) as Digest;
  }
  async *manifests(): AsyncGenerator<StoredManifest> {
    for await (const kv of this.#below(`${PREFIX}/manifests/`, { limit: MANIFESTS_PAGE })) yield await this.#whole(kv);
  }

  // ---------------------------------------------------------------- blobs

  async blob(digest: Digest): Promise<BlobRecord | undefined> {
    const kv = await this.#get(keyOfBlob(digest));
    return kv && decodeRecord(kv);
  }
  async hasBlobs(): Promise<boolean> {
    const key = utf8(`${PREFIX}/blobs/`);
    return (
      (await this.#etcd.range(this.#context(), rangeRequest({ key, rangeEnd: prefixEnd(key), limit: 1, keysOnly: true }))).kvs.length > 0
    );
  }
  async *blobs(): AsyncGenerator<{ readonly digest: Digest; readonly record: BlobRecord; readonly revision: number }> {
    for await (const kv of this.#below(`${PREFIX}/blobs/`, { limit: PAGE }))
      yield { digest: utf8Text(kv.key).slice(`${PREFIX}/blobs/`.length) as Digest, record: decodeRecord(kv), revision: kv.modRevision };
  }
  /** Adds masters to a blob's record, and makes it anew where there is none. */
  recordBlob(digest: Digest, sizeBytes: number, masters: readonly string[]): Promise<void> {
    return this.#change(digest, (record) => ({
      sizeBytes,
      usedMs: this.#clock.wallMs(),
      masters: [...new Set([...(record?.masters ?? []), ...masters])],
    }));
  }
  /** Notes that a client sent a blob to a repository, or counts on it there. */
  async hold(repository: string, digest: Digest): Promise<void> {
    const value = utf8(`${this.#clock.wallMs()}`);
    await this.#etcd.put(this.#context(), putRequest({ key: utf8(keyOfHeld(repository, digest)), value }));
  }
  /** When it was noted last; undefined: never, or a manifest had the time to come. */
  async heldMs(repository: string, digest: Digest): Promise<number | undefined> {
    const kv = await this.#get(keyOfHeld(repository, digest));
    return kv && Number(utf8Text(kv.value));
  }
  /** Forgets notes from before a moment. */
  async releaseHeld(beforeMs: number): Promise<void> {
    for await (const { key, value, modRevision } of this.#below(HELD, { limit: PAGE }))
      if (Number(utf8Text(value)) < beforeMs) await this.#deleteUnchanged(key, modRevision);
  }
  /** One that lost its copy. */
  dropMaster(digest: Digest, master: string): Promise<void> {
    return this.#change(digest, (record) => record && { ...record, masters: record.masters.filter((name) => name !== master) });
  }
  /** Only if it was not used since it was read. */
  async forgetBlob(digest: Digest, revision: number): Promise<void> {
    await this.#deleteUnchanged(utf8(keyOfBlob(digest)), revision);
  }
  async #deleteUnchanged(key: Bytes, revision: number): Promise<void> {
    const rangeEnd = new Uint8Array(0);
    await this.#etcd.txn(this.#context(), {
      kind: "txn",
      compare: [{ key, rangeEnd, result: "equal", target: { kind: "mod", number: revision } }],
      success: [{ kind: "deleteRange", key, rangeEnd, prevKv: false }],
      failure: [],
    });
  }
  async #change(digest: Digest, next: (record: BlobRecord | undefined) => BlobRecord | undefined): Promise<void> {
    const key = utf8(keyOfBlob(digest));
    for (let attempt = 0; attempt < RECORD_TRIES_MAX; attempt++) {
      const kv = await this.#get(keyOfBlob(digest));
      const record = next(kv && decodeRecord(kv));
      if (record === undefined) return;
      const { succeeded } = await this.#etcd.txn(this.#context(), {
        kind: "txn",
        compare: [{ key, rangeEnd: new Uint8Array(0), result: "equal", target: { kind: "mod", number: kv?.modRevision ?? 0 } }],
        success: [putRequest({ key, value: utf8(JSON.stringify(record)) })],
        failure: [],
      });
      if (succeeded) return;
    }
    throw new Error(`the record of the blob ${digest} changes too often`);
  }

  // ---------------------------------------------------------------- masters

  /** Voters of the store: those that a blob should be on may not have told their address yet. */
  async countMasters(): Promise<number> {
    const { members } = await this.#etcd.memberList(this.#context(), { linearizable: false });
    return members.filter(({ isLearner }) => !isLearner).length;
  }
  /** Where this master's API is, for the others. */
  async register(name: string, url: string): Promise<void> {
    const key = `${PREFIX}/masters/${name}`;
    const existing = await this.#get(key);
    if (existing === undefined || utf8Text(existing.value) !== url)
      await this.#etcd.put(this.#context(), putRequest({ key: utf8(key), value: utf8(url) }));
  }
  /** Call this after the master has been removed from the cluster. */
  async forget(name: string): Promise<void> {
    await this.#delete(`${PREFIX}/masters/${name}`);
  }
  async masters(): Promise<ReadonlyMap<string, URL>> {
    const prefix = `${PREFIX}/masters/`;
    const masters = new Map<string, URL>();
    for await (const kv of this.#below(prefix, { limit: PAGE }))
      masters.set(utf8Text(kv.key).slice(prefix.length), new URL(utf8Text(kv.value)));
    return masters;
  }
}

const exists = (key: string): Compare => ({
  key: utf8(key),
  rangeEnd: new Uint8Array(0),
  result: "greater",
  target: { kind: "create", number: 0 },
});
const decodeRecord = ({ value }: KeyValue): BlobRecord => JSON.parse(utf8Text(value)) as BlobRecord;
function decodeManifestValue(value: Bytes): StoredManifest {
  const end = value.indexOf(0x0a);
  return { type: utf8Text(value.subarray(0, end)), bytes: value.subarray(end + 1) };
}
