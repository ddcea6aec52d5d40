import { NO_BYTES, utf8 } from "../../../lib/base/index.ts";
import type { Clock, Log, Timer } from "../../../lib/host/index.ts";
import { EtcdError, putRequest, type RangeResult, rangeRequest } from "../../../store/etcd/api/index.ts";
import { COMPACT_EVERY_MS } from "./limits.ts";
import type { ObjectStore } from "./store.ts";

/** Kubernetes' own key, so that its apiservers and ours can take turns on the same store. */
const KEY = utf8("compact_rev_key");
const GET = rangeRequest({ key: KEY });

/**
 * Compacts history that is older than two rounds. The first apiserver that writes the key in a round compacts; the others learn the
 * revision from it. Compaction goes up to the revision that was current a round ago, so that active watches lose nothing.
 */
export class Compactor {
  readonly #store: ObjectStore;
  readonly #clock: Clock;
  readonly #log: Log;
  readonly #everyMs: number;
  #version = 0;
  #revision = 0;
  #timer: Timer | undefined;
  #stopped = false;

  constructor(store: ObjectStore, clock: Clock, log: Log, everyMs = COMPACT_EVERY_MS) {
    this.#store = store;
    this.#clock = clock;
    this.#log = log;
    this.#everyMs = everyMs;
  }
  /** An interval of 0 leaves compaction to the store. */
  start(): void {
    if (this.#everyMs === 0) return;
    this.#timer = this.#clock.after(this.#everyMs, () => {
      this.round()
        .catch((error: Error) => this.#log.warn("compaction failed, retrying", { why: error.message }))
        .finally(() => this.#stopped || this.start());
    });
  }
  stop(): void {
    this.#stopped = true;
    this.#timer?.cancel();
  }

  async round(): Promise<void> {
    const { etcd } = this.#store;
    const context = { deadlineMonotonicMs: this.#clock.monotonicMs() + this.#store.callTimeoutMs };
    const r = await etcd.txn(context, {
      kind: "txn",
      compare: [{ key: KEY, rangeEnd: NO_BYTES, result: "equal", target: { kind: "version", number: this.#version } }],
      success: [putRequest({ key: KEY, value: utf8(String(this.#revision)) })],
      failure: [GET],
    });
    const before = this.#revision;
    if (!r.succeeded) {
      this.#version = (r.responses[0] as RangeResult).kvs[0]?.version ?? 0;
      this.#revision = r.header.revision;
      return;
    }
    this.#version += 1;
    this.#revision = r.header.revision;
    if (before === 0) return;
    await etcd.compact(context, { kind: "compact", revision: before, physical: false }).catch(unlessCompacted);
    this.#log.debug("history compacted", { revision: before });
  }
}
function unlessCompacted(error: unknown): void {
  if (!(error instanceof EtcdError) || error.code !== "compacted") throw error;
}
