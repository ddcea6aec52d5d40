import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { Fleet } from "../../kit/fleet.ts";
import { MachineApi } from "../../kit/machine-api.ts";
import { until } from "../../kit/until.ts";
import { clusterFileText, strongKeys, WEAK } from "./protections.ts";
import type { Subject } from "./run.ts";

const MACHINES = { a: "10.86.0.1", b: "10.86.0.2", c: "10.86.0.3" };
const NAMES = Object.keys(MACHINES);

async function grow(fleet: Fleet, names: readonly string[]): Promise<void> {
  for (const name of names) await fleet.join(name, await fleet.invite("a"));
  await fleet.expectMembers("a", NAMES.length);
}

/** Creates three masters with `init` and `join`, takes a backup, and then enables the protections in settings.yaml. */
async function found(fleet: Fleet): Promise<void> {
  writeFileSync(join(fleet.directory, "c.yaml"), clusterFileText(WEAK));
  await fleet.init("a", "--config", "c.yaml");
  await grow(fleet, ["b", "c"]);
  await fleet.trimast("a", "snapshot", "save", "old.db");
  for (const name of NAMES) writeFileSync(join(fleet.dataDir(name), "settings.yaml"), clusterFileText(strongKeys(fleet.directory)));
  await fleet.trimast("a", "restart", "--rolling");
}

/** Makes a new cluster of `a`, to which the others come back with empty disks. */
async function recover(fleet: Fleet, flags: readonly string[]): Promise<void> {
  for (const name of NAMES) await fleet.stop(name, "SIGKILL");
  await fleet.trimast("a", "recover", "--yes", ...flags);
  for (const name of ["b", "c"]) await fleet.trimast(name, "uninstall", "--yes");
  fleet.powerOn("a");
  await fleet.expectMembers("a", 1);
  await grow(fleet, ["b", "c"]);
}

export async function startMachines(): Promise<Subject> {
  const fleet = new Fleet(MACHINES);
  const entrances = NAMES.map((name) => ({
    api: new MachineApi((command) => fleet.lan.inside(name, command), join(fleet.dataDir(name), "kubeconfig")),
    dataDir: fleet.dataDir(name),
    masters: [name],
    trimast: (...args: readonly string[]) => fleet.trimast(name, ...args),
  }));
  const close = async (): Promise<void> => {
    for (const { api } of entrances) await api.close();
    await fleet.close();
  };
  await found(fleet).catch((error) => close().then(() => Promise.reject(error)));
  return {
    operations: {
      upgrade: () => fleet.trimast("a", "restart", "--rolling"),
      "remove and join": async () => {
        await until("c is removed", () => fleet.trimast("a", "remove", "c"));
        await fleet.stop("c");
        await fleet.trimast("c", "uninstall", "--yes");
        await grow(fleet, ["c"]);
      },
      rotate: () => fleet.trimast("a", "rotate", "tokens", "--grace", "0s"),
      recover: () => recover(fleet, []),
      "recover --from": () => recover(fleet, ["--from", "old.db"]),
    },
    entrances: () => entrances,
    close,
  };
}
