import { fromLatin1 } from "../../../lib/base/index.ts";
import type { KeyBounds } from "../index/key-order.ts";
import { type KeyWalker, NONE } from "../index/revision-log.ts";
import { CATCH_UP_BATCH_BYTES, CATCH_UP_CHAIN_MAX, CATCH_UP_SKIPS_PER_RECORD } from "../limits.ts";
import type { Store } from "../store.ts";
import { changeAt, type EventOptions, isWanted, RevisionEvents, storedEventBytes } from "./events.ts";
import type { WatchTarget } from "./interests.ts";

export interface HistoryRequest {
  readonly target: WatchTarget;
  readonly options: EventOptions;
  /** The first revision to read; not compacted. */
  readonly next: number;
}
export interface HistoryPart {
  /** Whole revisions, in order; possibly none. */
  readonly events: RevisionEvents;
  readonly isEmpty: boolean;
  /** All revisions below this one were read. */
  readonly next: number;
  /** Number of records read. */
  readonly cost: number;
  /** Size of the events, with their previous values. */
  readonly bytes: number;
}

/** Events of stored revisions from `next` on, at most about `recordsMax` records read. Ends between revisions, never inside one. */
export function readHistory(store: Store, request: HistoryRequest, recordsMax: number): HistoryPart {
  const reader = new Reader(store, request, recordsMax);
  const chain = request.target.isPoint ? chainSince(store, request) : undefined;
  if (chain === undefined) store.log.walkKeys(request.next, reader);
  else for (const pos of chain) if (!reader.take(pos)) break;
  return reader.part();
}

/** Chooses the records of a part by the sizes that the index has, and reads only those. */
class Reader implements KeyWalker {
  readonly bounds: KeyBounds;
  readonly keys: KeyWalker["keys"];
  readonly #store: Store;
  readonly #options: EventOptions;
  readonly #recordsMax: number;
  readonly #positions: number[] = [];
  #bytes = 0;
  #cost = 0;
  #main = 0;
  /** The part had this size before the revision `#main`. */
  #countBefore = 0;
  #bytesBefore = 0;
  #stoppedAt: number | undefined;

  constructor(store: Store, { target, options }: HistoryRequest, recordsMax: number) {
    this.bounds = { from: target.from, to: target.isPoint ? `${target.from}\0` : target.to };
    this.keys = store.table.keys;
    this.#store = store;
    this.#options = options;
    this.#recordsMax = recordsMax;
  }

  pass(main: number, skips: number): boolean {
    if (main !== this.#main) {
      if (this.#cost >= this.#recordsMax) return this.#stopAt(main);
      this.#main = main;
      this.#countBefore = this.#positions.length;
      this.#bytesBefore = this.#bytes;
    }
    this.#cost += skips / CATCH_UP_SKIPS_PER_RECORD;
    return true;
  }

  take(pos: number): boolean {
    const { log } = this.#store;
    const { prevKv } = this.#options;
    const main = log.main(pos);
    if (!isWanted(log.isTombstone(pos) ? "delete" : "put", this.#options)) return this.pass(main, 1);
    if (!this.pass(main, CATCH_UP_SKIPS_PER_RECORD * (prevKv ? 2 : 1))) return false;
    this.#positions.push(pos);
    this.#bytes += storedEventBytes(this.#store, pos, prevKv);
    if (this.#bytes <= CATCH_UP_BATCH_BYTES || this.#countBefore === 0) return true;
    this.#positions.length = this.#countBefore;
    this.#bytes = this.#bytesBefore;
    return this.#stopAt(main);
  }

  #stopAt(main: number): false {
    this.#stoppedAt = main;
    return false;
  }

  part(): HistoryPart {
    const store = this.#store;
    const changes = this.#positions.map((pos) => changeAt(store, pos, this.keys[store.log.slot(pos)] as string));
    const events = new RevisionEvents(store, changes);
    // The previous values are read now, so that a damaged record throws before the watcher advances.
    const isEmpty = events.events(this.#options).length === 0;
    return { events, isEmpty, bytes: this.#bytes, next: this.#stoppedAt ?? store.current + 1, cost: Math.max(1, Math.floor(this.#cost)) };
  }
}

/** The records of one key since `next`, oldest first; undefined when there are so many that reading the log is cheaper. */
function chainSince(store: Store, { target, next }: HistoryRequest): readonly number[] | undefined {
  const slot = store.table.find(fromLatin1(target.from));
  if (slot === NONE) return [];
  const chain: number[] = [];
  for (let pos = store.table.head[slot] as number; pos !== NONE && store.log.main(pos) >= next;) {
    if (chain.length === CATCH_UP_CHAIN_MAX) return undefined;
    chain.push(pos);
    pos = store.log.older(pos);
  }
  return chain.reverse();
}
