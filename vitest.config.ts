import "./test/kit/home.ts";

import { availableParallelism } from "node:os";
import { defineConfig } from "vitest/config";
import { parseCLI } from "vitest/node";
import { setExtraCertificatesAside } from "./test/kit/extra-certificates.ts";
import { RUN_SEED } from "./test/kit/seeds.ts";
import { createRunCgroup } from "./test/runner/cpu-meter.ts";
import { countReporter } from "./test/runner/reporter.ts";
import { LongestFirst } from "./test/runner/sequencer.ts";
import { parseShard } from "./test/runner/shards.ts";
import { sourceBundle } from "./test/runner/source-bundle.ts";
import { testFiles } from "./test/runner/tiers.ts";

/** Many files wait for processes of their own: one more than there are cores keeps them busy. */
const WORKERS = Math.min(availableParallelism() + 1, 8);
const MODES = ["quick", "change", "rest", "long"] as const;
setExtraCertificatesAside();
createRunCgroup();

export default defineConfig(({ mode }) => {
  const hasNames = parseCLI(["vitest", ...process.argv.slice(2)], { allowUnknownOptions: true }).filter.length > 0;
  const tier = hasNames ? "any" : (MODES.find((each) => each === mode) ?? "all");
  const { together, alone, unbundled } = testFiles(import.meta.dirname, tier, parseShard(process.env["TRIMAST_SHARD"]));
  // A few files load faster than the bundle is built, and watch mode must see changes. A second try in CI runs as its first did.
  const isBundled = process.argv.includes("run") && (!hasNames || process.env["TRIMAST_TEST_RECORD"] !== undefined);
  const plugins = isBundled ? [sourceBundle()] : [];
  const TRIMAST_LONG_CASES = mode === "long" ? "1" : "0";
  // By default, kubectl spends much of its start on collecting garbage and on idle threads.
  const env = { GOGC: "400", GOMAXPROCS: "1", TRIMAST_VERIFY: "1", TRIMAST_SEED: String(RUN_SEED), TRIMAST_LONG_CASES };
  return {
    test: {
      pool: "forks",
      maxWorkers: WORKERS,
      // With V8's small initial heap, simulations and properties spend much of their time on collecting garbage.
      execArgv: ["--min-semi-space-size=16", "--initial-old-space-size=256"],
      fsModuleCache: true,
      // The built package needs no transformation.
      server: { deps: { external: [/\/dist\/lib\//] } },
      sequence: { sequencer: LongestFirst },
      testTimeout: 300_000,
      hookTimeout: 300_000,
      setupFiles: [
        "./test/kit/file-cpu.ts",
        "./test/kit/file-home.ts",
        "./test/kit/file-seed.ts",
        "./test/kit/file-buffers.ts",
        "./test/kit/file-limits.ts",
        "./test/kit/file-commands.ts",
      ],
      reporters: [countReporter, "default"],
      projects: [
        { extends: true, plugins, test: { name: "together", env, include: together, isolate: false } },
        { extends: true, plugins, test: { name: "alone", env, include: alone } },
        { extends: true, test: { name: "unbundled", env, include: unbundled } },
      ],
    },
  };
});
