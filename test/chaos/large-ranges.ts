import assert from "node:assert/strict";
import { createHash } from "node:crypto";
import { connect } from "node:http2";
import { setTimeout as sleep } from "node:timers/promises";
import { latin1, utf8 } from "../../src/lib/base/index.js";
import * as pb from "../../src/lib/wire/gen/etcd-rpc.js";
import { putRequest } from "../../src/store/etcd/api/index.js";
import { RemoteEtcd } from "../../src/store/etcd/rpc/client/index.js";
import { TestCluster } from "../kit/masters.js";
import { pacedCall } from "../kit/paced-call.js";

// Slow and cancelling clients read a large range while its keys are overwritten and compacted, and masters are paused and killed.
// Write number n gets revision n + 2, and its key and value follow from n. So a response's revision decides every byte of it.

const KEYS = 499;
const VALUE_SIZES = [0, 100, 3_000, 9_000, 20_000, 300, 140_000];
const REQUEST = pb.RangeRequest.bytes({ key: utf8("k"), rangeEnd: utf8("l") });
const keyOf = (n: number): string => `k${(n * 211) % KEYS}`;
const contentOf = (n: number): Buffer => Buffer.alloc(VALUE_SIZES[n % VALUE_SIZES.length] ?? 0, `${n},`);
const inTime = () => ({ deadlineMonotonicMs: performance.now() + 5_000 });

function verify({ header, kvs, count }: pb.RangeResponse): void {
  const revision = header?.revision ?? 0;
  const writes = Array.from({ length: KEYS }, (_, age) => revision - 2 - age).sort((a, b) => (keyOf(a) < keyOf(b) ? -1 : 1));
  assert.deepEqual([kvs.length, count], [KEYS, KEYS]);
  for (const [at, { key, value, modRevision, createRevision, version }] of kvs.entries()) {
    const n = writes[at] as number;
    assert.deepEqual([latin1(key), modRevision, createRevision, version], [keyOf(n), n + 2, (n % KEYS) + 2, Math.floor(n / KEYS) + 1]);
    assert(contentOf(n).equals(value), `${keyOf(n)} has wrong bytes at revision ${revision}`);
  }
}

class Load {
  readonly counts: Record<string, number> = {};
  readonly #cluster: TestCluster;
  readonly #api: RemoteEtcd;
  readonly #seed: number;
  #draws = 0;
  written = 0;

  constructor(cluster: TestCluster, api: RemoteEtcd, seed: number) {
    this.#cluster = cluster;
    this.#api = api;
    this.#seed = seed;
  }
  #draw(limit: number): number {
    return (
      createHash("sha256")
        .update(`${this.#seed} ${this.#draws++}`)
        .digest()
        .readUInt32LE() % limit
    );
  }
  #count(name: string, amount = 1): void {
    this.counts[name] = (this.counts[name] ?? 0) + amount;
  }

  /** The comparison makes it safe to repeat a write whose outcome is unknown. */
  readonly write = async (): Promise<void> => {
    const n = this.written;
    const put = putRequest({ key: utf8(keyOf(n)), value: contentOf(n) });
    const target = { kind: "version", number: Math.floor(n / KEYS) } as const;
    const compare = [{ key: put.key, rangeEnd: utf8(""), result: "equal", target } as const];
    if (await this.#api.txn(inTime(), { kind: "txn", compare, success: [put], failure: [] }).catch(() => sleep(100))) this.written++;
  };

  readonly compact = async (): Promise<void> => {
    await sleep(this.#draw(6_000));
    const request = { kind: "compact", revision: this.written + 1, physical: false } as const;
    if (await this.#api.compact(inTime(), request).catch(() => undefined)) this.#count("compactions");
  };

  readonly read = async (): Promise<void> => {
    const session = connect(this.#cluster.master(`m${1 + this.#draw(3)}`).endpoint).on("error", () => {});
    let stallsAt = this.#draw(2) === 0 ? 0 : this.#draw(10_000_000);
    const { status, message } = await pacedCall(session, pb.KVService.range.path, REQUEST, async (bytes) => {
      if (bytes < stallsAt) return "more";
      stallsAt = Number.POSITIVE_INFINITY;
      await sleep(this.#draw(5_000));
      return this.#draw(5) === 0 ? "cancel" : "more";
    }).finally(() => session.destroy());
    assert(["0", "14", "cancelled", "disconnected"].includes(status), `a range ended with status ${status}`);
    this.#count(`status ${status}`);
    if (message === undefined) return sleep(200);
    verify(pb.RangeResponse.from(message));
    this.#count("verified bytes", message.length);
  };

  readonly attack = async (): Promise<void> => {
    await sleep(5_000);
    const master = this.#cluster.master(`m${1 + this.#draw(3)}`);
    assert(master.process?.exitCode === null, `${master.name} has ended by itself`);
    const kills = this.#draw(2) === 0;
    this.#count(kills ? "kills" : "pauses");
    if (kills) return this.#cluster.kill(master).then(() => void this.#cluster.startMaster(master));
    master.process.kill("SIGSTOP");
    await sleep(4_000);
    master.process?.kill("SIGCONT");
  };
}

/** Rejects at the first wrong byte, and otherwise resolves with the counts of what happened. */
export async function runLargeRanges({ seed, durationMs }: { readonly seed: number; readonly durationMs: number }) {
  const cluster = await TestCluster.create(3, { keepEntries: 10 });
  const api = new RemoteEtcd({ endpoints: cluster.masters.map(({ endpoint }) => endpoint) });
  try {
    for (const master of cluster.masters) cluster.startMaster(master);
    const load = new Load(cluster, api, seed);
    for (let tries = 0; load.written < KEYS; await load.write()) assert(++tries < 4 * KEYS, "the cluster takes no writes");
    let endMs = performance.now() + durationMs;
    const loops = [load.write, load.compact, load.attack, ...Array.from({ length: 6 }, () => load.read)].map(async (step) => {
      while (performance.now() < endMs) await step();
    });
    await Promise.all(loops).finally(() => {
      endMs = 0;
      return Promise.allSettled(loops);
    });
    assert(load.counts["verified bytes"] !== undefined, "no range was read to its end");
    return { writes: load.written, ...load.counts };
  } finally {
    api.close();
    await cluster.stop();
  }
}
