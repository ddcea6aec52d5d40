// Follows the lifecycle of one `init`/`join` cluster, in network namespaces and without pods. Each test depends on the previous one.

import { once } from "node:events";
import { existsSync, mkdirSync, readFileSync, rmSync, utimesSync, watch, writeFileSync } from "node:fs";
import { join } from "node:path";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { readMachineFile } from "../../src/cluster/directory/index.ts";
import { VERSION } from "../../src/cluster/settings/version.ts";
import { has } from "../kit/etcd.ts";
import { Fleet, joinLines } from "../kit/fleet.ts";
import { KILLER } from "../kit/killer.ts";
import { IS_LONG_RUN } from "../kit/long.ts";
import { missingForMachines } from "../kit/machines.ts";
import { missingUnless } from "../kit/missing.ts";
import { lacks } from "../kit/needs.ts";
import { until } from "../kit/until.ts";
import { violation } from "../kit/violation.ts";

const FRONT = "10.78.0.100";
const LOST = violation("the keys differ from the acknowledged writes");

describe.skipIf(lacks(missingForMachines() ?? missingUnless(has("perl", ["-v"]), "perl")))("machines of init and join", () => {
  let fleet: Fleet;
  let lines: readonly (readonly string[])[] = [];
  const put = (on: string, key: string) => until(`${on} takes ${key}`, () => fleet.trimast(on, "kv", "put", key, "1"));
  const keysOn = async (on: string) =>
    (await until(`${on} is read`, () => fleet.trimast(on, "kv", "get", "k/", "--prefix", "--keys-only"))).split("\n").filter(Boolean);
  /** The last master of the cluster that d replaces. */
  let old = "";
  const hasFront = async (on: string) => (await fleet.run(on, ["ip", "address"])).includes(`${FRONT}/`);
  const line = (at: number): readonly string[] => lines[at] ?? [];
  const refusedJoin = (name: string, args: readonly string[], as = name) => fleet.refusal(name, ...args, ...fleet.setupFlags(as));

  beforeAll(() => {
    fleet = new Fleet({ a: "10.78.0.1", b: "10.78.0.2", c: "10.78.0.3", d: "10.78.0.4" });
  });
  afterAll(() => fleet.close());

  test("a service founds nothing; init does, once, and prints a line for each of the next two machines", async () => {
    expect(await fleet.refusal("a", "serve")).toMatch(/TE1001[\s\S]*trimast init/);
    const config = join(fleet.directory, "settings.yaml");
    const policy = join(fleet.directory, "audit.yaml");
    writeFileSync(
      policy,
      "apiVersion: audit.k8s.io/v1\nkind: Policy\nrules: [{ level: RequestResponse, nonResourceURLs: ['/trimast/*'] }]\n",
    );
    const settings = (path: string) => `apiVersion: trimast.dev/v1alpha1\nkind: Cluster\nspec: { eventTtl: 2h, auditPolicy: ${path} }\n`;
    writeFileSync(config, settings("audit.yaml"));
    expect(await fleet.refusal("a", "init", "--config", config, ...fleet.setupFlags("a"))).toContain("has relative paths");
    writeFileSync(config, settings(policy));
    lines = await fleet.init("a", "--config", config, "--front", FRONT);
    expect(lines.map(([, address]) => address)).toEqual(["10.78.0.1", "10.78.0.1"]);
    await put("a", "k/1");
    expect(await fleet.trimast("a", "init", "--no-service")).toContain("is a master already");
    expect(await fleet.refusal("a", "init", "--name", "other")).toContain("a different --name");
    expect(await fleet.refusal("a", "reset", "--yes")).toContain("belongs to the service");
    expect(await keysOn("a"), LOST).toEqual(["k/1"]);
  });

  test("a token is refused with another CA, without its proof, and for a name that runs", async () => {
    const [bearer, pin, proof] = (line(0)[2] ?? "").split(":");
    const withToken = (...parts: readonly unknown[]) => ["join", "10.78.0.1", parts.join(":")];
    expect(await refusedJoin("b", withToken(bearer, "0".repeat(64), proof))).toContain("is not the server of this token");
    expect(await refusedJoin("b", withToken(bearer, pin, "0".repeat(32)))).toContain("is not valid for masters");
    expect(await refusedJoin("b", line(0), "a")).toContain("a master named a is running");
    expect(existsSync(join(fleet.dataDir("b"), "pki"))).toBe(false);
  });

  test("an interrupted join is repeated by that machine alone, and the second machine has no vote but serves the API", async () => {
    // The port is found taken only after the cluster has admitted the machine.
    const holder = fleet.spawn("b", [process.execPath, "-e", "net.createServer().listen(2380, () => console.log('up'))"]);
    await new Promise((resolve) => holder.stdout?.once("data", resolve));
    expect(await refusedJoin("b", line(0)).finally(() => holder.kill())).toContain("TE0107");
    expect(await refusedJoin("d", line(0))).toContain("was used by b");
    await fleet.run("b", fleet.command("join", "10.78.0.1", "--token-file", "-", ...fleet.setupFlags("b")), `${line(0)[2]}\n`);
    fleet.powerOn("b");
    await fleet.expectMembers("b", 1, 1);
    expect(await refusedJoin("d", line(0))).toContain("has expired, was used or was removed");
    expect(readFileSync(join(fleet.dataDir("b"), "cluster.json"), "utf8")).toContain('"eventTtlMs": 7200000');
    const audit = readFileSync(join(fleet.dataDir("a"), "a/audit.log"), "utf8");
    expect(audit).toContain("/trimast/v1/join");
    expect(audit).not.toMatch(/PRIVATE KEY|proof/);
    await until("b serves a write", () => fleet.run("b", ["kubectl", "create", "configmap", "through-b"]));
    await fleet.powerOff("b");
    await put("a", "k/2");
    fleet.powerOn("b");
  });

  test("the third machine makes all three vote, however often its join is killed; tokens are listed and ended", async () => {
    // Each attempt is killed after twice as many changes of the data directory as the one before.
    mkdirSync(fleet.dataDir("c"));
    let [attempts, code] = [0, null as number | null];
    while (code === null) {
      const child = fleet.spawn("c", fleet.command(...line(1), ...fleet.setupFlags("c")));
      let changes = 2 ** attempts++;
      const watcher = watch(fleet.dataDir("c"), { recursive: true }, () => --changes === 0 && child.kill("SIGKILL")).on("error", () => {});
      [code] = await once(child, "exit").finally(() => watcher.close());
    }
    expect([code, attempts > 2]).toEqual([0, true]);
    fleet.powerOn("c");
    expect(await fleet.expectMembers("c", 3)).toMatchObject({
      certificatesExpire: expect.any(String),
      members: Array(3).fill({ release: VERSION }),
    });
    const forWorkers = await fleet.invite("c", "--worker");
    const [id = ""] = (forWorkers[2] ?? "").split(".");
    expect(JSON.parse(await fleet.trimast("b", "token", "ls", "-o", "json"))).toMatchObject([{ id, role: "worker", usedBy: null }]);
    expect(await refusedJoin("d", forWorkers.slice(0, 3))).toContain("this token is for workers");
    await fleet.trimast("a", "token", "rm", id);
    expect(await fleet.trimast("a", "token", "ls")).toContain("no tokens");
  });

  test("a master that boots in the past keeps its certificates and waits; clocks that differ are named", async () => {
    const statusOn = async (name: string) => (await fleet.exec(name, fleet.command("status"))).text;
    const certificate = () => readFileSync(join(fleet.dataDir("c"), "pki/apiserver.crt"), "utf8");
    const before = certificate();
    await fleet.stop("c");
    fleet.shiftClock("c", -400 * 86_400_000);
    fleet.powerOn("c");
    await until("c waits", () => fleet.log("c").includes("waiting for the clock"));
    expect(await statusOn("c")).toContain("the clock of this machine is behind its certificates");
    fleet.shiftClock("c", -600_000);
    await until("a logs the drift", () => fleet.log("a").includes("prober found high clock drift"));
    await until("status names it", async () => /the clock of \w is \d+ s (behind|ahead)/.test(await statusOn("a")));
    // A master watches its clock only once it has started completely, so the clock jumps until then.
    let jumps = 0;
    await until("c notices a jump", () => {
      fleet.shiftClock("c", jumps++ % 2 === 0 ? 0 : -600_000);
      return until("c notices this jump", () => fleet.log("c").includes("the clock has jumped"), 10_000);
    });
    fleet.shiftClock("c", 0);
    await fleet.expectMembers("c", 3);
    expect(certificate()).toBe(before);
  });

  test("a master whose data is gone stays down, and joins again under its name", async () => {
    await fleet.stop("a", "SIGKILL");
    rmSync(join(fleet.dataDir("a"), "a"), { recursive: true });
    fleet.powerOn("a");
    await until("a stays down", () => fleet.staysDown("a"));
    expect(fleet.log("a")).toMatch(/TE0119[\s\S]*trimast token create/);
    expect(await fleet.join("a", await fleet.invite("b"))).toContain("has replaced the unresponsive master");
    await fleet.expectMembers("a", 3);
  });

  test("a master whose address changes tells the others", async () => {
    fleet.changeAddress("b", "10.78.0.22");
    await until("a knows it", async () => (await fleet.status("a")).members.some((m) => m.peerUrl === "https://10.78.0.22:2380"));
    await fleet.expectMembers("a", 3);
  });

  test("when all addresses change, and two are exchanged, one master's address brings the cluster back", async () => {
    const moved = { a: "10.78.0.11", b: "10.78.0.3", c: "10.78.0.22" };
    await Promise.all(Object.keys(moved).map((name) => fleet.powerOff(name)));
    for (const [name, address] of Object.entries(moved)) fleet.changeAddress(name, address);
    for (const name of Object.keys(moved)) fleet.powerOn(name);
    expect(await fleet.refusal("d", "join", moved.a)).toContain("the token is missing");
    expect(await until("a runs", () => fleet.trimast("a", "join", moved.a))).toContain("on the other machines");
    for (const name of ["b", "c"]) expect(await fleet.trimast(name, "join", moved.a)).toContain("is connected to a");
    const urls = Object.values(moved).map((address) => `https://${address}:2380`);
    await until("all are listed", async () => (await fleet.status("a")).members.map((m) => m.peerUrl).join() === urls.join());
    await fleet.expectMembers("c", 3);
    expect(await keysOn("b"), LOST).toEqual(["k/1", "k/2"]);
  });

  test("while one master is missing, no other is taken out", async () => {
    await fleet.stop("a");
    expect(await fleet.refusal("c", "remove", "b")).toContain("without b there would be no quorum");
    expect(await fleet.refusal("c", "uninstall", "--yes")).toContain("would have no quorum without c");
    expect(await fleet.refusal("c", "recover", "--yes")).toContain("a majority of the masters is responding");
  });

  test("the last survivor recovers with all writes, and an old majority that returns is refused", async () => {
    await put("c", "k/3");
    // The recovery restores this Node as Ready, at an address that its machine no longer has.
    const ready = { conditions: [{ type: "Ready", status: "True" }], addresses: [{ type: "InternalIP", address: "10.78.0.1" }] };
    const lease = { apiVersion: "coordination.k8s.io/v1", kind: "Lease", metadata: { name: "a", namespace: "kube-node-lease" } };
    const items = [{ apiVersion: "v1", kind: "Node", metadata: { name: "a" }, status: ready }, lease];
    await fleet.run("c", ["kubectl", "create", "--validate=false", "-f", "-"], JSON.stringify({ apiVersion: "v1", kind: "List", items }));
    await fleet.stop("b", "SIGKILL");
    const status = await until("status names whom c waits for", async () => {
      const { text } = await fleet.exec("c", fleet.command("status"));
      return text.includes("waiting for a, b   fix: start a, b") && text;
    });
    expect(status).not.toContain("trimast remove");
    await until("status names recover", async () =>
      (await fleet.exec("c", fleet.command("status"))).text.includes("gone for good: trimast recover"),
    );
    expect(await fleet.refusal("c", "recover")).toMatch(/are lost[\s\S]*TE0205/);
    const recovered = await fleet.trimast("c", "recover", "--yes");
    const { committedRevision } = JSON.parse(readFileSync(`${/saved a snapshot of c's data: (\S+)/.exec(recovered)?.[1]}.cluster`, "utf8"));
    expect(committedRevision).toBeGreaterThan(1);
    expect(recovered).toContain(`with all writes up to revision ${committedRevision}`);
    lines = joinLines(recovered);
    fleet.powerOn("c");
    expect(await keysOn("c"), LOST).toEqual(["k/1", "k/2", "k/3"]);
    for (const name of ["a", "b"]) fleet.powerOn(name);
    await until("a and b stay down", () => fleet.staysDown("a") && fleet.staysDown("b"));
    expect(fleet.log("a")).toContain("the cluster was recovered without a");
    expect(await fleet.join("a", line(0))).toContain("its earlier data is kept in");
    await fleet.join("b", line(1));
    await fleet.expectMembers("c", 3);
  });

  test("removing one of three leaves one voter, which can be removed too; uninstall names the data first", async () => {
    await fleet.trimast("c", "remove", "a");
    const { quorum } = await fleet.expectMembers("c", 1, 1);
    await until("a stays down", () => fleet.staysDown("a"));
    expect(await fleet.refusal("a", "uninstall")).toMatch(/copy of the store[\s\S]*keys[\s\S]*TE0205/);
    await fleet.trimast("a", "uninstall", "--yes");
    expect(existsSync(fleet.dataDir("a"))).toBe(false);
    const [voter = "", last = ""] = quorum.leader === "b" ? ["b", "c"] : ["c", "b"];
    await fleet.trimast(voter, "remove", voter);
    await fleet.expectMembers(last, 1);
    expect(await fleet.refusal(last, "remove", last)).toContain("the only master");
    await fleet.trimast(last, "snapshot", "save", "last.db");
    await put(last, "k/4");
    old = last;
  });

  test("a new machine goes on from a backup, once the old cluster is silent", async () => {
    rmSync(fleet.dataDir("d"), { recursive: true, force: true });
    const recover = ["recover", "--from", "last.db", "--yes", ...fleet.setupFlags("d")];
    expect(await fleet.refusal("d", ...recover)).toContain("a majority of the masters is responding");
    for (const name of ["b", "c"]) await fleet.stop(name, "SIGKILL");
    expect(await fleet.trimast("d", ...recover)).toMatch(/all writes after revision \d+ are lost/);
    fleet.powerOn("d");
    expect(await keysOn("d"), LOST).toEqual(["k/1", "k/2", "k/3"]);
  });

  if (IS_LONG_RUN)
    test("a second recovery goes above the first one's revisions, and still stops an old master that knows neither", async () => {
      const revision = async () => Number(/"revision": ?"?(\d+)/.exec(await fleet.trimast("d", "kv", "put", "r", "1", "-o", "json"))?.[1]);
      const before = await revision();
      await fleet.stop("d");
      expect(await fleet.refusal("d", "recover", "--bump-revision", "0")).toContain("TE0002");
      const recover = ["recover", "--from", "last.db", "--yes", "--bump-revision", "5000"];
      writeFileSync(join(fleet.directory, "killer.mjs"), KILLER);
      const recoverUntilKilled = async (call: string) => {
        const { text } = await fleet.exec("d", [
          "env",
          "NODE_OPTIONS=--import=./killer.mjs",
          `KILL_AT=${call}`,
          ...fleet.command(...recover),
        ]);
        expect(readMachineFile(fleet.dataDir("d"))?.phase.kind).toBe("recovering");
        return text;
      };
      // The first run dies before it has backed up the master's own data, so the second must do that. The second dies while it moves that
      // data aside, so the third must not read it.
      const backsUpOwnData = /saved a snapshot of d's data|data of d cannot be saved/;
      expect(await recoverUntilKilled("rmSync .*/recovering/LOCK")).not.toMatch(backsUpOwnData);
      expect(await recoverUntilKilled("renameSync .*/before-rejoin-.*/wal")).toContain("saved a snapshot of d's data");
      const text = await fleet.trimast("d", ...recover);
      expect(text).not.toMatch(backsUpOwnData);
      expect(text).toMatch(/may have seen higher revisions elsewhere[\s\S]*cannot be stopped/);
      fleet.powerOn("d");
      expect(await until("d takes a write", revision), violation("a revision is used twice")).toBeGreaterThan(before + 5000);
      fleet.powerOn(old);
      await until("the old master stays down", () => fleet.staysDown(old));
      expect(fleet.log(old)).toContain(`TE0120 the cluster was recovered without ${old}, and now runs on d`);
      await until("only d has the front", async () => (await hasFront("d")) && !(await hasFront(old)));
    });

  if (IS_LONG_RUN)
    test("a drill stops nothing, also after an outage, and leaves the front alone until the old master is removed", async () => {
      const status = async (on: string) => (await fleet.exec(on, fleet.command("status"))).text;
      const route = (verb: string) => fleet.run("a", ["ip", "route", verb, "unreachable", "10.78.0.4"]);
      await fleet.trimast("d", "snapshot", "save", "drill.db");
      await route("add");
      expect(await fleet.trimast("a", "recover", "--from", "drill.db", "--yes", ...fleet.setupFlags("a"))).toContain(
        `d (10.78.0.4), ${old} (`,
      );
      await route("del");
      fleet.powerOn("a");
      await until("the drill reports d", async () => (await status("a")).includes("trimast remove 10.78.0.4"));
      await fleet.stop("d", "SIGKILL");
      fleet.powerOn("d");
      await until("d reports the drill", async () => (await status("d")).includes("a second cluster, recovered from this one, runs at a"));
      await put("d", "k/5");
      await until("d has the front", () => hasFront("d"));
      expect(fleet.log("a", Number.POSITIVE_INFINITY).split("the cluster may be split").at(-1)).not.toContain("front address added");
      expect(await hasFront("a")).toBe(false);
      await fleet.stop("d");
      expect(await fleet.trimast("a", "remove", "d")).toContain("no longer be notified");
      await until("a has the front", () => hasFront("a"));
    });

  if (IS_LONG_RUN)
    test("at another site, a copied backup has its true time, and the cluster gets another front or none", async () => {
      fleet.lan.add("e", "10.79.0.1");
      fleet.addresses.set("e", "10.79.0.1");
      const recover = ["recover", "--from", "drill.db", ...fleet.setupFlags("e")];
      expect(await fleet.refusal("e", ...recover)).toMatch(/TE0130[\s\S]*--front IP/);
      const file = join(fleet.directory, "drill.db.cluster");
      const { savedAt, ...older } = JSON.parse(readFileSync(file, "utf8")) as { savedAt: string };
      utimesSync(join(fleet.directory, "drill.db"), 0, 0);
      expect(await fleet.refusal("e", ...recover, "--no-front")).toContain(`saved at ${savedAt}`);
      writeFileSync(file, JSON.stringify(older));
      expect(await fleet.trimast("e", ...recover, "--front", "10.79.0.100", "--yes")).toContain("saved at an unknown time");
      fleet.powerOn("e");
      await until("e has the new front", async () => (await fleet.run("e", ["ip", "address"])).includes("10.79.0.100/"));
      expect(await until("e serves the API", () => fleet.trimast("e", "kubeconfig", "--for", "alice", "--role", "view"))).toContain(
        "https://10.79.0.100:6443",
      );
    });
});
