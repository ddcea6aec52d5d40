import { deepStrictEqual } from "node:assert";
import { existsSync } from "node:fs";
import { join, resolve } from "node:path";
import { TestCa } from "../../kit/certificates.ts";
import { has } from "../../kit/etcd.ts";
import { until } from "../../kit/until.ts";
import { violation } from "../../kit/violation.ts";
import { TRIMAST } from "../accidents/run.ts";
import { type Machine, Site } from "../accidents/site.ts";
import { listMembers } from "./members.ts";
import { type Cluster, SETUPS } from "./setups.ts";
import { STEPS, type Tools } from "./steps.ts";

type Step = keyof typeof STEPS;
const ALL_STEPS: readonly Step[] = ["found", "unmount", "restart", "update", "replace", "restore", "move", "unmount", "restart", "replace"];

/** Without a folder, the programs come from the PATH. */
export function findTools(folder = ""): Tools {
  const from = folder && resolve(folder);
  const [etcd, etcdctl, etcdutl] = [join(from, "etcd"), join(from, "etcdctl"), join(from, "etcdutl")];
  return { etcd, etcdctl, etcdutl: has(etcdutl, ["version"]) ? etcdutl : etcdctl };
}

const LEASE = 7;
const USER = "reader";

async function createLeaseAndUser(machine: Machine): Promise<void> {
  // A request that timed out may have been applied.
  const create = (path: string, body: object) => until(path, () => machine.call(path, body).catch((error) => /already exists/.test(error)));
  await create("lease/grant", { ID: LEASE, TTL: 3_600 });
  await create("auth/user/add", { name: USER, options: { no_password: true } });
}

/** Writes one key for the last step. Each member must then list all machines, and have the key of each step at its revision. */
async function checkCluster({ machines }: Cluster, done: readonly Step[]): Promise<void> {
  if (done.length === 1) await createLeaseAndUser(machines[0]);
  const key = btoa(`step ${done.length}`);
  // The comparison makes the write safe to repeat.
  const putOnce = {
    compare: [{ key, target: "VERSION", version: 0 }],
    success: [{ request_put: { key, lease: LEASE, value: btoa(done.at(-1) ?? "") } }],
  };
  await until("a write is acknowledged", () => machines[0].call("kv/txn", putOnce));
  const expectedKeys = done.map((step, at) => `step ${at + 1}=${step}@${at + 2}`);
  const expectedMembers = machines.map(({ name, peerUrl, clientUrl }) => `${name} ${peerUrl} ${clientUrl} voter`);
  for (const machine of machines) {
    const { kvs = [] } = await until(`${machine.name} serves`, () => machine.call("kv/range", { key: btoa("\0"), range_end: btoa("\0") }));
    const keys = kvs.map((kv: Record<"key" | "value" | "mod_revision", string>) => `${atob(kv.key)}=${atob(kv.value)}@${kv.mod_revision}`);
    deepStrictEqual(keys.toSorted(), expectedKeys.toSorted(), violation(`${machine.name} has ${keys}, instead of ${expectedKeys}`));
    const lease = await until(`${machine.name} answers for leases`, () => machine.call("lease/timetolive", { ID: LEASE, keys: true }));
    deepStrictEqual(lease.keys?.length, done.length, violation(`the lease has the keys ${lease.keys}`));
    const { users } = await until(`${machine.name} lists users`, () => machine.call("auth/user/list"));
    deepStrictEqual(users, [USER], violation(`${machine.name} has the users ${users}`));
    await until(`${machine.name} lists all members`, async () => {
      const members = (await listMembers(machine)).map(
        (m) => `${m.name} ${m.peerURLs} ${m.clientURLs} ${m.isLearner ? "learner" : "voter"}`,
      );
      deepStrictEqual(members.toSorted(), expectedMembers);
      return true;
    });
  }
}

interface PlayOptions {
  readonly from: "etcd" | "Trimast";
  readonly tools: Tools;
  readonly steps?: readonly Step[];
}

/** Returns what went wrong, or undefined if all steps passed. */
export async function playSetup(name: string, { from, tools, steps = ALL_STEPS }: PlayOptions): Promise<string | undefined> {
  const setup = SETUPS[name];
  if (setup === undefined) throw new Error(`no setup ${name}; there are: ${Object.keys(SETUPS).join(", ")}`);
  const [program, otherProgram] = from === "etcd" ? [[tools.etcd], TRIMAST] : [TRIMAST, [tools.etcd]];
  const site = await Site.create(program);
  const [first, ...others] = site.machines;
  while (others.length < setup.size - 1) others.push(await site.addMachine());
  const machines = [first, ...others.slice(0, setup.size - 1)] as const;
  const play = { site, machines, ca: new TestCa(), setup, tools, otherProgram };
  const done: Step[] = [];
  try {
    for (const step of steps.filter((each) => each !== "replace" || setup.size > 1)) {
      done.push(step);
      await STEPS[step](play);
      for (const machine of machines) machine.start();
      await checkCluster(play, done);
    }
    return undefined;
  } catch (error) {
    const logs = machines
      .filter(({ disk }) => existsSync(`${disk}.log`))
      .map((machine) => `${machine.name}: ...${machine.log.slice(-1_500)}`);
    return [`${name}, from ${from}, after ${done.join(", ")}: ${error}`, ...logs].join("\n");
  } finally {
    await site.close();
    play.ca.remove();
  }
}

/** Returns true if every setup passed on both programs. */
export async function runProcedures(only: readonly string[] | undefined, tools: Tools, print: (line: string) => void): Promise<boolean> {
  let isGood = true;
  print("| Setup | etcd, then Trimast | Trimast, then etcd |\n|---|---|---|");
  for (const name of only ?? Object.keys(SETUPS)) {
    const faults = await Promise.all([playSetup(name, { from: "etcd", tools }), playSetup(name, { from: "Trimast", tools })]);
    print(`| ${name} | ${faults.map((fault) => fault ?? "passed").join(" | ")} |`);
    isGood &&= faults.every((fault) => fault === undefined);
  }
  return isGood;
}
