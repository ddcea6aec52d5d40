import { unlessAborted } from "../../../lib/host/index.ts";
import { convertedAhead, getStorageCodec } from "../registry/index.ts";
import { type CachedObject, decodeAhead, type FieldMatch } from "../storage/index.ts";
import { type Exchange, hasSelectedName } from "./exchange.ts";

/** A webhook converts the objects of this kind. */
export const isConverted = ({ found }: Exchange): boolean => found.row.stored?.convert?.asked !== undefined;

/** Prepares the objects below a prefix for a selector, by decoding them in small steps or converting them with the kind's webhook. */
export async function readAhead(x: Exchange, prefix: string, term: FieldMatch | undefined): Promise<void> {
  if (isConverted(x)) return convertAhead(x, prefix, false);
  const { cacher, clock } = x.api;
  await cacher.indexing(prefix, term);
  const candidates = [...cacher.now(prefix, prefix, term).objects].filter((object) => hasSelectedName(x, object));
  return decodeAhead(candidates, getStorageCodec(x.found.row).decode, clock);
}
/** With `isFresh`, the webhook is called even for objects that it has already converted. */
export async function convertAhead({ api: { cacher }, found: { row }, work }: Exchange, prefix: string, isFresh: boolean): Promise<void> {
  work.check();
  // Objects that change during a call are converted again. All readers share a call, so a request that ends only stops waiting.
  for (let asked = convertedAhead(row, cacher.below(prefix), isFresh); asked; asked = convertedAhead(row, cacher.below(prefix)))
    await unlessAborted(asked, work.signal);
}

/** What a watch shows next, and in how many steps. */
export interface Steps {
  readonly count: number;
  readonly objects: readonly CachedObject[];
}

/**
 * Holds back the steps of a watch until the webhook has converted their objects, all with one question. What happens meanwhile queues up
 * behind them: the order stays, and the cache does not wait.
 */
export class ConversionGate {
  readonly #x: Exchange;
  readonly #on: { open(): void; failed(error: unknown): void };
  /** Steps that may be taken. */
  #free = 0;
  #isAsking = false;
  constructor(x: Exchange, on: { open(): void; failed(error: unknown): void }) {
    this.#x = x;
    this.#on = on;
  }

  /** Called before each step. Once it was closed, `open` or `failed` is called. */
  isClosed(next: () => Steps): boolean {
    if (this.#isAsking) return true;
    if (this.#free > 0) {
      this.#free--;
      return false;
    }
    const { count, objects } = next();
    const asked = convertedAhead(this.#x.found.row, objects);
    if (asked === undefined) {
      this.#free = Math.max(0, count - 1);
      return false;
    }
    this.#isAsking = true;
    asked
      .then(() => {
        this.#isAsking = false;
        this.#free = count;
        this.#on.open();
      })
      .catch((error: unknown) => this.#on.failed(error));
    return true;
  }
}
