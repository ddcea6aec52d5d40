import type { ApiObject } from "../api/index.ts";
import { BACKLOG_BYTES_MAX, BACKLOG_STEP_BYTES, EVENT_BYTES } from "./limits.ts";
import { keyOf } from "./objects.ts";
import type { WatchEvent } from "./watch.ts";

/** Key of the last event that changes nothing but the revision. */
const REVISION_ONLY = "";

/**
 * Pending events of a standby's informer: only the last one per object, not decoded. Otherwise each standby would decode every write in the
 * cluster. Their size is limited, so that they can be processed quickly at a takeover; it has room for the Leases of ten thousand nodes, which all
 * change every ten seconds.
 */
export class Backlog<T extends ApiObject> {
  readonly #events = new Map<string, WatchEvent<T>>();
  readonly #apply: (event: WatchEvent<T>) => void;
  readonly #isStored: (key: string) => boolean;
  #bytes = 0;
  constructor(apply: (event: WatchEvent<T>) => void, isStored: (key: string) => boolean) {
    this.#isStored = isStored;
    this.#apply = apply;
  }

  hold(event: WatchEvent<T>): void {
    const own = event.type === "BOOKMARK" ? REVISION_ONLY : (event.key ?? keyOf(event.object));
    // Keep the order of the last changes: then no older change is missing at the store's revision.
    this.#drop(own);
    // An object that came and went meanwhile is no news. Held, such objects took 30 MB of each standby.
    const key = event.type === "DELETED" && !this.#isStored(own) ? REVISION_ONLY : own;
    if (key !== own) this.#drop(key);
    this.#events.set(key, event);
    this.#bytes += bytesOf(event);
    if (this.#bytes > BACKLOG_BYTES_MAX) this.#applyOldest(BACKLOG_BYTES_MAX - BACKLOG_STEP_BYTES);
  }
  catchUp(): void {
    this.#applyOldest(-1);
  }

  #applyOldest(bytesLeft: number): void {
    for (const [key, event] of this.#events) {
      if (this.#bytes <= bytesLeft) return;
      this.#drop(key);
      this.#apply(event);
    }
  }
  #drop(key: string): void {
    const event = this.#events.get(key);
    if (event === undefined) return;
    this.#events.delete(key);
    this.#bytes -= bytesOf(event);
  }
}
const bytesOf = <T>({ length = EVENT_BYTES }: WatchEvent<T>): number => length;
