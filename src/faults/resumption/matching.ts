import { type FieldSelector, type LabelSelector, matchesLabels, parseFieldSelector, parseLabelSelector } from "../../kube/meta/index.js";
import { type Bytes, isRecord, latin1, utf8Text } from "../../lib/base/index.js";
import { KEY_BYTES_MAX, type Scope } from "../table/index.js";
import { hasKey, isSingleKey } from "./scope.js";

// Counts the events in the store's history that match a watch's scope (its key range and selectors). After a fault in a
// chaos run, these counts show how many events a client skipped or received twice when it resumed its watch.

/** The events of a scope after one revision, up to and including another. */
export interface EventsQuery {
  readonly scope: Scope;
  readonly after: number;
  readonly through: number;
}
export interface EventCount {
  readonly count: number;
  readonly first?: { readonly key: string; readonly revision: number };
}
export interface MatchingEvents {
  readonly all: EventCount;
  /** An object that stops matching the selectors counts as deleted for that watch. */
  readonly deletions: EventCount;
  /** If set, the exact counts are unknown and may be higher. The text gives the reason. */
  readonly unknown?: string;
}

interface StoredEvent {
  readonly type: "put" | "delete";
  readonly kv: { readonly key: Bytes; readonly value: Bytes; readonly modRevision: number; readonly version: number };
  readonly prevKv: { readonly value: Bytes } | undefined;
}

/**
 * Event keys are truncated to this length before they are compared with a scope's key range. The start and end of a range are always
 * shorter than this, so the truncation does not change the result.
 */
const COMPARED_BYTES_MAX = KEY_BYTES_MAX * 4;
/**
 * A field selector treats these fields as empty strings if they are absent. That cannot be assumed for other fields,
 * which may have a default or another name in the stored object.
 */
const EMPTY_BY_DEFAULT_FIELDS = ["metadata.namespace", "spec.nodeName"];

const valueAt = (object: unknown, path: string): unknown =>
  path.split(".").reduce((value, key) => (isRecord(value) ? value[key] : undefined), object);

/** Counts the events in a store's history that a watch would have received. */
export class EventCounter {
  result: MatchingEvents = { all: { count: 0 }, deletions: { count: 0 } };
  readonly #scope: Scope;
  readonly #labels: LabelSelector;
  readonly #fields: FieldSelector;

  constructor(scope: Scope) {
    this.#scope = scope;
    this.#labels = parseLabelSelector(scope.labels ?? "");
    this.#fields = parseFieldSelector(scope.fields ?? "");
  }

  /** Returns whether the scope has selectors, which can only be applied to an event's current and previous values. */
  get needsValues(): boolean {
    return this.#labels.length + this.#fields.length > 0;
  }

  add({ type, kv, prevKv }: StoredEvent): void {
    const isInRange = hasKey(this.#scope, latin1(kv.key.subarray(0, COMPARED_BYTES_MAX)));
    const isTypeFilteredOut = this.#scope.omits?.includes(type);
    if (!isInRange || isTypeFilteredOut) return;

    const existedBefore = type === "delete" || kv.version > 1;
    const matchesNow = type === "put" ? this.#matchesSelectors(kv.value) : "no";
    const matchedBefore = existedBefore ? this.#matchesSelectors(prevKv?.value) : "no";

    // An object that does not match now still yields an event, a deletion, if it matched before.
    const isDeletion = matchesNow === "no";
    const isDelivered = isDeletion ? matchedBefore : matchesNow;
    if (isDelivered === "no") return;
    if (isDelivered === "unknown") {
      this.result = { ...this.result, unknown: "the watch's selector cannot be applied to the stored objects" };
      return;
    }

    const first = { key: utf8Text(kv.key.subarray(0, COMPARED_BYTES_MAX)), revision: kv.modRevision };
    const increment = (previous: EventCount): EventCount => ({ first, ...previous, count: previous.count + 1 });
    const { all, deletions } = this.result;
    this.result = { ...this.result, all: increment(all), deletions: isDeletion ? increment(deletions) : deletions };
  }

  /** The result is unknown if the value is missing or encrypted, or if a selected field is not stored as a string. */
  #matchesSelectors(value: Bytes | undefined): "yes" | "no" | "unknown" {
    if (!this.needsValues) return "yes";
    const object = value && parseObject(value);
    if (object === undefined) return "unknown";
    if (!matchesLabels(this.#labels, valueAt(object, "metadata.labels") as Record<string, string> | undefined)) return "no";

    let hasUnknownField = false;
    for (const { label: path, equal: mustBeEqual, value: operand } of this.#fields) {
      const actual = valueAt(object, path) ?? (EMPTY_BY_DEFAULT_FIELDS.includes(path) ? "" : undefined);
      if (typeof actual !== "string") hasUnknownField = true;
      else if ((actual === operand) !== mustBeEqual) return "no";
    }
    return hasUnknownField ? "unknown" : "yes";
  }
}

interface QueryCounter {
  readonly query: EventsQuery;
  readonly counter: EventCounter;
}

/** Evaluates many queries in one pass over the history. Single keys are indexed, because clients with many watches mostly watch those. */
export class EventCounters {
  /** The counters are in the order of the queries. */
  readonly all: readonly QueryCounter[];
  readonly #rangeCounters: readonly QueryCounter[];
  readonly #byKey = new Map<string, readonly QueryCounter[]>();

  constructor(queries: readonly EventsQuery[]) {
    this.all = queries.map((query) => ({ query, counter: new EventCounter(query.scope) }));
    this.#rangeCounters = this.all.filter(({ query }) => !isSingleKey(query.scope));
    for (const entry of this.all.filter(({ query }) => isSingleKey(query.scope)))
      this.#byKey.set(entry.query.scope.start, [...(this.#byKey.get(entry.query.scope.start) ?? []), entry]);
  }

  add(event: StoredEvent): void {
    const { key, modRevision } = event.kv;
    const keyCounters = this.#byKey.get(latin1(key.subarray(0, COMPARED_BYTES_MAX))) ?? [];
    for (const { query, counter } of [...this.#rangeCounters, ...keyCounters])
      if (modRevision > query.after && modRevision <= query.through) counter.add(event);
  }
}

function parseObject(value: Bytes): unknown {
  try {
    return JSON.parse(utf8Text(value));
  } catch {
    return undefined;
  }
}
