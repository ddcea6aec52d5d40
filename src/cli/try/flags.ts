import { availableParallelism, totalmem } from "node:os";
import { basename, dirname, join, resolve } from "node:path";
import { expandKindName, FAMILIES, OPT_IN_KINDS, type Plan } from "../../faults/search/index.ts";
import { AcceptedFindings, assignShard, type PlanFile, parsePlanFile } from "../../testing/try/index.ts";
import type { Scenario } from "../../testing/try/types.ts";
import { parseDurationFlag } from "../duration-flag.ts";
import { CliError } from "../errors.ts";
import { TRY_DEFAULTS, TRY_JOB_BYTES, TRY_JOBS_MAX, TRY_JOBS_PER_CPU, TRY_SHARDS_MAX } from "../limits.ts";
import { parseFlagFile, parseIntegerFlag } from "./flag-values.ts";
import { buildScenario, type ScenarioFlags } from "./scenario-flags.ts";

// Parses the flags of `trimast try`, which tests a controller by injecting faults. The `Scenario` is the user's test:
// its setup, steps and timings. It runs once for each `Plan` of faults. With `--plan`, both come from a file that an
// earlier failure produced.

export interface TryFlags extends ScenarioFlags {
  readonly plan?: string;
  readonly only?: string;
  readonly except?: string;
  readonly timeLimit?: string;
  readonly failFast?: boolean;
  readonly jobs?: string;
  readonly shard?: string;
  readonly accept?: string;
  readonly out?: string;
  readonly junit?: string;
  readonly output?: "text" | "json";
}

export interface TrySettings {
  readonly scenario: Scenario;
  /** Removes the plans for opt-in faults, which are tested only if `--only` lists them. */
  readonly dropOptInPlans: (plans: readonly Plan[]) => readonly Plan[];
  /** Applies `--only`, `--except` and `--shard`. */
  readonly selectPlans: (plans: readonly Plan[]) => readonly Plan[];
  /**
   * True if the recovery timeout (`--patience`) is a hard deadline. That is the case if the user set it, or replays a saved plan.
   * Otherwise a run may wait longer, to tell a slow recovery from none.
   */
  readonly hasDeadline: boolean;
  readonly warnings: readonly string[];
  readonly jobs: number;
  /** The `--time-limit` for the whole search, or Infinity. */
  readonly timeLimitMs: number;
  /** Returns the path, without an extension, of the files that are saved for the plan with this number. */
  readonly basePathFor: (planNumber: number) => string;
  /** The path, without an extension, for the log and recording of a failed run without faults. */
  readonly baselineBasePath: string;
  /** The findings (detected failures) are written to this file, normally alarms.txt, in the format that `--accept` reads. */
  readonly findingsFile: string;
  /** The known failures from `--accept`, which do not fail the test. */
  readonly acceptedFindings: AcceptedFindings;
  /** The content of the `--plan` file, if one was given. */
  readonly planFile: PlanFile | undefined;
}

/**
 * With `--plan`, the scenario is read from the file. Flags may override its timeouts and add invariants, but cannot
 * replace its steps.
 */
export async function parseTryFlags(flags: TryFlags): Promise<TrySettings> {
  const planFile = await parseFlagFile(flags.plan, "--plan", parsePlanFile);
  if (planFile !== undefined) rejectSearchOnlyFlags(flags);

  // A plan that is run again gets new file names, so that the original files are kept.
  const replayName = flags.plan === undefined ? undefined : `${basename(flags.plan, ".json").replace(/-again$/, "")}-again`;
  const directory = flags.out ?? (flags.plan === undefined ? TRY_DEFAULTS.out : dirname(flags.plan));
  const findingsFile = join(directory, replayName === undefined ? "alarms.txt" : `${replayName}.alarms.txt`);
  if (flags.accept !== undefined && resolve(flags.accept) === resolve(findingsFile))
    throw new CliError("TE0002", `--accept ${flags.accept} would be overwritten by this run's results`, {
      fix: "copy its lines to a file of your own",
    });

  const warnings: string[] = [];
  const requestedKinds = parseFaultKinds(flags.only, "--only") ?? [];
  return {
    scenario: await buildScenario(flags, planFile?.scenario, warnings),
    warnings,
    hasDeadline: flags.patience !== undefined || planFile !== undefined,
    dropOptInPlans: (plans) => plans.filter(({ kind }) => !OPT_IN_KINDS.includes(kind) || requestedKinds.includes(kind)),
    selectPlans: createPlanFilter(flags),
    planFile,
    acceptedFindings: (await parseFlagFile(flags.accept, "--accept", (text) => new AcceptedFindings(text))) ?? new AcceptedFindings(),
    findingsFile,
    jobs: parseJobs(flags.jobs),
    timeLimitMs: parseDurationFlag(flags.timeLimit, "--time-limit") ?? Number.POSITIVE_INFINITY,
    basePathFor: (planNumber) => join(directory, replayName ?? String(planNumber)),
    baselineBasePath: join(directory, "without-faults"),
  };
}

function rejectSearchOnlyFlags(flags: TryFlags): void {
  const searchOnlyFlags = {
    "--steps": flags.steps,
    "--only": flags.only,
    "--except": flags.except,
    "--shard": flags.shard,
    "--jobs": flags.jobs,
    "--time-limit": flags.timeLimit,
    "--fail-fast": flags.failFast,
  };
  const [conflictingFlag] = Object.entries(searchOnlyFlags).find(([, value]) => value !== undefined) ?? [];
  if (conflictingFlag !== undefined)
    throw new CliError("TE0001", `--plan cannot be combined with ${conflictingFlag}, because it replays one plan with its saved steps`, {
      fix: `remove ${conflictingFlag}`,
    });
}

function parseJobs(text: string | undefined): number {
  if (text !== "auto") return parseIntegerFlag(text, "--jobs", [1, TRY_JOBS_MAX]) ?? 1;
  const bytes = Math.min(totalmem(), process.constrainedMemory() || Number.POSITIVE_INFINITY);
  return Math.min(TRY_JOBS_MAX, TRY_JOBS_PER_CPU * availableParallelism(), Math.ceil(bytes / TRY_JOB_BYTES));
}

function createShardFilter(text = "1/1"): (plan: Plan) => boolean {
  const [, shard = 0, shards = 0] = /^(\d+)\/(\d+)$/.exec(text)?.map(Number) ?? [];
  if (shard < 1 || shard > shards || shards > TRY_SHARDS_MAX)
    throw new CliError("TE0002", `--shard ${text} is not I/N, with I from 1 to N and N up to ${TRY_SHARDS_MAX}`, { fix: "--shard 1/4" });
  return (plan) => assignShard(plan, shards) === shard;
}

function parseFaultKinds(list: string | undefined, flag: string): readonly string[] | undefined {
  const kinds = list?.split(",").map((kind) => kind.trim());
  const invalid = kinds?.find((kind) => expandKindName(kind).length === 0);
  if (invalid !== undefined)
    throw new CliError("TE0002", `${flag}: unknown fault ${invalid}`, {
      fix: `use the fault names in docs/testing/faults.md and try.md, or these fault families: ${FAMILIES.join(", ")}`,
    });
  return kinds?.flatMap(expandKindName);
}

function createPlanFilter(flags: TryFlags): TrySettings["selectPlans"] {
  const only = parseFaultKinds(flags.only, "--only");
  const except = parseFaultKinds(flags.except, "--except") ?? [];
  const isInShard = createShardFilter(flags.shard);
  return (plans) => plans.filter(isInShard).filter(({ kind }) => (only?.includes(kind) ?? true) && !except.includes(kind));
}
