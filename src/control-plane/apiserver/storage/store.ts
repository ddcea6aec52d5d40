import { failure } from "../../../kube/meta/index.ts";
import { type Bytes, NO_BYTES, NO_LEASE, utf8, utf8Text } from "../../../lib/base/index.ts";
import type { Clock } from "../../../lib/host/index.ts";
import {
  type CallContext,
  type Compare,
  EtcdError,
  outcomeOf,
  prefixEnd,
  putRequest,
  type RangeResult,
  rangeRequest,
  type TxnRequest,
  type TxnResult,
  type WithHeader,
} from "../../../store/etcd/api/index.ts";
import { RevisionCompacted, RevisionInFuture } from "./errors.ts";
import { LeaseFences } from "./fences.ts";
import { type Encoded, Handover } from "./handover.ts";
import { LeasePool } from "./leases.ts";
import { FENCE_TRIES_MAX, PARENT_CHANGES_MS_MAX, storeCallMs } from "./limits.ts";
import { StoreTimes } from "./times.ts";
import type { Page, Parent, StoreCalls, Stored, StoredKeyValue, StoredWrite, WriteFence, WriteTally, WriteWork, Written } from "./types.ts";

const stored = (kv: StoredKeyValue): Stored => {
  const found = { key: utf8Text(kv.key), value: kv.value, revision: kv.modRevision };
  return kv.isStale ? { ...found, isStale: true } : found;
};

/** For questions about the store itself. */
const NO_OBJECT = utf8("/registry");
function asRevisionError(error: unknown): never {
  if (error instanceof EtcdError && error.code === "compacted") throw new RevisionCompacted();
  if (error instanceof EtcdError && error.code === "futureRevision") throw new RevisionInFuture();
  throw error;
}

/** Objects as keys of an etcd: embedded, remote or a real one. Every write compares the revision it was made from. */
export class ObjectStore {
  readonly etcd: StoreCalls;
  /** Objects written here, for the cache, which learns of them through its watch. */
  readonly handover = new Handover();
  readonly times = new StoreTimes();
  readonly clock: Clock;
  /** The timeout of one call to the store. */
  readonly callTimeoutMs: number;
  readonly #leases: LeasePool;
  readonly #fences = new LeaseFences();

  constructor(etcd: StoreCalls, clock: Clock, electionMs?: number) {
    this.etcd = etcd;
    this.callTimeoutMs = storeCallMs(electionMs);
    this.clock = clock;
    this.#leases = new LeasePool(etcd, clock);
  }

  #context(): CallContext {
    return { deadlineMonotonicMs: this.clock.monotonicMs() + this.callTimeoutMs };
  }

  /** What is there now, by a linearizable read. */
  async get(key: string): Promise<{ readonly found: Stored | undefined; readonly revision: number }> {
    const began = this.clock.monotonicMs();
    const r = await this.etcd.range(this.#context(), rangeRequest({ key: utf8(key) }));
    this.times.observe("get", key, this.clock.monotonicMs() - began);
    return { found: r.kvs[0] === undefined ? undefined : stored(r.kvs[0]), revision: r.header.revision };
  }

  /** The revision that a read must not be older than to be called current. */
  async currentRevision(): Promise<number> {
    const r = await this.etcd.range(this.#context(), rangeRequest({ key: NO_OBJECT, countOnly: true }));
    return r.header.revision;
  }

  /** Keys in [from, to), by default those of the prefix, at a revision (0: now); rejects with RevisionCompacted or RevisionInFuture. */
  async page(
    prefix: string,
    options: {
      readonly from?: string;
      readonly to?: string;
      readonly revision?: number;
      readonly limit: number;
      /** The values of the items are empty. */
      readonly keysOnly?: boolean;
      readonly callTimeoutMs?: number;
    },
  ): Promise<Page> {
    const began = this.clock.monotonicMs();
    const request = {
      key: utf8(options.from ?? prefix),
      rangeEnd: options.to === undefined ? prefixEnd(utf8(prefix)) : utf8(options.to),
      revision: options.revision ?? 0,
      limit: options.limit,
      keysOnly: options.keysOnly ?? false,
    };
    const context = { deadlineMonotonicMs: began + (options.callTimeoutMs ?? this.callTimeoutMs) };
    const r = await this.etcd.range(context, rangeRequest(request)).catch(asRevisionError);
    this.times.observe("list", prefix, this.clock.monotonicMs() - began);
    return { items: r.kvs.map(stored), revision: options.revision || r.header.revision, more: r.more, count: r.count };
  }

  /** Rejects as `page` does where the store does not have this revision. */
  async checkRevision(revision: number): Promise<void> {
    await this.etcd.range(this.#context(), rangeRequest({ key: NO_OBJECT, revision, countOnly: true })).catch(asRevisionError);
  }

  /** Rejects if the check of one of the `parents` throws. */
  create(key: string, value: Bytes, more: WriteOptions = {}, parents: readonly Parent[] = []): Promise<Written> {
    return this.#put(key, 0, value, more, parents);
  }
  update(key: string, from: number, value: Bytes, more: WriteOptions = {}): Promise<Written> {
    const update = this.#put(key, from, value, more, []);
    // A Lease's update that the same Lease fences would wait for itself.
    if (more.fence === undefined) this.#fences.observeUpdate(key, value, update);
    return update;
  }
  async #put(key: string, from: number, value: Bytes, more: WriteOptions, parents: readonly Parent[]): Promise<Written> {
    const { encoded } = more;
    // Offer it before the write, because the watch may deliver the change before the response arrives.
    if (encoded !== undefined) this.handover.offer(key, encoded);
    let written: Written | undefined;
    try {
      written = await this.#write(key, from, value, more, parents);
      return written;
    } finally {
      if (encoded !== undefined && written?.kind !== "ok") this.handover.withdraw(key, encoded);
    }
  }
  /** All of them, with one revision; or none, if one is there. At most CREATED_TOGETHER_MAX. */
  async createAll(objects: readonly Made[]): Promise<boolean> {
    for (const { key, encoded } of objects) this.handover.offer(key, encoded);
    let isDone = false;
    try {
      const keys = objects.map(({ key }) => utf8(key));
      const success = objects.map(({ encoded: { value } }, i) => putRequest({ key: keys[i] as Bytes, value, lease: NO_LEASE }));
      const compare = keys.map((key) => modIs(key, 0));
      isDone = (await this.etcd.txn(this.#context(), { kind: "txn", compare, success, failure: [] })).succeeded;
      return isDone;
    } finally {
      if (!isDone) for (const { key, encoded } of objects) this.handover.withdraw(key, encoded);
    }
  }
  delete(key: string, from: number, more: WriteOptions = {}): Promise<Written> {
    return this.#write(key, from, undefined, more, []);
  }

  /** `from` 0: the key must not be there. `value` undefined: it goes. */
  async #write(key: string, from: number, value: Bytes | undefined, options: WriteOptions, within: readonly Parent[]): Promise<Written> {
    const { ttlSeconds, fence, wrote } = options;
    const lease = !ttlSeconds ? NO_LEASE : await this.#leases.take(ttlSeconds);
    const own = utf8(key);
    const untilMs = this.clock.monotonicMs() + PARENT_CHANGES_MS_MAX;
    for (let renewals = 0, parents = within; ;) {
      const known = fence && this.#fences.revision(fence, () => this.get(fence.key));
      const held = known instanceof Promise ? await known : known;
      const compare = [modIs(own, from)];
      for (const parent of parents) compare.push(modIs(utf8(parent.key), parent.revision));
      if (fence !== undefined) compare.push(modIs(utf8(fence.key), held as number));
      const began = this.clock.monotonicMs();
      const r = await this.#transact(options, {
        kind: "txn",
        compare,
        success: [value === undefined ? deletion(own) : putRequest({ key: own, value, lease })],
        failure: compare.map((compared) => rangeRequest({ key: compared.key })),
      });
      const operation = value === undefined ? "delete" : from === 0 ? "create" : "update";
      this.times.observe(operation, key, this.clock.monotonicMs() - began);
      if (r.succeeded) {
        wrote?.({ key, from, revision: r.header.revision, value });
        return { kind: "ok", revision: r.header.revision };
      }
      const [now, ...others] = r.responses.map((response) => (response as RangeResult).kvs[0]).map((kv) => kv && stored(kv));
      const fenceNow = others[parents.length];
      if (fence !== undefined) this.#fences.check(fence, fenceNow);
      const changed = parents.find((parent, i) => parent.revision !== others[i]?.revision);
      if (changed !== undefined) parents = await Promise.all(parents.map((parent, i) => checkedAgain(parent, others[i])));
      if ((now?.revision ?? 0) !== from) return { kind: "lost", current: now };
      // The object is unchanged. If a parent changed and still allows it, or the Lease was only renewed, try again.
      if (changed !== undefined && this.clock.monotonicMs() > untilMs) throw changesTooOften(changed);
      if (changed === undefined && (fenceNow?.revision === held || renewals++ >= FENCE_TRIES_MAX)) return { kind: "lost", current: now };
    }
  }

  /** Passes the request's deadline and cancellation to the store, so that it does not propose the write after either. */
  async #transact({ work, tally }: WriteOptions, request: TxnRequest): Promise<WithHeader<TxnResult>> {
    work?.check();
    const deadlineMonotonicMs = Math.min(this.clock.monotonicMs() + this.callTimeoutMs, work?.dueMs ?? Number.POSITIVE_INFINITY);
    tally?.sent();
    try {
      const result = await this.etcd.txn({ deadlineMonotonicMs, caller: work }, request);
      if (!result.succeeded) tally?.refused();
      return result;
    } catch (error) {
      if (outcomeOf(error) === "notStored") tally?.refused();
      // The store's timeout is the request's own deadline, so report 504 whichever is noticed first.
      work?.check();
      throw error;
    }
  }
}

async function checkedAgain(parent: Parent, current: Stored | undefined): Promise<Parent> {
  if (parent.revision === current?.revision) return parent;
  await parent.check(current);
  return { ...parent, revision: current?.revision ?? 0 };
}
const changesTooOften = ({ key }: Parent): Error =>
  failure("TooManyRequests", `${key} changed before each attempt to create the object: try again`, { details: { retryAfterSeconds: 1 } });

/** A new object in the form in which it is stored. */
export interface Made {
  readonly key: string;
  readonly encoded: Encoded;
}
export interface WriteOptions {
  /** The object goes by itself after this; 0: never. */
  readonly ttlSeconds?: number | undefined;
  readonly fence?: WriteFence | undefined;
  /** What the value was made of: the cache need not read it again. */
  readonly encoded?: Encoded | undefined;
  readonly wrote?: ((write: StoredWrite) => void) | undefined;
  readonly work?: WriteWork | undefined;
  readonly tally?: WriteTally | undefined;
}
const deletion = (key: Bytes) => ({ kind: "deleteRange", key, rangeEnd: NO_BYTES, prevKv: false }) as const;
const modIs = (key: Bytes, revision: number): Compare => ({
  key,
  rangeEnd: NO_BYTES,
  result: "equal",
  target: { kind: "mod", number: revision },
});
