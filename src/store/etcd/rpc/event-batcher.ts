import type { WatchResponse } from "../api/index.ts";
import {
  BATCHED_BYTES_MAX,
  BATCHED_EVENT_OVERHEAD_BYTES,
  BATCHED_TOTAL_BYTES_MAX,
  BATCHED_WAIT_MS_MAX,
  BATCHED_WAIT_MS_PER_WATCHER,
  BATCHED_WATCHERS_MIN,
} from "./limits.ts";

type Send = (response: WatchResponse, ids: readonly bigint[]) => void;
interface Group {
  readonly ids: readonly bigint[];
  response: WatchResponse;
}

/** The bytes that wait in all batchers of this thread. Connections cannot see them, so they could not hold their streams back. */
let totalBytes = 0;

/**
 * Joins revisions into one response for each watcher, where many watchers of a stream get the same events. etcd does so too once a
 * stream's buffer is full, and a client spends far more on a response than on an event.
 *
 * A quiet stream's events leave at the end of their turn. Those that follow closely wait for about as long as the client needs for the
 * previous responses.
 */
export class EventBatcher {
  readonly #send: Send;
  /** All groups began with `#revision`, so no watcher is in two of them. */
  #groups: Group[] = [];
  #revision = 0;
  #bytes = 0;
  #busyUntilMs = 0;
  #timer: NodeJS.Timeout | undefined;

  constructor(send: Send) {
    this.#send = send;
  }

  /** `response` has the events of one revision. */
  add(response: WatchResponse, ids: readonly bigint[]): void {
    const bytes = ids.length < BATCHED_WATCHERS_MIN ? Number.POSITIVE_INFINITY : ids.length * sizeOf(response);
    const mayWait = bytes <= BATCHED_BYTES_MAX && totalBytes + bytes <= BATCHED_TOTAL_BYTES_MAX;
    if (!mayWait || this.#bytes + bytes > BATCHED_BYTES_MAX) this.flush();
    if (!mayWait) return this.#send(response, ids);
    const group = this.#groups.find((each) => each.ids.length === ids.length && each.ids.every((id, at) => id === ids[at]));
    if (group === undefined) this.#begin(response, ids);
    else group.response = { ...response, events: group.response.events.concat(response.events) };
    this.#bytes += bytes;
    totalBytes += bytes;
  }

  /** Must be called before anything else is sent on the stream. */
  readonly flush = (): void => {
    if (this.#groups.length === 0) return;
    const groups = this.#groups;
    this.#groups = [];
    totalBytes -= this.#bytes;
    this.#bytes = 0;
    clearTimeout(this.#timer);
    const watchers = groups.reduce((sum, { ids }) => sum + ids.length, 0);
    this.#busyUntilMs = performance.now() + Math.min(BATCHED_WAIT_MS_MAX, watchers * BATCHED_WAIT_MS_PER_WATCHER);
    for (const { response, ids } of groups) this.#send(response, ids);
  };

  #begin(response: WatchResponse, ids: readonly bigint[]): void {
    if (response.header.revision !== this.#revision) this.flush();
    if (this.#groups.length === 0) this.#scheduleFlush();
    this.#revision = response.header.revision;
    this.#groups.push({ response, ids });
  }

  #scheduleFlush(): void {
    const waitMs = this.#busyUntilMs - performance.now();
    if (waitMs > 0) this.#timer = setTimeout(this.flush, waitMs);
    else process.nextTick(this.flush);
  }
}

function sizeOf({ events }: WatchResponse): number {
  let bytes = 0;
  for (const { kv, prevKv } of events)
    bytes += BATCHED_EVENT_OVERHEAD_BYTES + (kv.encoded ?? kv.value).length + ((prevKv?.encoded ?? prevKv?.value)?.length ?? 0);
  return bytes;
}
