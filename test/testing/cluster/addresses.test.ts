import { subscribe, unsubscribe } from "node:diagnostics_channel";
import { once } from "node:events";
import { type AddressInfo, connect as connectTcp, createServer, type Socket } from "node:net";
import { buffer } from "node:stream/consumers";
import { expect, onTestFinished, test } from "vitest";
import { MaintenanceService, type WatchResponse, WatchService } from "../../../src/lib/wire/gen/etcd-rpc.ts";
import type { EtcdApi } from "../../../src/store/etcd/api/index.ts";
import { type ClusterOptions, RESOURCES, startCluster, type TestCluster } from "../../../src/testing/cluster/index.ts";
import { HOST, Relay } from "../../../src/testing/cluster/relay.ts";
import { until } from "../../kit/until.ts";
import { callUnary, connect, openStream } from "../../libraries/store-calls.ts";

const PATIENCE_MS = 60_000;
/** This is more than the kernel buffers for a server that does not read. */
const UPLOAD_BYTES = 32 * 1_024 * 1_024;
const start = (masters = 3) => startCluster({ masters, addresses: "per-master", time: "virtual" });

function openClient(url: string) {
  const client = connect(url);
  onTestFinished(() => client.close());
  return client;
}
const nameAt = async (url: string, timeoutMs = PATIENCE_MS): Promise<string> =>
  `m${(await callUnary(openClient(url), MaintenanceService.status, {}, timeoutMs)).header?.memberId}`;
const expectRefusal = (url: string) =>
  expect(once(connectTcp(Number(new URL(url).port), "127.0.0.1"), "connect")).rejects.toMatchObject({ code: "ECONNREFUSED" });

async function openWatch(url: string) {
  const seen = { events: 0, isBroken: false };
  const stream = openStream(openClient(url), WatchService.watch);
  stream.on("data", ({ events }: WatchResponse) => (seen.events += events.length)).on("error", () => (seen.isBroken = true));
  stream.write({ createRequest: { key: Buffer.from("k") } });
  await once(stream, "data");
  return seen;
}

test("each address leads to its own master, also in a child's environment and in a clone", async () => {
  await using cluster = await start();
  const urls = (await cluster.grpc()).split(",");
  const names = await Promise.all(urls.map((url) => nameAt(url)));
  expect([names[0], names.toSorted()]).toEqual([cluster.leader(), ["m1", "m2", "m3"]]);
  expect((await cluster.env())["ETCD_ENDPOINTS"]).toBe(urls.join());
  expect((await cluster.env({ master: "m2" }))["ETCD_ENDPOINTS"]).toBe(urls[names.indexOf("m2")]);
  await using clone = await cluster.clone();
  expect((await clone.grpc()).split(",")).toHaveLength(3);
  expect(clone.serving()).toBe(clone.leader());
});

test("a dead master refuses connections until it starts, and the others keep theirs", async () => {
  await using cluster = await start();
  const [url = "", otherUrl = ""] = (await cluster.grpc()).split(",");
  const [watch, otherWatch] = [await openWatch(url), await openWatch(otherUrl)];
  const master = await cluster.kill("leader");
  await cluster.etcd.put({}, { key: "k", value: "1" });
  await cluster.advance("1s");
  await until("only the other watch goes on", () => watch.isBroken && otherWatch.events === 1);
  const lateUrl = await cluster.grpc({ master, user: "late" });
  for (const each of [url, lateUrl]) await expectRefusal(each);
  await cluster.start(master);
  expect([await nameAt(url), await nameAt(lateUrl), otherWatch.isBroken]).toEqual([master, master, false]);
});

test("a paused master is silent, and continues its connections when it resumes", async () => {
  await using cluster = await start();
  const url = await cluster.grpc({ master: "leader" });
  const watch = await openWatch(url);
  const master = await cluster.pause("leader");
  for (const role of [cluster.leader(), cluster.serving()]) expect([master, undefined]).not.toContain(role);
  await cluster.etcd.put({}, { key: "k", value: "1" });
  const patientCall = nameAt(url);
  await expect(nameAt(url, 500)).rejects.toThrow("DEADLINE_EXCEEDED");
  expect(watch).toEqual({ events: 0, isBroken: false });
  await cluster.resume(master);
  await cluster.advance("1s");
  expect(await patientCall).toBe(master);
  await until("the event arrives", () => watch.events === 1);

  await cluster.kill(await cluster.pause(master));
  await until("the watch breaks", () => watch.isBroken);
  await expectRefusal(url);
});

test.each([1, 3])("%i masters that are all paused serve again after heal, and can be stopped while paused", async (masters) => {
  await using cluster = await start(masters);
  const maps = cluster.client.resource(RESOURCES.configMaps, "default");
  for (const name of ["m1", "m2", "m3"].slice(0, masters)) await cluster.pause(name);
  expect([cluster.leader(), cluster.serving()]).toEqual([undefined, undefined]);
  await expect(maps.list()).rejects.toMatchObject({ code: "ECONNRESET" });
  await cluster.advance("1m");
  await cluster.heal();
  await maps.create({ metadata: { name: "a" } });
  const url = await cluster.grpc({ master: await cluster.pause("leader") });
  await cluster.stop();
  await expectRefusal(url);
});

test.each(["kill", "pause", "partition"] as const)("a %s of the leader reaches only a follower's shared address", async (fault) => {
  await using cluster = (await startCluster({ masters: 3, time: "virtual" })) as Awaited<ReturnType<typeof start>>;
  const url = await cluster.grpc();
  const { members } = await cluster.etcd.memberList({}, { linearizable: false });
  for (const { id } of members.filter(({ name }) => name !== cluster.leader()).slice(0, 1)) await cluster.etcd.moveLeader({}, id);
  expect(await nameAt(url)).not.toBe(cluster.leader());
  const watch = await openWatch(url);
  const ownWatch = await openWatch(await cluster.grpc({ master: await nameAt(url) }));
  await cluster[fault]("leader");
  await cluster.advance("10s");
  await until("the watch breaks", () => watch.isBroken);
  await cluster.etcd.put({}, { key: "k", value: "1" });
  await cluster.advance("1s");
  await until("the watch at the follower's own address reacts", () => ownWatch.isBroken || ownWatch.events > 0);
  expect(ownWatch).toEqual({ events: 1, isBroken: false });
  await cluster.client.resource(RESOURCES.configMaps, "default").create({ metadata: { name: "a" } });
});

test.each(["kill", "pause", "partition", "grpc"] as const)("%s waits for the leader during an election", async (method) => {
  await using cluster = await start();
  for (const name of ["m1", "m2"]) await cluster.partition(name, name === "m1" ? undefined : "10s");
  await cluster.advance("9s");
  await expect(cluster.kill("leader")).rejects.toThrow("there is no leader now");
  await cluster.advance("1s");
  expect(cluster.leader()).toBeUndefined();
  if (method === "grpc") expect(await nameAt((await cluster.grpc()).split(",")[0] ?? "")).toBe(cluster.leader());
  else expect(["m2", "m3"]).toContain(await cluster[method]("leader"));
});

test("a pause loses nothing of a request that is being uploaded", async () => {
  const server = createServer().listen(0, HOST);
  await once(server, "listening");
  let hasBackedUp = (): boolean => false;
  let release: (() => void) | undefined;
  const onActivity = (): void => {
    if (hasBackedUp()) release ??= relay.holdTraffic();
  };
  const relay = await Relay.open({ serverPort: (server.address() as AddressInfo).port, findRejectionReason: undefined, onActivity });
  const client = connectTcp(relay.port, HOST).on("error", () => {});
  // The next socket that this process opens is the relay's connection to the server.
  const onSocket = (message: unknown): void => {
    hasBackedUp = () => (message as { readonly socket: Socket }).socket.writableNeedDrain;
  };
  subscribe("net.client.socket", onSocket);
  onTestFinished(() => {
    unsubscribe("net.client.socket", onSocket);
    relay.close();
    server.close();
  });
  const [accepted] = await once(server, "connection");
  client.end(Buffer.alloc(UPLOAD_BYTES));
  (await until("the relay holds the upload", () => release))();
  expect((await buffer(accepted)).length).toBe(UPLOAD_BYTES);
});

test("a master that has refused a watch can be killed", async () => {
  await using cluster = await start();
  for (const name of ["m1", "m2"]) await cluster.kill(name);
  await cluster.advance("10s");
  expect(() => cluster.etcd.watch({ requireLeader: true }, { deliver: () => {}, closed: () => {} })).toThrow("no leader");
  expect(await cluster.kill("m3")).toBe("m3");
});

test("a stall of the test's process does not count as time, so it causes no election", async () => {
  await using cluster = await startCluster({ masters: 3, addresses: "per-master" });
  const [leader, fromMs] = [cluster.leader(), cluster.client.clock.monotonicMs()];
  Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 2_500);
  expect(cluster.client.clock.monotonicMs() - fromMs).toBeLessThan(1_000);
  await cluster.etcd.put({}, { key: "k", value: "1" });
  expect(cluster.leader()).toBe(leader);
});

test("a fault can aim at the master that a client uses, and a watch counts more than a later call", async () => {
  await using cluster = await startCluster({ masters: 3, addresses: "per-master" });
  const [watched, called, other] = await Promise.all([
    cluster.grpc({ user: "app", master: "m2" }),
    cluster.grpc({ user: "app", master: "m3" }),
    cluster.grpc({ user: "other", master: "m1" }),
  ]);
  await expect(cluster.kill("used")).rejects.toThrow("no such client has called");
  const seen = await openWatch(watched);
  await nameAt(called);
  await nameAt(other);
  await expect(cluster.pause("used")).rejects.toThrow('choose one of "used:app", "used:other"');
  expect(await cluster.kill("used:app")).toBe("m2");
  await until("the watch is broken", () => seen.isBroken);
  expect(await cluster.partition("used:app")).toBe("m3");
});

test("with a shared address, the used master is the one that serves", async () => {
  await using cluster = await startCluster({ masters: 3, time: "virtual" });
  const leader = cluster.leader();
  expect(await cluster.kill("used")).toBe(leader);
});

test("wrong masters, states and options are refused", async () => {
  await using cluster = await start();
  await expect(cluster.grpc({ master: "m4" })).rejects.toThrow("there are m1, m2, m3");
  await expect(cluster.grpc({ endpoints: 3 })).rejects.toThrow("only to shared addresses");
  await expect(cluster.https({ master: "m1" })).rejects.toThrow("one address for all masters");
  await expect(cluster.resume("m1")).rejects.toThrow("m1 is running");
  await cluster.pause("m1");
  await expect(cluster.pause("m1")).rejects.toThrow("m1 is paused");
  await expect(cluster.start("m1")).rejects.toThrow("m1 is paused");
  await expect(startCluster({ addresses: "own" } as ClusterOptions)).rejects.toThrow('addresses must be "per-master"');
});

test("etcd takes the arguments of trimast/kv, and its type still takes a plain EtcdApi", async () => {
  await using cluster = await startCluster();
  const { etcd }: TestCluster = { ...cluster, etcd: cluster.etcd as EtcdApi };
  await etcd.put({}, { key: "a", value: "1" });
  expect((await etcd.range({}, { key: "a" })).kvs.map(({ value }) => Buffer.from(value).toString())).toEqual(["1"]);
  await expect(etcd.put({}, { key: 1 } as never)).rejects.toThrow("put: request.key");
});
