// Needs Unix: the masters share a listening socket.
import { cpSync, existsSync, readdirSync, renameSync, rmSync } from "node:fs";
import { afterEach, beforeEach, expect, onTestFinished, test } from "vitest";
import { controlPost } from "../../src/cluster/control/index.ts";
import { isRemovedMaster, lockCommands } from "../../src/cluster/directory/index.ts";
import { Catalog } from "../../src/node/registry/catalog/index.ts";
import { RemoteEtcd } from "../../src/store/etcd/rpc/client/index.ts";
import { Workshop } from "../kit/command-line.ts";
import { IS_LONG_RUN } from "../kit/long.ts";
import { MovableClock } from "../kit/movable-clock.ts";
import { until } from "../kit/until.ts";
import { violation } from "../kit/violation.ts";

const TIMEOUT_MS = 180_000;
const UP = ["up", "--detach", "--no-context"];
const NEW_STORE = [...UP, "--ports", "auto", "--roles", "store"];

let at: Workshop;
beforeEach(() => {
  at = new Workshop();
});
afterEach(() => at.close());

const done = (...args: string[]) => at.done(...args, "--data-dir", "d");
async function refusal(...args: string[]): Promise<string> {
  const { code, stderr } = await at.run([...args, "--data-dir", "d"]);
  expect(code).not.toBe(0);
  return stderr;
}

interface Status {
  readonly members: readonly { readonly name: string; readonly role: string }[];
  readonly problems: readonly { readonly what: string }[];
}
const readStatus = async (): Promise<Status> => JSON.parse(await done("status", "-o", "json"));

async function expectVoters(names: string): Promise<void> {
  await until(`status shows the voters ${names}, and no problem`, async () => {
    const { members, problems } = await readStatus();
    expect(members.flatMap(({ name, role }) => (role === "learner" ? [] : [name])).join(" ")).toBe(names);
    expect(problems).toEqual([]);
    return true;
  });
  expect(await done("kv", "get", "kept"), violation("a write from before the resize is lost")).toContain("value");
}

test(
  "a cluster of one grows, starts again, shrinks, and grows at the same addresses",
  async () => {
    await done(...NEW_STORE, "--masters", "1");
    await done("kv", "put", "kept", "value");
    expect(await refusal("resize", "2")).toContain("1, 3 or 5");
    expect(await done("resize", "3")).toContain("m3 added as a learner");
    const { masters } = at.clusterFile("d").spec;

    await done("down");
    expect(await refusal("resize", "1")).toContain("trimast up");
    expect(await refusal(...UP, "--masters", "5")).toContain("trimast resize 5");
    await done(...UP, "--masters", "3");
    await expectVoters("m1 m2 m3");

    await done("kill", "m1");
    expect(await refusal("resize", "1")).toContain("without m3 there would be no quorum");
    expect(await refusal("resize", "5")).toContain("m4 cannot be added, because these masters are down or unhealthy: m1");
    await done("start", "m1");
    const hex = "a".repeat(64);
    const store = new RemoteEtcd({ endpoints: masters[0]?.clientUrls ?? [], ignoreProxy: true });
    await new Catalog(store, new MovableClock()).recordBlob(`sha256:${hex}`, 5, ["m3"]).finally(() => store.close());
    at.write(`d/m3/images/blobs/sha256/${hex}`, "layer");
    await done("resize", "1");
    expect(existsSync(at.path(`d/m1/images/blobs/sha256/${hex}`)), violation("a pushed image is lost")).toBe(true);
    await expectVoters("m1");
    expect(readdirSync(at.path("d/m3/before-rejoin-1"))).toContain("wal");

    await done("resize", "3");
    expect(at.clusterFile("d").spec.masters).toEqual(masters);
    await done("kill", "m2");
    await done("resize", "1");
    await done("verify");
    await done("reset", "--yes");
    expect(existsSync(at.path("d"))).toBe(false);
  },
  TIMEOUT_MS,
);

if (IS_LONG_RUN)
  test(
    "a foreground up starts and restarts the new masters, and the first master steps aside for them",
    async () => {
      const up = at.run(["up", "--restart", "--no-context", "--masters", "1", "--nodes", "0", "--ports", "auto", "--data-dir", "d"], {
        env: {},
      });
      await until("the cluster is ready", () => done("wait", "--for", "ready"));
      await done("kv", "put", "kept", "value");
      await done("resize", "3");
      const victim = at.clusterFile("d").masters.find(({ name }) => name === "m3");
      if (victim === undefined) throw new Error("m3 does not run");
      process.kill(victim.pid, "SIGKILL");
      await until("m3 runs again", () => at.clusterFile("d").masters.some(({ name, pid }) => name === "m3" && pid !== victim.pid));
      await expectVoters("m1 m2 m3");

      await done("partition", "m1");
      await until("m1 steps aside", () => at.read("d/logs/m1.log").includes("the API steps aside"));
      await done("heal");
      await expectVoters("m1 m2 m3");
      await done("resize", "1");
      await expectVoters("m1");
      await done("down");
      expect(await up).toMatchObject({ code: 0, stdout: expect.stringContaining("m2 was removed, and has stopped") });
    },
    TIMEOUT_MS,
  );

function writeConfig(count: number, settings: object): readonly string[] {
  const masters = Array.from({ length: count }, (_, i) => ({
    name: `m${i + 1}`,
    client: `127.0.0.1:${i + 1}2379`,
    peer: `127.0.0.1:${i + 1}2380`,
  }));
  at.write("c.yaml", JSON.stringify({ apiVersion: "trimast.dev/v1alpha1", kind: "Cluster", spec: { masters, ...settings } }));
  return ["--config", "c.yaml"];
}

test("a store that allows no learners does not grow, and keeps serving", async () => {
  await done(...NEW_STORE, ...writeConfig(1, { store: { maxLearners: 0 } }));
  await done("kv", "put", "kept", "value");
  expect(await refusal("resize", "3")).toContain("store.maxLearners is 0");
  await expectVoters("m1");
});

test.each(["start NAME", "up"])(
  "%s brings back a master that has retired while the only other still needs its vote",
  async (command) => {
    await done(...NEW_STORE, ...writeConfig(2, {}));
    await done("kv", "put", "kept", "value");
    // This is what release 0.9.0 could leave: a retired master, and another with an entry that it does not know to be committed.
    const [survivor, retired] = (await readStatus()).members.toSorted((a, b) => Number(b.role === "leader") - Number(a.role === "leader"));
    const { socket = "" } = at.clusterFile("d").masters.find(({ name }) => name === survivor?.name) ?? {};
    const name = retired?.name ?? "";
    await controlPost(socket, "/faults", { peers: "all", drop: true });
    await controlPost(socket, "/probe", {}, { timeoutMs: 1_000 }).catch(() => {});
    await done("kill", name);
    at.write(`d/${name}/removed`, "");
    await controlPost(socket, "/faults", { clear: true });

    await until("status names the way out", async () =>
      (await at.run(["status", "--data-dir", "d"])).stdout.includes(`${name} was removed, but`),
    );
    if (command === "up") await done("down");
    await (command === "up" ? done("up", "--detach", "--no-context") : done("start", name));
    await expectVoters("m1 m2");
  },
  TIMEOUT_MS,
);

test("other kinds of cluster get their own advice", async () => {
  at.write(
    "d/machine.json",
    JSON.stringify({ formatVersion: 1, phase: { kind: "ready" }, name: "a", address: "127.0.0.1", role: "master" }),
  );
  expect(await refusal("resize", "3")).toContain("trimast token create");
});

if (IS_LONG_RUN)
  test(
    "up works if the last but one master was killed before it learned of its removal",
    async () => {
      await done(...NEW_STORE, "--masters", "3");
      const store = new RemoteEtcd({ endpoints: at.clusterFile("d").spec.masters[0]?.clientUrls ?? [], ignoreProxy: true });
      onTestFinished(() => store.close());
      await until("m3 is removed", async () => {
        const member = (await store.memberList({}, { linearizable: true })).members.find(({ name }) => name === "m3");
        if (member !== undefined) await store.memberRemove({}, member.id);
        return isRemovedMaster(at.path("d"), "m3");
      });
      await done("kv", "put", "kept", "value");
      await done("down");
      const earlierFiles = ["m2", "started/m2.json", "cluster.json"];
      for (const name of earlierFiles) cpSync(at.path("d", name), at.path("earlier", name), { recursive: true });
      await done(...UP);
      await done("resize", "1");
      await done("down");
      rmSync(at.path("d/m2"), { recursive: true });
      cpSync(at.path("earlier"), at.path("d"), { recursive: true });

      await done(...UP);
      await done("resize", "1");
      await expectVoters("m1");
    },
    TIMEOUT_MS,
  );

if (IS_LONG_RUN)
  test(
    "only one of two resizes or rejoins runs, and the other commands work on the result",
    async () => {
      await done(...NEW_STORE, "--masters", "3");
      await done("kv", "put", "kept", "value");
      // While this test holds the command lock, the resize that came first cannot finish.
      const unlock = await lockCommands(at.path("d"));
      const resizes = [1, 2].map(() => at.run(["resize", "5", "--data-dir", "d"], { env: {} }));
      expect((await Promise.race(resizes).finally(unlock)).stderr).toContain("another resize, rejoin or restore is running");
      await Promise.all(resizes);
      await expectVoters("m1 m2 m3 m4 m5");

      await done("stop", "m2", "m4");
      const unlockAgain = await lockCommands(at.path("d"));
      const rejoins = ["m2", "m4"].map((name) => at.run(["rejoin", name, "--data-dir", "d"], { env: {} }));
      expect((await Promise.race(rejoins).finally(unlockAgain)).stderr).toContain("another resize, rejoin or restore is running");
      expect((await Promise.all(rejoins)).filter(({ code }) => code === 0)).toHaveLength(1);
      await expectVoters("m1 m2 m3 m4 m5");
      await done("snapshot", "save", "five.db");
      await at.done("snapshot", "restore", "five.db", "--ports", "auto", "--data-dir", "restored");
      await done("reset", "--yes");
      renameSync(at.path("restored"), at.path("d"));
      await done(...UP);
      await done("resize", "3");
      await done("restart");
      await expectVoters("m1 m2 m3");
    },
    TIMEOUT_MS,
  );

test("rejoin refuses while another command changes the members", async () => {
  onTestFinished(await lockCommands(at.path("d"), { scope: "membership" }));
  expect(await refusal("rejoin", "m2")).toContain("TE0301 another resize, rejoin or restore is running");
});
