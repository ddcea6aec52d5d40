import { afterAll, afterEach, beforeAll, describe, expect, test } from "vitest";
import { leaseId, utf8, utf8Text } from "../../src/lib/base/index.ts";
import { putRequest, rangeRequest } from "../../src/store/etcd/api/index.ts";
import { roleOf } from "../../src/store/etcd/rpc/client/connection.ts";
import { RemoteEtcd } from "../../src/store/etcd/rpc/client/index.ts";
import { PROGRAM } from "../kit/api.ts";
import { Workshop } from "../kit/command-line.ts";
import { doneInProcess, runInProcess } from "../kit/in-process.ts";
import { until } from "../kit/until.ts";
import { violation } from "../kit/violation.ts";

/** Tests masters that run but cannot serve: the commands that inject such faults, the output of `status`, and client failover. */

const at = new Workshop();
const D = ["--data-dir", "d"] as const;
const typed = (...args: readonly string[]): Promise<string> => at.done(...args, ...D);
const run = (...args: readonly string[]) => runInProcess([...args, "--data-dir", at.path("d")]);
const trimast = (...args: readonly string[]): Promise<string> =>
  args[0] === "start" ? typed(...args) : doneInProcess(...args, "--data-dir", at.path("d"));
const statusSays = (text: string | RegExp): Promise<unknown> =>
  until(`status says ${text}`, async () => (await run("status")).stdout.match(text) !== null);

beforeAll(() => typed("up", "--detach", "--masters", "3", "--roles", "store", "--ports", "auto"));
afterEach(async () => {
  await trimast("heal");
  await trimast("wait", "--for=ready");
});
afterAll(() => at.close());

describe("faults as commands", () => {
  test("links, disks and clocks are shown until heal", async () => {
    await typed("cut", "m1", "m2", "--one-way");
    await typed("disk", "m3", "--slow", "20ms");
    const shown = await typed("clock", "m2", "-5m");
    for (const line of ["what m1 sends to m2 is lost", "the disk of m3 is slowed by 20 ms", "the clock of m2 is 300 s behind"])
      expect(shown).toContain(`${line}   fix: trimast heal`);
    expect(await trimast("cut", "m2", "m1", "--one-way")).toContain("m1 and m2 are cut off from each other");
    expect(await trimast("heal")).not.toContain("fix: trimast heal");
  });

  test("a write waits while two disks hang, and goes on when one is back", async () => {
    await trimast("disk", "m1", "--hang");
    await trimast("disk", "m2", "--hang");
    expect((await run("kv", "put", "a", "1", "--timeout", "1s")).code).toBe(4);
    await trimast("disk", "m1", "--hang", "--for", "100ms");
    await until("a write passes", async () => (await run("kv", "put", "a", "2")).code === 0);
    await statusSays("the disk of m2 hangs");
  });

  test("follower names another master each time, and mistakes are refused", async () => {
    expect(await trimast("cut", "follower", "follower")).toMatch(/nothing passes between (m\d) and (?!\1)m\d/);
    for (const args of ["cut m1 m1", "disk m1", "clock m1 +5m --bogus"]) expect((await run(...args.split(" "))).code, args).toBe(2);
  });
});

const WATCH = {
  rangeEnd: new Uint8Array(),
  startRevision: 0,
  progressNotify: false,
  prevKv: false,
  filters: [],
  fragment: false,
  watchId: 0n,
};
const urlOf = (name: string): string => at.clusterFile("d").spec.masters.find((m) => m.name === name)?.clientUrls[0] ?? "";
async function nameOf(role: string): Promise<string> {
  const { members } = JSON.parse(await trimast("status", "-o", "json")) as { members: { name: string; role: string }[] };
  return members.find((m) => m.role === role)?.name ?? "";
}
const clientFrom = (first: string): RemoteEtcd => new RemoteEtcd({ endpoints: [...new Set([first, "m1", "m2", "m3"])].map(urlOf) });

test("the members of up suspect a silent leader early, and those of run do not", async () => {
  const readLog = [process.execPath, PROGRAM, "logs"];
  expect(at.read("d/logs/m1.log")).toMatch(/member is open.*earlySuspicion\W+true/);
  expect(await at.done("run", "--masters", "1", "--roles", "store", "--no-recording", "--", ...readLog)).toMatch(/earlySuspicion\W+false/);
});

test("our client knows which endpoint leads", async () => {
  await until("it agrees with status", async () => {
    const leader = await nameOf("leader");
    const client = new RemoteEtcd({ endpoints: [urlOf(leader)] });
    return roleOf(await client.status({}).finally(() => client.close())).isLeader;
  });
});

describe("our client leaves its first endpoint", () => {
  test.each([
    { role: "follower", fault: ["pause"], undo: "resume" },
    { role: "leader", fault: ["pause"], undo: "resume" },
    { role: "follower", fault: ["partition"] },
    { role: "leader", fault: ["partition"] },
    { role: "follower", fault: ["disk", "--hang"] },
    { role: "follower", fault: ["kill"], undo: "start" },
  ])("$role, $fault", async ({ role, fault, undo }) => {
    const victim = await nameOf(role);
    const api = clientFrom(victim);
    const key = utf8(`${role} ${fault}`);
    const seen: string[] = [];
    let isCreated = false;
    const stream = api.watch(
      {},
      {
        deliver: ({ created, events }) => {
          isCreated ||= created;
          seen.push(...events.map(({ kv }) => `${kv.version} ${utf8Text(kv.value)}`));
        },
        closed: (error) => void seen.push(`closed: ${error?.message}`),
      },
    );
    try {
      stream.create({ ...WATCH, key });
      await until("the watcher is created", () => isCreated);
      const { id } = await api.leaseGrant({}, { id: leaseId(0n), ttl: 600 });
      let count = 0;
      const put = () => api.put({}, putRequest({ key, value: utf8(String(++count)) }));
      await put();
      await trimast(...fault, victim);
      const [read, renewal] = await Promise.all([api.range({}, rangeRequest({ key })), api.leaseKeepAlive({}, id), until("a put", put)]);
      expect(read.count, violation("an acknowledged write is lost")).toBe(1);
      expect(renewal.ttl).toBe(600);
      await put();
      await until("the watch has the last write", () => seen.at(-1)?.endsWith(` ${count}`));
      // Versions count the writes that were carried out: the watch has each once, and none was carried out twice.
      expect(
        seen.map((line) => Number(line.split(" ")[0])),
        violation("a watch has a gap or a duplicate"),
      ).toEqual(seen.map((_, i) => i + 1));
      expect(new Set(seen.map((line) => line.split(" ")[1])).size, violation("a write was carried out twice")).toBe(seen.length);
    } finally {
      stream.close();
      api.close();
      if (undo !== undefined) await trimast(undo, victim);
    }
  });

  test("kv is served beside a paused master, and claims no lost quorum for its silence", async () => {
    await trimast("pause", "m1");
    try {
      await trimast("kv", "put", "beside", "1", "--timeout", "30s");
      const { code, stderr } = await at.run(["kv", "get", "beside", "--timeout", "300ms", "--endpoints", urlOf("m1"), ...D]);
      expect([code, stderr]).toEqual([4, expect.stringContaining("TE0403")]);
      expect(stderr).not.toContain("force-new-cluster");
    } finally {
      await trimast("resume", "m1");
    }
  });

  test("rejoin claims no lost quorum for silence", async () => {
    await trimast("kill", "m3");
    await trimast("pause", "m1");
    try {
      const { stderr } = await at.run(["rejoin", "m3", "--timeout", "300ms", "--endpoints", urlOf("m1"), ...D]);
      expect(stderr).toMatch(/TE0403[\s\S]*unknown from here/);
      expect(stderr).not.toContain("force-new-cluster");
    } finally {
      await trimast("resume", "m1");
      await trimast("start", "m3");
    }
  });

  test("without any quorum serializable reads go on, and kv knows", async () => {
    await trimast("partition", "m1");
    await trimast("cut", "m2", "m3");
    await until("kv says so", async () => (await run("kv", "put", "a", "3", "--timeout", "300ms")).stderr.includes("TE0401"));
    await trimast("kv", "get", "a", "--serializable");
  });
});

describe("status", () => {
  const json = async () => JSON.parse((await run("status", "-o", "json")).stdout) as { links: object[]; quorum: { canLose: number } };

  test("measures the direction of a broken link between followers, which raft does not use", async () => {
    const leader = await nameOf("leader");
    const [from = "", to = ""] = ["m1", "m2", "m3"].filter((name) => name !== leader);
    await trimast("cut", from, to, "--one-way");
    await until("the link is found", async () => (await json()).links.length > 0);
    expect(await json()).toMatchObject({ links: [{ from, to, kind: "silent" }], quorum: { canLose: 0 } });
  });

  test("names a sick master, as its own probes and metrics do", async () => {
    const name = await nameOf("follower");
    await trimast("partition", name);
    await statusSays(`${name} is sick: it has no contact with a leader`);
    const page = async (path: string): Promise<string> => (await fetch(`${urlOf(name)}${path}`)).text();
    expect(await page("/readyz")).toContain("[-]linearizable_read failed: the member is sick: noLeader");
    expect(await page("/livez")).toBe("ok\n");
    expect(await page("/metrics")).toContain("trimast_store_sick 1");
    // As in etcd, the list of leases needs no quorum.
    expect((await fetch(`${urlOf(name)}/v3/lease/leases`, { method: "POST", body: "{}" })).status).toBe(200);
  });

  test("asks members that its data directory does not know", async () => {
    // Drop the recorded directory. Otherwise the file would be treated as a copy, and its processes would be ignored.
    const { directory: _, ...file } = at.clusterFile("d");
    const first = <T extends { name: string }>(all: readonly T[]): T[] => all.filter((m) => m.name === "m1");
    at.write(
      "other/cluster.json",
      JSON.stringify({ ...file, masters: first(file.masters), spec: { ...file.spec, masters: first(file.spec.masters) } }),
    );
    const { stdout } = await at.run(["status", "--data-dir=other"]);
    expect(stdout).toMatch(/m3 +connected +(follower|leader) +\d+/);
    expect(stdout).toContain("3 of 3 up");
    expect(await at.done("wait", "--data-dir=other")).toMatch(/3 of 3 up, leader m\d, term \d+\s*$/);
  });
});
