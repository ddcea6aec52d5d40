// Upgrades a cluster that release 0.3.0 created with `certs` and `master`, and then adds machines with `join`.
import type { ChildProcess } from "node:child_process";
import { once } from "node:events";
import { cpSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { onTestFinished, test } from "vitest";
import { Fleet } from "../kit/fleet.ts";
import { missingForMachines } from "../kit/machines.ts";
import { lacks } from "../kit/needs.ts";
import { until } from "../kit/until.ts";
import { buildRelease, ROOT } from "./upgrade/old-release.ts";

const CONFIG = `apiVersion: trimast.dev/v1alpha1
kind: Cluster
spec:
  tls: { cluster: true }
  masters: [{ name: m1, client: "10.80.0.1:3379", peer: "10.80.0.1:3380", apiserver: "10.80.0.1:7443" }]
`;
const old = buildRelease("0.3.0", readFileSync(join(ROOT, "test/promises/releases/0.3.0/commit"), "utf8").trim());

test.skipIf(lacks(missingForMachines() ?? ("missing" in old ? old.missing : undefined)))(
  "a cluster of 0.3.0's certs takes joiners after its upgrade, and goes on without its founder",
  async () => {
    const fleet = new Fleet({ m1: "10.80.0.1", b: "10.80.0.2", c: "10.80.0.3" });
    let master: ChildProcess | undefined;
    const stop = async (): Promise<void> => {
      if (master?.kill()) await once(master, "exit");
    };
    onTestFinished(() => stop().then(() => fleet.close()));
    const start = (...program: readonly string[]): void => {
      master = fleet.spawn("m1", [...program, "master", "--name", "m1", "--config", "c.yaml"]);
      for (const stream of [master.stdout, master.stderr]) stream?.resume();
    };
    const earlier = [process.execPath, "program" in old ? old.program : ""];
    writeFileSync(join(fleet.directory, "c.yaml"), CONFIG);
    await fleet.run("m1", [...earlier, "certs", "--config", "c.yaml", "--out", "certs"]);
    cpSync(join(fleet.directory, "certs/m1"), fleet.dataDir("m1"), { recursive: true });
    start(...earlier);
    await until("0.3.0 takes a write", () => fleet.run("m1", ["kubectl", "create", "configmap", "before"]));

    await stop();
    start(...fleet.command());
    await fleet.join("c", await fleet.invite("m1"));
    await fleet.join("b", await fleet.invite("m1"));
    await fleet.expectMembers("m1", 3);
    await until("the upgrade is finished", () => fleet.trimast("b", "finish-upgrade", "--yes"));
    await fleet.trimast("m1", "remove", "m1");
    await stop();
    await fleet.expectMembers("b", 1, 1);
    const asBefore = ["kubectl", "--kubeconfig", "certs/kubeconfig", "--server", "https://10.80.0.2:7443"];
    await until("the joiners take a write", () => fleet.run("c", [...asBefore, "label", "--overwrite", "configmap", "before", "a=1"]));
  },
);
