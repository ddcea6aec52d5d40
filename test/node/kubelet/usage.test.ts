// Needs Unix: it measures the blocks of files.
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, expect, test } from "vitest";
import { familiesText } from "../../../src/lib/base/index.ts";
import type { GroupPressure, Pressure } from "../../../src/lib/host/cgroups/index.ts";
import { cadvisorFamilies, KernelDetails, type NodeLoad, summaryOf, UsageMeter } from "../../../src/node/kubelet/usage/index.ts";
import { MovableClock } from "../../kit/movable-clock.ts";

const root = mkdtempSync(join(tmpdir(), "trimast-usage-"));
afterAll(() => rmSync(root, { recursive: true, force: true }));

test("who needs young sizes of volumes gets them, however often others ask for less", async () => {
  const clock = new MovableClock();
  const cache = join(root, "cache");
  mkdirSync(cache);
  const pod = { pod: { metadata: { uid: "1" }, spec: {} }, runs: new Map(), folders: new Map([["cache", cache]]), logPath: () => "" };
  const cri = { listContainerUsage: async () => [], imageFilesystem: async () => ({ path: root, usedBytes: 0 }) };
  const meter = new UsageMeter({ cri, clock, root, nodeName: "n1", pods: () => [pod] } as never);
  const bytesOf = async (maxAgeMs?: number) => (await meter.read(maxAgeMs)).pods[0]?.volumes[0]?.bytes ?? 0;
  const before = await bytesOf();
  writeFileSync(join(cache, "file"), "x".repeat(1_000_000));
  clock.advance(20_000);
  expect(await bytesOf()).toBe(before);
  expect(await bytesOf(15_000)).toBeGreaterThanOrEqual(before + 1_000_000);
});

test("figures of pressure are there where the kernel has them", () => {
  const waiting = (totalMicros: number) => ({ totalMicros, avg10: 1.5, avg60: 0, avg300: 0 });
  const one = (total: number): Pressure => ({ some: waiting(total), full: waiting(total / 2) });
  const pressure: GroupPressure = { cpu: one(4_000_000), memory: one(2_000_000), io: one(1_000_000) };
  class Details extends KernelDetails {
    readonly #given: GroupPressure | undefined;
    constructor(given: GroupPressure | undefined) {
      super(() => "");
      this.#given = given;
    }
    override pressure(): GroupPressure | undefined {
      return this.#given;
    }
  }
  const disk = { capacityBytes: 1, availableBytes: 1, inodes: 1, inodesFree: 1 };
  const use = { cpuNanos: 0, cpuNanoCores: 0, workingSetBytes: 0, rssBytes: 0, startedMs: 0, diskBytes: 0, inodes: 0, logBytes: 0 };
  const pod = { pod: { metadata: { name: "p", uid: "1" }, spec: { containers: [] } }, volumes: [] };
  const load = {
    ...{ atMs: 0, nodeName: "n", cpus: 1, machine: { ...use, bootMs: 0, disk }, images: { usedBytes: 0, disk } },
    pods: [{ ...pod, containers: [{ ...use, id: "c", name: "c", image: "i" }] }],
  } as unknown as NodeLoad;
  const data = (total: number) => ({ total, avg10: 1.5, avg60: 0, avg300: 0 });
  const figures = {
    cpu: { psi: { some: data(4_000_000), full: data(2_000_000) } },
    memory: { psi: { some: data(2_000_000) } },
    io: { time: expect.any(String), psi: { full: data(500_000) } },
  };
  expect(summaryOf(load, new Details(pressure))).toMatchObject({ node: figures, pods: [{ ...figures, containers: [figures] }] });
  const text = familiesText(cadvisorFamilies(load, new Details(pressure)));
  expect(text).toMatch(/^container_pressure_cpu_waiting_seconds_total\{container="c",.*\} 4 0$/m);
  expect(text).toMatch(/^container_pressure_io_stalled_seconds_total\{container="c",.*\} 0.5 0$/m);
  expect(JSON.stringify(summaryOf(load, new Details(undefined)))).not.toMatch(/psi|"io"/);
  expect(familiesText(cadvisorFamilies(load, new Details(undefined)))).not.toContain("pressure");
});
