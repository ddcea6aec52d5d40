import { backoffMs, Heap } from "../../lib/base/index.ts";
import type { Clock, Timer } from "../../lib/host/index.ts";
import type { PodInfo } from "./cycle/index.ts";
import { type ClusterEvent, type HintContext, mayHelp } from "./hints/index.ts";
import {
  BACKOFF_INITIAL_MS,
  BACKOFF_MAX_MS,
  EVENTS_KEPT,
  STALE_PLACES_MAX,
  UNSCHEDULABLE_FLUSH_MS,
  UNSCHEDULABLE_MAX_MS,
} from "./limits.ts";

/** A pod that waits for a node. */
export interface QueuedPod {
  info: PodInfo;
  attempts: number;
  /** Attempts in which plugins rejected it, and errors since the last of them: each has a back-off of its own. */
  rejections: number;
  errors: number;
  /** Number of events when its present attempt began. */
  seen: number;
  /** When its present attempt began; monotonic. */
  triedMs: number;
  /** When it came; monotonic. */
  readonly arrivedMs: number;
  /** When the pod entered its present state; monotonic. */
  sinceMs: number;
  /** Names of the plugins that rejected it last; empty after an error. */
  rejectedBy: ReadonlySet<string>;
  state: "active" | "backoff" | "unschedulable" | "gated" | "running";
  /** Identifies its valid heap entry: entries with an older ticket are skipped. */
  ticket: number;
}
interface Place {
  readonly pod: QueuedPod;
  readonly ticket: number;
  readonly atMs: number;
}

interface QueueOptions {
  readonly clock: Clock;
  readonly backoffInitialMs?: number;
  readonly backoffMaxMs?: number;
  /** Attempts take time, so events may come meanwhile. */
  readonly isSlow?: boolean;
  /** Whether work for this pod is still running: events are ignored until `letGo`. */
  readonly isHeld?: (uid: string) => boolean;
  /** A pod is not tried before all of its claims are there. */
  readonly hints?: HintContext;
  /** Called when there may be something to pop. */
  readonly wake: () => void;
}

/**
 * Pods without a node: active ones by priority, those in backoff, those that wait for a change of the cluster, and gated ones. A pod is in
 * one place; heaps are cleaned lazily.
 */
export class SchedulingQueue {
  readonly #o: QueueOptions;
  readonly #pods = new Map<string, QueuedPod>();
  /** Pods that an event may make schedulable. Each event checks them all, so held and other waiting pods are not in it. */
  readonly #unschedulable = new Set<QueuedPod>();
  readonly #active = new Heap<Place>((a, b) => before(a.pod, b.pod));
  readonly #backoff = new Heap<Place>((a, b) => a.atMs < b.atMs);
  #tickets = 0;
  #events = 0;
  /** The latest events, if attempts are slow. */
  readonly #recent: ClusterEvent[] = [];
  /** Changes of pods during their attempts. */
  readonly #changes = new Map<string, ClusterEvent>();
  #timer: Timer | undefined;
  #flush: Timer | undefined;
  constructor(options: QueueOptions) {
    this.#o = options;
    this.#flushLater();
  }
  stop(): void {
    this.#timer?.cancel();
    this.#flush?.cancel();
  }
  get(uid: string): QueuedPod | undefined {
    return this.#pods.get(uid);
  }
  get size(): number {
    return this.#pods.size;
  }
  /** Entries of the heaps, those of pods that left included. */
  get places(): number {
    return this.#active.size + this.#backoff.size;
  }
  /** A pod could be tried now. */
  get hasActive(): boolean {
    for (let next = this.#active.peek(); next !== undefined; next = this.#active.peek()) {
      if (next.pod.ticket === next.ticket) return true;
      this.#active.pop();
    }
    return false;
  }
  /** How many stand where. */
  counts(): Readonly<Record<QueuedPod["state"], number>> {
    const counts = { active: 0, backoff: 0, unschedulable: 0, gated: 0, running: 0 };
    for (const pod of this.#pods.values()) counts[pod.state]++;
    return counts;
  }
  /** A pod that came, or changed. */
  set(info: PodInfo, changed: boolean): void {
    const known = this.#pods.get(info.uid);
    if (known === undefined) {
      const nowMs = this.#o.clock.monotonicMs();
      const pod: QueuedPod = {
        info,
        attempts: 0,
        rejections: 0,
        errors: 0,
        seen: 0,
        arrivedMs: nowMs,
        triedMs: nowMs,
        sinceMs: nowMs,
        rejectedBy: NOBODY,
        state: "active",
        ticket: 0,
      };
      this.#pods.set(info.uid, pod);
      this.#place(pod);
      return;
    }
    const event: ClusterEvent = { kind: "updated", old: known.info, pod: info };
    known.info = info;
    if (known.state === "gated") this.#place(known);
    else if (changed && known.state === "running") this.#changes.set(info.uid, event);
    else if (changed && known.state === "unschedulable" && this.#isHelped(known, event)) this.#backOff(known);
  }
  remove(uid: string): void {
    const pod = this.#pods.get(uid);
    if (pod === undefined) return;
    pod.ticket = 0;
    this.#pods.delete(uid);
    this.#changes.delete(uid);
    this.#unschedulable.delete(pod);
    this.#tidy(this.#active);
    this.#tidy(this.#backoff);
  }
  /** A standby never pops: without this, every pod that the active scheduler places would stay in the heap. */
  #tidy(heap: Heap<Place>): void {
    if (heap.size > 2 * this.#pods.size + STALE_PLACES_MAX) heap.keep((place) => place.pod.ticket === place.ticket);
  }

  /** The next pod to try. It stays here, running, until `done`, `failed` or `remove`. */
  pop(): QueuedPod | undefined {
    this.#ripen();
    const place = this.#take(this.#active) ?? this.#earliest();
    if (!place) return undefined;
    place.pod.state = "running";
    place.pod.ticket = 0;
    place.pod.attempts++;
    place.pod.seen = this.#events;
    this.#changes.delete(place.pod.info.uid);
    return place.pod;
  }
  /** While the queue is idle, backoff can be skipped, except for pods that failed with an error. */
  #earliest(): Place | undefined {
    const place = this.#take(this.#backoff);
    if (place && place.pod.rejectedBy.size === 0) {
      this.#backoff.push(place);
      place.pod.ticket = place.ticket;
      return undefined;
    }
    return place;
  }
  #take(heap: Heap<Place>): Place | undefined {
    for (let place = heap.pop(); place !== undefined; place = heap.pop()) if (place.pod.ticket === place.ticket) return place;
    return undefined;
  }

  /** The pod fits nowhere now; without plugins that rejected it, an error prevented the attempt. */
  failed(pod: QueuedPod, rejectedBy: ReadonlySet<string>): void {
    if (this.#pods.get(pod.info.uid) !== pod) return;
    pod.rejectedBy = rejectedBy;
    pod.sinceMs = this.#o.clock.monotonicMs();
    if (rejectedBy.size === 0) pod.errors++;
    else {
      pod.errors = 0;
      pod.rejections++;
    }
    const isHeld = this.#o.isHeld?.(pod.info.uid) === true;
    if (rejectedBy.size === 0 || (!isHeld && this.#wasHelped(pod))) this.#backOff(pod);
    else {
      pod.state = "unschedulable";
      if (!isHeld) this.#unschedulable.add(pod);
    }
  }
  /** An event since the attempt began may have changed its outcome. */
  #wasHelped(pod: QueuedPod): boolean {
    const change = this.#changes.get(pod.info.uid);
    if (change !== undefined && this.#isHelped(pod, change)) return true;
    if (pod.seen === this.#events) return false;
    const kept = this.#recent.slice(pod.seen - this.#events);
    return kept.length < this.#events - pod.seen || kept.some((event) => this.#isHelped(pod, event));
  }
  #isHelped = (pod: QueuedPod, event: ClusterEvent): boolean => mayHelp(event, pod.info, pod.rejectedBy, this.#o.hints);
  /** Ends the hold: the next event may make it schedulable. */
  letGo(uid: string): void {
    const pod = this.#pods.get(uid);
    if (pod?.state === "unschedulable") this.#unschedulable.add(pod);
  }

  /** The cluster changed: pods that it may help are tried again. */
  onEvent(event: ClusterEvent): void {
    this.#events++;
    if (this.#o.isSlow) {
      this.#recent.push(event);
      if (this.#recent.length > 2 * EVENTS_KEPT) this.#recent.splice(0, EVENTS_KEPT);
    }
    const gated: QueuedPod[] = [];
    for (const pod of this.#unschedulable) {
      if (!this.#isHelped(pod, event)) continue;
      if (pod.state === "gated") gated.push(pod);
      else this.#backOff(pod);
    }
    // Afterwards, because one whose claims are still missing returns to the set.
    for (const pod of gated) this.#place(pod);
  }

  #place(pod: QueuedPod): void {
    this.#unschedulable.delete(pod);
    if ((pod.info.spec.schedulingGates ?? []).length > 0) {
      pod.state = "gated";
      return;
    }
    if (typeof this.#o.hints?.claimsOf(pod.info) === "string") {
      pod.state = "gated";
      pod.rejectedBy = CLAIMS;
      this.#unschedulable.add(pod);
      return;
    }
    pod.state = "active";
    pod.ticket = ++this.#tickets;
    this.#active.push({ pod, ticket: pod.ticket, atMs: 0 });
    this.#o.wake();
  }
  #backOff(pod: QueuedPod): void {
    const { backoffInitialMs = BACKOFF_INITIAL_MS, backoffMaxMs = BACKOFF_MAX_MS } = this.#o;
    const times = pod.errors || pod.rejections;
    const delay = times === 0 ? 0 : backoffMs(times - 1, backoffInitialMs, backoffMaxMs);
    const atMs = pod.sinceMs + delay;
    this.#unschedulable.delete(pod);
    pod.state = "backoff";
    pod.ticket = ++this.#tickets;
    this.#backoff.push({ pod, ticket: pod.ticket, atMs });
    this.#wakeAt();
    if (pod.rejectedBy.size > 0) this.#o.wake();
  }
  /** Moves pods whose backoff has ended to the active queue. */
  #ripen(): void {
    const now = this.#o.clock.monotonicMs();
    for (let next = this.#backoff.peek(); next !== undefined && next.atMs <= now; next = this.#backoff.peek()) {
      this.#backoff.pop();
      if (next.pod.ticket === next.ticket) this.#place(next.pod);
    }
  }
  #wakeAt(): void {
    const next = this.#backoff.peek();
    if (this.#timer !== undefined || next === undefined) return;
    const delay = Math.max(0, next.atMs - this.#o.clock.monotonicMs());
    this.#timer = this.#o.clock.after(delay, () => {
      this.#timer = undefined;
      this.#ripen();
      this.#wakeAt();
    });
  }
  #flushLater(): void {
    this.#flush = this.#o.clock.after(UNSCHEDULABLE_FLUSH_MS, () => {
      const before = this.#o.clock.monotonicMs() - UNSCHEDULABLE_MAX_MS;
      // A claim can become usable without an event that says so, so the pods that wait for one are looked at too.
      const isWaiting = (pod: QueuedPod): boolean =>
        pod.state === "unschedulable" || (pod.state === "gated" && this.#unschedulable.has(pod));
      for (const pod of this.#pods.values()) if (isWaiting(pod) && pod.sinceMs < before) this.#place(pod);
      this.#flushLater();
    });
  }
}

const NOBODY: ReadonlySet<string> = new Set();
const CLAIMS: ReadonlySet<string> = new Set(["DynamicResources"]);

/** Higher priority first, then the longer waiting time. */
const before = (a: QueuedPod, b: QueuedPod): boolean =>
  a.info.priority !== b.info.priority ? a.info.priority > b.info.priority : a.sinceMs < b.sinceMs;
