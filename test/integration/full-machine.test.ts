// A pod's volume fills the disk of a machine that was added with `trimast join`.
// Tier long: it is a rare accident of a node, and test/node/kubelet checks eviction.
import { execFileSync } from "node:child_process";
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { assertDefined } from "../../src/lib/base/index.ts";
import { freeBytesAt } from "../../src/lib/host/folders/index.ts";
import { Fleet, joinLines } from "../kit/fleet.ts";
import { lacks } from "../kit/needs.ts";
import { missingForNodeCluster, pod } from "../kit/node-cluster.ts";
import { mountSmallDisk, NO_SMALL_DISK } from "../kit/small-disk.ts";
import { until } from "../kit/until.ts";
import { testImage } from "../node/containers/machine.ts";

const SETTINGS = "apiVersion: trimast.dev/v1alpha1\nkind: Cluster\nspec: { podLogsDir: 'off', containerLogsDir: 'off' }\n";
/** The script keeps writing, so it also uses up any space that is freed later. */
const FILL =
  "until ls /data/go; do sleep 0.2; done >/dev/null 2>&1; while :; do dd if=/dev/zero of=/data/fill bs=64k count=4000 conv=notrunc; sleep 0.2; done";
const items = [
  {
    apiVersion: "v1",
    kind: "PersistentVolumeClaim",
    metadata: { name: "data" },
    spec: { accessModes: ["ReadWriteOnce"], resources: { requests: { storage: "1Mi" } } },
  },
  pod(
    "filler",
    { command: ["sh", "-c", FILL], volumeMounts: [{ name: "data", mountPath: "/data" }] },
    { spec: { volumes: [{ name: "data", persistentVolumeClaim: { claimName: "data" } }] } },
  ),
];

test.skipIf(lacks(missingForNodeCluster()))(
  "on a full disk the node evicts and deletes the volume through another master, and its own master comes back",
  async () => {
    // Images need 1 GiB free. The disk shrinks before it is filled.
    const disk = assertDefined(mountSmallDisk(2_048), NO_SMALL_DISK);
    const fleet = new Fleet({ a: "10.76.0.1", b: "10.76.0.2" }, ["--images", "image.tar"]);
    onTestFinished(async ({ task }) => {
      if (task.result?.state === "fail") console.error(fleet.log("b", 8_000));
      await fleet.close().finally(disk.remove);
    }, 60_000);
    const kubectl = (...args: readonly string[]) => fleet.run("a", ["kubectl", "--request-timeout=20s", ...args]);
    const podStatus = (field: string) => kubectl("get", "pod", "filler", "-o", `jsonpath={.status.${field}}`);
    fleet.dataDir = (name) => join(name === "b" ? disk.directory : fleet.directory, name);
    writeFileSync(join(fleet.directory, "image.tar"), testImage());
    writeFileSync(join(fleet.directory, "settings.yaml"), SETTINGS);
    writeFileSync(join(fleet.directory, "objects.json"), JSON.stringify({ apiVersion: "v1", kind: "List", items }));
    const [line = []] = joinLines(
      await fleet.trimast("a", "init", "--name", "a", "--no-service", "--no-node", "--config", "settings.yaml"),
    );
    fleet.powerOn("a");
    await until("the workload is applied", () => kubectl("apply", "-f", "objects.json"));
    await fleet.join("b", line);
    await until("the pod runs", async () => (await podStatus("containerStatuses[0].ready")) === "true");

    execFileSync("mount", ["-o", "remount,size=200m", disk.directory]);
    writeFileSync(join(/"path": "([^"]+)"/.exec(await kubectl("get", "pv", "-o", "json"))?.[1] ?? fleet.directory, "go"), "");
    await until("the disk is full", () => freeBytesAt(disk.directory) === 0);
    await until("the master ends, and the service starts on the full disk", async () => {
      await fleet.trimast("a", "kv", "put", "k", "v".repeat(100_000));
      return fleet.log("b", 100_000).includes("only the node runs");
    });
    await until("the pod is evicted", async () => (await podStatus("reason")) === "Evicted");
    expect((await fleet.exec("b", fleet.command("status"))).text).toMatch(/is full.*the service starts by itself/);

    await kubectl("delete", "pod/filler", "pvc/data", "--timeout=60s");
    await fleet.expectMembers("b", 1, 1);
  },
  300_000,
);
