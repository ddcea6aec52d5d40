// Prints in which files functions run while a put, and a server-side apply, are answered: `npm run paths`, with `-- --files` each of them. What
// also runs in an idle cluster is left out.
import { readFileSync } from "node:fs";
import { Session } from "node:inspector/promises";
import { fileURLToPath } from "node:url";
import { MessageChannel } from "node:worker_threads";
import { temporaryPki } from "../src/cluster/pki/index.js";
import { startApiServer } from "../src/control-plane/apiserver/index.js";
import { fromKubeconfig, httpsTransport, RestClient } from "../src/kube/client/index.js";
import { SILENT } from "../src/lib/host/index.js";
import { createNodeClock } from "../src/lib/host/node/index.js";
import { UNHEARD } from "../src/lib/wire/http/index.js";
import { openInMemory } from "../src/master/memory/index.js";
import { putRequest } from "../src/store/etcd/api/index.js";
import { RemoteEtcd } from "../src/store/etcd/rpc/client/index.js";
import { etcdMethods, openClientPort, statusOf, wireServer } from "../src/store/etcd/rpc/index.js";
import { EtcdStub } from "../src/store/etcd/rpc/stub/index.js";
import { serveThread, ThreadCalls } from "../src/store/etcd/thread/index.js";

type Work = () => Promise<unknown>;
const WARM_RUNS = 3;
const nowMs = (): number => performance.now();

/** Files of src/ in which functions ran during the work. esbuild writes each module's path above its code. */
class CalledFiles {
  readonly #session = new Session();
  readonly #starts: readonly { readonly at: number; readonly file: string }[];
  readonly #own: string;

  constructor(program: string) {
    this.#own = program;
    const text = readFileSync(fileURLToPath(program), "utf8");
    this.#starts = [...text.matchAll(/^\/\/ ((?:src|test|node_modules)\/\S+)$/gm)].map((m) => ({ at: m.index, file: m[1] as string }));
  }
  async start(): Promise<void> {
    this.#session.connect();
    await this.#session.post("Profiler.enable");
    await this.#session.post("Profiler.startPreciseCoverage", { callCount: true, detailed: false });
  }
  async during(work: Work): Promise<ReadonlySet<string>> {
    await this.#session.post("Profiler.takePreciseCoverage");
    await work();
    const { result } = await this.#session.post("Profiler.takePreciseCoverage");
    const ranges = result
      .filter(({ url }) => url === this.#own)
      .flatMap(({ functions }) => functions)
      // The module as a whole is the function without a name at its beginning.
      .filter((f) => f.functionName !== "" || (f.ranges[0]?.startOffset ?? 0) > 0)
      .filter(({ ranges: [whole] }) => (whole?.count ?? 0) > 0);
    return new Set(ranges.map((f) => this.#fileAt(f.ranges[0]?.startOffset ?? 0)).filter((file) => file.startsWith("src/")));
  }
  #fileAt(offset: number): string {
    return this.#starts.findLast(({ at }) => at <= offset)?.file ?? "";
  }
}

async function print(files: CalledFiles, title: string, work: Work): Promise<void> {
  for (let i = 0; i < WARM_RUNS; i++) await work();
  const began = performance.now();
  const passed = await files.during(work);
  const tookMs = performance.now() - began;
  const idle = await files.during(() => new Promise((done) => setTimeout(done, Math.max(1_000, tookMs))));
  const left = [...passed].filter((file) => !idle.has(file) && !CLIENT.test(file)).sort();
  const lines = process.argv.includes("--files") ? left : byRoom(left);
  process.stdout.write(`\n${title}: ${left.length} files\n${lines.map((line) => `  ${line}\n`).join("")}`);
}
/** "etcd/member 4 (api, applier, commands, gate)" */
function byRoom(list: readonly string[]): readonly string[] {
  const rooms = new Map<string, string[]>();
  for (const file of list) {
    const [, room = "", name = ""] = /^src\/(.+)\/([^/]+)\.ts$/.exec(file) ?? [];
    rooms.set(room, [...(rooms.get(room) ?? []), name]);
  }
  return [...rooms].map(([room, names]) => `${room.padEnd(32)}${names.join(", ")}`);
}
/** The client runs in the same process. */
const CLIENT = /^src\/(kube\/client|etcd\/rpc\/client|etcd\/rpc\/stub|testing)\//;

const keys = temporaryPki();
const store = await openInMemory();
const methods = etcdMethods(store.api);
const { port1, port2 } = new MessageChannel();
const thread = serveThread({ port: port1, methods, nowMs, statusOf });
const etcd = new EtcdStub(new ThreadCalls({ port: port2, paths: methods.map((m) => m.path), nowMs }));
const api = await startApiServer({
  etcd,
  clock: createNodeClock(),
  log: SILENT,
  tokenKey: keys.serviceAccountKey,
  caPem: keys.ca,
  advertise: { ip: "192.0.2.1", port: 6443, scope: "none" },
  tls: { key: keys.server.key, cert: keys.server.cert, ca: keys.ca },
  listen: [{ host: "127.0.0.1", port: 0 }],
});
await api.ready;
const grpc = wireServer({ methods, receiveBytesMax: 2 ** 21, nowMs, http: () => UNHEARD });
const port = await openClientPort({
  grpc,
  http: () => {},
  admit: undefined,
  endpoint: { kind: "tcp", host: "127.0.0.1", port: 0, secure: false },
});
const remote = new RemoteEtcd({ endpoints: [`127.0.0.1:${port.port}`] });
const transport = httpsTransport(fromKubeconfig(keys.kubeconfig(`https://127.0.0.1:${api.listeners[0]?.port}`), { directory: "." }));
const client = new RestClient({ transport, clock: createNodeClock(), userAgent: "kubectl" });

const files = new CalledFiles(import.meta.url);
await files.start();
let count = 0;
await print(files, "a put", () => remote.put({}, putRequest({ key: Buffer.from("a"), value: Buffer.from(String(count++)) })));
await print(files, "an apply of a config map", () =>
  client.json({
    method: "PATCH",
    path: "/api/v1/namespaces/default/configmaps/a",
    query: { fieldManager: "kubectl" },
    contentType: "application/apply-patch+yaml",
    body: { apiVersion: "v1", kind: "ConfigMap", metadata: { name: "a" }, data: { a: String(count++) } },
  }),
);
transport.close();
remote.close();
await port.close();
await api.stop();
etcd.close();
thread.close();
await store.stop();
process.exit(0);
