// Trees of files as the kernel shows them: version 2 has not run on a machine of the tests yet.
// Needs Linux: only Linux has cgroups.
import { existsSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { afterEach, describe, expect, test } from "vitest";
import { Cgroups, divideGroupOf } from "../../../src/lib/host/cgroups/index.ts";

const roots: string[] = [];
afterEach(() => {
  for (const root of roots.splice(0)) rmSync(root, { recursive: true });
});
function treeOf(files: Readonly<Record<string, string>>): string {
  const root = mkdtempSync(join(tmpdir(), "cgroups-"));
  roots.push(root);
  for (const [path, text] of Object.entries(files)) {
    mkdirSync(dirname(join(root, path)), { recursive: true });
    writeFileSync(join(root, path), text);
  }
  return root;
}

const VERSIONS = {
  1: {
    "cpuacct/trimast/p/cpuacct.usage": "1500000\n",
    "memory/trimast/p/memory.usage_in_bytes": "9000\n",
    "memory/trimast/p/memory.stat": "cache 5000\nrss 100\ntotal_rss 4000\ntotal_inactive_file 2000\ntotal_cache 5000\ntotal_swap 300\n",
    "cpu/trimast/p/cpu.stat": "nr_periods 20\nnr_throttled 5\nthrottled_time 7000000\n",
    "cpu/trimast/p/cgroup.procs": "11\n12\n",
    "blkio/trimast/p/blkio.throttle.io_serviced_recursive": "8:0 Read 2\n8:0 Write 3\n8:0 Total 5\nTotal 5\n",
    "blkio/trimast/p/blkio.throttle.io_service_bytes_recursive": "8:0 Read 8192\n8:0 Write 4096\n8:0 Total 12288\nTotal 12288\n",
  },
  2: {
    "cgroup.controllers": "cpuset cpu io memory pids\n",
    "trimast/p/cpu.stat": "usage_usec 1500\nuser_usec 1000\nsystem_usec 500\nnr_periods 20\nnr_throttled 5\nthrottled_usec 7000\n",
    "trimast/p/cgroup.procs": "11\n12\n",
    "trimast/p/io.stat": "8:0 rbytes=8192 wbytes=4096 rios=2 wios=3 dbytes=0 dios=0\n",
    "trimast/p/memory.swap.current": "300\n",
    "trimast/p/memory.current": "9000\n",
    "trimast/p/memory.stat": "anon 4000\nfile 5000\ninactive_file 2000\n",
  },
} as const;

for (const [version, files] of Object.entries(VERSIONS)) {
  test(`version ${version}: what a pod uses, and nothing once it is gone`, () => {
    const cgroups = new Cgroups(treeOf(files));
    expect(cgroups.usage("trimast/p")).toEqual({ cpuNanos: 1_500_000, memoryWorkingSetBytes: 7_000, memoryRssBytes: 4_000 });
    expect(cgroups.usage("trimast/gone")).toBeUndefined();
    expect(cgroups.details("trimast/p")).toEqual({
      cacheBytes: 5_000,
      swapBytes: 300,
      throttling: { periods: 20, throttledPeriods: 5, throttledNanos: 7_000_000 },
      disks: [{ device: "8:0", reads: 2, writes: 3, readBytes: 8_192, writtenBytes: 4_096 }],
    });
    expect(cgroups.processes("trimast/p")).toEqual([11, 12]);
    expect([cgroups.details("trimast/gone"), cgroups.processes("trimast/gone")]).toEqual([undefined, []]);
    expect([cgroups.hasController("memory"), cgroups.hasController("hugetlb")]).toEqual([true, false]);
  });
}

test("how long tasks waited is told by version 2 alone, where its kernel measures it", () => {
  const line = (kind: string, total: number): string => `${kind} avg10=1.50 avg60=0.20 avg300=0.00 total=${total}\n`;
  const both = (total: number): string => `${line("some", total)}${line("full", total / 2)}`;
  const files = { "p/cpu.pressure": line("some", 300), "p/memory.pressure": both(40), "p/io.pressure": both(8) };
  const root = treeOf({ ...VERSIONS[2], ...files });
  const waiting = (totalMicros: number) => ({ totalMicros, avg10: 1.5, avg60: 0.2, avg300: 0 });
  expect(new Cgroups(root).pressure("p")).toEqual({
    // Kernels before 5.13 have no line for all tasks.
    cpu: { some: waiting(300), full: { totalMicros: 0, avg10: 0, avg60: 0, avg300: 0 } },
    memory: { some: waiting(40), full: waiting(20) },
    io: { some: waiting(8), full: waiting(4) },
  });
  expect(new Cgroups(root).pressure("trimast/p")).toBeUndefined();
  expect(new Cgroups(treeOf({ ...VERSIONS[1], ...files })).pressure("p")).toBeUndefined();
});

test("an empty group goes with its empty parent, and one that is in use stays", async () => {
  const root = treeOf({ "cgroup.controllers": "memory\n" });
  mkdirSync(join(root, "trimast/p/c"), { recursive: true });
  mkdirSync(join(root, "trimast/q"));
  const cgroups = new Cgroups(root);
  await cgroups.remove("trimast/p");
  expect(existsSync(join(root, "trimast/p/c"))).toBe(true);
  await cgroups.remove("trimast/p/c");
  expect([existsSync(join(root, "trimast/p")), existsSync(join(root, "trimast/q"))]).toEqual([false, true]);
});

test("version 2: a limited group gets its controllers from all above it", async () => {
  const root = treeOf({ "cgroup.controllers": "cpu memory\n" });
  const cgroups = new Cgroups(root);
  expect(cgroups.limits("trimast/p")).toBeUndefined();
  await cgroups.limit("trimast/p", { cpuShares: 1_024, cpuQuotaMicros: 50_000, memoryBytes: 4_096 });
  expect(readFileSync(join(root, "trimast/cgroup.subtree_control"), "utf8")).toBe("+cpu +memory");
  expect(readFileSync(join(root, "trimast/p/cpu.max"), "utf8")).toBe("50000 100000");
  expect(cgroups.limits("trimast/p")).toEqual({ cpuShares: 999, cpuQuotaMicros: 50_000, memoryBytes: 4_096 });
  await cgroups.limit("trimast/p", { cpuShares: 2 });
  expect(cgroups.limits("trimast/p")).toEqual({ cpuShares: 2, cpuQuotaMicros: undefined, memoryBytes: undefined });
  expect(cgroups.below("trimast")).toEqual(["p"]);
});

describe("a group that systemd gives to an ordinary user", () => {
  const GROUP = "/user.slice/user-7.slice/user@7.service/app.slice/run-1.scope";
  const scopeOf = (controllers: string) =>
    treeOf({
      "cgroup.controllers": "cpuset cpu io memory hugetlb pids\n",
      [`${GROUP}/cgroup.controllers`]: `${controllers}\n`,
      [`${GROUP}/cgroup.subtree_control`]: "",
      "proc/5/cgroup": `0::${GROUP}\n`,
      "proc/6/cgroup": `0::${GROUP}/holder\n`,
      "proc/7/cgroup": "4:memory:/a\n1:name=systemd:/b\n",
    });
  const read = (root: string, file: string): string => readFileSync(join(root, GROUP, file), "utf8");

  test("gets others in it once its process has moved into one of its own", async () => {
    const root = scopeOf("cpu memory pids");
    expect(await divideGroupOf(5, root, join(root, "proc"))).toBe(GROUP);
    expect([read(root, "holder/cgroup.procs"), read(root, "cgroup.subtree_control")]).toEqual(["5", "+cpu +memory +pids"]);
    // A later process finds it as it was left.
    expect(await divideGroupOf(6, root, join(root, "proc"))).toBe(GROUP);
  });

  test.each([
    ["that passes no memory on", "pids", 5],
    ["of version 1", "cpu memory", 7],
  ])("stays as it is where it is one %s", async (_name, controllers, pid) => {
    const root = scopeOf(controllers);
    expect(await divideGroupOf(pid, root, join(root, "proc"))).toBeUndefined();
    expect(existsSync(join(root, GROUP, "holder"))).toBe(false);
  });

  test("is where groups are made and removed, and nothing above it is touched", async () => {
    const root = scopeOf("cpu memory pids");
    const cgroups = new Cgroups(root, GROUP);
    expect(["memory", "hugetlb"].map((name) => cgroups.hasController(name))).toEqual([true, false]);
    for (const file of ["a", "a/b"]) mkdirSync(join(root, GROUP, file), { recursive: true });
    await cgroups.limit(`${GROUP}/a/b`, { cpuShares: 1_024, memoryBytes: 4_096 });
    expect([read(root, "cgroup.subtree_control"), read(root, "a/b/memory.max")]).toEqual(["+cpu +memory", "4096"]);
    expect(existsSync(join(root, "cgroup.subtree_control"))).toBe(false);
    mkdirSync(join(root, GROUP, "c/d"), { recursive: true });
    await cgroups.remove(`${GROUP}/c/d`);
    expect([existsSync(join(root, GROUP, "c")), existsSync(join(root, GROUP))]).toEqual([false, true]);
  });
});
