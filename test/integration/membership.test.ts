import { setTimeout as sleep } from "node:timers/promises";
import { afterEach, describe, expect, test } from "vitest";
import { RemoteEtcd } from "../../src/store/etcd/rpc/client/index.ts";
import { clusterFlag, launchEtcd } from "../kit/etcd-member.ts";
import { TestCluster, type TestMaster } from "../kit/masters.ts";
import { missingProgram } from "../kit/missing.ts";
import { lacks } from "../kit/needs.ts";
import { until } from "../kit/until.ts";
import { violation } from "../kit/violation.ts";

/** Clusters that grow and shrink one member at a time, as etcdctl asks for it, while somebody writes. */

let cluster: TestCluster | undefined;
const writers: Writer[] = [];
afterEach(async () => {
  await Promise.all(writers.splice(0).map((w) => w.stop()));
  await cluster?.stop();
  cluster = undefined;
});

/** Without any pause the writer would take the CPU that joiners need. */
const WRITE_PAUSE_MS = 10;

/** Writes one key after another, each until it is acknowledged. */
class Writer {
  acknowledged = 0;
  readonly #api: RemoteEtcd;
  readonly #done: Promise<void>;
  #isStopped = false;

  constructor(endpoints: readonly string[]) {
    this.#api = new RemoteEtcd({ endpoints });
    this.#done = this.#write();
  }
  async #write(): Promise<void> {
    const rest = {
      kind: "put",
      value: Buffer.from("x"),
      lease: 0n as never,
      prevKv: false,
      ignoreValue: false,
      ignoreLease: false,
    } as const;
    while (!this.#isStopped) {
      const key = Buffer.from(`load/${String(this.acknowledged).padStart(6, "0")}`);
      await this.#api.put({ deadlineMonotonicMs: performance.now() + 2_000 }, { ...rest, key }).then(
        () => this.acknowledged++,
        () => undefined,
      );
      await sleep(WRITE_PAUSE_MS);
    }
  }
  async stop(): Promise<void> {
    this.#isStopped = true;
    await this.#done;
    this.#api.close();
  }
}

const flagsOf = (c: TestCluster, names: readonly string[], token = "") => ({
  cluster: { ...c.spec, store: { ...c.spec.store, token }, masters: c.spec.masters.filter((m) => names.includes(m.name)) },
  dataDecides: true,
});
const endpoints = (masters: readonly TestMaster[]): string => masters.map((m) => m.endpoint).join();
/** Whatever changes members is refused until all have been connected for some seconds. */
const change = (c: TestCluster, at: readonly TestMaster[], ...args: readonly string[]): Promise<string> =>
  until(`member ${args.join(" ")}`, () => c.etcdctl(["member", ...args], { endpoints: endpoints(at) }));
const keysAt = async (c: TestCluster, m: TestMaster): Promise<number> =>
  Number(/"count":(\d+)/.exec(await c.etcdctl(["get", "load/", "--prefix", "--limit=1", "-w", "json"], { endpoints: m.endpoint }))?.[1]);
const idIn = (text: string): string => /Member\s+([0-9a-f]+) /.exec(text)?.[1] as string;

describe.skipIf(lacks(missingProgram("etcdctl")))("members", () => {
  test("one becomes two and three, all restart with other flags, and one is left, without a lost write", async () => {
    const c = await TestCluster.create(3);
    cluster = c;
    const [m1, m2, m3] = c.masters as [TestMaster, TestMaster, TestMaster];
    c.startMaster(m1, flagsOf(c, ["m1"]));
    await c.ready([m1]);
    const writer = new Writer(c.masters.map((m) => m.endpoint));
    writers.push(writer);
    await until("it writes", () => writer.acknowledged > 10);

    const ids = new Map<TestMaster, string>();
    for (const [members, joiner] of [
      [[m1], m2],
      [[m1, m2], m3],
    ] as const) {
      ids.set(joiner, idIn(await change(c, members, "add", joiner.name, `--peer-urls=${joiner.peerUrl}`)));
      const known = writer.acknowledged;
      c.startMaster(joiner, {
        ...flagsOf(
          c,
          [...members, joiner].map((m) => m.name),
        ),
        initialState: "existing",
      });
      // The first read that it answers at all, and from its own store alone, has everything from before.
      const first = await until(`${joiner.name} answers`, () =>
        c.etcdctl(["get", "load/", "--prefix", "--consistency=s", "--keys-only"], { endpoints: joiner.endpoint }),
      );
      expect(first.split("\n").filter((line) => line !== "").length).toBeGreaterThanOrEqual(known);
    }

    await Promise.all(c.masters.map((m) => c.kill(m)));
    for (const m of c.masters) c.startMaster(m, { ...flagsOf(c, [m.name], "another"), initialState: "existing" });
    await c.ready();

    for (const [left, leaver] of [
      [[m1, m2], m3],
      [[m1], m2],
    ] as const) {
      const child = leaver.process;
      const ended = new Promise((resolve) => child?.once("exit", resolve));
      await change(c, left, "remove", ids.get(leaver) as string);
      expect(await ended).toBe(0);
      leaver.process = undefined;
      expect(c.log(leaver)).toContain("the member has been permanently removed from the cluster");
    }
    const before = writer.acknowledged;
    await until("writes go on", () => writer.acknowledged > before + 10);
    await writer.stop();
    expect(await keysAt(c, m1), violation("acknowledged writes are lost")).toBeGreaterThanOrEqual(writer.acknowledged);
  });

  test("a member that was away when it was removed stops when it comes back, and says at the next start what it is", async () => {
    const c = await TestCluster.start(3);
    cluster = c;
    const gone = c.masters.find((m) => m.name === "m3") as TestMaster;
    const left = c.masters.filter((m) => m !== gone);
    const id = (await c.status(gone)).header.memberId.toString(16);
    await c.kill(gone);
    await change(c, left, "remove", id);
    const exitOf = (): Promise<unknown> => {
      c.startMaster(gone);
      const child = gone.process;
      return new Promise((resolve) => child?.once("exit", resolve));
    };
    expect(await exitOf()).toBe(0);
    expect(await exitOf()).toBe(1);
    gone.process = undefined;
    expect(c.log(gone)).toMatch(/m3 has been permanently removed from the cluster\. To bring it back/);
  });

  test.skipIf(lacks(missingProgram("etcd")))("an etcd and a Trimast refuse to be members of one cluster, and name both", async () => {
    const c = await TestCluster.create(3);
    cluster = c;
    const [m1, m2, m3] = c.masters as [TestMaster, TestMaster, TestMaster];
    m1.process = launchEtcd(["etcd"], m1, clusterFlag([m1]));
    await until("etcd answers", async () => (await fetch(`${m1.peerUrl}/version`)).ok);
    c.startMaster(m2, flagsOf(c, ["m1", "m2"]));
    const refused = m2.process;
    expect(await new Promise((resolve) => refused?.once("exit", resolve))).toBe(1);
    expect(c.log(m2)).toMatch(/m1 at \S+ runs etcd [\d.]+, and m2 runs Trimast/);

    c.startMaster(m3, flagsOf(c, ["m3"]));
    await c.ready([m3]);
    const answer = await fetch(`${m3.peerUrl}/members`);
    expect([answer.status, await answer.text()]).toEqual([412, expect.stringContaining("member of a Trimast cluster")]);
    await until("its log says so", () => /an etcd member tried to connect to m3, which runs Trimast/.test(c.log(m3)));
  });
});
