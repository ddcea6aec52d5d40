import assert from "node:assert/strict";
import { createHash } from "node:crypto";
import { connect } from "node:http2";
import { setTimeout as sleep } from "node:timers/promises";
import { NO_BYTES, utf8 } from "../../src/lib/base/index.ts";
import * as pb from "../../src/lib/wire/gen/etcd-rpc.ts";
import { putRequest, type RequestOp, rangeRequest, type TxnRequest } from "../../src/store/etcd/api/index.ts";
import { encodeRequest } from "../../src/store/etcd/codec/index.ts";
import { RemoteEtcd } from "../../src/store/etcd/rpc/client/index.ts";
import { TestCluster } from "../kit/masters.ts";
import { pacedCall } from "../kit/paced-call.ts";

// Slow and cancelling clients take large responses while the keys are overwritten and compacted, and masters are paused and killed.
// Write number n gets revision n + 2, and all its keys and values follow from n. So a response's revision decides every byte of it.
// Each write overwrites one of the keys under "k". It also creates a key under "d", except that the last of a cycle deletes all of those.

const KEYS = 701;
const CYCLE = 300;
const VALUE_SIZES = [0, 100, 3_000, 9_000, 20_000, 300, 140_000];
const OVERWRITTEN = { key: utf8("k"), rangeEnd: utf8("l") };
/** Long keys make a response without values take several pieces. */
const keyOf = (n: number): string => `k${(n * 211) % KEYS}`.padEnd(1_000, "-");
const createdKeyOf = (n: number): string => `d${(n * 211) % CYCLE}`;
const contentOf = (n: number): Buffer => Buffer.alloc(VALUE_SIZES[n % VALUE_SIZES.length] ?? 0, `${n},`);
const inTime = () => ({ deadlineMonotonicMs: performance.now() + 5_000 });

const deletes = (n: number): boolean => n % CYCLE === CYCLE - 1;
const readsRanges = (n: number): boolean => n > KEYS && n % (CYCLE / 3) === 0;

/** The comparison makes it safe to repeat a write whose outcome is unknown. */
function writeOf(n: number): TxnRequest {
  const put = putRequest({ key: utf8(keyOf(n)), value: contentOf(n) });
  const target = { kind: "version", number: Math.floor(n / KEYS) } as const;
  const compare = [{ key: put.key, rangeEnd: NO_BYTES, result: "equal", target } as const];
  const second: RequestOp = deletes(n)
    ? { kind: "deleteRange", key: utf8("d"), rangeEnd: utf8("e"), prevKv: true }
    : putRequest({ key: utf8(createdKeyOf(n)), value: contentOf(n) });
  const range = rangeRequest(OVERWRITTEN);
  return { kind: "txn", compare, success: readsRanges(n) ? [second, range, put, range] : [second, put], failure: [] };
}

const byKey = (a: { readonly key: Uint8Array }, b: { readonly key: Uint8Array }): number => Buffer.compare(a.key, b.key);

function expectedRange(revision: number, keysOnly = false): pb.RangeResponseInit {
  const kvs = Array.from({ length: KEYS }, (_, age) => revision - 2 - age).map((n) => ({
    key: utf8(keyOf(n)),
    createRevision: (n % KEYS) + 2,
    modRevision: n + 2,
    version: Math.floor(n / KEYS) + 1,
    value: keysOnly ? NO_BYTES : contentOf(n),
  }));
  return { kvs: kvs.sort(byKey), count: KEYS };
}

function expectedResponses(n: number): pb.ResponseOpInit[] {
  const header = { revision: n + 2 };
  const responsePut = { header };
  if (readsRanges(n))
    return [n + 1, n + 2].flatMap((revision) => [{ responsePut }, { responseRange: { header, ...expectedRange(revision) } }]);
  const prevKvs = Array.from({ length: CYCLE - 1 }, (_, age) => n - 1 - age).map((m) => ({
    key: utf8(createdKeyOf(m)),
    createRevision: m + 2,
    modRevision: m + 2,
    version: 1,
    value: contentOf(m),
  }));
  return [{ responseDeleteRange: { header, deleted: prevKvs.length, prevKvs: prevKvs.sort(byKey) } }, { responsePut }];
}

function verifyBytes(what: string, actual: Uint8Array, expected: Uint8Array): void {
  assert(Buffer.compare(actual, expected) === 0, `${what} has wrong bytes (${actual.length} of them, and ${expected.length} are expected)`);
}

function verifyRange(message: Uint8Array, keysOnly: boolean): void {
  const { header } = pb.RangeResponse.from(message);
  const revision = header?.revision ?? 0;
  verifyBytes(`the range at revision ${revision}`, message, pb.RangeResponse.bytes({ header, ...expectedRange(revision, keysOnly) }));
}

function verifyStream(messages: readonly Buffer[], keysOnly: boolean): void {
  const chunks = messages.map((message) => pb.RangeStreamResponse.from(message).rangeResponse);
  for (const chunk of chunks.slice(0, -1)) assert.deepEqual([chunk?.header, chunk?.count, chunk?.more], [undefined, 0, false]);
  verifyRange(pb.RangeResponse.bytes({ ...chunks.at(-1), kvs: chunks.flatMap((chunk) => chunk?.kvs ?? []) }), keysOnly);
}

interface PacedCall {
  readonly name: string;
  readonly path: string;
  readonly request: Uint8Array;
  /** These statuses are allowed besides success, "unavailable" and the loss of the call. */
  readonly otherStatuses: readonly string[];
  /** Returns false if the response had nothing to verify. */
  verify(messages: readonly Buffer[]): boolean;
}

const READS = [false, true].flatMap((keysOnly): PacedCall[] => {
  const request = pb.RangeRequest.bytes({ ...OVERWRITTEN, keysOnly });
  const read = (name: string, path: string, otherStatuses: string[], verify: (messages: readonly Buffer[]) => void): PacedCall => ({
    name: keysOnly ? `${name} of keys` : name,
    path,
    request,
    otherStatuses,
    verify: (messages) => {
      verify(messages);
      return true;
    },
  });
  return [
    read("range", pb.KVService.range.path, [], ([message = NO_BYTES]) => verifyRange(message, keysOnly)),
    // As in etcd, a stream may end as compacted.
    read("stream", pb.KVService.rangeStream.path, ["11"], (messages) => verifyStream(messages, keysOnly)),
  ];
});
const WRITE_NAMES = { deletes: "delete", reads: "write with ranges" } as const;

const largeWrite = (n: number): PacedCall => ({
  name: deletes(n) ? WRITE_NAMES.deletes : WRITE_NAMES.reads,
  path: pb.KVService.txn.path,
  request: encodeRequest(writeOf(n)),
  // A write that found no leader in time ends with "deadline exceeded".
  otherStatuses: ["4"],
  verify: ([message = NO_BYTES]) => {
    const { header, succeeded } = pb.TxnResponse.from(message);
    if (!succeeded) return false;
    assert.equal(header?.revision, n + 2);
    verifyBytes(`write ${n}`, message, pb.TxnResponse.bytes({ header, succeeded, responses: expectedResponses(n) }));
    return true;
  },
});

class Load {
  readonly counts: Record<string, number> = {};
  readonly #cluster: TestCluster;
  readonly #api: RemoteEtcd;
  readonly #seed: number;
  #draws = 0;
  written = 0;
  /** The responses of these writes are read while later ones go on. */
  readonly largeWrites: Promise<void>[] = [];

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

  readonly write = async (): Promise<void> => {
    const n = this.written;
    if (deletes(n) || readsRanges(n))
      await new Promise<void>((begun) => {
        const call = this.#call(largeWrite(n), begun).finally(begun);
        // The run awaits it at its end, and must stop its masters before it fails.
        call.catch(() => {});
        this.largeWrites.push(call);
      });
    if (await this.#api.txn(inTime(), writeOf(n)).catch(() => sleep(100))) this.written++;
  };

  readonly compact = async (): Promise<void> => {
    await sleep(this.#draw(6_000));
    const request = { kind: "compact", revision: this.written + 1, physical: false } as const;
    if (await this.#api.compact(inTime(), request).catch(() => undefined)) this.#count("compactions");
  };

  readonly read = (): Promise<void> => this.#call(READS[this.#draw(READS.length)] as PacedCall);

  async #call({ name, path, request, otherStatuses, verify }: PacedCall, begun = (): void => {}): Promise<void> {
    const session = connect(this.#cluster.master(`m${1 + this.#draw(3)}`).endpoint).on("error", () => {});
    let stallsAt = this.#draw(2) === 0 ? 0 : this.#draw(10_000_000);
    const { status, messages } = await pacedCall(session, path, request, async (bytes) => {
      begun();
      if (bytes < stallsAt) return "more";
      stallsAt = Number.POSITIVE_INFINITY;
      await sleep(this.#draw(5_000));
      return this.#draw(5) === 0 ? "cancel" : "more";
    }).finally(() => session.destroy());
    assert(["0", "14", "cancelled", "disconnected", ...otherStatuses].includes(status), `a ${name} ended with status ${status}`);
    this.#count(`status ${status}`);
    if (messages === undefined) return sleep(200);
    if (!verify(messages)) return;
    this.#count(`verified: ${name}`);
    for (const message of messages) this.#count("verified bytes", message.length);
  }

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
    await Promise.all(load.largeWrites);
    for (const name of [...READS.map((read) => read.name), ...Object.values(WRITE_NAMES)])
      assert(load.counts[`verified: ${name}`] !== undefined, `no ${name} was read to its end`);
    return { writes: load.written, ...load.counts };
  } finally {
    api.close();
    await cluster.stop();
  }
}
