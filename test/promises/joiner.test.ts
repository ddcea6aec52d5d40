// Upgrades a cluster that release 0.3.0 created with `certs` and `master`, and then adds machines with `join`.
import type { ChildProcess } from "node:child_process";
import { join } from "node:path";
import { onTestFinished, test } from "vitest";
import { Fleet } from "../kit/fleet.ts";
import { missingForMachines } from "../kit/machines.ts";
import { lacks } from "../kit/needs.ts";
import { stopProcess } from "../kit/processes.ts";
import { until } from "../kit/until.ts";
import { unpackRecorded } from "./recorded.ts";

test.skipIf(lacks(missingForMachines()))(
  "a cluster of 0.3.0's certs takes joiners after its upgrade, and goes on without its founder",
  async () => {
    const fleet = new Fleet({ m1: "10.80.0.1", b: "10.80.0.2", c: "10.80.0.3" });
    let master: ChildProcess | undefined;
    const stop = () => stopProcess(master, "SIGTERM");
    onTestFinished(() => stop().then(() => fleet.close()));
    unpackRecorded("0.3.0", "certs-master.gz", fleet.directory);
    master = fleet.spawn("m1", [...fleet.command(), "master", "--name", "m1", "--config", "c.yaml"]);
    for (const stream of [master.stdout, master.stderr]) stream?.resume();
    await fleet.join("c", await fleet.invite("m1"));
    await fleet.join("b", await fleet.invite("m1"));
    await fleet.expectMembers("m1", 3);
    await until("the upgrade is finished", () => fleet.trimast("b", "finish-upgrade", "--yes"));
    await fleet.trimast("m1", "remove", "m1");
    await stop();
    await fleet.expectMembers("b", 1, 1);
    // The founder's kubeconfig is taken, because it was renewed if the recorded certificate has expired.
    const asBefore = ["kubectl", "--kubeconfig", join(fleet.dataDir("m1"), "kubeconfig"), "--server", "https://10.80.0.2:7443"];
    await until("the joiners take a write", () => fleet.run("c", [...asBefore, "label", "--overwrite", "configmap", "before", "a=1"]));
  },
);
