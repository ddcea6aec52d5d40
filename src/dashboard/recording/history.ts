import { isStoredSecret } from "../../kube/secrets/index.ts";
import { type Bytes, NO_BYTES } from "../../lib/base/index.ts";
import {
  type CallContext,
  type EtcdApi,
  type KeyValue,
  rangeRequest,
  type WatchEvent,
  type WatchResponse,
} from "../../store/etcd/api/index.ts";
import { AGAIN_MS, BEGINNINGS_MAX, PAGE_KEYS, VALUE_BYTES_MAX } from "./limits.ts";
import type { Recorded } from "./records.ts";
import { withoutValues, withRedactedMessages } from "./secrets.ts";

export interface HistoryParts {
  readonly etcd: EtcdApi;
  /** For each call: its deadline. */
  readonly context: () => CallContext;
  readonly write: (record: Recorded) => void;
  readonly withSecrets: boolean;
  readonly pause: (ms: number) => Promise<void>;
  readonly nowMs: () => number;
}

const ALL = { key: Uint8Array.of(0), rangeEnd: Uint8Array.of(0) };
const WATCH = { ...ALL, progressNotify: false, filters: [], prevKv: false, watchId: 0n, fragment: false };

/** Why a watch is over, and where the next one begins. */
type Over =
  { readonly kind: "forgotten" } | { readonly kind: "lost"; readonly why: string; readonly next: number } | { readonly kind: "stopped" };

/** Writes the store's state at the oldest revision that it still knows, and each change since then, until it is stopped. */
export class HistoryRecorder {
  readonly #x: HistoryParts;
  #stop: () => void = () => {};
  #isStopped = false;
  #running: Promise<void> = Promise.resolve();
  constructor(parts: HistoryParts) {
    this.#x = parts;
  }

  /** Resolves when all that happened before this call is written. Rejects if the store cannot be read. */
  async begin(): Promise<void> {
    for (let tries = 0; tries < BEGINNINGS_MAX; tries++) {
      const from = await this.#writeBase();
      let watching: Promise<Over> | undefined;
      const over = await new Promise<Over | undefined>((resolve, reject) => {
        watching = this.#watch(from, () => resolve(undefined));
        watching.then(resolve, reject);
      });
      if (over === undefined) {
        this.#running = this.#goOn(watching as Promise<Over>);
        return;
      }
      if (over.kind === "lost") throw new Error(over.why);
      if (over.kind === "stopped") return;
    }
    throw new Error("the store forgets its history faster than it can be read");
  }
  async stop(): Promise<void> {
    this.#isStopped = true;
    this.#stop();
    await this.#running;
  }

  /** A master that died is no end: another one answers. */
  async #goOn(watching: Promise<Over>): Promise<void> {
    let over = await watching;
    while (over.kind !== "stopped" && !this.#isStopped) {
      if (over.kind === "lost") {
        this.#x.write({ kind: "silence", topic: "history", atMs: this.#x.nowMs(), why: over.why });
        await this.#x.pause(AGAIN_MS);
      }
      over = await this.#again(over);
    }
  }
  async #again(over: Exclude<Over, { readonly kind: "stopped" }>): Promise<Over> {
    if (this.#isStopped) return { kind: "stopped" };
    if (over.kind === "lost") return this.#watch(over.next, () => {});
    try {
      return await this.#watch(await this.#writeBase(), () => {});
    } catch (error) {
      // The pause comes first the next time; the watch then says again that its beginning is forgotten.
      return { kind: "lost", why: (error as Error).message, next: 1 };
    }
  }

  /** Returns the first revision behind it. */
  async #writeBase(): Promise<number> {
    const { etcd, context, write } = this.#x;
    // Each read is a member's own: a cluster without a quorum is what people record.
    const revision = await this.#oldest();
    write({ kind: "base", revision });
    let keys = 0;
    let from: Bytes | undefined = revision === 0 ? undefined : ALL.key;
    while (from !== undefined) {
      const { kvs, more } = await etcd.range(
        context(),
        rangeRequest({ ...ALL, key: from, revision, limit: PAGE_KEYS, serializable: true }),
      );
      for (const kv of kvs) write({ kind: "key", ...this.#written(kv) });
      keys += kvs.length;
      const last = kvs.at(-1);
      from = more && last !== undefined ? Buffer.concat([last.key, Uint8Array.of(0)]) : undefined;
    }
    write({ kind: "baseEnd", keys });
    return revision + 1;
  }
  /** A watch from the beginning is refused with the revision up to which all is forgotten; 0: nothing is. */
  #oldest(): Promise<number> {
    return new Promise((resolve, reject) => {
      const deliver = (r: WatchResponse): void => {
        if (r.created && !r.canceled) return;
        stream.close();
        if (r.canceled && r.compactRevision === 0) reject(new Error(r.cancelReason));
        else resolve(r.compactRevision);
      };
      const closed = (error: { readonly message: string } | undefined): void => reject(new Error(error?.message ?? "the watch was closed"));
      const stream = this.#x.etcd.watch(this.#x.context(), { deliver, closed });
      stream.create({ ...WATCH, startRevision: 1 });
      stream.requestProgress();
    });
  }

  #watch(from: number, caughtUp: () => void): Promise<Over> {
    let next = from;
    return new Promise((resolve) => {
      const end = (over: Over): void => {
        resolve(over);
        stream.close();
      };
      const deliver = (r: WatchResponse): void => {
        if (r.canceled) return end(r.compactRevision > 0 ? { kind: "forgotten" } : { kind: "lost", why: r.cancelReason, next });
        for (const event of r.events) {
          this.#x.write(this.#change(event));
          next = event.kv.modRevision + 1;
        }
        // An answer without events says that there are none up to its revision.
        if (!r.created && r.events.length === 0) caughtUp();
      };
      const stream = this.#x.etcd.watch(
        {},
        { deliver, closed: (error) => resolve({ kind: "lost", why: error?.message ?? "the watch was closed", next }) },
      );
      this.#stop = () => end({ kind: "stopped" });
      stream.create({ ...WATCH, startRevision: from });
      stream.requestProgress();
    });
  }

  #change({ type, kv }: WatchEvent): Recorded {
    if (type === "put") return { kind: "change", ...this.#written(kv) };
    return { kind: "change", revision: kv.modRevision, key: kv.key, value: NO_BYTES, created: 0, version: 0 };
  }
  #written({ key, value, modRevision, createRevision, version }: KeyValue) {
    const of = { revision: modRevision, key, created: createRevision, version };
    if (value.length > VALUE_BYTES_MAX) return { ...of, value: NO_BYTES, omitted: "size" } as const;
    if (!this.#x.withSecrets && isStoredSecret(key, value)) return { ...of, value: withoutValues(key, value), omitted: "secret" } as const;
    return { ...of, value: this.#x.withSecrets ? value : withRedactedMessages(key, value) };
  }
}
