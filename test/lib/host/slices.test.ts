// Needs Linux: only Linux has cgroups.
import { expect, test } from "vitest";
import { type GroupLimits, Slices } from "../../../src/lib/host/cgroups/index.ts";

/** What systemd is asked for, over groups that are there. */
function slicesOver({ groups, running = [] }: { readonly groups: readonly string[]; readonly running?: readonly string[] }) {
  const there = new Set(groups);
  const calls: string[] = [];
  const slices = new Slices({
    groups: {
      isVersion2: true,
      limits: (path) => (there.has(path) ? ({ cpuShares: 2 } satisfies GroupLimits) : undefined),
      below: (path) => [...there].filter((one) => one.startsWith(`${path}/`)),
      processes: (path) => (running.includes(path) ? [1] : []),
    },
    call: async (method, _signature, unit = "", ...rest) => {
      calls.push([method, unit, ...rest].join(" "));
      if (method === "StopUnit") for (const path of there) if (path.endsWith(`/${unit}`)) there.delete(path);
      return method !== "StartTransientUnit" || ![...there].some((path) => path.endsWith(`/${unit}`));
    },
  });
  return { slices, calls };
}
const NODE = "/trimast.slice/trimast-node_1.slice";
const POD = `${NODE}/trimast-node_1-podab_cd.slice`;

test("a slice's name says where it lies", () => {
  const { slices } = slicesOver({ groups: [] });
  expect(slices.pathIn(slices.pathIn(slices.pathIn("/", "trimast"), "node-1"), "podab-cd")).toBe(POD);
});

test("systemd makes a slice with its limits, and changes one that is there", async () => {
  const properties = "4 CPUWeight t 39 CPUQuotaPerSecUSec t 500000 MemoryMax t 1024 TasksMax t 9";
  const limits = { cpuShares: 1_024, cpuQuotaMicros: 50_000, memoryBytes: 1_024, processes: 9 };
  const unit = "trimast-node_1-podab_cd.slice";
  const first = slicesOver({ groups: [] });
  await first.slices.limit(POD, limits);
  expect(first.calls).toEqual([`StartTransientUnit ${unit} replace ${properties} 0`]);
  const second = slicesOver({ groups: [POD] });
  await second.slices.limit(POD, limits);
  expect(second.calls).toEqual([`SetUnitProperties ${unit} true ${properties}`]);
});

test("a slice goes with its parents as far as nothing is in them, and never with what runs", async () => {
  const alone = slicesOver({ groups: [POD, NODE, "/trimast.slice", "/trimast.slice/trimast-other.slice"] });
  await alone.slices.remove(POD);
  expect(alone.calls).toEqual(["StopUnit trimast-node_1-podab_cd.slice replace", "StopUnit trimast-node_1.slice replace"]);
  const busy = slicesOver({ groups: [POD, NODE], running: [POD] });
  await busy.slices.remove(POD);
  expect(busy.calls).toEqual([]);
});
