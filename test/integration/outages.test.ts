// Needs Unix: it pauses processes.
// Tier change: it is costly, but checks what many changes can break.
import { spawn } from "node:child_process";
import { once } from "node:events";
import { appendFileSync, existsSync, readFileSync } from "node:fs";
import { type AddressInfo, connect, createServer } from "node:net";
import { setTimeout as sleep } from "node:timers/promises";
import { afterAll, afterEach, beforeAll, expect, onTestFinished, test } from "vitest";
import { logPath } from "../../src/cluster/directory/index.ts";
import { statusOf } from "../../src/cluster/members/index.ts";
import { findPortsInUse } from "../../src/cluster/processes/index.ts";
import { assertPortsAvailable, type UpPlan } from "../../src/operations/up/plan.ts";
import { rangeRequest } from "../../src/store/etcd/api/index.ts";
import { RemoteEtcd } from "../../src/store/etcd/rpc/client/index.ts";
import { PROGRAM } from "../kit/api.ts";
import { Workshop } from "../kit/command-line.ts";
import { until } from "../kit/until.ts";
import { watching } from "../store/mvcc/kit.ts";

const at = new Workshop();
const run = (...args: string[]) => at.run([...args, "--data-dir", "d"]);
const done = (...args: string[]) => at.done(...args, "--data-dir", "d");
const put = (key: string, value: string) => until("a write succeeds", () => done("kv", "put", key, value));
const untilHealthy = () => until("all masters are healthy", async () => (await done("up", "--detach")).includes("✓ already running"));

beforeAll(() => done("up", "--detach", "--masters", "5", "--roles", "store", "--ports", "auto"));
afterEach(async () => {
  await done("heal");
  await untilHealthy();
});
afterAll(() => at.close());

test("a partition closes the links, and kill does not credit the master behind it", async () => {
  await put("a", "1");
  await done("partition", "m5");
  const { socket = "" } = at.clusterFile("d").masters.find(({ name }) => name === "m5") ?? {};
  await until("m5 cannot connect", async () => (await statusOf({ socket }))?.peers.every(({ cannotConnect }) => cannotConnect));
  await done("wait", "--for=leader", "--timeout", "60s");
  const { name, acknowledged } = JSON.parse(await done("kill", "leader", "-o", "json"));
  expect(acknowledged).toMatchObject({ by: ["m1", "m2", "m3", "m4"].filter((each) => each !== name), kept: true });
  expect(await done("logs", "m5")).toMatch(/^m5 \S \S+ WARN +peer became inactive/m);
});

test("without a quorum no command reports success, and heal resumes", async () => {
  expect((await run("pause", "m1", "m9")).code).not.toBe(0);
  expect(await done("pause", "m1", "m2", "m3")).toContain("NO QUORUM");
  expect(await run("up", "--detach")).toMatchObject({ code: 4, stdout: expect.not.stringContaining("✓") });
  expect(await run("kv", "put", "a", "2", "--timeout", "1s")).toMatchObject({
    code: 4,
    stderr: expect.stringMatching(/TE0401.*trimast heal/s),
  });
  expect(await done("heal")).not.toContain("paused");
});

test("up and status fail if the only master that reaches a majority cannot be elected", async () => {
  await done("kill", "m1");
  await done("pause", "m4");
  // This write needs m2 and m3, so both have a newer log than m1.
  await put("a", "3");
  await done("cut", "m2", "m3");
  await done("pause", "m5");
  await until("the leader has stepped down", async () => !(await run("status", "-o", "json")).stdout.includes('"role": "leader"'));
  expect(await run("up", "--detach")).toMatchObject({
    code: 4,
    stdout: expect.stringMatching(/NO LEADER.*trimast resume --data-dir d m4 m5/s),
    stderr: expect.stringContaining("m1 runs, but no leader can be elected"),
  });
  expect((await run("status")).code).toBe(4);
  await done("resume", "m4", "m5");
  await put("a", "4");
});

test("logs --follow prints what is logged later", async () => {
  const follower = spawn(process.execPath, [PROGRAM, "logs", "m2", "--follow", "--data-dir", at.path("d")]);
  onTestFinished(() => void follower.kill("SIGKILL"));
  let output = "";
  follower.stdout.on("data", (text) => (output += text));
  await until("the old lines are printed", () => output !== "");
  appendFileSync(logPath(at.path("d"), "m2"), "a later line\n");
  await until("the new line is printed", () => output.includes("a later line"));
});

test("heal does not blame the disk that it has just repaired", async () => {
  await done("kill", "follower", "follower");
  await done("disk", "leader", "--hang");
  expect((await run("kv", "put", "a", "3", "--timeout", "3s")).code).not.toBe(0);
  expect(await done("heal")).not.toMatch(/NO QUORUM|check that disk/);
});

test("up with another number of masters advises what works", async () => {
  expect(await run("up", "--detach", "--masters", "3")).toMatchObject({ code: 0, stderr: expect.stringContaining("trimast resize 3") });
});

test("kv watch outlasts the loss of all masters", async () => {
  const watcher = spawn(process.execPath, [PROGRAM, "kv", "watch", "w", "--rev", "1", "--data-dir", at.path("d")]);
  onTestFinished(() => void watcher.kill("SIGKILL"));
  let output = "";
  watcher.stdout.on("data", (text) => (output += text));
  await put("w", "before");
  await until("the watch works", () => output.includes("before"));
  expect(await done("kill", "m1", "m2", "m3", "m4", "m5")).toContain("No master answers");
  // A watch that was never created gives up, so by then the first one has used as many attempts.
  const endpoints = at.clusterFile("d").spec.masters.flatMap(({ clientUrls }) => clientUrls);
  expect((await run("kv", "watch", "w", "--endpoints", endpoints.join())).stderr).toContain("TE0501");
  await done("up", "--detach");
  await put("w", "after");
  await until("the watch goes on", () => output.includes("after"));
});

test.each(["m3 m4 m5", "m1"])("a watch at m1 survives more expired calls than a flood may have, while %s is paused", async (paused) => {
  const store = new RemoteEtcd({ endpoints: at.clusterFile("d").spec.masters[0]?.clientUrls ?? [] });
  onTestFinished(() => store.close());
  const seen: unknown[] = [];
  const stream = store.watch(
    {},
    { deliver: ({ created }) => seen.push(created ? "created" : "event"), closed: (error) => seen.push(error) },
  );
  stream.create(watching("busy"));
  await until("the watch is created", () => seen.length > 0);
  await done("pause", ...paused.split(" "));
  const read = async () => store.range({ deadlineMonotonicMs: performance.now() + 1_000 }, rangeRequest({ key: Buffer.from("a") }));
  const { pid } = at.clusterFile("d").masters.find(({ name }) => name === "m1") as { pid: number };
  for (let second = 0; second < 4; second++) {
    const expired = Promise.allSettled(Array.from({ length: 400 }, read));
    if (paused !== "m1") {
      // m1 takes the calls, and then stands still until the client has given up, so its responses cross the client's resets.
      await store.range({}, rangeRequest({ key: Buffer.from("a"), serializable: true }));
      process.kill(pid, "SIGSTOP");
      await expired.then(() => sleep(500));
      process.kill(pid, "SIGCONT");
    }
    await expired;
  }
  await done("heal");
  await put("busy", "1");
  await until("the watch gets something", () => seen.length > 1);
  expect(seen.slice(0, 2)).toEqual(["created", "event"]);
});

/** Linux gives one local port to connections with different peers, and those of other tests hold it for a minute after their end. */
function isSharedPort(port: number): boolean {
  const rows = ["/proc/net/tcp", "/proc/net/tcp6"].filter(existsSync).flatMap((file) => readFileSync(file, "utf8").split("\n"));
  const localPorts = rows.map((row) => Number.parseInt(row.trim().split(/[ :]+/)[2] ?? "", 16));
  return localPorts.filter((local) => local === port).length > 1;
}

test("a start waits for a port that an outgoing connection holds", async () => {
  const server = createServer((socket) => socket.on("error", () => {})).listen(0, "127.0.0.1");
  onTestFinished(() => void server.close());
  await once(server, "listening");
  const socket = await until("a connection has a port of its own", async () => {
    const candidate = connect((server.address() as AddressInfo).port, "127.0.0.1");
    await once(candidate, "connect");
    if (!isSharedPort(candidate.localPort ?? 0)) return candidate;
    candidate.resetAndDestroy();
    return undefined;
  });
  const masters = [
    { name: "m", clientUrls: [`http://127.0.0.1:${socket.localPort}`], peerUrls: [], advertiseClientUrls: [], advertisePeerUrls: [] },
  ];
  setTimeout(() => socket.resetAndDestroy(), 300);
  await assertPortsAvailable({ spec: { masters } } as unknown as UpPlan, undefined);
  expect(await findPortsInUse(masters)).toEqual([]);
});
