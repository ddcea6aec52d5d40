import { type Bytes, latin1 } from "../../../lib/base/index.ts";
import { ETCD_ERRORS, type WatchCreateRequest } from "../../etcd/api/index.ts";
import type { HubResponse, HubSink, HubStream } from "../types.ts";
import { spanEnd } from "../validate.ts";
import { type EventOptions, optionsOf, variantOf } from "./events.ts";
import type { Hub } from "./hub.ts";
import { type Interested, targetName, type WatchTarget } from "./interests.ts";

const INVALID_WATCH_ID = -1n;
const DUPLICATE_ID = "mvcc: duplicate watch ID provided on the WatchStream";
const EMPTY_RANGE = "mvcc: watcher range is empty";
/** Clients need not cancel a compacted watch, so a stream remembers only this many. */
const COMPACTED_IDS_MAX = 10_000;

export class Watcher implements Interested {
  readonly stream: Stream;
  readonly id: bigint;
  readonly target: WatchTarget;
  readonly options: EventOptions;
  readonly startRevision: number;
  readonly fragment: boolean;
  readonly progressNotify: boolean;
  isLagging = false;
  /** Lagging: the first revision not delivered yet. Synced: the watcher needs nothing before this revision. */
  next: number;
  /** Got events since the last progress notification. */
  heard = false;

  constructor(stream: Stream, id: bigint, request: WatchCreateRequest, target: WatchTarget, next: number) {
    this.stream = stream;
    this.id = id;
    this.target = target;
    this.options = optionsOf(request.filters, request.prevKv);
    this.startRevision = request.startRevision;
    this.fragment = request.fragment;
    this.progressNotify = request.progressNotify;
    this.next = next;
  }
  get historyName(): string {
    return `${this.target.isPoint ? "=" : "~"}${targetName(this.target)}/${variantOf(this.options)}`;
  }
}

/** One client's watchers. While it is paused nothing is delivered: answers to its own requests wait here, events stay in history. */
export class Stream implements HubStream {
  readonly sink: HubSink;
  readonly lagging = new Set<Watcher>();
  #turns: Iterator<Watcher, undefined> | undefined;
  #hub: Hub;
  readonly #watchers = new Map<bigint, Watcher>();
  /** As in etcd, the cancellation of a watch that a compaction has ended still gets a response. */
  readonly #compactedIds = new Set<bigint>();
  #state: "open" | "paused" | "closed" = "open";
  #nextId = 0n;
  /** Answers to the client's requests that wait while the stream is paused. */
  #held: HubResponse[] = [];
  #ahead: Watcher | undefined;

  constructor(hub: Hub, sink: HubSink) {
    this.#hub = hub;
    this.sink = sink;
  }
  get isOpen(): boolean {
    return this.#state === "open";
  }

  /** Returns the lagging watchers in turn. The iterator is kept, because a new one passes over all entries that were deleted lately. */
  nextLagging(): Watcher | undefined {
    const watcher = this.#turns?.next().value;
    if (watcher !== undefined) return watcher;
    this.#turns = this.lagging.values();
    return this.#turns.next().value;
  }

  revisionsBehind(watchId?: bigint): number {
    const watchers = watchId === undefined ? [...this.lagging] : [this.#watchers.get(watchId)];
    return watchers.reduce((most, watcher) => Math.max(most, watcher?.isLagging ? this.#hub.current - watcher.next + 1 : 0), 0);
  }

  moveTo(hub: Hub): void {
    const heard = this.#hub.current;
    for (const watcher of this.#watchers.values()) {
      const next = watcher.isLagging ? watcher.next : Math.max(watcher.next, heard + 1);
      this.#hub.removed(watcher);
      watcher.next = next;
      hub.added(watcher);
    }
    this.#hub.closed(this);
    this.#hub = hub;
  }

  create(request: WatchCreateRequest): void {
    if (this.#state === "closed") return;
    // "\0" is the smallest possible key.
    const key = request.key.length === 0 ? "\0" : latin1(request.key);
    const target = targetOf(key, request.rangeEnd);
    if (request.startRevision < 0) this.refuse(ETCD_ERRORS.compacted.text);
    else if (target === "empty") this.refuse(EMPTY_RANGE);
    else if (request.watchId !== 0n && this.#watchers.has(request.watchId)) this.refuse(DUPLICATE_ID);
    else this.#add(request, target);
  }

  #add(request: WatchCreateRequest, target: WatchTarget): void {
    const id = request.watchId === 0n ? this.#pickId() : request.watchId;
    const { current, compactRevision } = this.#hub;
    const start = request.startRevision;
    const watcher = new Watcher(this, id, request, target, start === 0 ? current + 1 : start);
    this.#watchers.set(id, watcher);
    this.#hub.added(watcher);
    this.#send({ watchId: id, created: true, revision: current });
    if (start !== 0 && start < compactRevision) this.cancelCompacted(watcher);
  }
  #pickId(): bigint {
    while (this.#watchers.has(this.#nextId)) this.#nextId++;
    return this.#nextId++;
  }

  refuse(reason: string): void {
    const revision = this.#hub.current;
    this.#send({ watchId: INVALID_WATCH_ID, created: true, canceled: true, cancelReason: reason, revision });
  }

  cancel(watchId: bigint): void {
    const watcher = this.#watchers.get(watchId);
    const wasCompacted = this.#compactedIds.delete(watchId);
    if (watcher !== undefined) this.#remove(watcher);
    else if (!wasCompacted) return;
    this.#send({ watchId, canceled: true, revision: this.#hub.current });
  }
  /** The history that the watcher needs is compacted, so the client must list again. As in etcd, the header has no revision. */
  cancelCompacted(watcher: Watcher): void {
    if (this.#watchers.get(watcher.id) !== watcher) return;
    this.#remove(watcher);
    const [oldestId = 0n] = this.#compactedIds.add(watcher.id);
    if (this.#compactedIds.size > COMPACTED_IDS_MAX) this.#compactedIds.delete(oldestId);
    const { compactRevision } = this.#hub;
    this.#send({ watchId: watcher.id, canceled: true, compactRevision, revision: 0 });
  }
  #remove(watcher: Watcher): void {
    this.#watchers.delete(watcher.id);
    this.#hub.removed(watcher);
  }

  requestProgress(): void {
    if (this.#state !== "closed") this.#hub.wantProgress(this);
  }
  /** Returns true when the request is done: answered, or void because there are no watchers. */
  answerProgress(): boolean {
    if (this.#state === "closed" || this.#watchers.size === 0) return true;
    if (this.#state === "paused" || this.lagging.size > 0) return false;
    const { current } = this.#hub;
    if (this.#isAhead(current)) return false;
    this.#send({ watchId: INVALID_WATCH_ID, revision: current });
    return true;
  }
  /**
   * True if a watcher starts at a later revision. The last one found is checked first, because this runs after every command while a
   * progress request waits.
   */
  #isAhead(current: number): boolean {
    const found = this.#ahead;
    if (found !== undefined && found.startRevision > current && this.#watchers.get(found.id) === found) return true;
    this.#ahead = undefined;
    for (const watcher of this.#watchers.values()) {
      if (watcher.startRevision <= current) continue;
      this.#ahead = watcher;
      return true;
    }
    return false;
  }
  notifyProgress(): void {
    const revision = this.#hub.current;
    for (const watcher of this.#watchers.values()) {
      if (!watcher.progressNotify) continue;
      const heard = watcher.heard;
      watcher.heard = false;
      if (heard || watcher.isLagging || !this.isOpen || watcher.startRevision > revision) continue;
      this.#send({ watchId: watcher.id, revision });
    }
  }

  pause(): void {
    if (this.#state !== "open") return;
    this.#state = "paused";
    this.#hub.queue(this);
  }
  resume(): void {
    if (this.#state !== "paused") return;
    this.#state = "open";
    while (this.#held.length > 0 && this.isOpen) this.sink.deliver(this.#held.shift() as HubResponse);
    this.#hub.queue(this);
  }
  close(): void {
    if (this.#state === "closed") return;
    this.#state = "closed";
    this.#held = [];
    for (const watcher of [...this.#watchers.values()]) this.#remove(watcher);
    this.#hub.closed(this);
  }

  #send(part: Partial<HubResponse> & { readonly watchId: bigint; readonly revision: number }): void {
    const response: HubResponse = { ...BLANK, ...part };
    if (this.#state === "open") this.sink.deliver(response);
    else if (this.#state === "paused") this.#held.push(response);
  }
}

const BLANK = {
  created: false,
  canceled: false,
  compactRevision: 0,
  cancelReason: "",
  fragment: false,
  events: [],
} as const;

function targetOf(from: string, rangeEnd: Bytes): WatchTarget | "empty" {
  if (rangeEnd.length === 0) return { from, to: undefined, isPoint: true };
  const to = spanEnd(rangeEnd);
  return to !== undefined && from >= to ? "empty" : { from, to, isPoint: false };
}
