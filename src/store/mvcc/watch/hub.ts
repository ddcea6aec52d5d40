import type { WatchEvent } from "../../etcd/api/index.ts";
import { CATCH_UP_TURN_RECORDS, DELIVERED_ALIKE_BYTES_MAX, DELIVERED_ALIKE_MAX, WATCH_RESPONSE_OVERHEAD_BYTES } from "../limits.ts";
import type { Change, Store } from "../store.ts";
import type { HubResponse, HubSink, WatchHub } from "../types.ts";
import { eventBytes, RevisionEvents } from "./events.ts";
import { type HistoryPart, readHistory } from "./history.ts";
import { HistoryCache } from "./history-cache.ts";
import { type Interest, Interests } from "./interests.ts";
import { Stream, type Watcher } from "./stream.ts";

/**
 * Watchers and their positions. A synced watcher has received every event and is found by key. A lagging one needs history from a revision
 * on; it buffers no events, however far behind it is.
 */
export class Hub implements WatchHub {
  readonly #store: Store;
  readonly #streams = new Set<Stream>();
  readonly #interests = new Interests<Watcher>();
  /** Streams that are not paused and have lagging watchers, in the order of their turns. */
  readonly #lagging = new Set<Stream>();
  readonly #wantProgress = new Set<Stream>();
  #watchers = 0;
  #slow = 0;
  readonly #history = new HistoryCache();

  constructor(store: Store) {
    this.#store = store;
  }

  get current(): number {
    return this.#store.current;
  }
  get compactRevision(): number {
    return this.#store.compactRevision;
  }

  open(sink: HubSink): Stream {
    const stream = new Stream(this, sink);
    this.#streams.add(stream);
    return stream;
  }

  adopt(stream: Stream): void {
    stream.moveTo(this);
    this.#streams.add(stream);
    this.queue(stream);
  }

  counts(): { readonly streams: number; readonly watchers: number; readonly slow: number } {
    return { streams: this.#streams.size, watchers: this.#watchers, slow: this.#slow };
  }

  revisionsBehind(): number {
    return this.#slow === 0 ? 0 : [...this.#streams].reduce((most, stream) => Math.max(most, stream.revisionsBehind()), 0);
  }

  // ------------------------------------------------------------ called by streams

  added(watcher: Watcher): void {
    this.#watchers++;
    this.#store.watched = true;
    if (watcher.next > this.current) this.#interests.add(watcher);
    else this.lag(watcher, watcher.next);
  }
  removed(watcher: Watcher): void {
    this.#watchers--;
    this.#store.watched = this.#watchers > 0;
    if (watcher.isLagging) this.#unlag(watcher);
    else this.#interests.delete(watcher);
  }
  closed(stream: Stream): void {
    this.#streams.delete(stream);
    this.#lagging.delete(stream);
    this.#wantProgress.delete(stream);
  }
  /** Marks the watcher as lagging: it reads history from `next` on. */
  lag(watcher: Watcher, next: number): void {
    if (!watcher.isLagging) this.#interests.delete(watcher);
    watcher.isLagging = true;
    watcher.next = next;
    watcher.stream.lagging.add(watcher);
    this.#slow++;
    this.queue(watcher.stream);
  }
  #unlag(watcher: Watcher): void {
    watcher.isLagging = false;
    watcher.stream.lagging.delete(watcher);
    this.#slow--;
    if (watcher.stream.lagging.size === 0) this.#lagging.delete(watcher.stream);
  }
  /** Queues the stream for `catchUp` if it has lagging watchers. */
  queue(stream: Stream): void {
    if (stream.isOpen && stream.lagging.size > 0) this.#lagging.add(stream);
    else this.#lagging.delete(stream);
  }
  wantProgress(stream: Stream): void {
    if (!stream.answerProgress()) this.#wantProgress.add(stream);
  }

  // ------------------------------------------------------------ live events

  /** After a command: delivers its events, if there are any. */
  notify(): void {
    // A write makes the parts too short, and a compaction takes previous values out of them.
    this.#history.clear();
    const { changes } = this.#store;
    if (changes.length > 0) {
      this.#store.changes = [];
      const events = new RevisionEvents(this.#store, changes);
      const first = changes[0] as Change;
      if (changes.length === 1) this.#notifyOne(first.key, events);
      else this.#notifyMany(changes, events);
    }
    if (this.#wantProgress.size > 0) this.#answerProgress();
  }

  #notifyOne(key: string, events: RevisionEvents): void {
    const interests: Interest<Watcher>[] = [];
    this.#interests.over(key, interests);
    for (const interest of interests) this.#offer(interest, events);
  }

  #notifyMany(changes: readonly Change[], events: RevisionEvents): void {
    const hits = new Map<Interest<Watcher>, number[]>();
    const found: Interest<Watcher>[] = [];
    for (let i = 0; i < changes.length; i++) {
      found.length = 0;
      this.#interests.over((changes[i] as Change).key, found);
      for (const interest of found) {
        const indices = hits.get(interest);
        if (indices === undefined) hits.set(interest, [i]);
        else indices.push(i);
      }
    }
    for (const [interest, indices] of hits) this.#offer(interest, events.part(indices));
  }

  /** The set of watchers may change meanwhile: any delivery can make the client's stream pause, cancel or close. */
  #offer(interest: Interest<Watcher>, part: RevisionEvents): void {
    const revision = this.current;
    for (const group of interest.variants) {
      if (group === undefined) continue;
      const events = part.events(group.options);
      if (events.length === 0) continue;
      const neighbours = new Neighbours(events, revision);
      for (const watcher of group.watchers) {
        if (watcher.next > revision) continue;
        const isAlone = watcher.fragment || watcher.stream.sink.deliverAlike === undefined;
        // Deliver to the collected neighbours first: a delivery to this watcher could pause the stream they share.
        if (isAlone || !neighbours.takes(watcher)) neighbours.deliver();
        if (!watcher.stream.isOpen) this.lag(watcher, revision);
        else if (isAlone) this.#deliver(watcher, part, events);
        else neighbours.add(watcher);
      }
      neighbours.deliver();
    }
  }

  #deliver(watcher: Watcher, part: RevisionEvents, events: readonly WatchEvent[]): void {
    watcher.heard = true;
    const revision = this.current;
    if (!watcher.fragment) {
      watcher.stream.sink.deliver(eventResponse(watcher.id, events, revision, false));
      return;
    }
    const parts = part.fragments(watcher.options);
    for (let i = 0; i < parts.length; i++) {
      const slice = parts[i] as readonly WatchEvent[];
      watcher.stream.sink.deliver(eventResponse(watcher.id, slice, revision, i < parts.length - 1));
    }
  }

  // ------------------------------------------------------------ history

  catchUp(recordsMax: number): "idle" | "more" {
    let left = recordsMax;
    for (const stream of this.#lagging) {
      if (left <= 0) break;
      // Move the stream to the end of the queue first, so that each stream gets one turn before any gets a second.
      this.#lagging.delete(stream);
      this.#lagging.add(stream);
      const watcher = stream.nextLagging();
      if (watcher !== undefined) left -= this.#turn(watcher, Math.min(left, CATCH_UP_TURN_RECORDS));
      this.queue(stream);
    }
    this.#history.trim();
    if (this.#wantProgress.size > 0) this.#answerProgress();
    return this.#lagging.size === 0 ? "idle" : "more";
  }

  /**
   * Sends one part of history to one watcher and returns the cost. The watcher's state is updated before the delivery, because the sink may
   * pause or close its stream during it.
   */
  #turn(watcher: Watcher, recordsMax: number): number {
    const { stream } = watcher;
    if (watcher.next < this.compactRevision) {
      stream.cancelCompacted(watcher);
      return 1;
    }
    const { part, cost } = this.#read(watcher, recordsMax);
    watcher.next = part.next;
    if (part.next > this.current) {
      this.#unlag(watcher);
      this.#interests.add(watcher);
    }
    if (!part.isEmpty) this.#deliver(watcher, part.events, part.events.events(watcher.options));
    return cost;
  }

  #read(watcher: Watcher, recordsMax: number): { readonly part: HistoryPart; readonly cost: number } {
    const cached = this.#history.get(watcher);
    if (cached !== undefined) return { part: cached, cost: 1 };
    const part = readHistory(this.#store, watcher, recordsMax);
    this.#history.add(watcher, part);
    return { part, cost: part.cost };
  }

  // ------------------------------------------------------------ progress

  #answerProgress(): void {
    for (const stream of this.#wantProgress) if (stream.answerProgress()) this.#wantProgress.delete(stream);
  }
  notifyProgress(): void {
    for (const stream of this.#streams) stream.notifyProgress();
  }
}

function eventResponse(watchId: bigint, events: readonly WatchEvent[], revision: number, fragment: boolean): HubResponse {
  return { watchId, created: false, canceled: false, compactRevision: 0, cancelReason: "", fragment, events, revision };
}

/**
 * Consecutive watchers of one stream that get the same events: a client with hundreds of them then costs little more than a client with
 * one.
 */
class Neighbours {
  readonly #events: readonly WatchEvent[];
  readonly #revision: number;
  #stream: Stream | undefined;
  #ids: bigint[] = [];
  /** 0: not computed yet. */
  #max = 0;

  constructor(events: readonly WatchEvent[], revision: number) {
    this.#events = events;
    this.#revision = revision;
  }
  takes({ stream }: Watcher): boolean {
    return stream === this.#stream && this.#ids.length < this.#max;
  }
  add(watcher: Watcher): void {
    if (this.#max === 0) this.#max = alikeMax(this.#events);
    watcher.heard = true;
    this.#stream = watcher.stream;
    this.#ids.push(watcher.id);
  }
  deliver(): void {
    const [first] = this.#ids;
    if (first === undefined) return;
    const ids = this.#ids;
    this.#ids = [];
    this.#stream?.sink.deliverAlike?.(eventResponse(first, this.#events, this.#revision, false), ids);
  }
}
function alikeMax(events: readonly WatchEvent[]): number {
  const bytes = events.reduce((sum, event) => sum + eventBytes(event), WATCH_RESPONSE_OVERHEAD_BYTES);
  return Math.max(1, Math.min(DELIVERED_ALIKE_MAX, Math.floor(DELIVERED_ALIKE_BYTES_MAX / bytes)));
}
