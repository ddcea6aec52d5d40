import { hash } from "node:crypto";
import { LRUCache } from "lru-cache";
import { listKey } from "../../../lib/base/index.ts";
import { EVENT_BURST, EVENT_CACHE_ENTRIES, EVENTS_ALIKE_MAX, EVENTS_ALIKE_MS, EVENTS_PER_SECOND } from "../limits.ts";
import { timeText } from "../times.ts";
import type { CoreEvent } from "./types.ts";

/** The result for an event: create a new object, increase the count of an existing one, or drop it. */
type Verdict =
  | { readonly kind: "create"; readonly event: CoreEvent; readonly key: string }
  | { readonly kind: "patch"; readonly event: CoreEvent; readonly key: string; readonly patch: object }
  | { readonly kind: "dropped" };

/** Warnings with this reason often accompany repeated failures, which must not use up their rate limit. */
export const DIFFERENCE_REASON = "DiffersFromKubernetes";

interface Counted {
  readonly name: string;
  readonly count: number;
  readonly firstTimestamp: string;
}

/** client-go's correlation of core/v1 events: limits floods about one object, combines similar events into one, and counts repetitions. */
export class EventCorrelator {
  readonly #spam = new LRUCache<string, { tokens: number; atMs: number }>({ max: EVENT_CACHE_ENTRIES });
  readonly #alike = new LRUCache<string, { messages: Set<string>; lastMs: number }>({ max: EVENT_CACHE_ENTRIES });
  readonly #counted = new LRUCache<string, Counted>({ max: EVENT_CACHE_ENTRIES });

  correlate(given: CoreEvent, nowMs: number): Verdict {
    const source = sourceKey(given);
    const { event, key } = this.#aggregate(given, source, nowMs);
    const last = this.#counted.get(key);
    const observed =
      last === undefined
        ? event
        : { ...event, metadata: { ...event.metadata, name: last.name }, firstTimestamp: last.firstTimestamp, count: last.count + 1 };
    this.#counted.set(key, { name: observed.metadata.name, count: observed.count, firstTimestamp: observed.firstTimestamp });
    if (this.#isSpam(given.reason === DIFFERENCE_REASON ? key : source, nowMs)) return { kind: "dropped" };
    if (last === undefined) return { kind: "create", event: observed, key };
    const { count, message } = observed;
    return { kind: "patch", event: observed, key, patch: { count, lastTimestamp: timeText(nowMs), message } };
  }
  /** The server no longer has the counted event, so the next one starts a new count. */
  forget(key: string): void {
    this.#counted.delete(key);
  }

  #aggregate(event: CoreEvent, source: string, nowMs: number): { readonly event: CoreEvent; readonly key: string } {
    const aggregateKey = source + listKey([event.reason, event.reportingComponent, event.reportingInstance]);
    const known = this.#alike.get(aggregateKey);
    const fresh = known !== undefined && nowMs - known.lastMs <= EVENTS_ALIKE_MS;
    const messages = fresh ? known.messages : new Set<string>();
    messages.add(event.message);
    this.#alike.set(aggregateKey, { messages, lastMs: nowMs });
    if (messages.size < EVENTS_ALIKE_MAX)
      return { event, key: source + listKey(["", event.involvedObject.fieldPath ?? "", event.reason, event.message]) };
    // Keep the set's size: remove one entry for each new one.
    for (const oldest of messages) {
      messages.delete(oldest);
      break;
    }
    return { event: { ...event, message: `(combined from similar events): ${event.message}` }, key: aggregateKey };
  }
  #isSpam(key: string, nowMs: number): boolean {
    const bucket = this.#spam.get(key) ?? { tokens: EVENT_BURST, atMs: nowMs };
    bucket.tokens = Math.min(EVENT_BURST, bucket.tokens + ((nowMs - bucket.atMs) / 1_000) * EVENTS_PER_SECOND);
    bucket.atMs = nowMs;
    this.#spam.set(key, bucket);
    if (bucket.tokens < 1) return true;
    bucket.tokens -= 1;
    return false;
  }
}

/** A digest: three caches have thousands of keys that begin with it, and the text itself took 10 MB of a master. */
function sourceKey(event: CoreEvent): string {
  const { kind, namespace, name, uid, apiVersion } = event.involvedObject;
  const text = listKey([event.source.component, event.source.host ?? "", kind, namespace ?? "", name, uid, apiVersion, event.type]);
  return hash("sha256", text, "base64");
}
