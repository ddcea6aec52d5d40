import { runCachesSeed } from "./caches/run.ts";
import { runKubernetesSeed } from "./kubernetes.ts";
import { runLastingSeed } from "./lasting/run.ts";
import { runSickSeed } from "./liveness.ts";
import { runGuaranteesSeed } from "./loops/guarantees.ts";
import { runLoopsSeed } from "./loops/run.ts";
import { runResizeSeed } from "./resize.ts";
import { runSeed, type SeedOptions } from "./scenario.ts";
import { runStartsSeed } from "./starts/run.ts";
import { runWritesSeed } from "./writes/run.ts";

export { simulateHistories } from "./loops/guarantees.ts";

export const SCENARIOS = {
  safety: runSeed,
  starts: runStartsSeed,
  resize: runResizeSeed,
  liveness: runSickSeed,
  kubernetes: runKubernetesSeed,
  writes: runWritesSeed,
  caches: runCachesSeed,
  lasting: runLastingSeed,
  loops: runLoopsSeed,
  guarantees: runGuaranteesSeed,
} as const;
export type Scenario = keyof typeof SCENARIOS;

export interface Found {
  readonly seed: number;
  readonly message: string;
  /** Seed, what is wrong, and the last things that happened. */
  readonly report: string;
}

export interface SweepOptions extends SeedOptions {
  /** Default: safety. */
  readonly scenario?: Scenario | undefined;
  readonly seeds: readonly number[];
  /** How often each fault struck is added to this. */
  readonly counts?: Map<string, number>;
  readonly progress?: (seed: number) => void;
}

const TRACE_LINES = 60;

/** Plays the seeds until one breaks a rule. */
export async function sweep({ seeds, counts, progress, scenario = "safety", ...options }: SweepOptions): Promise<Found | undefined> {
  for (const seed of seeds) {
    const { violation, trace, counts: struck } = await SCENARIOS[scenario](seed, options);
    for (const [name, count] of struck) counts?.set(name, (counts.get(name) ?? 0) + count);
    progress?.(seed);
    if (violation === undefined) continue;
    const { message, stack, name } = violation;
    const lines = options.isVerbose ? trace : trace.slice(-TRACE_LINES);
    const flags = `${options.bug === undefined ? "" : ` --bug ${options.bug}`}${options.earlySuspicion ? " --early-suspicion" : ""}`;
    const again = `again with: npm run sim -- ${scenario} --seed ${seed}${flags} --verbose`;
    const report = [...lines, `seed ${seed}: ${name === "Violation" ? message : stack}`, again].join("\n");
    return { seed, message, report };
  }
  return undefined;
}
