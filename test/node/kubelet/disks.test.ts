// Local volumes whose path is a block device, on loop devices.
import { execFileSync } from "node:child_process";
import { existsSync, mkdtempSync, readFileSync, statfsSync, symlinkSync, truncateSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { describe, expect, onTestFinished, test } from "vitest";
import type { Pod } from "../../../src/kube/api/index.js";
import type { RestClient } from "../../../src/kube/client/index.js";
import { NodeMetrics } from "../../../src/node/kubelet/telemetry/index.js";
import { PodVolumes, removePodFolder } from "../../../src/node/kubelet/volumes/index.js";
import { missingProgram, missingRoot } from "../../kit/missing.js";
import { MovableClock } from "../../kit/movable-clock.js";
import { lacks } from "../../kit/needs.js";

const MIB = 1024 * 1024;
const missingLoops = () => (existsSync("/dev/loop-control") ? undefined : "needs loop devices");
const missingXfs = () => (readFileSync("/proc/filesystems", "utf8").includes("xfs") ? undefined : "needs a kernel with XFS");
const run = (program: string, ...args: string[]): string => execFileSync(program, args, { encoding: "utf8", stdio: "pipe" }).trim();

/** A volume on a new device, and its claim. `start` gives the content of the device's first bytes. */
function disk({ fsType = "", mebibytes = 16, start = Buffer.alloc(0), mountOptions = [] as string[] } = {}) {
  const real = mkdtempSync(join(tmpdir(), "disks-"));
  // The kernel lists mounts by their real paths.
  const root = join(real, "link");
  symlinkSync(real, root);
  const file = join(root, "disk");
  writeFileSync(file, start);
  truncateSync(file, mebibytes * MIB);
  const device = run("losetup", "--find", "--show", file);
  onTestFinished(async () => {
    await removePodFolder(real);
    run("losetup", "--detach", device);
  });
  const capacity = { storage: `${mebibytes}Mi` };
  const volume = { metadata: { name: "v" }, spec: { local: { path: device, fsType }, capacity, mountOptions } };
  const claim = { metadata: { name: "c" }, spec: { volumeName: "v" }, status: { capacity } };
  const resource = {
    get: async (name: string) => (name === "v" ? volume : claim),
    patch: async (_name: string, _form: string, { status }: typeof claim) => Object.assign(claim, { status }),
  };
  const clock = new MovableClock();
  async function mount(name: string, readOnly = false) {
    const volumes = new PodVolumes({
      ...{ client: { resource: () => resource } as unknown as RestClient, clock, root: join(root, name), metrics: new NodeMetrics(clock) },
      node: () => ({ hostIps: [], podIps: [], allocatable: {} }),
      drivers: { publish: () => Promise.reject(new Error("there is no driver")), grow: async () => false },
    });
    const wanted = [{ name: "d", persistentVolumeClaim: { claimName: "c", readOnly } }];
    const refresh = () => volumes.prepare({ metadata: { name }, spec: { containers: [], volumes: wanted } } as unknown as Pod);
    await refresh();
    return { path: await volumes.pathOf("d"), refresh, leave: () => removePodFolder(join(root, name)) };
  }
  return { file, device, volume, claim, clock, mount };
}

describe.skipIf(lacks(missingRoot() ?? missingLoops() ?? missingProgram("mkfs.ext4")))("a local volume on a device", () => {
  test("gets a file system once, which pods share and which outlives them", async () => {
    const { mount } = disk({ mountOptions: ["noatime"] });
    const [first, second] = await Promise.all([mount("first"), mount("second")]);
    expect(run("findmnt", "--noheadings", "--output", "FSTYPE,OPTIONS", first.path)).toMatch(/^ext4 .*noatime/);
    writeFileSync(join(first.path, "note"), "kept");
    expect(readFileSync(join(second.path, "note"), "utf8")).toBe("kept");
    for (const pod of [first, second]) await pod.leave();
    expect(readFileSync(join((await mount("third")).path, "note"), "utf8")).toBe("kept");
  });

  const table = Buffer.alloc(512);
  table.set([0, 0, 2, 0, 0x83, 0, 0, 0, 0, 8, 0, 0, 0, 8, 0, 0], 446);
  table.set([0x55, 0xaa], 510);
  const swap = Buffer.alloc(4_096);
  swap.set([1, 0, 0, 0, 255, 15], 1_024);
  swap.write("SWAPSPACE2", 4_086);
  test.each([
    ["partitions", { start: table }, false, "it holds partitions, and the volume's fsType is ext4"],
    ["other data", { start: swap }, false, "it holds swap"],
    ["nothing, for a pod that may only read", {}, true, "a read-only volume gets none"],
    ["nothing, and an fsType that is a path", { fsType: "x/../sh" }, false, "is not the name of a file system"],
  ])("with %s is refused, and left as it was", async (_name, options, readOnly, text) => {
    const { file, mount } = disk(options);
    const before = readFileSync(file);
    await expect(mount("pod", readOnly)).rejects.toThrow(text);
    expect(readFileSync(file).equals(before)).toBe(true);
  });

  // ext4 grows only for a process with CAP_SYS_RESOURCE, which containers often lack.
  test.skipIf(lacks(missingXfs() ?? missingProgram("mkfs.xfs")))("grows with its device while a pod uses it", async () => {
    const { file, device, volume, claim, clock, mount } = disk({ fsType: "xfs", mebibytes: 320 });
    const { path, refresh } = await mount("pod");
    const before = statfsSync(path);
    truncateSync(file, 400 * MIB);
    run("losetup", "--set-capacity", device);
    volume.spec.capacity = { storage: "400Mi" };
    clock.advance(60_000);
    await refresh();
    expect([(statfsSync(path).blocks - before.blocks) * before.bsize, claim.status.capacity]).toEqual([80 * MIB, { storage: "400Mi" }]);
  });
});
