// Needs Linux: it builds and reads a /proc.
import { execFileSync, spawn } from "node:child_process";
import { mkdirSync, mkdtempSync, rmSync, symlinkSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, describe, expect, test } from "vitest";
import { ProcessTable } from "../../../src/node/containers/process-usage.ts";
import { until } from "../../kit/until.ts";

const proc = mkdtempSync(join(tmpdir(), "trimast-proc-"));
afterAll(() => rmSync(proc, { recursive: true, force: true }));
interface Facts {
  readonly parent: number;
  readonly namespace: string;
  /** Of itself and of its ended children, in hundredths of a second. */
  readonly ticks: readonly [user: number, system: number, endedUser: number, endedSystem: number];
  readonly kilobytes: readonly [anonymous: number, file: number];
}
function add(pid: number, { parent, namespace, ticks, kilobytes: [anonymous, file] }: Facts): void {
  const folder = join(proc, `${pid}`);
  mkdirSync(join(folder, "ns"), { recursive: true });
  writeFileSync(join(folder, "stat"), `${pid} (a ) b) S ${parent} 1 1 0 -1 4194560 1 2 3 4 ${ticks.join(" ")} 20 0 1 0 500 0 0\n`);
  writeFileSync(join(folder, "status"), `Name:\ta\nRssAnon:\t  ${anonymous} kB\nRssFile:\t  ${file} kB\nRssShmem:\t       0 kB\n`);
  symlinkSync(`pid:[${namespace}]`, join(folder, "ns/pid"));
}

describe("containers without a control group", () => {
  // A container with a child and a command of `exec`; two containers in one namespace; a process of the machine's.
  add(10, { parent: 1, namespace: "4", ticks: [100, 50, 25, 25], kilobytes: [1_000, 500] });
  add(11, { parent: 10, namespace: "4", ticks: [10, 0, 0, 0], kilobytes: [2_000, 700] });
  add(12, { parent: 2, namespace: "4", ticks: [1, 0, 0, 0], kilobytes: [100, 10] });
  add(20, { parent: 1, namespace: "5", ticks: [7, 0, 0, 0], kilobytes: [10, 0] });
  add(21, { parent: 20, namespace: "5", ticks: [3, 0, 0, 0], kilobytes: [10, 0] });
  add(30, { parent: 1, namespace: "5", ticks: [900, 0, 0, 0], kilobytes: [10, 0] });
  add(99, { parent: 1, namespace: "1", ticks: [5_000, 0, 0, 0], kilobytes: [9_000, 0] });
  const table = new ProcessTable(proc);

  test("use what their processes do, each file of the image counted once", () => {
    expect(table.usageOf(10, true)).toEqual({
      cpuNanos: 2.11e9,
      memoryRssBytes: 3_100 * 1_024,
      memoryWorkingSetBytes: 3_800 * 1_024,
    });
  });
  test("that share a namespace are told apart by the processes that they started", () => {
    expect([20, 30].map((pid) => table.usageOf(pid, false)?.cpuNanos)).toEqual([1e8, 9e9]);
  });
  test("that have ended use nothing that is known", () => expect(table.usageOf(50, true)).toBeUndefined());

  test.skipIf(process.platform !== "linux")("are measured as the kernel shows them", async () => {
    const child = spawn("sh", ["-c", "while :; do :; done"], { stdio: "ignore" });
    try {
      const pid = child.pid as number;
      await until("the loop has run", () => (new ProcessTable().usageOf(pid, false)?.cpuNanos ?? 0) >= 1e8);
      const shown = Number(execFileSync("ps", ["-o", "rss=", "-p", `${pid}`], { encoding: "utf8" })) * 1_024;
      expect(new ProcessTable().usageOf(pid, false)?.memoryWorkingSetBytes).toBe(shown);
    } finally {
      child.kill("SIGKILL");
    }
  });
});
