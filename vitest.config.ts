import "./test/kit/home.js";

import { availableParallelism } from "node:os";
import { defineConfig } from "vitest/config";
import { setExtraCertificatesAside } from "./test/kit/extra-certificates.js";
import { RUN_SEED } from "./test/kit/seeds.js";
import { createRunCgroup } from "./test/runner/cpu-meter.js";
import { countReporter } from "./test/runner/reporter.js";
import { LongestFirst } from "./test/runner/sequencer.js";
import { parseShard } from "./test/runner/shards.js";
import { testFiles } from "./test/runner/tiers.js";

/** Many files wait for processes of their own: one more than there are cores keeps them busy. */
const WORKERS = Math.min(availableParallelism() + 1, 8);
setExtraCertificatesAside();
createRunCgroup();

export default defineConfig(({ mode }) => {
  const tier = mode === "quick" || mode === "rest" ? mode : "all";
  const { together, alone } = testFiles(import.meta.dirname, tier, parseShard(process.env["TRIMAST_SHARD"]));
  // Projects evaluate this file again without the mode, so they get the tier as a value.
  // GOGC: kubectl spends a quarter of its start on collecting garbage.
  const env = { GOGC: "400", TRIMAST_VERIFY: "1", TRIMAST_TEST_TIER: tier, TRIMAST_SEED: String(RUN_SEED) };
  return {
    test: {
      pool: "forks",
      maxWorkers: WORKERS,
      experimental: { fsModuleCache: true },
      sequence: { sequencer: LongestFirst },
      testTimeout: 300_000,
      hookTimeout: 300_000,
      setupFiles: ["./test/kit/file-cpu.ts", "./test/kit/file-home.ts", "./test/kit/file-seed.ts"],
      reporters: [countReporter, "default"],
      projects: [
        { extends: true, test: { name: "together", env, include: together, isolate: false } },
        { extends: true, test: { name: "alone", env, include: alone } },
      ],
    },
  };
});
