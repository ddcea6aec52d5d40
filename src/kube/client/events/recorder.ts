import { listKey, type Random, trimEndOf } from "../../../lib/base/index.ts";
import type { Timer } from "../../../lib/host/index.ts";
import type { ApiObject } from "../../api/index.ts";
import { RESOURCES } from "../../api/index.ts";
import { type Context, resolveOptions, type WithDefaults } from "../context.ts";
import { isNotFound } from "../errors.ts";
import { EVENT_NOTE_BYTES_MAX, SERIES_LOOK_MS, SERIES_OVER_MS, SERIES_WRITE_MS } from "../limits.ts";
import type { RestClient } from "../rest.ts";
import { microTimeText, timeText } from "../times.ts";
import { EventCorrelator } from "./correlator.ts";
import { type CoreEvent, type GroupEvent, type ObjectReference, referenceTo } from "./types.ts";
import { EventWriter } from "./writer.ts";

/** Records events about objects. Never waits and never fails: events are best effort. */
export interface EventRecorder {
  event(about: ApiObject | ObjectReference, type: "Normal" | "Warning", reason: string, message: string): void;
}
/** events.k8s.io's: what was done, and to what else. */
export interface GroupEventRecorder {
  event(e: {
    readonly regarding: ApiObject | ObjectReference;
    readonly related?: ApiObject | ObjectReference;
    readonly type: "Normal" | "Warning";
    readonly reason: string;
    readonly action: string;
    readonly note: string;
  }): void;
}
export interface RecorderOptions extends Context {
  readonly client: RestClient;
  readonly component: string;
  /** Where the component runs: its host's name, or empty. */
  readonly host?: string;
  /** While the component is busy, its events are held back, but not longer than EVENT_HELD_MS_MAX. */
  readonly isBusy?: () => boolean;
}

const isObjectReference = (about: ApiObject | ObjectReference): about is ObjectReference => !("metadata" in about);
const refer = (about: ApiObject | ObjectReference): ObjectReference => (isObjectReference(about) ? about : referenceTo(about));
/** Named after its object and the nanosecond; the random end keeps two of one instant apart. */
function eventName(about: ObjectReference, nowMs: number, random: Random): string {
  const nanoseconds = BigInt(Math.floor(nowMs)) * 1_000_000n + BigInt(random.below(1_000_000));
  return `${about.name}.${nanoseconds.toString(16)}`;
}

/** core/v1 events, correlated as client-go's. */
export class CoreEventRecorder implements EventRecorder {
  readonly #o: RecorderOptions;
  readonly #writer: EventWriter;
  readonly #correlator = new EventCorrelator();
  constructor(options: WithDefaults<RecorderOptions>) {
    this.#o = resolveOptions("EventRecorder", options);
    this.#writer = new EventWriter(this.#o);
  }
  event(about: ApiObject | ObjectReference, type: "Normal" | "Warning", reason: string, message: string): void {
    const { component, host = "", clock, random } = this.#o;
    const nowMs = clock.wallMs();
    const involvedObject = refer(about);
    const event: CoreEvent = {
      metadata: { name: eventName(involvedObject, nowMs, random), namespace: involvedObject.namespace || "default" },
      involvedObject,
      reason,
      message,
      source: { component, ...(host === "" ? {} : { host }) },
      firstTimestamp: timeText(nowMs),
      lastTimestamp: timeText(nowMs),
      count: 1,
      type,
      reportingComponent: component,
      reportingInstance: host,
    };
    const verdict = this.#correlator.correlate(event, nowMs);
    if (verdict.kind === "dropped") return;
    this.#writer.offer(verdict.key, verdict.event.metadata.namespace, async () => {
      const events = this.#o.client.resource(RESOURCES.events, verdict.event.metadata.namespace).unread;
      if (verdict.kind === "create") {
        await events.create(verdict.event);
        return;
      }
      try {
        await events.patch(verdict.event.metadata.name, "strategic", verdict.patch);
      } catch (error) {
        // Events expire after an hour, so the counted one may be gone.
        if (!isNotFound(error)) throw error;
        await events.create({ ...verdict.event, metadata: event.metadata });
        this.#correlator.forget(verdict.key);
      }
    });
  }
  flush(): Promise<void> {
    return this.#writer.flush();
  }
  stop(): Promise<void> {
    return this.#writer.stop();
  }
  [Symbol.asyncDispose](): Promise<void> {
    return this.stop();
  }
}

interface Series {
  readonly name: string;
  readonly firstMs: number;
  lastMs: number;
  writtenMs: number;
  /** Set once the event was repeated: most events happen once, to thousands of pods. */
  event: GroupEvent | undefined;
}
/** events.k8s.io/v1 events: the same again within six minutes becomes a series. */
export class SeriesEventRecorder implements GroupEventRecorder {
  readonly #o: RecorderOptions;
  readonly #writer: EventWriter;
  readonly #series = new Map<string, Series>();
  #expiry: Timer | undefined;
  #stopped = false;
  constructor(options: WithDefaults<RecorderOptions>) {
    this.#o = resolveOptions("EventRecorder", options);
    this.#writer = new EventWriter(this.#o);
  }
  event(e: Parameters<GroupEventRecorder["event"]>[0]): void {
    const { clock, random } = this.#o;
    const nowMs = clock.wallMs();
    const regarding = refer(e.regarding);
    const key = sameness(regarding, e);
    const known = this.#series.get(key);
    if (known !== undefined) {
      // The last to be looked at when the old ones are let go.
      this.#series.delete(key);
      this.#series.set(key, known);
      this.#again(known, this.#eventOf(e, regarding, known), nowMs);
      return;
    }
    const series: Series = { name: eventName(regarding, nowMs, random), firstMs: nowMs, lastMs: nowMs, writtenMs: nowMs, event: undefined };
    const event = this.#eventOf(e, regarding, series);
    const isQueued = this.#writer.offer(event.metadata.name, event.metadata.namespace, async () => {
      await this.#o.client.resource(RESOURCES.groupEvents, event.metadata.namespace).unread.create(event);
    });
    // A dropped event starts no series, so its next occurrence is written as a new one.
    if (!isQueued) return;
    this.#series.set(key, series);
    this.#expireLater();
  }
  #eventOf(e: Parameters<GroupEventRecorder["event"]>[0], regarding: ObjectReference, { name, firstMs }: Series): GroupEvent {
    const { component, host = "" } = this.#o;
    return {
      metadata: { name, namespace: regarding.namespace || "default" },
      eventTime: microTimeText(firstMs),
      reportingController: component,
      // Required there, other than in core/v1.
      reportingInstance: host === "" ? component : `${component}-${host}`,
      action: e.action,
      reason: e.reason,
      regarding,
      note: shortened(e.note),
      type: e.type,
      // Last: V8 takes 2 microseconds for each field that follows a spread.
      ...(e.related === undefined ? {} : { related: refer(e.related) }),
    };
  }
  /** The first repetition starts the series on the server; later ones are written from time to time. */
  #again(series: Series, event: GroupEvent, nowMs: number): void {
    const count = (series.event?.series?.count ?? 1) + 1;
    series.event = { ...event, series: { count, lastObservedTime: microTimeText(nowMs) } };
    series.lastMs = nowMs;
    if (count > 2 && nowMs - series.writtenMs < SERIES_WRITE_MS) return;
    series.writtenMs = nowMs;
    this.#write(series.event);
  }
  #write(event: GroupEvent): void {
    this.#writer.offer(event.metadata.name, event.metadata.namespace, async () => {
      const events = this.#o.client.resource(RESOURCES.groupEvents, event.metadata.namespace).unread;
      try {
        await events.patch(event.metadata.name, "strategic", { series: event.series });
      } catch (error) {
        if (!isNotFound(error)) throw error;
        await events.create(event);
      }
    });
  }
  /** Expires old series even without new events: otherwise those of thousands of pods would stay in memory until the next one. */
  #expireLater(): void {
    if (this.#stopped) return;
    this.#expiry ??= this.#o.clock.after(SERIES_LOOK_MS, () => {
      this.#expiry = undefined;
      this.#expire(this.#o.clock.wallMs());
      if (this.#series.size > 0) this.#expireLater();
    });
  }
  #expire(nowMs: number): void {
    for (const [key, series] of this.#series) {
      // Series are in the order of their last event, so the rest is younger.
      if (nowMs - series.lastMs < SERIES_OVER_MS) return;
      this.#series.delete(key);
      if (series.event !== undefined && (series.event.series?.count ?? 0) > 2) this.#write(series.event);
    }
  }
  flush(): Promise<void> {
    return this.#writer.flush();
  }
  stop(): Promise<void> {
    this.#stopped = true;
    this.#expiry?.cancel();
    return this.#writer.stop();
  }
  [Symbol.asyncDispose](): Promise<void> {
    return this.stop();
  }
}
/** The same for events that differ in their time alone. */
function sameness(about: ObjectReference, e: Parameters<GroupEventRecorder["event"]>[0]): string {
  const { apiVersion, kind, namespace = "", name, uid = "", fieldPath = "" } = about;
  const related = e.related === undefined ? "" : refer(e.related).uid;
  return listKey([apiVersion, kind, namespace, name, uid, fieldPath, related ?? "", e.type, e.reason, e.action, e.note]);
}
const UTF8_BYTES_MAX = 3;
function shortened(note: string): string {
  if (note.length * UTF8_BYTES_MAX <= EVENT_NOTE_BYTES_MAX) return note;
  const bytes = Buffer.from(note, "utf8");
  return bytes.length <= EVENT_NOTE_BYTES_MAX ? note : `${trimEndOf(bytes.subarray(0, EVENT_NOTE_BYTES_MAX - 3).toString("utf8"), "�")}...`;
}
