// Tier change: it is too slow for the quick tier.
import { once } from "node:events";
import { connect as connectHttp2 } from "node:http2";
import { Agent, get } from "node:https";
import { type AddressInfo, connect, createServer, type Socket } from "node:net";
import { afterAll, afterEach, beforeAll, expect, test } from "vitest";
import { temporaryPki } from "../../../src/cluster/pki/index.ts";
import { type RunningApiServer, startApiServer } from "../../../src/control-plane/apiserver/index.ts";
import { RESOURCES } from "../../../src/kube/api/index.ts";
import { ApiServers, fromKubeconfig, httpsTransport, InformerFactory, RestClient, type Transport } from "../../../src/kube/client/index.ts";
import { seededRandom } from "../../../src/lib/base/index.ts";
import { SILENT } from "../../../src/lib/host/index.ts";
import { createNodeClock } from "../../../src/lib/host/node/index.ts";
import { type MemoryMember, openInMemory } from "../../../src/master/memory/index.ts";
import { SharedAddressListener } from "../../../src/master/process/api/shared-address-listener.ts";
import type { EtcdApi } from "../../../src/store/etcd/api/index.ts";
import { IS_WINDOWS } from "../../kit/systems.ts";
import { until } from "../../kit/until.ts";

const NAMESPACE = "/api/v1/namespaces/default";
const keys = temporaryPki();
const clock = createNodeClock();
const access = fromKubeconfig(keys.kubeconfig("https://127.0.0.1"), { directory: "." });
const tls = { ca: keys.ca, cert: access.cert, key: access.key };
const undo: (() => unknown)[] = [];
/** Tests set these flags to inject faults into the first server's store. */
const state = { isSick: false, hangs: false };
const hanging: (() => void)[] = [];
let store: MemoryMember;
let first: RunningApiServer;
let second: RunningApiServer;

async function serve(etcd: EtcdApi, ip: string, isSick?: () => boolean): Promise<RunningApiServer> {
  const api = await startApiServer({
    ...{ etcd, clock, isSick, log: SILENT, tokenKey: keys.serviceAccountKey, caPem: keys.ca },
    advertise: { ip: "192.0.2.100", port: 6443, scope: "shared", own: { ip, port: 6443 } },
    tls: { key: keys.server.key, cert: keys.server.cert, ca: keys.ca },
    listen: [{ host: "127.0.0.1", port: 0 }],
  });
  await api.ready;
  return api;
}
beforeAll(async () => {
  store = await openInMemory();
  const range: EtcdApi["range"] = (context, request) =>
    state.hangs
      ? new Promise<void>((resolve) => hanging.push(resolve)).then(() => store.api.range(context, request))
      : store.api.range(context, request);
  const etcd = new Proxy(store.api, { get: (own, name) => (name === "range" ? range : Reflect.get(own, name)?.bind(own)) });
  first = await serve(etcd, "192.0.2.1", () => state.isSick);
  second = await serve(store.api, "192.0.2.2");
}, 60_000);
afterEach(async () => {
  for (const one of undo.splice(0).reverse()) await one();
  Object.assign(state, { isSick: false, hangs: false });
  for (const resume of hanging.splice(0)) resume();
  first.comeBack();
});
afterAll(async () => {
  await Promise.all([first.stop(), second.stop()]);
  await store.stop();
});

const portOf = (api: RunningApiServer): number => api.listeners[0]?.port ?? 0;
const urlOf = (port: number): string => `https://127.0.0.1:${port}`;
function stepAside(): void {
  state.isSick = true;
  first.stepAside("noLeader");
}
function clientOf(...ports: readonly number[]) {
  const servers = new ApiServers(urlOf(ports[0] ?? 0), ports.map(urlOf));
  const inner = httpsTransport({ ...access, servers });
  const paths: string[] = [];
  const request: Transport["request"] = (sent) => {
    paths.push(sent.path);
    return inner.request(sent);
  };
  undo.push(() => inner.close());
  return { servers, paths, client: new RestClient({ transport: { request, close: () => {} }, clock, userAgent: "test" }) };
}
const getByHttp1 = (path: string, agent: Agent | false = false) =>
  new Promise<{ code: number | undefined; socket: Socket; connection: string | undefined }>((resolve, reject) => {
    get(`${urlOf(portOf(first))}${path}`, { ...tls, agent }, (response) => {
      const { statusCode: code, socket, headers } = response;
      response.resume().on("end", () => resolve({ code, socket, connection: headers.connection }));
    }).on("error", reject);
  });
/** Starts a TCP proxy to `to.port`. After `freeze`, existing connections stay open but carry no data, like those of a paused master. */
async function wire(to: { port: number }) {
  const sockets: Socket[] = [];
  const server = createServer((from) => {
    const onward = connect(to.port, "127.0.0.1");
    for (const socket of [from, onward]) sockets.push(socket.on("error", () => {}));
    from.pipe(onward).pipe(from);
  });
  await once(server.listen(0, "127.0.0.1"), "listening");
  undo.push(() => {
    server.close();
    for (const socket of sockets) socket.destroy();
  });
  const freeze = (): void => {
    for (const socket of sockets) socket.unpipe().pause();
  };
  return { port: (server.address() as AddressInfo).port, freeze, close: () => server.close() };
}
/** Checks that an informer sees an object created after `fault`, without relisting. */
async function expectResumed({ client, paths }: ReturnType<typeof clientOf>, name: string, fault: () => void): Promise<void> {
  const informers = new InformerFactory({ client, clock, random: seededRandom(1), log: SILENT });
  const { lister } = informers.of(RESOURCES.configMaps, { namespace: "default" });
  informers.start();
  undo.push(() => informers.stop());
  await informers.synced();
  fault();
  await clientOf(portOf(second)).client.resource(RESOURCES.configMaps, "default").create({ metadata: { name } });
  await until("it has resumed", () => paths.length > 1 && lister.get(`default/${name}`) !== undefined, 8_000);
  expect(paths.slice(1).filter((path) => !/watch=/.test(path) || path.includes("sendInitialEvents=true"))).toEqual([]);
}

test("an informer resumes at the ready server when its own steps aside", async () => {
  const ours = clientOf(portOf(first), portOf(second));
  await expectResumed(ours, "aside", stepAside);
  await until("it has moved", () => ours.servers.current === urlOf(portOf(second)));
});

test("an informer resumes over a new connection to the shared address when its own is silent", async () => {
  const shared = await wire({ port: portOf(first) });
  await expectResumed(clientOf(shared.port), "silent", shared.freeze);
});

test("GOAWAY from a server that is not ready moves a client, though nothing is refused", async () => {
  await expectResumed(clientOf(portOf(first), portOf(second)), "goaway", () => {
    state.isSick = true;
    first.sendAway({ endsWatches: false });
  });
});

test("a write goes to the next address if it could not be sent, but is not repeated if it may have been", async () => {
  const [dead, paused] = [await wire({ port: 0 }), await wire({ port: portOf(first) })];
  dead.close();
  const make = (client: RestClient, name: string) => client.resource(RESOURCES.configMaps, "default").create({ metadata: { name } });
  await make(clientOf(dead.port, portOf(second)).client, "unsent");
  const { client } = clientOf(paused.port);
  await client.json({ method: "GET", path: NAMESPACE });
  paused.freeze();
  await expect(make(client, "sent")).rejects.toMatchObject({ code: "ECONNRESET" });
});

test("waiting and new requests are refused, watches with 429, and connections end", async () => {
  const agent = new Agent({ keepAlive: true });
  const session = connectHttp2(urlOf(portOf(first)), tls);
  undo.push(() => [agent.destroy(), session.destroy()]);
  await once(session.request({ ":path": NAMESPACE }).resume(), "end");
  const idle = await getByHttp1(NAMESPACE, agent);
  state.hangs = true;
  const waiting = getByHttp1(`${NAMESPACE}/secrets/none`, new Agent({ keepAlive: true }));
  await until("it waits for the store", () => hanging.length > 0);
  const ended = Promise.all([once(session, "goaway"), once(idle.socket, "close")]);
  stepAside();
  await ended;
  expect(await waiting).toMatchObject({ code: 503, connection: "close" });
  const codes = await Promise.all([NAMESPACE, "/api/v1/pods?watch=1", "/readyz", "/version"].map((path) => getByHttp1(path)));
  expect(codes.map(({ code }) => code)).toEqual([503, 429, 500, 200]);
});

test("the endpoints of kubernetes are the servers' own addresses, without one that has stepped aside", async () => {
  const { client } = clientOf(portOf(second));
  const listed = async (): Promise<string | undefined> =>
    (await client.text({ method: "GET", path: `${NAMESPACE}/endpoints/kubernetes` })).match(/192\.0\.2\.\d+/g)?.join();
  await until("both are listed", async () => (await listed()) === "192.0.2.1,192.0.2.2");
  stepAside();
  await until("one is", async () => (await listed()) === "192.0.2.2", 8_000);
  first.comeBack();
  await until("both are again", async () => (await listed()) === "192.0.2.1,192.0.2.2");
});

// A socket has no descriptor on Windows, so the test cannot see which server holds it.
test.skipIf(IS_WINDOWS)("a shared address that was not inherited goes to the other master, and can be taken again", async () => {
  const free = await wire({ port: 0 });
  free.close();
  const holders = new Set<RunningApiServer>();
  const frontOf = (api: RunningApiServer): SharedAddressListener => {
    const held = (fd: number | undefined): void => void (fd === undefined ? holders.delete(api) : holders.add(api));
    const front = new SharedAddressListener({
      api,
      host: { clock, log: SILENT },
      address: { host: "127.0.0.1", port: free.port },
      fd: undefined,
      listensWhenReady: false,
      onSocketChanged: held,
    });
    undo.push(() => front.stop());
    return front;
  };
  const holds = (api: RunningApiServer) => until("it alone holds the address", () => holders.size === 1 && holders.has(api));
  const one = frontOf(first);
  await holds(first);
  const other = frontOf(second);
  one.setSuspended(true);
  await holds(second);
  one.setSuspended(false);
  other.setSuspended(true);
  await holds(first);
  await clientOf(free.port).client.json({ method: "GET", path: NAMESPACE });
});
