import { type Bytes, type Index, index, type LeaseId, latin1, NO_LEASE, type Term, term, utf8Text } from "../../../lib/base/index.ts";
import { AlarmMember } from "../../../lib/wire/gen/etcd-rpc.ts";
import { DatabaseReader, type PageSource } from "../../bbolt/index.ts";
import {
  encodeNumbers,
  encodeRecord,
  idBytes,
  isTombstone,
  LEASE_BUCKET,
  META_COMPACT,
  recordKey,
  StoredKeyValue,
} from "../../mvcc/index.ts";
import type { Member } from "../api/index.ts";
import { AUTH_KEY, encodeAuthMeta } from "../auth/index.ts";
import { AUTH_ENABLED, AUTH_REVISION, BUCKET, type DatabaseRevision, decodeCounter, decodeRevision, META } from "./buckets.ts";
import { decodeLease } from "./lease.ts";
import { decodeMember } from "./members.ts";

/** Pages and pairs are whole, and what they say is not what etcd stores. */
export class NoEtcdDatabase extends Error {
  override readonly name = "NoEtcdDatabase";
}

type SpacePair = readonly [key: string, value: Bytes];

/** What a database of etcd 3.4 to 3.7 holds, in our terms. */
export class EtcdDatabase {
  readonly #reader: DatabaseReader;
  /** The last entry of the log that it has. */
  readonly index: Index;
  /** 3.4 does not store it: 0. */
  readonly term: Term;
  readonly compactRevision: number;

  constructor(source: PageSource) {
    this.#reader = new DatabaseReader(source);
    if (!this.#reader.bucketNames().includes(BUCKET.key)) throw new NoEtcdDatabase("it is a database of bbolt's, and not etcd's");
    const meta = this.#small(BUCKET.meta);
    this.index = index(decodeCounter(meta.get(META.index)));
    this.term = term(decodeCounter(meta.get(META.term)));
    // A compaction that was promised and not finished hides revisions all the same. Ours goes over all of them again.
    const compactions = [meta.get(META.compactScheduled), meta.get(META.compactFinished)];
    this.compactRevision = Math.max(0, ...compactions.map((key) => (key && decodeRevision(key)?.main) ?? 0));
  }

  members(): readonly Member[] {
    return Array.from(this.#reader.pairs(BUCKET.members), ([key, value]) => decodeMember(key, value));
  }
  alarms(): readonly AlarmMember[] {
    return Array.from(this.#reader.pairs(BUCKET.alarm), ([key]) => AlarmMember.from(key));
  }

  /** The pairs of our store in its order, without alarms: they name members of the old cluster. */
  *pairs(): Generator<SpacePair> {
    yield* this.#authPairs();
    const leases = new Set<LeaseId>([NO_LEASE]);
    for (const [, value] of this.#reader.pairs(BUCKET.lease)) {
      const { id, ttl, remainingTtl } = decodeLease(value);
      leases.add(id);
      yield [LEASE_BUCKET + idBytes(id), encodeNumbers(ttl, Math.max(0, remainingTtl))];
    }
    if (this.compactRevision > 0) yield [META_COMPACT, encodeNumbers(this.compactRevision)];
    let orphans: ReadonlySet<string> | undefined;
    for (const [{ main, sub }, value] of this.#records()) {
      const key = recordKey(main, sub);
      // Finding the orphans takes a pass of its own, which most databases do not need.
      if (orphans === undefined && !leases.has(new StoredKeyValue(value).lease)) orphans = this.#findOrphans(leases);
      yield [key, orphans?.has(key) ? detach(value) : value];
    }
  }

  /** Records of living keys whose lease is gone. Databases of older releases have some: etcd logs it and keeps the key for good. A revoked
   *  lease's keys are no orphans: they were deleted, and their history says what it said. */
  #findOrphans(leases: ReadonlySet<LeaseId>): ReadonlySet<string> {
    const orphans = new Map<string, string>();
    for (const [{ main, sub }, value] of this.#records()) {
      const kv = new StoredKeyValue(value);
      const isOrphan = !leases.has(kv.lease);
      if (isOrphan) orphans.set(latin1(kv.key), recordKey(main, sub));
      else if (orphans.size > 0) orphans.delete(latin1(kv.key));
    }
    return new Set(orphans.values());
  }

  *#records(): Generator<readonly [DatabaseRevision, Bytes]> {
    for (const [key, value] of this.#reader.pairs(BUCKET.key)) {
      const revision = decodeRevision(key);
      if (revision === undefined) throw new NoEtcdDatabase(`a record has the key ${key.toString("hex")}, which is no revision`);
      // `etcdutl snapshot restore --bump-revision` writes an empty record. Its compaction mark keeps the raised revision.
      if (value.length === 0 && !revision.isTombstone && revision.main <= this.compactRevision) continue;
      if (revision.isTombstone !== isTombstone(value))
        throw new NoEtcdDatabase(`record ${revision.main}/${revision.sub} is not what its key says`);
      yield [revision, value];
    }
  }

  *#authPairs(): Generator<SpacePair> {
    const auth = this.#small(BUCKET.auth);
    const enabled = auth.get(AUTH_ENABLED)?.[0] === 1;
    // Before anything was set etcd has no revision, or 0; it begins at 1.
    yield [AUTH_KEY.meta, encodeAuthMeta({ enabled, revision: Math.max(1, decodeCounter(auth.get(AUTH_REVISION))) })];
    for (const [name, role] of this.#reader.pairs(BUCKET.roles)) yield [AUTH_KEY.role + latin1(name), role];
    for (const [name, user] of this.#reader.pairs(BUCKET.users)) yield [AUTH_KEY.user + latin1(name), user];
  }

  /** Reads a bucket with a few fixed keys. */
  #small(bucket: string): ReadonlyMap<string, Buffer> {
    return new Map(Array.from(this.#reader.pairs(bucket), ([key, value]) => [utf8Text(key), value]));
  }
}

const detach = (record: Bytes): Bytes => {
  const { key, value, createRevision, modRevision, version } = new StoredKeyValue(record);
  return encodeRecord({ key, value, createRevision, modRevision, version, lease: NO_LEASE });
};
