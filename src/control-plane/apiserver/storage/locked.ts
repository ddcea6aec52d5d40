import { nextBackoffMs } from "../../../lib/base/index.ts";
import type { Clock, Timer } from "../../../lib/host/index.ts";
import type { CachedObject } from "./cached-object.ts";
import { formatOf } from "./codec.ts";
import { READ_AGAIN_KEYS, READ_AGAIN_MS, READ_AGAIN_MS_MAX } from "./limits.ts";
import type { ObjectStore } from "./store.ts";
import type { Stored } from "./types.ts";

interface LockedParts {
  readonly store: Pick<ObjectStore, "get">;
  readonly clock: Clock;
  /** Called with what can be read by now. */
  readonly readable: (items: readonly Stored[]) => void;
}

/** Keys of cached values that are encrypted with a key that is not there: a KMS plugin may be away. They are read again and again. */
export class Locked {
  readonly #x: LockedParts;
  readonly #keys = new Set<string>();
  #pauseMs = READ_AGAIN_MS;
  #due: Timer | undefined;
  #isReading = false;
  #isStopped = false;
  constructor(parts: LockedParts) {
    this.#x = parts;
  }

  note({ key, isReadable }: CachedObject): void {
    if (isReadable) return this.forget(key);
    this.#keys.add(key);
    this.#readLater();
  }
  forget(key: string): void {
    if (this.#keys.size > 0) this.#keys.delete(key);
  }
  readSoon(): void {
    this.#due?.cancel();
    this.#due = undefined;
    this.#pauseMs = READ_AGAIN_MS;
    void this.#read();
  }
  stop(): void {
    this.#isStopped = true;
    this.#due?.cancel();
  }

  #readLater(): void {
    if (this.#isReading || this.#isStopped || this.#keys.size === 0) return;
    this.#due ??= this.#x.clock.after(this.#pauseMs, () => {
      this.#due = undefined;
      this.#pauseMs = nextBackoffMs(this.#pauseMs, this.#pauseMs, READ_AGAIN_MS_MAX);
      void this.#read();
    });
  }
  async #read(): Promise<void> {
    if (this.#isReading) return;
    this.#isReading = true;
    const keys = [...this.#keys];
    const found: Stored[] = [];
    for (let i = 0; i < keys.length && !this.#isStopped; i += READ_AGAIN_KEYS)
      for (const one of await Promise.all(keys.slice(i, i + READ_AGAIN_KEYS).map((key) => this.#readable(key)))) if (one) found.push(one);
    this.#isReading = false;
    if (this.#isStopped) return;
    if (found.length > 0) this.#x.readable(found);
    if (this.#keys.size === 0) this.#pauseMs = READ_AGAIN_MS;
    this.#readLater();
  }
  /** undefined: it still cannot be read, or is gone. */
  async #readable(key: string): Promise<Stored | undefined> {
    const answer = await this.#x.store.get(key).catch(() => undefined);
    return answer?.found !== undefined && formatOf(answer.found.value) !== "encrypted" ? answer.found : undefined;
  }
}
