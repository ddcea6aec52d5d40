import {
  type Bytes,
  check,
  compareBytes,
  fromLatin1,
  type Index,
  type LeaseId,
  leaseId,
  type MemberId,
  type Term,
  utf8,
} from "../../../lib/base/index.ts";
import { AlarmMember, AlarmType } from "../../../lib/wire/gen/etcd-rpc.ts";
import { DatabaseWriter, type Layout } from "../../bbolt/index.ts";
import { decodeNumber, idOf, isTombstone, META_ALARM, META_COMPACT } from "../../mvcc/index.ts";
import type { Member } from "../api/index.ts";
import { AUTH_KEY, decodeAuthMeta } from "../auth/index.ts";
import { AUTH_ENABLED, AUTH_REVISION, BUCKET, encodeCounter, encodeRevision, META, REMOVED_VALUE, revisionOfRecord } from "./buckets.ts";
import { encodeLease } from "./lease.ts";
import { confStateJson, idKeys, memberPairs } from "./members.ts";

/** The oldest format with all that we write: etcd 3.6 and newer take it as theirs, 3.5 and 3.4 do not look at it. */
const DATABASE_VERSION = "3.6.0";

export interface DatabaseHead {
  readonly index: Index;
  readonly term: Term;
  readonly members: readonly Member[];
  readonly removed: readonly MemberId[];
}

/** For the pass that looks at lengths alone. */
const REVISION_SIZED = encodeRevision({ main: 1, sub: 0, isTombstone: false });
const TOMBSTONE_SIZED = encodeRevision({ main: 1, sub: 0, isTombstone: true });

/** Buckets that grow with the store, in the order in which the stored pairs fill them. */
const STREAMED = [BUCKET.roles, BUCKET.users, BUCKET.lease, BUCKET.key] as const;
type Streamed = (typeof STREAMED)[number];

/** Turns the pairs of a checkpoint, in their order, into etcd's database. The few that etcd orders otherwise wait for the end. */
export class EtcdDatabaseWriter {
  readonly #head: DatabaseHead;
  readonly #writer: DatabaseWriter;
  readonly #measures: boolean;
  #begun = 0;
  #auth = { enabled: false, revision: 1 };
  #compacted = 0;
  readonly #alarms: Bytes[] = [];

  /** Without a layout the pass only measures; `finish` returns the layout for the second one. */
  constructor(head: DatabaseHead, layout?: Layout) {
    this.#head = head;
    this.#measures = layout === undefined;
    this.#writer = new DatabaseWriter(layout);
  }

  add(pairs: readonly (readonly [string, Bytes])[]): void {
    for (const [key, value] of pairs) this.#addPair(key, value);
  }
  take(): readonly Bytes[] {
    return this.#writer.take();
  }

  #addPair(key: string, value: Bytes): void {
    switch (key.charAt(0)) {
      case "r":
        this.#begin(BUCKET.key);
        return this.#addRecord(key, value);
      case "l":
        this.#begin(BUCKET.lease);
        return this.#writer.put(
          fromLatin1(key.slice(1)),
          encodeLease({ id: leaseIdOf(key), ttl: decodeNumber(value, 0), remainingTtl: decodeNumber(value, 8) }),
        );
      case "m":
        return this.#addMeta(key, value);
      default:
        return this.#addAuth(key, value);
    }
  }

  #addRecord(key: string, value: Bytes): void {
    const deletes = isTombstone(value);
    this.#writer.put(this.#measures ? (deletes ? TOMBSTONE_SIZED : REVISION_SIZED) : revisionOfRecord(key, deletes), value);
  }
  #addMeta(key: string, value: Bytes): void {
    if (key === META_COMPACT) this.#compacted = decodeNumber(value, 0);
    if (!key.startsWith(META_ALARM)) return;
    const alarm = key.endsWith("n") ? AlarmType.NOSPACE : AlarmType.CORRUPT;
    this.#alarms.push(AlarmMember.bytes({ memberId: BigInt.asUintN(64, idOf(key, META_ALARM.length)), alarm }));
  }
  #addAuth(key: string, value: Bytes): void {
    if (key === AUTH_KEY.meta) {
      this.#auth = decodeAuthMeta(value);
      return;
    }
    const isRole = key.startsWith(AUTH_KEY.role);
    check(isRole || key.startsWith(AUTH_KEY.user), "stored pairs are of kinds that this knows");
    this.#begin(isRole ? BUCKET.roles : BUCKET.users);
    this.#writer.put(fromLatin1(key.slice(AUTH_KEY.role.length)), value);
  }

  /** Empty buckets on the way there are written too: etcd expects each of them. */
  #begin(bucket: Streamed): void {
    while (this.#begun <= STREAMED.indexOf(bucket)) this.#writer.beginBucket(STREAMED[this.#begun++] as Streamed);
  }

  finish(): Layout {
    const { members, removed } = this.#head;
    const { enabled, revision } = this.#auth;
    this.#begin(BUCKET.key);
    this.#write(BUCKET.auth, [
      [utf8(AUTH_ENABLED), Uint8Array.of(enabled ? 1 : 0)],
      [utf8(AUTH_REVISION), encodeCounter(revision)],
    ]);
    this.#write(
      BUCKET.alarm,
      this.#alarms.map((alarm) => [alarm, new Uint8Array(0)]),
    );
    this.#write(BUCKET.members, memberPairs(members));
    this.#write(
      BUCKET.removed,
      idKeys(removed).map((id) => [id, REMOVED_VALUE]),
    );
    // The version that a cluster agreed on is agreed on anew by the one that this becomes: no release of etcd refuses it then.
    this.#write(BUCKET.cluster, []);
    this.#write(BUCKET.meta, this.#metaPairs());
    return this.#writer.finish();
  }

  #metaPairs(): [Bytes, Bytes][] {
    const { index, term, members } = this.#head;
    const pairs: [string, Bytes][] = [
      [META.index, encodeCounter(index)],
      [META.term, encodeCounter(term)],
      [META.confState, utf8(confStateJson(members))],
      [META.storageVersion, utf8(DATABASE_VERSION)],
    ];
    // Finished even where our sweep is not: etcd takes the present revision from this mark when all records lie below it, and what the sweep
    // left is deleted with the next compaction.
    if (this.#compacted > 0) {
      const compacted = encodeRevision({ main: this.#compacted, sub: 0, isTombstone: false });
      pairs.push([META.compactScheduled, compacted], [META.compactFinished, compacted]);
    }
    return pairs.map(([key, value]) => [utf8(key), value]);
  }

  #write(bucket: string, pairs: readonly (readonly [Bytes, Bytes])[]): void {
    this.#writer.beginBucket(bucket);
    for (const [key, value] of [...pairs].sort(([a], [b]) => compareBytes(a, b))) this.#writer.put(key, value);
  }
}

const leaseIdOf = (key: string): LeaseId => leaseId(idOf(key, 1));
