import type { KeyValue, WatchEvent, WatchFilter } from "../../etcd/api/index.ts";
import { NONE } from "../index/revision-log.ts";
import { EVENT_OVERHEAD_BYTES, WATCH_RESPONSE_OVERHEAD_BYTES } from "../limits.ts";
import { IndexKeyValue, StoredKeyValue } from "../record.ts";
import type { Change, Store } from "../store.ts";

/** What decides which events a watcher gets and what they contain; watchers with equal options share their event arrays. */
export interface EventOptions {
  readonly noPut: boolean;
  readonly noDelete: boolean;
  readonly prevKv: boolean;
}
export const optionsOf = (filters: readonly WatchFilter[], prevKv: boolean): EventOptions => ({
  noPut: filters.includes("noPut"),
  noDelete: filters.includes("noDelete"),
  prevKv,
});
export const variantOf = (o: EventOptions): number => (o.noPut ? 1 : 0) + (o.noDelete ? 2 : 0) + (o.prevKv ? 4 : 0);

export const isWanted = (type: "put" | "delete", options: EventOptions): boolean => (type === "put" ? !options.noPut : !options.noDelete);

/** A delete event has the key and the revision of the deletion, nothing else. */
function deletedKv(key: string, modRevision: number): KeyValue {
  return new IndexKeyValue(key, { createRevision: 0, modRevision, version: 0 });
}

/** Returns the position of the value before this record. It is NONE for a creation, and if that revision was compacted. */
function previousPosition({ log, compactRevision }: Store, pos: number): number {
  const main = log.main(pos);
  if (main - 1 < compactRevision) return NONE;
  let older = log.older(pos);
  while (older !== NONE && log.main(older) === main) {
    // A transaction has deleted the key and created it again.
    if (log.isTombstone(older) && !log.isTombstone(pos)) return NONE;
    older = log.older(older);
  }
  return older === NONE || log.isTombstone(older) ? NONE : older;
}

function previousOf(store: Store, pos: number): KeyValue | undefined {
  const previous = previousPosition(store, pos);
  return previous === NONE ? undefined : store.keyValueAt(previous);
}

/** Returns an upper bound for the size of a record's event, without reading it. The index's overhead covers the event's own. */
export function storedEventBytes(store: Store, pos: number, prevKv: boolean): number {
  const previous = prevKv ? previousPosition(store, pos) : NONE;
  return store.log.bytes(pos) + (previous === NONE ? 0 : store.log.bytes(previous));
}

export function eventOf(store: Store, change: Change, prevKv: boolean): WatchEvent {
  const { type } = change;
  const kv = type === "put" ? new StoredKeyValue(change.encoded) : deletedKv(change.key, store.log.main(change.pos));
  return { type, kv, prevKv: prevKv ? previousOf(store, change.pos) : undefined };
}

/** Rebuilds the change from a stored record. Reads the value of a put only. */
export function changeAt(store: Store, pos: number, key: string): Change {
  if (store.log.isTombstone(pos)) return { key, pos, type: "delete", encoded: NOTHING };
  return { key, pos, type: "put", encoded: store.keyValueAt(pos).encoded };
}
const NOTHING = new Uint8Array(0);

export function eventBytes(event: WatchEvent): number {
  const previous = event.prevKv?.encoded;
  const kv = event.kv.encoded;
  return EVENT_OVERHEAD_BYTES + (kv?.length ?? 0) + (previous?.length ?? 0);
}

/** Splits events so that each part has at most `bytesMax`, unless it is a single event; one array when all fit. */
export function fragments(events: readonly WatchEvent[], bytesMax: number): readonly (readonly WatchEvent[])[] {
  const parts: WatchEvent[][] = [];
  let part: WatchEvent[] = [];
  let bytes = WATCH_RESPONSE_OVERHEAD_BYTES;
  for (const event of events) {
    const size = eventBytes(event);
    if (part.length > 0 && bytes + size >= bytesMax) {
      parts.push(part);
      part = [];
      bytes = WATCH_RESPONSE_OVERHEAD_BYTES;
    }
    part.push(event);
    bytes += size;
  }
  if (parts.length === 0) return [events];
  parts.push(part);
  return parts;
}

/**
 * The changes of one revision, or a part of them, as events. Each event and array is created once and shared by all watchers with the same
 * options, so that the member can encode it once.
 */
export class RevisionEvents {
  readonly #store: Store;
  readonly #changes: readonly Change[];
  readonly #made: (WatchEvent | undefined)[][];
  readonly #arrays: (readonly WatchEvent[] | undefined)[] = [];
  readonly #fragments: (readonly (readonly WatchEvent[])[] | undefined)[] = [];

  constructor(store: Store, changes: readonly Change[], made: (WatchEvent | undefined)[][] = [[], []]) {
    this.#store = store;
    this.#changes = changes;
    this.#made = made;
  }

  /** The same events for some of the changes only. */
  part(indices: readonly number[]): RevisionEvents {
    if (indices.length === this.#changes.length) return this;
    const pick = <T>(all: readonly T[]): T[] => indices.map((i) => all[i] as T);
    return new RevisionEvents(this.#store, pick(this.#changes), this.#made.map(pick));
  }

  events(options: EventOptions): readonly WatchEvent[] {
    const variant = variantOf(options);
    let array = this.#arrays[variant];
    if (array === undefined) {
      array = this.#make(options);
      this.#arrays[variant] = array;
    }
    return array;
  }
  fragments(options: EventOptions): readonly (readonly WatchEvent[])[] {
    const variant = variantOf(options);
    let parts = this.#fragments[variant];
    if (parts === undefined) {
      parts = fragments(this.events(options), this.#store.options.fragmentBytesMax);
      this.#fragments[variant] = parts;
    }
    return parts;
  }

  #make(options: EventOptions): readonly WatchEvent[] {
    const wanted = this.#changes.filter((change) => isWanted(change.type, options));
    // If a filter removes nothing, use the shared array.
    if (wanted.length === this.#changes.length && (options.noPut || options.noDelete)) {
      return this.events({ noPut: false, noDelete: false, prevKv: options.prevKv });
    }
    const made = this.#made[options.prevKv ? 1 : 0] as (WatchEvent | undefined)[];
    const events: WatchEvent[] = [];
    for (let i = 0; i < this.#changes.length; i++) {
      const change = this.#changes[i] as Change;
      if (!isWanted(change.type, options)) continue;
      const event = made[i] ?? eventOf(this.#store, change, options.prevKv);
      made[i] = event;
      events.push(event);
    }
    return events;
  }
}
