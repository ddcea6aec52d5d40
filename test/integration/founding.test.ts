// A start never bootstraps a new cluster by accident, and the command that each refusal suggests works.

import { cpSync, existsSync, readdirSync, renameSync, rmSync, truncateSync, writeFileSync } from "node:fs";
import { afterEach, beforeEach, describe, expect, test } from "vitest";
import { open } from "../../src/library/entries/kv.ts";
import { Workshop } from "../kit/command-line.ts";
import { memberFlags } from "../kit/etcd-member.ts";
import { IS_LONG_RUN } from "../kit/long.ts";
import { advised, askAt, MachineFolders, putKey, readKeys } from "../kit/machine-folders.ts";
import { until } from "../kit/until.ts";
import { violation } from "../kit/violation.ts";

let at: Workshop;
let lan: MachineFolders;
beforeEach(async () => {
  at = new Workshop();
  lan = await MachineFolders.create(at);
  lan.configure("one.yaml", 1);
  lan.configure("three.yaml", 1, 2, 3);
});
afterEach(async () => {
  await lan.close();
  await at.close();
});

const wipe = (...paths: readonly string[]): void => {
  for (const path of paths) rmSync(at.path(path), { recursive: true });
};
const LOST = violation("the keys differ from the acknowledged writes");
const FORCE = "--force-new-cluster";
const EXISTING = ["--initial-cluster-state", "existing"] as const;

async function startThree(): Promise<void> {
  for (const n of [1, 2, 3]) lan.start(n, "three.yaml");
  await lan.put(1, "kept");
  for (const n of [1, 2, 3]) await lan.allStarted(n);
}

describe("a cluster of `up`", () => {
  const D = ["--data-dir", "d"] as const;
  const up = (...flags: readonly string[]) => at.run(["up", "--detach", "--no-context", ...flags, ...D]);
  const endpoints = (): readonly string[] => at.clusterFile("d").spec.masters.flatMap(({ clientUrls }) => clientUrls.slice(0, 1));
  const put = (n: number, key: string) => askAt(endpoints()[n - 1] ?? "", putKey(key));
  async function found(masters: number): Promise<void> {
    expect(await up("--masters", `${masters}`, "--roles", "store", "--ports", "auto")).toMatchObject({ code: 0 });
    await put(1, "kept");
  }
  async function expectAllHave(key: string): Promise<void> {
    for (const endpoint of endpoints()) expect(await askAt(endpoint, readKeys), LOST).toContain(key);
  }

  test("refuses a wiped master with no other one running, and rejoin brings it back", async () => {
    await found(3);
    await at.done("down", ...D);
    wipe("d/m2");
    const refused = await up();
    expect([refused.code, refused.stderr]).toEqual([1, expect.stringContaining("TE0119 m2 has run before")]);
    expect(await lan.refusal(lan.run(2, ["master", "--name", "m2", ...D]))).toContain("TE0119");
    expect(await lan.refusal(lan.run(2, ["etcd", "--data-dir", "d/m2"]))).toMatch(/TE0119[\s\S]*trimast rejoin m2/);
    await expect(open({ dataDir: at.path("d/m2") })).rejects.toThrow("has run before");
    expect(existsSync(at.path("d/m2/wal"))).toBe(false);
    expect((await at.run(["status", ...D])).stdout).toContain("m2 is down, and its data is gone   fix: trimast rejoin --data-dir d m2");

    await at.done(...advised(refused.stderr, "rejoin"));
    await expectAllHave("kept");
    await at.done("down", ...D);
    expect(await up()).toMatchObject({ code: 0 });
    await at.done("kill", "m1", ...D);
    await put(2, "m2 votes");
    expect((await at.run(["rejoin", "m3", ...D])).stderr).toContain("m3 is running");
    expect(await at.done("reset", "--yes", ...D)).toContain("deleted d");
  });

  test("goes on from its last master: rejoin asks for the force, which the others do not undo", async () => {
    await found(3);
    await expectAllHave("kept");
    await at.done("down", ...D);
    wipe("d/m2", "d/m3/wal", "d/m3/backend");
    expect((await at.run(["status", ...D])).stdout).toMatch(
      /m2 is down, and its data is gone .* m1 .*--force-new-cluster; then trimast rejoin/,
    );
    expect((await at.run(["start", "--all", ...D])).stderr).toContain("TE0119");
    // On a busy machine the last master may not answer within a second, which is another error.
    let seconds = 0.5;
    const stderr = await until("the last master answers", async () => {
      seconds *= 2;
      const { stderr } = await at.run(["rejoin", "m2", "--timeout", `${seconds}s`, ...D]);
      expect(stderr).not.toContain("TE0403");
      return stderr;
    });
    expect(stderr).toMatch(/TE0401[\s\S]*trimast master --name NAME --data-dir d --force-new-cluster/);
    await at.done("down", ...D);
    lan.run(1, ["master", "--name", "m1", ...D, FORCE]);
    await put(1, "alone");
    await lan.kill(1);
    expect(await up()).toMatchObject({ code: 0 });
    expect(await at.done("status", ...D)).not.toContain("deleted");
    for (const name of ["m2", "m3"]) await at.done("rejoin", name, ...D);
    await expectAllHave("alone");
  });

  test("with one master names the restore, which works, and how to begin empty", async () => {
    await found(1);
    await at.done("snapshot", "save", "b.db", ...D);
    await at.done("down", ...D);
    wipe("d/m1");
    expect((await up()).stderr).toMatch(/TE0119[\s\S]*trimast snapshot restore FILE --data-dir d/);
    expect(await at.done("snapshot", "restore", "b.db", ...D)).not.toContain("raised");
    expect(await up()).toMatchObject({ code: 0 });
    await expectAllHave("kept");
    await at.done("down", ...D);
    wipe("d/m1");
    expect((await up()).stderr).toContain(`for a new, empty cluster delete ${at.path("d/started")}`);
    wipe("d/started");
    expect(await up()).toMatchObject({ code: 0 });
  });

  test("refuses a master from before a restore, also from an earlier restore of the same backup", async () => {
    await found(3);
    await at.done("snapshot", "save", "b.db", ...D);
    const ids = new Set<string | undefined>();
    for (const round of ["first", "second"]) {
      await at.done("down", ...D);
      for (const name of ["m1", "m2", "m3"]) renameSync(at.path("d", name), at.path(`${round}-${name}`));
      ids.add(/cluster (\w+)/.exec(await at.done("snapshot", "restore", "b.db", ...D))?.[1]);
    }
    expect(ids.size).toBe(2);
    wipe("d/m3");
    renameSync(at.path("second-m3"), at.path("d/m3"));
    const { stderr } = await up();
    expect(stderr).toMatch(/TE0120 .*m3 holds data of cluster \w+, from before a restore/);
    expect(await at.done(...advised(stderr, "rejoin"))).toContain("kept in d/m3/before-rejoin-1");
    expect(readdirSync(at.path("d/m3/before-rejoin-1"))).toEqual(expect.arrayContaining(["backend", "wal"]));
    await expectAllHave("kept");
  });
});

describe("masters with directories of their own", () => {
  test("rejoin removes no running one; a wiped one is refused by its machine's record, and by its peers if the disk is new", async () => {
    await startThree();
    const rejoin = (config: string) => at.run(["rejoin", "m2", "--config", config, "--data-dir", "h1"]);
    expect((await rejoin("three.yaml")).stderr).toContain("m2 is running");
    at.write("moved.yaml", at.read("three.yaml").replace(lan.peer(2), lan.peer(4)));
    expect((await rejoin("moved.yaml")).stderr).toContain(`the cluster already has a member named m2 at http://${lan.peer(2)}`);
    expect(await lan.keys(2), LOST).toEqual(["kept"]);

    await lan.kill(2);
    wipe("h2/m2");
    expect(await lan.refusal(lan.start(2, "three.yaml"))).toContain("TE0119 m2 has run before");
    expect(await lan.refusal(lan.start(2, "three.yaml", ...EXISTING))).toContain("TE0119 m2 has run before");
    wipe("h2");
    expect(await lan.refusal(lan.start(2, "three.yaml", ...EXISTING))).toContain("has already been bootstrapped");
    const refusal = await lan.refusal(lan.start(2, "three.yaml"));
    expect(refusal).toContain("has already been bootstrapped");
    await at.done(...advised(refusal, "rejoin"));
    lan.start(2, "three.yaml");
    await lan.allStarted(2);
    await lan.kill(1);
    expect(await lan.keys(2), LOST).toEqual(["kept"]);
  });

  if (IS_LONG_RUN)
    test("a first start that is killed founds when it is repeated", async () => {
      for (const written of ["m1/LOCK", "m1/wal", "m1/backend", "started"]) {
        const { child } = lan.start(1, "one.yaml");
        await until(`${written} exists`, () => existsSync(at.path("h1", written)) || child.exitCode !== null, { everyMs: 1 });
        await lan.kill(1);
        lan.start(1, "one.yaml");
        await lan.put(1, written);
        expect(await lan.keys(1), LOST).toEqual([written]);
        await lan.kill(1);
        wipe("h1");
      }
    });

  if (IS_LONG_RUN)
    test("new ones do not found a second cluster, and join by the command that is named", async () => {
      lan.start(1, "one.yaml");
      await lan.put(1, "kept");
      const refusals = await Promise.all([2, 3].map((n) => lan.refusal(lan.start(n, "three.yaml"))));
      for (const [i, refusal] of refusals.entries()) {
        expect(refusal).toMatch(/TE0120 m1 at.*stop all old members first/);
        expect(readdirSync(at.path(`h${i + 2}/m${i + 2}`))).toEqual(["LOCK"]);
        // For m2, `rejoin` runs twice. The second run finds the member already added.
        for (let time = 0; time < 2 - i; time++) await at.done(...advised(refusal, "rejoin"), "--timeout", "3s");
        // A learner that has not started does not affect the quorum.
        await lan.put(1, "kept");
        lan.start(i + 2, "three.yaml");
        expect(await lan.keys(i + 2), LOST).toEqual(["kept"]);
      }
      const { members } = await lan.ask(1, (api, context) => api.memberList(context, { linearizable: true }));
      expect(members.map((m) => m.isLearner)).toEqual([false, false, false]);
    });

  if (IS_LONG_RUN)
    test("two that founded one while the first was away say which directory is in the way", async () => {
      const second = [2, 3].map((n) => lan.start(n, "three.yaml"));
      await lan.put(2, "second");
      lan.start(1, "one.yaml");
      await lan.put(1, "kept");
      await until("m2 reports it", () =>
        /another cluster.*h2\/m2 contains a separately bootstrapped cluster.*trimast rejoin m2/.test(second[0]?.output() ?? ""),
      );
      await lan.kill(2, 3);
      // Only one learner is allowed at a time, so the second `rejoin` finds that slot taken.
      const rejoin = (n: number) => ["rejoin", `m${n}`, "--config", "three.yaml", "--data-dir", `h${n}`];
      await at.done(...rejoin(2));
      expect((await at.run(rejoin(3))).stderr).toMatch(/would lose the quorum: start the learner [0-9a-f]+/);
      await lan.put(1, "kept");
      for (const n of [2, 3]) {
        if (n === 3) await at.done(...rejoin(n));
        lan.start(n, "three.yaml");
        expect(await lan.keys(n), LOST).toEqual(["kept"]);
      }
    });

  if (IS_LONG_RUN)
    test("one that missed a restore is refused, at its start or when the others come", async () => {
      await startThree();
      const before = (await lan.put(1, "/registry/pods/default/a")).header;
      await at.done("snapshot", "save", "b.db", "--data-dir", "h1");
      await lan.close();
      wipe("h1/m1", "h2");
      const restore = (n: number, dataDir: string, ...flags: readonly string[]) =>
        at.done("snapshot", "restore", "b.db", "--config", "three.yaml", "--name", `m${n}`, "--data-dir", dataDir, ...flags);
      for (const n of [1, 2]) expect(await restore(n, `h${n}`)).toContain("revision raised by 1000000000");
      expect(await restore(1, "plain", "--bump-revision", "0")).toContain(`at revision ${before.revision}:`);
      const early = lan.start(3, "three.yaml");
      await lan.ask(3, (api, context) => api.status(context));
      for (const n of [1, 2]) lan.start(n, "three.yaml");
      const after = (await lan.put(1, "new")).header;
      expect([after.memberId, after.revision]).toEqual([before.memberId, before.revision + 1_000_000_001]);
      expect(after.clusterId).not.toBe(before.clusterId);
      expect(await lan.refusal(early)).toMatch(/from before a restore.*trimast rejoin m3/);
      const refusal = await lan.refusal(lan.start(3, "three.yaml"));
      expect(refusal).toContain("TE0120 this master's data is from before a restore");
      await at.done(...advised(refusal, "rejoin"));
      lan.start(3, "three.yaml");
      expect(await lan.keys(3), LOST).toContain("new");
    });

  test("a restored directory starts with `trimast etcd`, and not with another configuration or beside new founders", async () => {
    lan.start(1, "one.yaml");
    await lan.put(1, "kept");
    await at.done("snapshot", "save", "b.db", "--data-dir", "h1");
    await lan.close();
    await at.done("snapshot", "restore", "b.db", "--config", "one.yaml", "--name", "m1", "--data-dir", "r");
    const master = (name: string) => lan.run(1, ["master", "--name", name, "--config", "three.yaml", "--data-dir", "r"]);
    expect(await lan.refusal(master("m1"))).toContain("TE0105");
    expect(await lan.refusal(master("m2"))).toContain("TE0120");
    lan.run(1, etcdFlags(1, "r/m1"));
    expect(await lan.keys(1), LOST).toEqual(["kept"]);
  });
});

const etcdFlags = (n: number, dataDir: string): readonly string[] => [
  "etcd",
  ...memberFlags({ name: `m${n}`, dataDir, endpoint: `http://${lan.client(n)}`, peerUrl: `http://${lan.peer(n)}` }),
];

test("status counts the masters that run on this machine with other data directories, and shows each log's last term", async () => {
  await startThree();
  const status = async () => JSON.parse((await at.run(["status", "--data-dir", "h1", "-o", "json"])).stdout);
  await until("m1 is connected to both", async () => (await status()).quorum.up === 3);
  const { members } = await status();
  expect(members).toMatchObject([{ state: "running", lastTerm: expect.any(Number) }, { state: "connected" }, { state: "connected" }]);
  for (const verb of ["start", "restart", "kill"])
    expect((await at.run([verb, "m2", "--data-dir", "h1"])).stderr).toContain("TE0203 m2 runs on another machine, or with another data");
  // A master that has its data in this directory can only be running if it has a process here.
  cpSync(at.path("h2/m2/wal"), at.path("h1/m2/wal"), { recursive: true });
  expect((await status()).members[1].state).toBe("down");
  wipe("h1/m2");
  await lan.kill(3);
  await until("m3 is missed", async () => (await status()).quorum.up === 2);
});

describe(FORCE, () => {
  test("is refused while a majority answers, and acts once; that of `trimast etcd` asks the stored members", async () => {
    await startThree();
    await lan.stop(1);
    cpSync(at.path("h1/m1"), at.path("e1"), { recursive: true });
    expect(await lan.refusal(lan.run(1, [...etcdFlags(1, "e1"), FORCE]))).toContain("TE0121");
    expect(await lan.refusal(lan.start(1, "three.yaml", FORCE))).toContain("TE0121");
    await lan.kill(3);
    expect(await lan.refusal(lan.start(1, "three.yaml", FORCE))).toContain("a majority can be reached (m2)");
    await lan.kill(2);
    for (const key of ["once", "again"]) {
      lan.run(1, [...etcdFlags(1, "e1"), FORCE]);
      await lan.put(1, key);
      await lan.kill(1);
    }
    lan.start(1, "three.yaml", FORCE);
    await lan.put(1, "alone");
    expect(await lan.refusal(lan.start(2, "three.yaml"))).toContain("TE0120 m1 went on without m2");
    for (const n of [2, 3]) {
      await at.done("rejoin", `m${n}`, "--config", "three.yaml", "--data-dir", `h${n}`);
      lan.start(n, "three.yaml");
      await lan.allStarted(n);
    }
    // As after a power cut, no peer is running that could make m1 refuse the flag that was left in its unit.
    await lan.close();
    const forgotten = lan.start(1, "three.yaml", FORCE);
    await until("the flag does not act again", () => forgotten.output().includes("has already taken effect"));
    await lan.kill(1);
    for (const n of [1, 2, 3]) lan.start(n, "three.yaml");
    expect((await lan.ask(1, (api, context) => api.memberList(context, { linearizable: true }))).members).toHaveLength(3);
    expect(existsSync(at.path("h1/m1/forced"))).toBe(false);
  });

  if (IS_LONG_RUN)
    test("stops running masters that had lost their quorum, also for later starts, until an operator overrules that on one", async () => {
      await startThree();
      await lan.kill(1);
      await lan.put(2, "majority");
      const others = [2, 3].map((n) => lan.service(n));
      for (const { child } of others) child.kill("SIGSTOP");
      const forced = lan.start(1, "three.yaml", FORCE);
      await lan.put(1, "alone");
      expect(forced.output()).toMatch(/writes that reached m\d, m\d and are missing on m1 are lost/);
      for (const { child } of others) child.kill("SIGCONT");
      for (const other of others) expect(await lan.refusal(other)).toContain("m1 went on without");
      await lan.close();
      const refusal = await lan.refusal(lan.start(2, "three.yaml"));
      writeFileSync(at.path("h2/m2", /touch .*(overruled-\w+)/.exec(refusal)?.[1] ?? ""), "");
      const sides = [1, 2].map((n) => lan.start(n, "three.yaml"));
      for (const { output } of sides) await until("it reports the split", () => output().includes("the cluster may be split"));
      lan.start(3, "three.yaml");
      await lan.put(2, "goes on");
      expect(await lan.keys(3), LOST).toEqual(["goes on", "kept", "majority"]);
    });

  if (IS_LONG_RUN)
    test("is not refused if all answer and none can be elected", async () => {
      await startThree();
      await lan.close();
      for (const wal of ["h2/m2/wal", "h3/m3/wal"])
        for (const name of readdirSync(at.path(wal)).filter((one) => one.endsWith(".wal"))) truncateSync(at.path(wal, name), 10);
      const all = [1, 2, 3].map((n) => lan.start(n, "three.yaml"));
      await until("none can be elected", () => all[0]?.output().includes("all members answer, but"));
      await lan.stop(1);
      lan.start(1, "three.yaml", FORCE);
      expect(await lan.keys(1), LOST).toEqual(["kept"]);
      for (const other of all.slice(1)) expect(await lan.refusal(other)).toContain("m1 went on without");
    });
});
