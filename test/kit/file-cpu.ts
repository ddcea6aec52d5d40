import { afterAll, TestRunner } from "vitest";
import { startCpuMeter } from "../runner/cpu-meter.ts";

declare module "vitest" {
  interface TaskMeta {
    /** The CPU time of a file, with its imports and all processes that it started. */
    cpuSeconds?: number;
  }
}

// This runs before each test file. Its hook is registered first, so it runs after those that stop the file's processes.
const readMeter = startCpuMeter();
const { meta } = TestRunner.getCurrentSuite().file;
afterAll(() => {
  if (readMeter !== undefined) meta.cpuSeconds = Number(readMeter().toFixed(2));
});
