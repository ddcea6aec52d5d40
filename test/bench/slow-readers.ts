import { connect } from "node:http2";
import { setTimeout as sleep } from "node:timers/promises";
import { NO_BYTES, utf8 } from "../../src/lib/base/index.ts";
import * as pb from "../../src/lib/wire/gen/etcd-rpc.ts";
import { pacedCall } from "../kit/paced-call.ts";
import { until } from "../kit/until.ts";
import { alternate, type BenchOptions, type Field } from "./options.ts";
import { putAll } from "./returning-watchers.ts";
import { leaderOf, type System, withApi } from "./systems.ts";
import { median, type Row } from "./table.ts";

const READERS = 5;
const READER_BYTES_PER_MS = 500;
const LARGE_KEYS = 3_000;
const LARGE_VALUE = Buffer.alloc(10_000, "v");
const LISTED_KEYS = 1_000;
const LISTS = 50;
const LIST_EVERY_MS = 20;

const RANGE_PATH = pb.KVService.range.path;
const rangeOf = (prefix: string) => pb.RangeRequest.bytes({ key: utf8(`${prefix}/`), rangeEnd: utf8(`${prefix}0`) });

/** Times a list of empty values, alone and while five other clients read a range of 30 MB at 500 kB/s each. */
export async function slowReaders(field: Field, { pairs }: BenchOptions): Promise<Row[]> {
  await alternate(field, 1, fill);
  // The first run is not counted.
  await alternate(field, 1, (system) => timeLists(system, 0));
  const runs = await alternate(field, pairs, async (system) => [await timeLists(system, 0), await timeLists(system, READERS)]);
  return [`a list of ${LISTED_KEYS} keys`, `- beside ${READERS} slow readers`].map((name, at) => {
    const [ours = [], peer = []] = [runs.ours, runs.peer].map((side) => side.map((run) => run[at] as number));
    return { name, unit: "ms p50", better: "lower", ours, peer };
  });
}

async function fill(system: System): Promise<void> {
  await withApi(await leaderOf(system), async (api) => {
    await putAll(api, LARGE_KEYS, (n) => `large/${n}`, LARGE_VALUE);
    await putAll(api, LISTED_KEYS, (n) => `small/${n}`, NO_BYTES);
  });
}

async function timeLists(system: System, readerCount: number): Promise<number> {
  const { endpoint } = await leaderOf(system);
  const [lister, readers] = [connect(endpoint), Array.from({ length: readerCount }, () => startSlowReader(endpoint))];
  try {
    await until("each reader gets its response", () => readers.every(({ state }) => state === "reading"));
    const timesMs: number[] = [];
    while (timesMs.length < LISTS) {
      await sleep(LIST_EVERY_MS);
      const startMs = performance.now();
      const { status } = await pacedCall(lister, RANGE_PATH, rangeOf("small"));
      if (status !== "0") throw new Error(`${system.name}: a list ended with the status ${status}`);
      timesMs.push(performance.now() - startMs);
    }
    if (readers.some(({ state }) => state !== "reading")) throw new Error(`${system.name}: a slow reader's call has ended`);
    return median(timesMs);
  } finally {
    for (const session of [lister, ...readers.map(({ session }) => session)]) session.destroy();
  }
}

function startSlowReader(endpoint: string) {
  const reader = { session: connect(endpoint).on("error", () => {}), state: "waiting" };
  let startMs: number | undefined;
  const pace = async (receivedBytes: number): Promise<"more"> => {
    startMs ??= performance.now();
    reader.state = "reading";
    await sleep(Math.max(0, startMs + receivedBytes / READER_BYTES_PER_MS - performance.now()));
    return "more";
  };
  void pacedCall(reader.session, RANGE_PATH, rangeOf("large"), pace).then(() => {
    reader.state = "ended";
  });
  return reader;
}
