import {
  type FieldSelector,
  type LabelSelector,
  matchesLabels,
  parseFieldSelector,
  parseJson,
  parseLabelSelector,
} from "../../kube/meta/index.ts";
import { type Bytes, isRecord, latin1, utf8Text } from "../../lib/base/index.ts";
import { KEY_BYTES_MAX, type Scope } from "../table/index.ts";
import { hasKey, isSingleKey } from "./scope.ts";

// Counts the events that a client skipped or received twice when it resumed a watch after an injected fault. For example, if a watch
// ended at revision 10 and was resumed after revision 15, the client skipped those events of revisions 11 to 15 that match the watch's
// scope (its key range and selectors). The caller reads the store's history, and passes each event to the counters in this file.

/** Selects the events of a scope with `after` < revision <= `through`. */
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
 * shorter than this, so the truncation does not change the result. Keys are compared as Latin-1 strings, with one character per byte.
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

  /** True if the scope has selectors. The events must then include their current and previous values, and not only their keys. */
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

    // A watch delivers a put if the object matches now. Otherwise it delivers a deletion, provided that the object matched before.
    const isDeletion = matchesNow === "no";
    const decidingMatch = isDeletion ? matchedBefore : matchesNow;
    if (decidingMatch === "no") return;
    if (decidingMatch === "unknown") {
      this.result = { ...this.result, unknown: "the watch's selector cannot be applied to the stored objects" };
      return;
    }

    const thisEvent = { key: utf8Text(kv.key.subarray(0, COMPARED_BYTES_MAX)), revision: kv.modRevision };
    // If `previous` already has a first event, the spread keeps that one.
    const increment = (previous: EventCount): EventCount => ({ first: thisEvent, ...previous, count: previous.count + 1 });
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
    return parseJson(utf8Text(value));
  } catch {
    return undefined;
  }
}
