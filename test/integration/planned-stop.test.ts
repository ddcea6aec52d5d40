// A master that is stopped on purpose sends its clients away, finishes the calls that it has, and only then stops its member.
// Needs Unix: Windows has no SIGTERM.
import { once } from "node:events";
import { Agent, type IncomingMessage, request } from "node:http";
import { type ClientHttp2Session, type ClientHttp2Stream, connect as connectHttp2 } from "node:http2";
import { get as getHttps, Agent as HttpsAgent } from "node:https";
import { connect as connectTcp } from "node:net";
import { afterAll, beforeAll, beforeEach, expect, onTestFinished, test } from "vitest";
import { controlGet, controlPost, type MasterStatus } from "../../src/cluster/control/index.ts";
import { isAlive } from "../../src/cluster/directory/index.ts";
import { stopMasterProcesses } from "../../src/cluster/members/index.ts";
import { RemoteAdmin } from "../../src/store/etcd/rpc/client/index.ts";
import { Workshop } from "../kit/command-line.ts";
import { until } from "../kit/until.ts";

const UNAVAILABLE = "14";
const UNFINISHED = "stopping with unfinished calls";
const at = new Workshop();
const run = (...args: string[]) => at.done(...args, "--data-dir", "data");
beforeAll(() => run("up", "--detach", "--nodes", "0", "--ports", "auto", "--no-context"));
beforeEach(async () => {
  await run("start", "--all");
  await run("wait", "--for", "ready");
});
afterAll(() => at.close());

async function findMaster(role: "leader" | "follower") {
  const { masters, spec } = at.clusterFile("data");
  const process = await until(`a ${role}`, async () => {
    const statuses = await Promise.all(masters.map(({ socket }) => controlGet<MasterStatus>(socket, "/status")));
    return masters[statuses.findIndex((status) => status.role === role)];
  });
  const { advertiseClientUrls: [storeUrl = ""] = [], apiUrl = "" } = spec.masters.find(({ name }) => name === process.name) ?? {};
  const log = () => at.read(`data/logs/${process.name}.log`);
  const logged = log().length;
  const others = masters.filter((other) => other !== process);
  return {
    ...process,
    storeUrl,
    apiUrl,
    others,
    newLog: () => log().slice(logged),
    exit: () => until("it exits", () => !isAlive(process)),
  };
}

function openSession(url: string, dataDir = "data"): ClientHttp2Session {
  const [ca, cert, key] = ["ca.crt", "admin.crt", "admin.key"].map((name) => at.read(`${dataDir}/pki/${name}`));
  const session = connectHttp2(url, { ca, cert, key }).on("error", () => {});
  onTestFinished(() => session.destroy());
  return session;
}
/** A response to a ping proves that the server has read all that was sent before. */
const roundTrip = (session: ClientHttp2Session) =>
  until("a ping", () => new Promise<boolean>((done) => session.ping((error) => done(!error))));

const field = (number: number, text: string): Buffer => Buffer.from([(number << 3) | 2, text.length, ...Buffer.from(text)]);
const framed = (message: Buffer): Buffer => Buffer.from([0, 0, 0, 0, message.length, ...message]);

function openCall(session: ClientHttp2Session, path: string): ClientHttp2Stream {
  return session.request({ ":method": "POST", ":path": path, "content-type": "application/grpc", te: "trailers" });
}
function outcomeOf(stream: ClientHttp2Stream): Promise<{ status: unknown; grpc: unknown; reset: number; body: string }> {
  const headers: Record<string, unknown> = {};
  let body = "";
  for (const event of ["response", "trailers"]) stream.on(event, (fields) => Object.assign(headers, fields));
  stream.on("data", (part) => (body += part)).on("error", () => {});
  stream.on("end", () => stream.end());
  return new Promise((done) =>
    stream.on("close", () => done({ status: headers[":status"], grpc: headers["grpc-status"], reset: stream.rstCode, body })),
  );
}

const isRefused = (url: string): Promise<boolean> =>
  new Promise((done) => {
    const socket = connectTcp(Number(new URL(url).port), "127.0.0.1").on("error", () => done(true));
    socket.on("connect", () => done(!socket.destroy()));
  });

test.each(["leader", "follower"] as const)("a %s finishes the writes that it has begun, and takes no new connections", async (role) => {
  const master = await findMaster(role);
  const [store, api] = [openSession(master.storeUrl), openSession(master.apiUrl)];
  const put = openCall(store, "/etcdserverpb.KV/Put");
  const create = api.request({ ":method": "POST", ":path": "/api/v1/namespaces/default/configmaps", "content-type": "application/json" });
  const outcomes = Promise.all([outcomeOf(put), outcomeOf(create)]);
  const gateway = request(`${master.storeUrl}/v3/kv/put`, {
    method: "POST",
    agent: new Agent({ keepAlive: true }),
    headers: { expect: "100-continue" },
  });
  const gatewayResponse = once(gateway, "response");
  await once(gateway, "continue");
  await Promise.all([store, api].map(roundTrip));

  process.kill(master.pid, "SIGTERM");
  await Promise.all([store, api].map((session) => once(session, "goaway")));
  const refusals = await Promise.all([master.storeUrl, master.apiUrl].map(isRefused));
  put.end(framed(Buffer.concat([field(1, `grpc-${role}`), field(2, "kept")])));
  create.end(JSON.stringify({ metadata: { name: role } }));
  gateway.end(JSON.stringify({ key: btoa(`gateway-${role}`), value: btoa("kept") }));

  expect(refusals).toEqual([true, true]);
  expect(await outcomes).toMatchObject([{ grpc: "0" }, { status: 201 }]);
  const [response] = await gatewayResponse;
  expect([response.resume().statusCode, response.headers.connection]).toEqual([200, "close"]);
  await master.exit();
  expect(master.newLog().includes("handing over the leadership")).toBe(role === "leader");
  for (const key of [`grpc-${role}`, `gateway-${role}`]) expect(await run("kv", "get", key)).toContain("kept");
});

test("calls that wait by design end after GOAWAY, and a waiting lock leaves its queue", async () => {
  const master = await findMaster("follower");
  const [store, api] = [openSession(master.storeUrl), openSession(master.apiUrl)];
  const callGateway = (path: string, body: object) =>
    fetch(`${master.storeUrl}/v3/${path}`, { method: "POST", body: JSON.stringify(body) });
  const countQueue = async () => (await run("kv", "get", "queue/", "--prefix")).match(/queue\//g)?.length;
  await callGateway("lock/lock", { name: btoa("queue") });
  const lock = openCall(store, "/v3lockpb.Lock/Lock").end(framed(field(1, "queue")));
  const observe = openCall(store, "/v3electionpb.Election/Observe").end(framed(field(1, "election")));
  const watch = openCall(store, "/etcdserverpb.Watch/Watch");
  watch.write(framed(field(1, "\n\u0001k")));
  const apiWatch = api.request({ ":path": "/api/v1/namespaces?watch=true" });
  const outcomes = Promise.all([lock, observe, watch, apiWatch].map(outcomeOf));
  await Promise.all([once(watch, "data"), once(apiWatch, "data")]);
  const gatewayWatch = await callGateway("watch", { create_request: { key: btoa("k") } });
  await until("the lock waits", async () => (await countQueue()) === 2);
  const order: string[] = [];
  store.once("goaway", () => order.push("goaway"));
  watch.once("end", () => order.push("end"));

  process.kill(master.pid, "SIGTERM");
  expect(await outcomes).toMatchObject([{ grpc: UNAVAILABLE }, { grpc: UNAVAILABLE }, { grpc: UNAVAILABLE }, { status: 200, reset: 0 }]);
  expect(await gatewayWatch.text()).toContain("etcdserver: server stopped");
  expect(order).toEqual(["goaway", "end"]);
  await master.exit();
  expect(master.newLog()).not.toContain(UNFINISHED);
  expect(await countQueue()).toBe(1);
});

test("a call that never finishes delays the stop only for a limited time, and not at all without a quorum", async () => {
  for (const hasQuorum of [true, false]) {
    await run("start", "--all");
    const master = await findMaster("follower");
    const store = openSession(master.storeUrl);
    void outcomeOf(openCall(store, "/etcdserverpb.KV/Put"));
    await roundTrip(store);
    if (!hasQuorum) for (const { pid } of master.others) process.kill(pid, "SIGKILL");
    process.kill(master.pid, "SIGTERM");
    await master.exit();
    expect(master.newLog().includes(UNFINISHED)).toBe(hasQuorum);
  }
});

test("a master that has left its clients still votes, and status says so", async () => {
  const master = await findMaster("leader");
  await controlPost(master.socket, "/leave", {}, { timeoutMs: 60_000 });
  expect(await Promise.all([master.storeUrl, master.apiUrl].map(isRefused))).toEqual([true, true]);
  await run("kill", master.others[0]?.name ?? "");
  await run("kv", "put", "still", "works", "--timeout", "60s");
  expect((await at.run(["status", "--data-dir", "data"])).stdout).toContain(`${master.name} has sent its clients away`);
  await run("restart", master.name);
});

test("a connection whose watch the stop has ended takes one more write", async () => {
  const master = await findMaster("follower");
  const agent = new Agent({ keepAlive: true, maxSockets: 1 });
  onTestFinished(() => agent.destroy());
  const post = async (path: string, body: string): Promise<IncomingMessage> =>
    (await once(request(`${master.storeUrl}/v3/${path}`, { agent, method: "POST" }).end(body), "response"))[0];
  const watch = await post("watch", '{"create_request":{"key":"YQ=="}}');
  const stopped = run("stop", master.name);
  await watch.toArray();
  const put = await post("kv/put", '{"key":"YQ=="}');
  expect([put.resume().statusCode, put.headers.connection]).toEqual([200, "close"]);
  expect(await stopped).toContain(`${master.name} is stopped`);
  expect(isAlive(master)).toBe(false);
  expect(await run("stop", master.name)).toContain(`${master.name} is stopped`);
  expect((await at.run(["stop", "--data-dir", "data"])).stderr).toContain("trimast down");
});

test("a watch that begins at a stopping API server is served, and ends normally", async () => {
  const master = await findMaster("follower");
  const [ca, cert, key] = ["ca.crt", "admin.crt", "admin.key"].map((name) => at.read(`data/pki/${name}`));
  const agent = new HttpsAgent({ keepAlive: true, maxSockets: 1, ca, cert, key });
  onTestFinished(() => agent.destroy());
  const watch = async (): Promise<IncomingMessage> =>
    (await once(getHttps(`${master.apiUrl}/api/v1/namespaces?watch=1`, { agent }), "response"))[0];
  const first = await watch();
  process.kill(master.pid, "SIGTERM");
  await first.toArray();
  const second = await watch();
  await second.toArray();
  expect([second.statusCode, second.headers.connection]).toEqual([200, "close"]);
  await master.exit();
});

test("with a shutdown delay, a master fails its checks and keeps serving", async () => {
  const masters = [1, 2, 3].map((n) => ({ name: `m${n}`, client: `127.0.0.1:${n}2379`, peer: `127.0.0.1:${n}2380` }));
  const spec = { masters, nodes: 0, shutdownDelay: "20s" };
  at.write("delayed.yaml", JSON.stringify({ apiVersion: "trimast.dev/v1alpha1", kind: "Cluster", spec }));
  const D = ["--data-dir", "delayed"];
  await at.done("up", "--detach", "--config", "delayed.yaml", "--ports", "auto", "--no-context", ...D);
  const file = at.clusterFile("delayed");
  const { clientUrls: [url] = [], apiUrl = "" } = file.spec.masters[0] ?? {};
  const m1 = file.masters.filter(({ name }) => name === "m1");
  const api = openSession(apiUrl, "delayed");
  const get = async (path: string) => (await outcomeOf(api.request({ ":path": path }))).status;
  await until("the API is ready", async () => (await get("/readyz")) === 200);
  process.kill(m1[0]?.pid ?? Number.NaN, "SIGTERM");
  await until("both checks fail", async () => !(await fetch(`${url}/readyz`)).ok && (await get("/readyz")) !== 200);
  // A command that finds the stop under way must not cut it short.
  const stopped = stopMasterProcesses(at.path("delayed"), m1, { transfer: true });
  expect((await at.run(["status", ...D])).stdout).toContain("m1 is stopping");
  expect((await fetch(`${url}/v3/kv/put`, { method: "POST", body: '{"key":"YQ=="}' })).status).toBe(200);
  expect([await get("/api/v1/namespaces"), api.closed]).toEqual([200, false]);
  await Promise.all([stopped, at.done("down", ...D)]);
});

test("the admin call that makes a master leave responds when it has left, through the port that it closes", async () => {
  const master = await findMaster("follower");
  const admin = new RemoteAdmin({ endpoints: [master.storeUrl], ignoreProxy: true });
  expect(await admin.leave({}).finally(() => admin.close())).toMatchObject({ hasLeft: true });
  expect(await Promise.all([master.storeUrl, master.apiUrl].map(isRefused))).toEqual([true, true]);
  expect(master.newLog()).not.toContain(UNFINISHED);
  expect(await run("resize", "3")).toContain(`${master.name} started`);
  expect(await isRefused(master.storeUrl)).toBe(false);
});

// This test comes last, because the cluster then has two masters.
test("a removed master sends its clients away as soon as it knows", async () => {
  const master = await findMaster("follower");
  const { id } = await controlGet<MasterStatus>(master.socket, "/status");
  const store = openSession(master.storeUrl);
  await roundTrip(store);
  // The control socket refuses requests once the stop begins, so a response shows that GOAWAY came before it.
  const readAtGoaway = once(store, "goaway").then(() => controlGet<MasterStatus>(master.socket, "/status"));
  const { storeUrl } = await findMaster("leader");
  const remove = () =>
    fetch(`${storeUrl}/v3/cluster/member/remove`, { method: "POST", body: JSON.stringify({ ID: `${BigInt(`0x${id}`)}` }) });
  await until("the removal is accepted", async () => (await remove()).ok);
  expect(await readAtGoaway).toMatchObject({ hasLeft: true });
  await master.exit();
});
