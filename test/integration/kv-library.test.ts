// Tests `trimast/kv` against etcd and etcdctl, and with several members. install.test.ts runs it in three processes.
// Tier change: it is cheap for its folder.
import { spawn } from "node:child_process";
import { once } from "node:events";
import { readFileSync, rmSync } from "node:fs";
import { join } from "node:path";
import { afterAll, beforeAll, describe, expect, onTestFinished, test } from "vitest";
import { assertDefined } from "../../src/lib/base/index.ts";
import { connect, LockLost, OutcomeUnknown, open, type RemoteStore, StartRefused, WrongDirectory } from "../../src/library/entries/kv.ts";
import { TestCa } from "../kit/certificates.ts";
import { startRealEtcd } from "../kit/etcd.ts";
import { folderFor } from "../kit/folder.ts";
import { missingProgram } from "../kit/missing.ts";
import { lacks } from "../kit/needs.ts";
import { freePorts } from "../kit/ports.ts";
import { until } from "../kit/until.ts";
import { violation } from "../kit/violation.ts";
import { aborted, DECISIONS, queued, take } from "../library/kv/decisions.ts";

const LOST = violation("an acknowledged write is lost");
const TWO_HOLDERS = violation("two hold one lock");
const folder = folderFor("trimast-kv-library-");

describe.skipIf(lacks(missingProgram("etcd")))("decisions: etcd", () => {
  let etcd: Awaited<ReturnType<typeof startRealEtcd>>;
  let remote: RemoteStore;
  beforeAll(async () => {
    etcd = await startRealEtcd();
    remote = connect({ endpoints: [etcd.endpoint] });
  });
  afterAll(async () => {
    await remote.kv.close();
    await etcd.close();
  });
  for (const [at, [name, row]] of Object.entries(DECISIONS).entries()) test(name, () => row(remote.kv, `row${at}-`, remote));
});

test.skipIf(lacks(missingProgram("etcdctl")))("etcdctl takes part in locks and elections", async () => {
  await using kv = await open({ dataDir: join(folder, "etcdctl"), listen: "127.0.0.1:0" });
  const etcdctl = (...args: string[]) => {
    const child = spawn("etcdctl", [`--endpoints=127.0.0.1:${kv.clientPorts[0]}`, ...args]);
    const run = { output: "", stop: () => child.kill("SIGINT") && once(child, "exit") };
    child.stdout.on("data", (text) => (run.output += text));
    onTestFinished(() => void child.kill("SIGKILL"));
    return run;
  };
  // The TTL exceeds the test's timeout, so that no lease expires on a busy machine.
  const lock = await kv.lock("l", { ttl: "10m" });
  const locker = etcdctl("lock", "--ttl=600", "l");
  await queued(kv, "l", 2);
  expect(locker.output, TWO_HOLDERS).toBe("");
  await lock.release();
  await until("etcdctl has the lock", () => locker.output.startsWith("l/"));
  expect(await kv.tryLock("l"), TWO_HOLDERS).toBeUndefined();
  await Promise.all([kv.lock("l", () => {}), locker.stop()]);

  const election = kv.election("e");
  const candidate = etcdctl("elect", "e", "theirs");
  await until("etcdctl leads", () => candidate.output.includes("theirs"));
  expect((await election.leader())?.text).toBe("theirs");
  const listener = etcdctl("elect", "--listen", "e");
  await Promise.all([election.campaign("ours"), candidate.stop()]);
  await until("etcdctl sees the new leader", () => listener.output.includes("ours"));
  await listener.stop();
});

test("one endpoint that restarts: a watch, a lock and a write go on", async () => {
  const [port] = await freePorts(1);
  const options = { dataDir: join(folder, "restarted"), listen: `127.0.0.1:${port}` };
  const first = await open(options);
  const remote = connect({ endpoints: [options.listen] });
  onTestFinished(() => remote.close());
  const watch = remote.kv.watch("a");
  const lock = await remote.kv.lock("l", { ttl: "1m" });
  await remote.kv.put("a", "1");
  await first.close();
  await until("the connection is refused", () =>
    remote.status({}).then(
      () => false,
      (error) => /ECONNREFUSED/.test(String(error)),
    ),
  );
  const writing = remote.kv.put("b", "1", { ifHeld: lock });
  await using second = await open(options);
  await second.put("a", "2");
  expect(await take(watch, 2), violation("a watch has a gap or a duplicate")).toEqual(["put 1", "put 2"]);
  await writing;
  await remote.kv.close();
  expect((await second.list("")).map((entry) => entry.key)).toEqual(["a", "b"]);
});

test("three members with TLS: a wiped one is refused and joins again, and one that is left alone gives up its lock", async () => {
  const ca = new TestCa();
  onTestFinished(() => ca.remove());
  const ports = await freePorts(3);
  const peers = { a: `127.0.0.1:${ports[0]}`, b: `127.0.0.1:${ports[1]}`, c: `127.0.0.1:${ports[2]}` };
  const start = async (name: string, more: object = {}) => {
    const { certFile, keyFile } = ca.issue(name);
    const kv = await open({ dataDir: join(folder, name), name, peers, tls: { certFile, keyFile, trustedCaFile: ca.caFile }, ...more });
    onTestFinished(() => kv.close());
    return kv;
  };
  const [a, b, c] = await Promise.all([start("a", { listen: "127.0.0.1:0" }), start("b"), start("c")]);
  const { certPem: cert, keyPem: key } = ca.issue("client");
  const endpoints = [`https://127.0.0.1:${a.clientPorts[0]}`];
  await using remote = connect({ endpoints, tls: { ca: readFileSync(ca.caFile), cert: Buffer.from(cert), key: Buffer.from(key) } });
  await using stranger = connect({ endpoints, tls: { ca: readFileSync(ca.caFile) } });
  await expect(stranger.status({})).rejects.toThrow();
  await remote.kv.put("k", "1");
  expect((await c.get("k"))?.text, LOST).toBe("1");

  await c.close();
  rmSync(join(folder, "c"), { recursive: true });
  const refusal = await start("c").catch((error: unknown) => error);
  expect(refusal).toBeInstanceOf(StartRefused);
  expect(String(refusal)).toContain("join: true");
  const { members } = await a.api.memberList({}, { linearizable: true });
  await until("c is removed", () =>
    a.api.memberRemove(
      {},
      assertDefined(
        members.find((member) => member.name === "c"),
        "c",
      ).id,
    ),
  );
  await until("c is added", () => a.api.memberAdd({}, { peerUrls: [`https://${peers.c}`], isLearner: false }));
  await (await start("c", { join: true })).close();
  const joined = await start("c", { join: true });
  expect((await joined.get("k"))?.text, LOST).toBe("1");

  const work = async ({ signal }: { signal: AbortSignal }) => {
    await Promise.all([a.close(), b.close()]);
    await expect(joined.put("k", "2", { signal: AbortSignal.timeout(100) })).rejects.toThrow(OutcomeUnknown);
    await aborted(signal);
  };
  await expect(joined.lock("l", work, { ttl: "3s" })).rejects.toThrow(LockLost);
});

test("a single store grows, and its members start with the new peers, but not with each other's directories", async () => {
  const [a = "", b = ""] = (await freePorts(2)).map((port) => `127.0.0.1:${port}`);
  const start = async (directory: string, more: object = {}) => {
    const kv = await open({ dataDir: join(folder, `grown-${directory}`), ...more });
    onTestFinished(() => kv.close());
    return kv;
  };
  const peers = { a, b };
  const single = await start("a");
  await single.put("k", "1");
  await single.close();
  for (const join of [false, true]) await expect(start("a", { name: "a", peers, join })).rejects.toThrow("a store with one member");
  const first = await start("a", { name: "a", peers: { a } });
  await expect(start("b", { name: "b", peers })).rejects.toThrow("join: true");
  const { member } = await first.api.memberAdd({}, { peerUrls: [`http://${b}`], isLearner: true });
  const second = await start("b", { name: "b", peers, join: true });
  await until("it is promoted", () => first.api.memberPromote({}, member.id));
  await Promise.all([first.close(), second.close()]);
  await expect(start("a")).rejects.toThrow("open it with name and peers");
  await expect(start("a", { name: "b", peers })).rejects.toThrow(WrongDirectory);
  const both = await Promise.all(["a", "b"].map((name) => start(name, { name, peers })));
  for (const kv of both) expect((await kv.get("k"))?.text, LOST).toBe("1");
});
