// Times lists and initial events in the forms that Go programs request.
import { execFile } from "node:child_process";
import { once } from "node:events";
import { type ClientHttp2Session, connect } from "node:http2";
import { promisify } from "node:util";
import pLimit from "p-limit";
import { until } from "../kit/until.ts";
import { installClient } from "../libraries/install.ts";
import { GO } from "../libraries/subjects.ts";
import { type ApiSystem, call, made, startOurs, startPeer, within } from "./api-systems.ts";
import { alternate, type BenchOptions } from "./options.ts";
import { whereIs } from "./systems.ts";
import { type Row, type Times, toTimeRows } from "./table.ts";

const OBJECTS = 3_000;
const SECRETS = 20;
/** Of a Secret's value in base64. */
const SECRET_KB = 800;
const REPEATS = 5;
const AT_ONCE = 40;
const RUN_MS_MAX = 120_000;
/** Node.js's default of 64 KiB would slow both servers down. */
const WINDOW_BYTES = 16 * 1024 * 1024;

const NAMESPACE = "bench-lists";
const CORE = `/api/v1/namespaces/${NAMESPACE}`;
const THINGS = `/apis/example.com/v1/namespaces/${NAMESPACE}/things`;
const INITIAL_EVENTS = "watch=true&sendInitialEvents=true&resourceVersionMatch=NotOlderThan&allowWatchBookmarks=true";
const INITIAL_EVENTS_END = "k8s.io/initial-events-end";
const PROTOBUF = "application/vnd.kubernetes.protobuf";
const METADATA = `${PROTOBUF};as=PartialObjectMetadataList;v=v1;g=meta.k8s.io`;

const CONTAINER = {
  name: "c",
  image: "example/app:1",
  env: Array.from({ length: 8 }, (_, i) => ({ name: `V${i}`, value: `value-${i}` })),
  ports: [{ containerPort: 80 }],
  resources: { requests: { cpu: "1m", memory: "1Mi" } },
  readinessProbe: { httpGet: { path: "/", port: 80 } },
};
const THING_SCHEMA = { type: "object", properties: { spec: { type: "object", "x-kubernetes-preserve-unknown-fields": true } } };
const DEFINITION = {
  metadata: { name: "things.example.com" },
  spec: {
    group: "example.com",
    scope: "Namespaced",
    names: { plural: "things", kind: "Thing" },
    versions: [{ name: "v1", served: true, storage: true, schema: { openAPIV3Schema: THING_SCHEMA } }],
  },
};

interface Size {
  readonly objects: number;
  readonly secretKb: number;
}

/** Each run has new servers, so that it includes the first list, for which nothing is encoded yet. */
export async function listsBench(options: BenchOptions): Promise<Row[]> {
  const { apiPeerBinary, peerBinary, members = 3, scale = 1 } = options;
  if (members !== 1 && members !== 3) throw new Error("--members must be 1 or 3");
  if (whereIs("go") === undefined) throw new Error("this bench needs Go, to build its client");
  const [informer = ""] = installClient({ name: "informers-go", ...GO }, "test/bench/clients");
  const size = { objects: Math.ceil(OBJECTS * scale), secretKb: Math.ceil(SECRET_KB * scale) };
  const starts = {
    ours: () => startOurs("api", members),
    peer: apiPeerBinary && peerBinary ? () => startPeer(apiPeerBinary, peerBinary, members) : undefined,
  };
  const runs = await alternate<() => Promise<ApiSystem>, Times>(starts, options.pairs, (start) =>
    within(start, async (side) => {
      await fill(side, size);
      return new Map([...(await timeLists(side, size)), ...(await timeInformers(side, informer, size))]);
    }),
  );
  options.progress("lists");
  return toTimeRows(runs);
}

async function fill(side: ApiSystem, { objects, secretKb }: Size): Promise<void> {
  const post = async (path: string, body: object) => made(await call(side, "POST", path, body));
  const create = (path: string, length: number, content: object) =>
    pLimit(AT_ONCE).map(Array.from({ length }), (_, i) =>
      post(path, { metadata: { name: `o${i}`, labels: { app: `a${i % 50}`, tier: "web", id: `o${i}` } }, ...content }),
    );
  await post("/api/v1/namespaces", { metadata: { name: NAMESPACE } });
  await post("/apis/apiextensions.k8s.io/v1/customresourcedefinitions", DEFINITION);
  await post(`${CORE}/serviceaccounts`, { metadata: { name: "default" }, automountServiceAccountToken: false });
  await create(`${CORE}/pods`, objects, { spec: { containers: [CONTAINER] } });
  await create(`${CORE}/configmaps`, objects, { data: { value: "v".repeat(256) } });
  await until("the custom resource is served", async () => (await call(side, "GET", THINGS)).code === 200);
  await create(THINGS, objects, { apiVersion: "example.com/v1", kind: "Thing", spec: CONTAINER });
  await create(`${CORE}/secrets`, SECRETS, { data: { release: Buffer.alloc(secretKb * 750, "release").toString("base64") } });
}

async function timeLists(side: ApiSystem, { objects, secretKb }: Size): Promise<Times> {
  const requests = [
    [`${objects} pods listed as protobuf`, `${CORE}/pods`, PROTOBUF],
    [`${objects} pods as a watch's initial events`, `${CORE}/pods?${INITIAL_EVENTS}`, PROTOBUF],
    [`${objects} pods listed as metadata`, `${CORE}/pods`, METADATA],
    [`${SECRETS} Secrets of ${secretKb} KB listed as protobuf`, `${CORE}/secrets`, PROTOBUF],
  ] as const;
  const session = connect(side.server, { rejectUnauthorized: false, settings: { initialWindowSize: WINDOW_BYTES } });
  try {
    await once(session, "connect");
    session.setLocalWindowSize(WINDOW_BYTES);
    const times = new Map<string, number>();
    for (const [name, path, accept] of requests) {
      const [fromMs, endsMs] = [performance.now(), [] as number[]];
      while (endsMs.length < REPEATS) {
        await receive(session, { ":path": path, accept, authorization: `Bearer ${side.token}` });
        endsMs.push(performance.now() - fromMs);
      }
      times.set(`${name}, ${REPEATS} times`, Math.max(...endsMs)).set(`${name}, the first time`, Math.min(...endsMs));
    }
    return times;
  } finally {
    session.destroy();
  }
}

/** Reads a list to its end, and a watch to the end of its initial events. */
async function receive(session: ClientHttp2Session, headers: Readonly<Record<":path" | "accept" | "authorization", string>>) {
  const path = headers[":path"];
  const stream = session.request(headers, { signal: AbortSignal.timeout(RUN_MS_MAX) });
  const [{ ":status": code, "content-type": type }] = await once(stream, "response");
  if (code !== 200 || !type.startsWith(PROTOBUF)) throw new Error(`${path}: ${code}, ${type}`);
  if (!path.includes(INITIAL_EVENTS)) return void (await once(stream.resume(), "end"));
  let tail = Buffer.alloc(0);
  for await (const chunk of stream) {
    // The bookmark is the last event, and a small one.
    tail = Buffer.concat([tail, chunk.subarray(-1_024)]).subarray(-1_024);
    if (tail.includes(INITIAL_EVENTS_END)) return;
  }
  throw new Error(`${path}: the watch ended before its bookmark`);
}

async function timeInformers(side: ApiSystem, informer: string, { objects }: Size): Promise<Times> {
  const times = new Map<string, number>();
  const env = { TOKEN: side.token };
  for (const [name, resource] of Object.entries({ pods: "pods", ConfigMaps: "configmaps", "custom objects": "things.v1.example.com" })) {
    const { stdout } = await promisify(execFile)(informer, [side.server, NAMESPACE, resource], { env, timeout: RUN_MS_MAX });
    const [ms = Number.NaN, cached] = stdout.split(" ").map(Number);
    if (cached !== objects) throw new Error(`the informer has ${cached} of ${objects} ${name}`);
    times.set(`client-go's informer gets ${objects} ${name}`, ms);
  }
  return times;
}
