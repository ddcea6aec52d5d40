import { type ClientHttp2Session, connect } from "node:http2";
import { setTimeout as sleep } from "node:timers/promises";
import { utf8, utf8Text } from "../../src/lib/base/index.ts";
import * as pb from "../../src/lib/wire/gen/etcd-rpc.ts";
import { MessageReader } from "../../src/lib/wire/grpc/messages.ts";
import { type EtcdApi, putRequest } from "../../src/store/etcd/api/index.ts";
import { frameOf } from "./h2load.ts";
import { alternate, type BenchOptions, type Field } from "./options.ts";
import { inTime, leaderOf, type Member, others, processorSeconds, ready, type System, withApi } from "./systems.ts";
import type { Row } from "./table.ts";

const CHANGES_PER_WATCHER = 20;
const PUTS_PER_TXN = 100;
const WRITE_EVERY_MS = 10;
const RUN_MS_MAX = 120_000;
const WINDOW_BYTES = 16 * 1024 * 1024;

/** Each watcher has a quiet prefix of its own, so it resumes from a revision far behind. `--watchers` sets their number. */
export async function returningWatchers(field: Field, { watchers, pairs }: BenchOptions): Promise<Row[]> {
  const runs = await alternate(field, pairs, (system) => play(system, watchers));
  const row = (name: string, key: keyof Run): Row => {
    const [ours = [], peer = []] = [runs.ours, runs.peer].map((side) => side.map((run) => run[key]));
    return { name, unit: "ms", better: "lower", ours, peer };
  };
  return [
    row(`${watchers} prefix watchers behind ${watchers * CHANGES_PER_WATCHER} changes, CPU time`, "catchUpMs"),
    row("SIGKILL of their leader -> each has an event of the next leader", "failoverMs"),
  ];
}

type Run = Readonly<Record<"catchUpMs" | "failoverMs", number>>;

async function play(system: System, count: number): Promise<Run> {
  const leader = await leaderOf(system);
  const survivor = others(system, leader)[0] as Member;
  const run = await withApi(survivor, async (api) => {
    const writeOthers = () => putAll(api, count * CHANGES_PER_WATCHER, (n) => `busy/${n % PUTS_PER_TXN}`);
    const writeWatched = () => putAll(api, count, (n) => `quiet/${n}/`);
    const start = await putAll(api, 1, () => "busy/0");
    await writeOthers();
    const seen = await writeWatched();
    const cpuBefore = processorSeconds(leader);
    const first = await watchAll(leader, count, start);
    const catchUpMs = 1_000 * (processorSeconds(leader) - cpuBefore);
    await writeOthers();
    const writer = new SteadyWriter(api);
    try {
      await writer.nextWrite();
      const killedMs = performance.now();
      await system.kill(leader);
      const [second] = await Promise.all([watchAll(survivor, count, seen + 1), writer.nextWrite().then(writeWatched)]);
      second.destroy();
      return { catchUpMs, failoverMs: performance.now() - killedMs };
    } finally {
      writer.stop();
      first.destroy();
    }
  });
  system.start(leader);
  await ready(system);
  return run;
}

/** Resolves with the revision of the last write. */
export async function putAll(api: EtcdApi, count: number, keyOf: (n: number) => string, value?: Uint8Array): Promise<number> {
  const txns = Array.from({ length: Math.ceil(count / PUTS_PER_TXN) }, (_, at) => at * PUTS_PER_TXN);
  let revision = 0;
  const work = async (): Promise<void> => {
    for (let from = txns.pop(); from !== undefined; from = txns.pop()) {
      const keys = Array.from({ length: Math.min(PUTS_PER_TXN, count - from) }, (_, i) => utf8(keyOf(from + i)));
      const success = keys.map((key) => putRequest({ key, value: value ?? key }));
      const { header } = await api.txn(inTime(RUN_MS_MAX), { kind: "txn", compare: [], success, failure: [] });
      revision = Math.max(revision, header.revision);
    }
  };
  await Promise.all(Array.from({ length: 30 }, work));
  return revision;
}

/** Resolves when each watcher has got the event of its own prefix. */
function watchAll({ endpoint }: Member, count: number, startRevision: number): Promise<ClientHttp2Session> {
  const session = connect(endpoint, { settings: { initialWindowSize: WINDOW_BYTES } });
  session.on("connect", () => session.setLocalWindowSize(WINDOW_BYTES));
  const stream = session.request({ ":method": "POST", ":path": pb.WatchService.watch.path, "content-type": "application/grpc" });
  const requests = Array.from({ length: count }, (_, n) => ({ key: utf8(`quiet/${n}/`), rangeEnd: utf8(`quiet/${n}0`), startRevision }));
  stream.write(Buffer.concat(requests.map((createRequest) => frameOf(pb.WatchRequest.bytes({ createRequest })))));
  const [reader, current] = [new MessageReader(WINDOW_BYTES), new Set<number>()];
  return new Promise((resolve, reject) => {
    const fail = (why: unknown): void => reject(new Error(`only ${current.size} of ${count} watchers became current: ${why}`));
    const check = ({ canceled, watchId, events }: pb.WatchResponse): void => {
      // Both servers number the watchers of a stream from 0.
      if (canceled || events.some(({ kv }) => kv === undefined || utf8Text(kv.key) !== `quiet/${watchId}/`))
        fail(`watcher ${watchId} failed`);
      if (events.length > 0 && current.add(Number(watchId)).size === count) resolve(session);
    };
    stream.on("data", (chunk: Buffer) => {
      const messages = reader.push(chunk);
      if ("tooLarge" in messages) fail("a message is too large");
      else for (const { bytes } of messages) check(pb.WatchResponse.from(bytes));
    });
    for (const source of [session, stream]) source.on("error", fail).on("close", () => fail("the stream ended"));
    void sleep(RUN_MS_MAX, "the time ran out", { ref: false }).then(fail);
  });
}

/** Puts a key at a fixed rate, whether or not the earlier puts have succeeded. */
class SteadyWriter {
  readonly #timer: NodeJS.Timeout;
  #onWrite: (result: unknown) => void = () => {};

  constructor(api: EtcdApi) {
    const put = () => api.put(inTime(), putRequest({ key: utf8("busy/0"), value: utf8("") })).then(this.#onWrite, () => {});
    this.#timer = setInterval(put, WRITE_EVERY_MS);
  }
  /** Resolves when a put that is sent after this call has succeeded. */
  nextWrite(): Promise<unknown> {
    return new Promise((resolve) => {
      this.#onWrite = resolve;
    });
  }
  stop(): void {
    clearInterval(this.#timer);
  }
}
