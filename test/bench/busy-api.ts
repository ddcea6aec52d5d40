import { prefixEnd, putRequest } from "../../src/store/etcd/api/index.ts";
import { RemoteEtcd } from "../../src/store/etcd/rpc/client/index.ts";
import { TestApi } from "../kit/api.ts";
import type { BenchOptions } from "./options.ts";
import type { Row } from "./table.ts";

const MAPS = "/api/v1/namespaces/default/configmaps?dryRun=All";
/** Small values: nothing takes longer to read for its size. */
const KEYS = 45_000;
const KEYS_MANY = 120_000;
/** Between two puts. */
const PACE_MS = 2;
const WARM_MS = 10_000;
const PREFIX = "bench-busy/";

const keys = (count: number): readonly string[] => Array.from({ length: count }, (_, i) => `k${String(i).padStart(7, "0")}`);
const mapOf = (count: number): object => ({
  apiVersion: "v1",
  kind: "ConfigMap",
  metadata: { generateName: "bench-" },
  data: Object.fromEntries(keys(count).map((key) => [key, "v"])),
});
const yamlOf = (count: number): string =>
  `apiVersion: v1\nkind: ConfigMap\nmetadata:\n  generateName: bench-\ndata:\n${keys(count)
    .map((key) => `  ${key}: v\n`)
    .join("")}`;

/** What the API is given to read, one body after another. */
const BODIES = [
  { name: "JSON of 0.6 MB", type: "application/json", body: JSON.stringify(mapOf(KEYS)) },
  { name: "YAML of 0.6 MB", type: "application/yaml", body: yamlOf(KEYS) },
  { name: "JSON of 1.7 MB", type: "application/json", body: JSON.stringify(mapOf(KEYS_MANY)) },
] as const;

/** How long a put through the store's port, and the event of it, take while the API of the same master reads large objects. */
export async function busyApiBench(options: BenchOptions): Promise<Row[]> {
  const api = await TestApi.start(3);
  const [server = ""] = api.servers;
  const [endpoint = ""] = api.stores;
  const etcd = new RemoteEtcd({ endpoints: [endpoint] });
  try {
    // A young cluster compiles and grows its heaps: that is measured by others.
    for (const { body, type } of BODIES) await api.requestAt(server, "POST", MAPS, body, { "content-type": type });
    await waitsOf(etcd, WARM_MS);
    const rows: Row[] = [];
    for (const { name, type, body } of [undefined, ...BODIES].map((b) => b ?? IDLE)) {
      let isOver = false;
      let requests = 0;
      const reading = (async () => {
        while (!isOver && body !== "") {
          const answer = await api.requestAt(server, "POST", MAPS, body, { "content-type": type });
          if (answer.code !== 201) throw new Error(`${name}: ${answer.code}: ${answer.text.slice(0, 300)}`);
          requests++;
        }
      })();
      const waits = await Promise.race([waitsOf(etcd, options.seconds * 1_000), reading.then(() => new Promise<never>(() => {}))]);
      isOver = true;
      await reading;
      const row = (what: string, figure: number): Row => ({
        name: `${name}: ${what}`,
        unit: "ms",
        better: "lower",
        ours: [figure],
        peer: [],
        ...(body === "" ? {} : { note: `${requests} bodies read` }),
      });
      rows.push(row("put p99", at(waits.puts, 0.99)), row("put, longest", at(waits.puts, 1)), row("event, longest", at(waits.events, 1)));
      options.progress(name);
    }
    return rows;
  } finally {
    etcd.close();
    await api.stop();
  }
}
const IDLE = { name: "nothing", type: "", body: "" } as const;

const at = (list: readonly number[], q: number): number => {
  const sorted = [...list].sort((a, b) => a - b);
  return sorted[Math.min(sorted.length - 1, Math.floor(sorted.length * q))] ?? Number.NaN;
};

async function waitsOf(etcd: RemoteEtcd, ms: number): Promise<{ readonly puts: readonly number[]; readonly events: readonly number[] }> {
  const sentAt = new Map<number, number>();
  const [puts, events]: [number[], number[]] = [[], []];
  const key = Buffer.from(PREFIX);
  const watch = etcd.watch(
    {},
    {
      deliver: (response) => {
        for (const { kv } of response.events) events.push(performance.now() - (sentAt.get(Number(Buffer.from(kv.value).toString())) ?? 0));
      },
      closed: () => {},
    },
  );
  watch.create({
    key,
    rangeEnd: prefixEnd(key),
    startRevision: 0,
    progressNotify: false,
    filters: [],
    prevKv: false,
    watchId: 0n,
    fragment: false,
  });
  const end = performance.now() + ms;
  for (let i = 0; performance.now() < end; i++) {
    const from = performance.now();
    sentAt.set(i, from);
    await etcd.put({}, putRequest({ key: Buffer.from(`${PREFIX}${i % 100}`), value: Buffer.from(String(i)) }));
    puts.push(performance.now() - from);
    await new Promise((done) => setTimeout(done, PACE_MS));
  }
  watch.close();
  return { puts, events };
}
