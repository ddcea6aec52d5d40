// `client.ts KIND POINTER` sends requests forever, and prints `TIME NUMBER REVISION` for each success. POINTER is a file that names a
// running master's data directory. Credentials are reloaded from there, as if an administrator handed out new ones.
import { readFileSync } from "node:fs";
import { setTimeout as sleep } from "node:timers/promises";
import { readClusterFile } from "../../../src/cluster/directory/index.ts";
import { kubeconfigPath } from "../../../src/cluster/pki/index.ts";
import { ApiServers, httpsTransport, isAlreadyExists, RestClient, readKubeconfig } from "../../../src/kube/client/index.ts";
import { assertDefined, utf8 } from "../../../src/lib/base/index.ts";
import { createNodeClock } from "../../../src/lib/host/node/index.ts";
import { tlsFor } from "../../../src/operations/store-tls/client-tls.ts";
import { putRequest } from "../../../src/store/etcd/api/index.ts";
import { RemoteEtcd } from "../../../src/store/etcd/rpc/client/index.ts";
import { type ClientKind, CONFIG_MAPS, STORE_PREFIX } from "./clients.ts";

const BEAT_MS = 100;
/** Clients that connect for each request pause longer, since handshakes cost CPU. This can only lengthen the measured waits. */
const CONNECTION_BEAT_MS = 300;
/** Requests that take longer than this are logged. */
const SLOW_MS = 300;
const LOOK_MS = 500;
/** Trimast's clients fail over from an unresponsive master well before this timeout. */
const REQUEST_MS_MAX = 15_000;
/** A program that opens a connection for each request has a limit of its own. */
const CONNECTION_MS_MAX = 1_000;

const [kind, pointer = ""] = process.argv.slice(2) as [ClientKind, string];

function look() {
  const dataDir = readFileSync(pointer, "utf8");
  const file = assertDefined(readClusterFile(dataDir), "cluster.json");
  const endpoints = file.spec.masters.flatMap((m) => m.advertiseClientUrls);
  const access = readKubeconfig(kubeconfigPath(dataDir));
  return {
    access,
    endpoints,
    apis: file.spec.masters.flatMap((m) => m.apiUrl ?? []),
    tls: assertDefined(tlsFor({}, endpoints, { dataDir, file }), "TLS"),
  };
}
let known = look();
let lookedMs = performance.now();
setInterval(() => {
  const lateMs = Math.round(performance.now() - lookedMs - LOOK_MS);
  lookedMs = performance.now();
  if (lateMs > SLOW_MS) process.stderr.write(`${new Date().toISOString()} ${kind}: its own timer was ${lateMs} ms late\n`);
  try {
    known = look();
  } catch {
    // That master is being wiped or recovered.
  }
}, LOOK_MS);

/** Caches a client, and replaces it when its credentials change. */
function renewed<T extends { close(): void }>(credentials: () => unknown, make: () => T): () => T {
  let current: { readonly key: string; readonly client: T } | undefined;
  return () => {
    const key = String(credentials());
    if (current?.key === key) return current.client;
    current?.client.close();
    current = { key, client: make() };
    return current.client;
  };
}

const clock = createNodeClock();
const servers = new ApiServers(known.apis[0] ?? "");
const api = renewed(
  () => [known.access.ca, known.access.cert],
  () => new RestClient({ transport: httpsTransport({ ...known.access, server: servers.current, servers }), clock, userAgent: "year" }),
);
const store = renewed(
  () => [known.tls.ca, known.tls.cert],
  () => new RemoteEtcd({ endpoints: known.endpoints, tls: known.tls }),
);

async function readAt(server: string): Promise<number> {
  const client = new RestClient({ transport: httpsTransport({ ...known.access, server }), clock, userAgent: "year" });
  const signal = AbortSignal.timeout(CONNECTION_MS_MAX);
  await client.json({ method: "GET", path: "/api/v1/namespaces/default", signal }).finally(() => client.close());
  return 0;
}

/** Each resolves with the revision of its write; 0 if it is unknown, or there was none. */
const REQUESTS: Readonly<Record<ClientKind, (number: number) => Promise<number>>> = {
  "our API client": async (number) => {
    servers.learn(known.apis);
    const request = { method: "POST", path: CONFIG_MAPS, body: { metadata: { name: `w-${number}` } } } as const;
    return api()
      .json<{ readonly metadata: { readonly resourceVersion: string } }>({ ...request, signal: AbortSignal.timeout(REQUEST_MS_MAX) })
      .then(
        ({ metadata }) => Number(metadata.resourceVersion),
        (error: unknown) => (isAlreadyExists(error) ? 0 : Promise.reject(error)),
      );
  },
  "our store client": async (number) => {
    store().moveTo(known.endpoints);
    const context = { deadlineMonotonicMs: performance.now() + REQUEST_MS_MAX };
    return (await store().put(context, putRequest({ key: utf8(`${STORE_PREFIX}w-${number}`), value: utf8("1") }))).header.revision;
  },
  // This is the `kubernetes` Service in the worker's network namespace. The node routes it to the master that it uses itself.
  "a node": () => readAt("https://10.96.0.1:443"),
  "the front": () => readAt(known.access.server),
};

for (let number = 0; ; number++) {
  const beganMs = Date.now();
  let beatMs = BEAT_MS;
  await REQUESTS[kind](number).then(
    (revision) => {
      process.stdout.write(`${Date.now()} ${number} ${revision}\n`);
      if (kind === "a node" || kind === "the front") beatMs = CONNECTION_BEAT_MS;
    },
    ({ message }: Error) => process.stderr.write(`${new Date().toISOString()} ${kind}: ${message}\n`),
  );
  if (Date.now() - beganMs > SLOW_MS) process.stderr.write(`${new Date().toISOString()} ${kind}: took ${Date.now() - beganMs} ms\n`);
  await sleep(beatMs);
}
