// Local volumes whose path is a block device, on loop devices.
import { execFileSync } from "node:child_process";
import { existsSync, mkdtempSync, readFileSync, statfsSync, statSync, symlinkSync, truncateSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { describe, expect, onTestFinished, test } from "vitest";
import type { Pod } from "../../../src/kube/api/index.ts";
import type { RestClient } from "../../../src/kube/client/index.ts";
import { NodeMetrics } from "../../../src/node/kubelet/telemetry/index.ts";
import { PodVolumes, removePodFolder } from "../../../src/node/kubelet/volumes/index.ts";
import { missingProgram, missingRoot } from "../../kit/missing.ts";
import { MovableClock } from "../../kit/movable-clock.ts";
import { lacks } from "../../kit/needs.ts";
import { NO_CERTIFICATES } from "./no-certificates.ts";

const MIB = 1024 * 1024;
const missingLoops = () => (existsSync("/dev/loop-control") ? undefined : "needs loop devices");
const missingXfs = () => (readFileSync("/proc/filesystems", "utf8").includes("xfs") ? undefined : "needs a kernel with XFS");
const run = (program: string, ...args: string[]): string => execFileSync(program, args, { encoding: "utf8", stdio: "pipe" }).trim();

/** Creates a PV on a new loop device, and its PVC. `start` gives the content of the device's first bytes. */
function disk({ fsType = "", mebibytes = 16, start = Buffer.alloc(0), mountOptions = [] as string[] } = {}) {
  const real = mkdtempSync(join(tmpdir(), "disks-"));
  // Go through a symlink, to check that mounts are found although the kernel lists them by their real paths.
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
  const running = new Set<string>();
  const clock = new MovableClock();
  async function mount(name: string, readOnly = false, fsGroup?: number) {
    const volumes = new PodVolumes({
      certificates: NO_CERTIFICATES,
      ...{ client: { resource: () => resource } as unknown as RestClient, clock, root: join(root, name), metrics: new NodeMetrics(clock) },
      neighbours: () => [...running].map((other) => join(root, other)),
      node: () => ({ hostIps: [], podIps: [], allocatable: {} }),
      drivers: { publish: () => Promise.reject(new Error("there is no driver")), grow: async () => false },
    });
    const wanted = [{ name: "d", persistentVolumeClaim: { claimName: "c", readOnly } }];
    const refresh = () =>
      volumes.prepare({ metadata: { name }, spec: { containers: [], volumes: wanted, securityContext: { fsGroup } } } as unknown as Pod);
    await refresh();
    running.add(name);
    const part = (subPath: string) => volumes.partOf({ volume: "d", subPath, container: "c", index: 0, isShared: false });
    return { part, path: await volumes.pathOf("d"), refresh, leave: () => removePodFolder(join(root, name)) };
  }
  return { file, device, volume, claim, clock, mount, running };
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
    ["nothing, for a pod that may only read", {}, true, "a read-only volume is not formatted"],
    ["nothing, and an fsType that is a path", { fsType: "x/../sh" }, false, "is not the name of a file system"],
  ])("with %s is refused, and left as it was", async (_name, options, readOnly, text) => {
    const { file, mount } = disk(options);
    const before = readFileSync(file);
    await expect(mount("pod", readOnly)).rejects.toThrow(text);
    expect(readFileSync(file).equals(before)).toBe(true);
  });

  test("is unchanged, byte for byte, after a read-only claim with an fsGroup", async () => {
    const { file, mount } = disk();
    await (await mount("writer")).leave();
    const before = readFileSync(file);
    await (await mount("reader", true, 2_000)).leave();
    expect(readFileSync(file).equals(before)).toBe(true);
  });

  test("serves readers and writers together, whichever comes first", async () => {
    const { mount } = disk();
    await (await mount("formats")).leave();
    const [early, writer, late] = [await mount("early", true), await mount("writer"), await mount("late", true)];
    writeFileSync(join(writer.path, "note"), "new");
    for (const { path } of [early, late]) {
      expect(readFileSync(join(path, "note"), "utf8")).toBe("new");
      expect(() => writeFileSync(join(path, "note"), "")).toThrow("EROFS");
    }
  });

  test("or in a folder gets the fsGroup only of a pod that may write and is its only user", async () => {
    const { file, volume, mount, running } = disk();
    const folder = mkdtempSync(`${file}-`);
    volume.spec.local.path = folder;
    const reader = await mount("reader", true, 2_000);
    await expect(reader.part("new")).rejects.toThrow("failed to create subPath");
    await mount("second", false, 3_000);
    expect(statSync(folder)).toMatchObject({ gid: 0, mode: 0o40700 });
    running.clear();
    await mount("alone", false, 4_000);
    expect(statSync(folder)).toMatchObject({ gid: 4_000, mode: 0o42770 });
  });

  test.skipIf(lacks(missingProgram("mkfs.xfs"))).each([
    ["mkfs.ext4 -b 1024", 16, "e2fsck"],
    ["mkfs.ext4 -b 4096", 200, "e2fsck"],
    ["mkfs.xfs", 321, "xfs_repair"],
  ])("of %s whose beginning was zeroed is not formatted", async (command, mebibytes, repair) => {
    const { device, mount } = disk({ mebibytes });
    run("sh", "-c", `${command} ${device}`);
    writeFileSync(device, Buffer.alloc(2_048));
    for (const pod of ["first", "second"]) await expect(mount(pod)).rejects.toThrow(`repair it with ${repair}`);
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
