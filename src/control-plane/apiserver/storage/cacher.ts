import { type Bytes, utf8, utf8Text } from "../../../lib/base/index.ts";
import type { Clock, Log, Timer } from "../../../lib/host/index.ts";
import { prefixEnd, type WatchEvent, type WatchResponse, type WatchStream } from "../../../store/etcd/api/index.ts";
import { CachedObject, type RetentionPolicy } from "./cached-object.ts";
import { EncodedForms } from "./encoded-forms.ts";
import { RevisionCompacted } from "./errors.ts";
import type { Encoded } from "./handover.ts";
import { type CacheChange, History } from "./history.ts";
import { type FieldMatch, KEY_FIELD } from "./indexed-fields.ts";
import { Indexes } from "./indexes.ts";
import { isWithin, ROOT, resourceOf, type Span, spanOf, spansBeside } from "./keys.ts";
import { LargeObjects } from "./large-objects.ts";
import { LateLoad, type LateParts } from "./late-load.ts";
import { CACHE_WAIT_MS, HISTORY_AT_START, INDEXED_OBJECTS_MIN, REVISION_OVERLAP_MS, REWATCH_PAUSE_MS } from "./limits.ts";
import { Locked } from "./locked.ts";
import { Packer } from "./packed.ts";
import { readPages } from "./pages.ts";
import { before, EMPTY, type Snapshot } from "./snapshot.ts";
import { SortedObjects } from "./sorted-objects.ts";
import type { ObjectStore } from "./store.ts";
import { type Subscriber, Subscribers } from "./subscribers.ts";
import type { Stored } from "./types.ts";

const NONE: readonly CachedObject[] = [];
interface Amount {
  readonly objects: number;
  readonly bytes: number;
}
const NOTHING: Amount = { objects: 0, bytes: 0 };

interface Waiter {
  readonly revision: number;
  readonly timer: Timer;
  done(reached: boolean): void;
}

/** Returns the API version of a stored object that cannot be decoded and would fail every list of its kind; otherwise undefined. */
export type UnknownVersion = (value: Bytes) => string | undefined;

export interface CacherOptions {
  /** By default every value can be read. */
  readonly unknown?: UnknownVersion;
  /** Lists the key prefixes of resources that may be large. They are loaded one after the other, while all other resources are already served. */
  readonly late?: readonly string[];
  /** Lists resources that have many objects and are rarely read. They are stored compactly, and loaded last. */
  readonly packed?: readonly string[];
}

/** Holds everything that the cache had at one revision. Later changes do not affect it. */
export interface CacheState {
  readonly revision: number;
  readonly objects: Iterable<CachedObject>;
  /** These resources were still loading, so their objects are incomplete. */
  readonly loading: ReadonlySet<string>;
  /** The stored values of these keys are left out on purpose, because their version is no longer readable. */
  readonly skipped: ReadonlySet<string>;
}

/** All objects of the API in memory, kept by one watch on the store, whatever the number of resources and watchers. */
export class Cacher {
  readonly #store: ObjectStore;
  readonly #clock: Clock;
  readonly #log: Log;
  readonly #objects = new Map<string, CachedObject>();
  readonly #sorted = new SortedObjects();
  readonly #indexes: Indexes;
  /** These indexes are kept separately, so that the selectors of one namespace cannot evict the index of all pods by node. */
  readonly #namespaceIndexes: Indexes;
  /** By resource: every write lists several resources that are usually empty. */
  readonly #amounts = new Map<string, { objects: number; bytes: number }>();
  readonly #history: History;
  readonly #subscribers = new Subscribers(({ key }, error) =>
    // The error's message may quote the value, which may be that of a Secret.
    this.#log.error("cannot process the change of a stored object", { key, error: (error as Error).name }),
  );
  readonly #waiters = new Set<Waiter>();
  #revision = 0;
  #stream: WatchStream | undefined;
  #stopped = false;
  /** The newest revision request, while it is in flight. */
  #inFlight: Promise<number> | undefined;
  /** Reads that arrive while a revision request is in flight share this next one. */
  #next: Promise<boolean> | undefined;
  readonly #locked: Locked;
  readonly #unknown: UnknownVersion;
  /** Maps each packed resource to its retention policy. */
  readonly #packed: ReadonlyMap<string, RetentionPolicy>;
  /** Lists the resources that load late, in loading order. `#late` holds those that are still loading. */
  readonly #lateResources: readonly string[];
  readonly #late = new Map<string, LateLoad>();
  readonly #skipped = new Set<string>();
  /** Holds the keys that the watch has changed since a reload began. It is undefined if none is running. */
  #changedDuringReload: Set<string> | undefined;
  /** This is set while the cache is being filled again, and resolves at the end. */
  #refilled: PromiseWithResolvers<void> | undefined;
  readonly #others: RetentionPolicy;
  readonly #large: LargeObjects;
  readonly encoded: EncodedForms;

  constructor(store: ObjectStore, clock: Clock, log: Log, { unknown = () => undefined, late = [], packed = [] }: CacherOptions = {}) {
    this.#unknown = unknown;
    // Two API groups can share a prefix. A second load of it would undo the changes that arrived after the first.
    this.#lateResources = [...new Set([...late, ...packed])];
    this.#store = store;
    this.#clock = clock;
    this.encoded = new EncodedForms(clock);
    this.#large = new LargeObjects(clock);
    this.#others = { large: this.#large };
    this.#packed = new Map(packed.map((resource) => [resource, { large: this.#large, packer: new Packer() }]));
    this.#history = new History(0, () => clock.monotonicMs());
    this.#log = log;
    const source = {
      clock,
      all: (prefix: string) => this.#sorted.snapshot(prefix).objects,
      isCurrent: (object: CachedObject) => this.#objects.get(object.key) === object,
    };
    this.#indexes = new Indexes(source);
    this.#namespaceIndexes = new Indexes(source);
    this.#locked = new Locked({ store, clock, readable: (items) => this.#unlock(items) });
  }

  /** The cache has every change up to this revision. */
  get revision(): number {
    return this.#revision;
  }
  get size(): number {
    return this.#objects.size;
  }
  /** The oldest revision after which a watch of `prefix` may begin. */
  oldest(prefix: string): number {
    return this.#history.since(resourceOf(prefix));
  }

  /**
   * Fills the cache, and resolves when it is as new as the store was at the call. The cache starts a little in the past, so that watchers
   * of another master, or from before a restart, can continue without a new list.
   */
  async start(): Promise<void> {
    const now = await this.#store.currentRevision();
    const revision = await this.#fillBehind(now, HISTORY_AT_START);
    this.#history.reset(revision);
    this.#reach(revision);
    let last: Promise<void> | undefined;
    for (const resource of this.#lateResources) last = this.#loadLate(resource, revision, last);
    this.#watch();
    while (!this.#stopped && !(await this.waitFor(now)));
  }
  /** Returns a promise while a lazily loaded resource is loading. Await it before reading the resource's objects. */
  loading(resource: string): Promise<void> | undefined {
    // A refill cancels the load and takes over its work.
    return this.#late.get(resource)?.done.then(() => this.#refilled?.promise);
  }
  #loadLate(resource: string, revision: number, after: Promise<void> | undefined): Promise<void> {
    const parts: LateParts = {
      clock: this.#clock,
      log: this.#log.with({ resource }),
      fill: (at, isWanted) => Promise.resolve(after).then(() => this.#fill(at, spanOf(resource), isWanted)),
      waitFor: (at) => this.waitFor(at),
      finish: (changes, unknownUpTo) => {
        this.#late.delete(resource);
        if (unknownUpTo !== undefined) this.#terminateWatchers(resource, unknownUpTo);
        for (const change of changes) this.#change(change);
      },
    };
    const load = new LateLoad(parts, revision);
    this.#late.set(resource, load);
    return load.done;
  }
  #cancelLate(): void {
    for (const load of this.#late.values()) load.cancel();
  }
  stop(): void {
    this.#stopped = true;
    this.#cancelLate();
    this.#endRefill();
    this.#locked.stop();
    this.#large.stop();
    this.encoded.clear();
    this.#stream?.close();
    for (const waiter of [...this.#waiters]) waiter.done(false);
  }

  /** Returns undefined while the cache is being filled again, because it then has objects of two revisions. */
  state(): CacheState | undefined {
    if (this.#refilled !== undefined) return undefined;
    const { objects } = this.#sorted.snapshot(ROOT);
    return { revision: this.#revision, objects, loading: new Set(this.#late.keys()), skipped: new Set(this.#skipped) };
  }
  /**
   * Replaces the objects of a resource that were found to be wrong, while it is being served. Its watchers were given the wrong objects,
   * so they must list again. Only one reload may run at a time.
   */
  async reload(resource: string): Promise<void> {
    if (this.#refilled !== undefined) return;
    const changed = new Set<string>();
    this.#changedDuringReload = changed;
    try {
      await this.#fill(this.#revision, spanOf(resource), () => this.#changedDuringReload === changed);
    } finally {
      this.#changedDuringReload = undefined;
      this.#history.forget(resource, this.#revision);
      this.#subscribers.invalidate(resource);
    }
  }

  /** Retries undecryptable values immediately, because the keys may have changed. */
  tryKeys(): void {
    this.#locked.readSoon();
  }
  /** Caches values that can now be decrypted, unless a newer version has arrived since they were read. */
  #unlock(items: readonly Stored[]): void {
    const same = items.filter(({ key, revision }) => this.#objects.get(key)?.revision === revision);
    for (const item of same) this.#set(this.#cached(item));
    for (const resource of new Set(same.map(({ key }) => resourceOf(key)))) this.#terminateWatchers(resource, this.#revision);
  }

  /** Returns nothing while the resource is loading, because the cached object may be stale. */
  get(key: string): CachedObject | undefined {
    return this.#late.size > 0 && this.#late.has(resourceOf(key)) ? undefined : this.#objects.get(key);
  }
  /** `prefix` names a resource, or a namespace in it. */
  below(prefix: string, from?: string): Iterable<CachedObject> {
    return this.#amounts.has(resourceOf(prefix)) ? this.#sorted.below(prefix, from) : NONE;
  }
  /** Returns a promise while the term's index is being built. Await it before calling `now` or `snapshot` with this term. */
  indexing(prefix: string, term: FieldMatch | undefined): Promise<void> | undefined {
    const resource = resourceOf(prefix);
    if (term === undefined || term.field === KEY_FIELD || this.#packed.has(resource)) return undefined;
    const count = prefix === resource ? this.amount(prefix).objects : this.#sorted.count(prefix);
    return count < INDEXED_OBJECTS_MIN ? undefined : this.#indexesOf(prefix).prepare(prefix, term.field);
  }
  #indexesOf(prefix: string): Indexes {
    return prefix === resourceOf(prefix) ? this.#indexes : this.#namespaceIndexes;
  }
  /** Returns the current objects, starting at a key. With a term, objects that do not have its value may be left out. */
  now(prefix: string, from: string, term?: FieldMatch): Snapshot {
    if (term?.field === KEY_FIELD) {
      const object = term.value >= from ? this.#objects.get(term.value) : undefined;
      return object === undefined ? EMPTY : { objects: [object], count: 1 };
    }
    return (term && this.#indexesOf(prefix).snapshot(prefix, term, { prefix, from })) ?? this.#sorted.snapshot(prefix, from);
  }
  /** Returns the objects at an earlier revision, or undefined if the changes since are gone. With a term, the count is not valid. */
  snapshot(revision: number, prefix: string, from: string, term?: FieldMatch): Snapshot | undefined {
    const changes = revision <= this.#revision ? this.changesAfter(revision, prefix) : undefined;
    if (changes === undefined) return undefined;
    return before(
      this.now(prefix, from, term),
      changes.filter(({ key }) => key >= from),
    );
  }
  /** Number and size of all objects of the resource that `prefix` belongs to. */
  amount(prefix: string): Amount {
    return this.#amounts.get(resourceOf(prefix)) ?? NOTHING;
  }
  /** With a term, changes of objects that neither had nor have its value may be left out. */
  changesAfter(revision: number, prefix: string, term?: FieldMatch): readonly CacheChange[] | undefined {
    return this.#history.after(revision, prefix, resourceOf(prefix), term);
  }

  /** `prefix` names a resource, or a namespace in it. With a term, changes of objects that neither had nor have its value may be left out. */
  subscribe(prefix: string, subscriber: Subscriber, term?: FieldMatch): () => void {
    return this.#subscribers.add(prefix, subscriber, term);
  }

  /** Brings the cache up to date, tells the subscribers, and returns the revision, or undefined if the store is silent. */
  async announceProgress(): Promise<number | undefined> {
    if (!(await this.current().catch(() => false))) return undefined;
    this.#subscribers.announceProgress();
    return this.#revision;
  }

  /** Resolves to false if the cache does not reach the revision in time. */
  waitFor(revision: number, waitMs = CACHE_WAIT_MS): Promise<boolean> {
    if (this.#revision >= revision) return Promise.resolve(true);
    return new Promise((resolve) => {
      const waiter: Waiter = {
        revision,
        timer: this.#clock.after(waitMs, () => waiter.done(false)),
        done: (reached) => {
          waiter.timer.cancel();
          this.#waiters.delete(waiter);
          resolve(reached);
        },
      };
      this.#waiters.add(waiter);
      // The revision may belong to a key outside of the cache's range: only a progress notification proves that no change is missing.
      this.#stream?.requestProgress();
    });
  }

  /**
   * Resolves when the cache is as new as the store was at the call. Reads that arrive during a revision request share the next one,
   * because the pending response may predate them. A request is sent at the end of the loop turn, for the reads of all connections.
   */
  current(): Promise<boolean> {
    this.#next ??= this.#waitForRequestInFlight()
      .then(() => new Promise<void>((resolve) => this.#clock.soon(resolve)))
      .then(() => {
        this.#next = undefined;
        return this.#requestRevision().then((confirmed) => this.waitFor(confirmed));
      });
    return this.#next;
  }
  /** Resolves when the revision request in flight has ended, or after `REVISION_OVERLAP_MS`. */
  #waitForRequestInFlight(): Promise<void> {
    const inFlight = this.#inFlight;
    if (inFlight === undefined) return Promise.resolve();
    return new Promise((resolve) => {
      const timer = this.#clock.after(REVISION_OVERLAP_MS, resolve);
      const ended = (): void => {
        timer.cancel();
        resolve();
      };
      inFlight.then(ended, ended);
    });
  }
  #requestRevision(): Promise<number> {
    const request = this.#store.currentRevision();
    const ended = (): void => {
      if (this.#inFlight === request) this.#inFlight = undefined;
    };
    this.#inFlight = request;
    request.then(ended, ended);
    return request;
  }

  /** Fills the cache at an older revision: as old as requested, or as the store's history allows. */
  async #fillBehind(now: number, distance: number): Promise<number> {
    try {
      const revision = Math.max(now - distance, 1);
      for (const span of spansBeside(this.#lateResources)) await this.#fill(revision, span);
      return revision;
    } catch (error) {
      if (!(error instanceof RevisionCompacted) || distance === 0) throw error;
      return this.#fillBehind(now, Math.floor(distance / 4));
    }
  }
  /**
   * Loads the objects of a revision (0: the newest). Each page is applied atomically: admission plugins and authorizers read the cache meanwhile,
   * and must not find it without webhooks, policies or quotas.
   */
  async #fill(at: number, span: Span, isWanted = (): boolean => true): Promise<number> {
    let revision = at;
    for await (const page of readPages(this.#store, span, at, { isBackground: true })) {
      revision = page.revision;
      if (this.#stopped || !isWanted()) break;
      this.#replace(page.items, page.span);
    }
    return revision;
  }
  #replace(items: readonly Stored[], span: Span): void {
    const isOutdated = (key: string): boolean => this.#changedDuringReload?.has(key) === true;
    const known = items.filter((item) => !isOutdated(item.key) && this.#isKnown(item));
    const there = new Set(items.map(({ key }) => key));
    const gone: string[] = [];
    for (const { key } of this.#sorted.below(ROOT, span.from)) {
      if (key >= span.to) break;
      if (!there.has(key) && !isOutdated(key) && isWithin(key, span)) gone.push(key);
    }
    for (const key of gone) this.#delete(key);
    for (const item of known) {
      const object = this.#cached(item);
      object.isRecent = false;
      this.#set(object);
    }
  }
  #cached(stored: Stored, encoded?: Encoded): CachedObject {
    return CachedObject.toKeep(stored, encoded, this.#packed.get(resourceOf(stored.key)) ?? this.#others);
  }
  #isKnown({ key, value }: Pick<Stored, "key" | "value">): boolean {
    const version = this.#unknown(value);
    if (version === undefined) return true;
    this.#log.error("skipping a stored object: its version is no longer readable", { key, version });
    this.#skipped.add(key);
    return false;
  }

  #watch(): void {
    if (this.#stopped) return;
    const stream = this.#store.etcd.watch(
      {},
      { deliver: (r) => this.#deliver(r), closed: (e) => this.#stream === stream && this.#again(e?.message ?? "closed") },
    );
    this.#stream = stream;
    stream.create({
      key: utf8(ROOT),
      rangeEnd: prefixEnd(utf8(ROOT)),
      startRevision: this.#revision + 1,
      progressNotify: true,
      filters: [],
      prevKv: false,
      watchId: 0n,
      fragment: false,
    });
    if (this.#waiters.size > 0) stream.requestProgress();
  }

  #again(why: string): void {
    this.#stream = undefined;
    if (this.#stopped) return;
    this.#log.debug("store watch ended, reopening it", { why });
    this.#clock.after(REWATCH_PAUSE_MS, () => this.#watch());
  }

  #deliver(r: WatchResponse): void {
    if (r.canceled) {
      const stream = this.#stream;
      this.#stream = undefined;
      stream?.close();
      if (r.compactRevision > 0) this.#refill();
      else this.#again(r.cancelReason);
      return;
    }
    for (const event of r.events) this.#change(event);
    const last = r.events.at(-1);
    if (last) this.#reach(last.kv.modRevision);
    else if (!r.created) this.#reach(r.header.revision);
  }

  #change(event: WatchEvent): void {
    const text = utf8Text(event.kv.key);
    const late = this.#late.size === 0 ? undefined : this.#late.get(resourceOf(text));
    if (late !== undefined) return late.hold(event);
    this.#changedDuringReload?.add(text);
    // All versions share one string, instead of keeping a copy each.
    const key = this.#objects.get(text)?.key ?? text;
    const { value, modRevision: revision } = event.kv;
    // The object exists, so its last readable version stays: a deletion would make controllers and nodes act on it.
    if (event.type === "put" && !this.#isKnown({ key, value })) return;
    const object = event.type === "put" ? this.#written({ key, value, revision }) : undefined;
    const previous = object ? this.#set(object) : this.#delete(key);
    this.#dispatch({ key, revision: event.kv.modRevision, object, previous });
    object?.settle();
  }
  #written(stored: Stored): CachedObject {
    return this.#cached(stored, this.#store.handover.take(stored.key, stored.value));
  }
  #set(object: CachedObject): CachedObject | undefined {
    this.#locked.note(object);
    if (this.#skipped.size > 0) this.#skipped.delete(object.key);
    const previous = this.#objects.get(object.key);
    this.#objects.set(object.key, object);
    this.#sorted.set(object);
    this.#indexes.replace(previous, object);
    this.#namespaceIndexes.replace(previous, object);
    this.#count(object, 1);
    if (previous !== undefined) this.#count(previous, -1);
    return previous;
  }
  #delete(key: string): CachedObject | undefined {
    this.#locked.forget(key);
    this.#skipped.delete(key);
    const previous = this.#objects.get(key);
    if (previous === undefined) return undefined;
    this.#objects.delete(key);
    this.#sorted.delete(key);
    this.#indexes.replace(previous, undefined);
    this.#namespaceIndexes.replace(previous, undefined);
    this.#count(previous, -1);
    return previous;
  }
  #count({ key, size }: CachedObject, more: 1 | -1): void {
    const resource = resourceOf(key);
    const amount = this.#amounts.get(resource) ?? { objects: 0, bytes: 0 };
    amount.objects += more;
    amount.bytes += more * size;
    if (amount.objects > 0) this.#amounts.set(resource, amount);
    else this.#amounts.delete(resource);
  }
  #dispatch(change: CacheChange): void {
    const resource = resourceOf(change.key);
    if (change.object?.isReadable === false || change.previous?.isReadable === false)
      return this.#terminateWatchers(resource, change.revision);
    this.#history.push(change, resource);
    this.#subscribers.dispatch(resource, change);
  }

  /** Changes of the resource cannot be decrypted: its watches end, and clients list again. */
  #terminateWatchers(resource: string, revision: number): void {
    this.#history.forget(resource, revision);
    this.#subscribers.terminate(resource);
  }

  /** The store compacted its history while the watch was broken: read everything again, and make watchers start again. */
  #refill(): void {
    if (this.#stopped) return;
    this.#log.warn("cache fell behind the compaction, reloading it");
    this.#cancelLate();
    this.#refilled ??= Promise.withResolvers();
    this.#changedDuringReload = undefined;
    this.#fill(0, spanOf(ROOT)).then(
      (revision) => {
        this.#endRefill();
        this.#history.reset(revision);
        this.#subscribers.terminate();
        this.#reach(revision);
        this.#watch();
      },
      (error: Error) => {
        this.#log.warn("cannot load the cache, retrying", { why: error.message });
        this.#clock.after(REWATCH_PAUSE_MS, () => this.#refill());
      },
    );
  }

  #endRefill(): void {
    this.#late.clear();
    this.#refilled?.resolve();
    this.#refilled = undefined;
  }

  #reach(revision: number): void {
    if (revision <= this.#revision) return;
    this.#revision = revision;
    for (const waiter of [...this.#waiters]) if (waiter.revision <= revision) waiter.done(true);
  }
}
