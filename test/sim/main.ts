import "../kit/verifying.ts";
import "../kit/file-buffers.ts";

import { parseArgs } from "node:util";
import { RUN_SEED, seedsFrom } from "../kit/seeds.ts";
import type { Bug } from "./bugs.ts";
import { COVERAGE, type CoveredScenario } from "./coverage.ts";
import { earlierRelease, LAST_VERSION } from "./earlier-releases.ts";
import { findCover } from "./find-cover.ts";
import { SCENARIOS, type Scenario, sweep } from "./sweep.ts";

// `npm run sim -- [safety|starts|resize|liveness|kubernetes|writes|caches|loops|guarantees|lasting] --seeds N [--seed S] [--bug NAME] [--early-suspicion] [--verbose]`: N seeds from S (or S alone; without S, from the run's seed). Prints how often each fault struck, or the trace
// of the first seed that breaks a rule; with --verbose all of it, and the members' log lines. --cover prints seeds for coverage.ts.
const options = {
  seeds: { type: "string" },
  seed: { type: "string" },
  bug: { type: "string" },
  cover: { type: "boolean" },
  "early-suspicion": { type: "boolean" },
  verbose: { type: "boolean" },
} as const;
const { values, positionals } = parseArgs({ options, allowPositionals: true });
const [scenario = "safety"] = positionals;
if (!Object.hasOwn(SCENARIOS, scenario)) throw new Error(`no scenario ${scenario}; there are: ${Object.keys(SCENARIOS).join(", ")}`);
if (values.cover) {
  if (!Object.hasOwn(COVERAGE, scenario) || Object.keys(values).length > 1)
    throw new Error(`--cover takes no other flag, and one of these scenarios: ${Object.keys(COVERAGE).join(", ")}`);
  console.log(`seeds: [${(await findCover(scenario as CoveredScenario)).join(", ")}],`);
  process.exit(0);
}
const from = Number(values.seed ?? RUN_SEED);
const count = Number(values.seeds ?? (values.seed === undefined ? 300 : 1));
const counts = new Map<string, number>();
const started = performance.now();
if (earlierRelease(LAST_VERSION) === undefined) process.stderr.write("this clone lacks the last release: no seed mixes releases\n");
const found = await sweep({
  seeds: seedsFrom(from, count),
  counts,
  scenario: scenario as Scenario,
  bug: values.bug as Bug | undefined,
  earlySuspicion: values["early-suspicion"],
  isVerbose: values.verbose ?? false,
  progress: (seed) => {
    if ((seed - from + 1) % 500 === 0) process.stderr.write(`${seed - from + 1} of ${count} seeds played\n`);
  },
});
const seconds = ((performance.now() - started) / 1_000).toFixed(1);
const struck = [...counts].sort().map(([name, times]) => `${String(times).padStart(8)}  ${name}\n`);
process.stdout.write(
  found ? `${found.report}\n` : `${struck.join("")}${count} seeds clean (${from} to ${from + count - 1}) in ${seconds} s\n`,
);
process.exitCode = found ? 1 : 0;
