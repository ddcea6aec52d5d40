import { availableParallelism, totalmem } from "node:os";
import { basename, dirname, join, relative, resolve } from "node:path";
import { expandKindName, FAMILIES, OPT_IN_KINDS, type Plan } from "../../faults/search/index.js";
import { omitUndefined } from "../../lib/base/index.js";
import { readText } from "../../lib/host/text/index.js";
import {
  AcceptedFindings,
  assignShard,
  findUnsupportedInterpreter,
  isIgnoreRule,
  type PlanFile,
  parsePlanFile,
  parseSteps,
  shellFor,
} from "../../testing/try/index.js";
import type { Scenario } from "../../testing/try/types.js";
import { CliError } from "../errors.js";
import { TRY_DEFAULTS, TRY_JOB_BYTES, TRY_JOBS_MAX, TRY_JOBS_PER_CPU, TRY_NODES_MAX, TRY_SHARDS_MAX } from "../limits.js";
import { parseDurationFlag } from "../verbs/faults.js";

// Parses the flags of `trimast try`, which tests a controller by injecting faults. The `Scenario` is the user's test:
// its setup, steps and timings. It runs once for each `Plan` of faults. With `--plan`, both come from a file that an
// earlier failure produced.

export interface TryFlags {
  readonly steps?: string;
  readonly setup?: string;
  readonly beforeEach?: string;
  readonly check?: string;
  readonly plan?: string;
  readonly invariant?: readonly string[];
  readonly nodes?: string;
  /** The number of URLs in the controller's ETCD_ENDPOINTS environment variable: 1 or 3. */
  readonly endpoints?: string;
  /** If false, the scheduler and Kubernetes' built-in controllers do not run alongside the controller under test. */
  readonly controllers?: boolean;
  /** Restarts the controller under test whenever it exits. */
  readonly restart?: boolean;
  /** How long nothing must change before the controller counts as idle. */
  readonly quiet?: string;
  /** The recovery timeout: how long the controller may take to bring the cluster to the expected state. */
  readonly patience?: string;
  readonly stepLimit?: string;
  readonly only?: string;
  readonly except?: string;
  readonly timeLimit?: string;
  readonly failFast?: boolean;
  readonly jobs?: string;
  /** The Deployment whose service account, environment and volumes the controller gets. */
  readonly for?: string;
  /** The service account that the controller runs as. */
  readonly as?: string;
  readonly asPod?: boolean;
  /** Gives each run its own network namespace. */
  readonly isolate?: boolean;
  readonly shard?: string;
  readonly ignore?: readonly string[];
  readonly accept?: string;
  readonly out?: string;
  readonly junit?: string;
  readonly output?: "text" | "json";
}

export interface TryRequest {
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
  readonly accepted: AcceptedFindings;
  /** The content of the `--plan` file, if one was given. */
  readonly savedPlan: PlanFile | undefined;
}

// In the errors below, TE0001 is the code for an invalid combination of flags, and TE0002 is the code for an invalid value.

async function parseFlagFile<T>(file: string | undefined, flag: string, parse: (text: string) => T | Promise<T>): Promise<T | undefined> {
  try {
    return file === undefined ? undefined : await parse(readText(file));
  } catch (error) {
    throw new CliError("TE0002", `${flag} ${file}: ${(error as Error).message}`, { fix: "trimast try --help" });
  }
}

function parseIntegerFlag(text: string | undefined, flag: string, [min, max]: readonly [number, number]): number | undefined {
  if (text === undefined) return undefined;
  const value = text.trim() === "" ? Number.NaN : Number(text);
  if (!Number.isInteger(value) || value < min || value > max)
    throw new CliError("TE0002", `${flag} ${text} is not a number from ${min} to ${max}`);
  return value;
}

async function readScript(file: string | undefined, flag: string, warnings: string[]) {
  return parseFlagFile(file, flag, async (text) => {
    const [shell, unsupportedInterpreter] = [shellFor(text), findUnsupportedInterpreter(text)];
    if (shell !== undefined && unsupportedInterpreter !== undefined)
      warnings.push(`${flag} ${file} names ${unsupportedInterpreter} in its shebang line, but is run by ${shell}`);
    // `file` is passed to the shell as `$0`. On Windows, `shell` is undefined and `file` is not needed.
    return { shell, steps: await parseSteps(text, shell), file: shell === undefined ? undefined : relative(".", file ?? "") };
  });
}

function parseDeployment(text: string | undefined): string | undefined {
  if (text === undefined) return undefined;
  const [kind = "", ...name] = text.split("/");
  if (["deployment", "deployments", "deploy", "deployment.apps"].includes(kind) && name.length > 0) return name.join("/");
  throw new CliError("TE0002", `--for ${text} is not deployment/NAME or deployment/NAMESPACE/NAME`, {
    fix: "for another kind of workload, specify its service account with --as",
  });
}

async function buildScenario(flags: TryFlags, savedScenario: Scenario | undefined, warnings: string[]): Promise<Scenario> {
  const setup = await readScript(flags.setup, "--setup", warnings);
  const script = await readScript(flags.steps, "--steps", warnings);
  const controllers = flags.controllers === false ? false : (savedScenario?.controllers ?? true);
  const scenario = {
    setup: setup?.steps ?? savedScenario?.setup ?? [],
    steps: script?.steps ?? savedScenario?.steps ?? [],
    invariants: flags.invariant ?? savedScenario?.invariants ?? [],
    nodes: parseIntegerFlag(flags.nodes, "--nodes", [0, TRY_NODES_MAX]) ?? savedScenario?.nodes ?? TRY_DEFAULTS.nodes,
    controllers,
    restarts: flags.restart ?? savedScenario?.restarts ?? false,
    quietMs: parseDurationFlag(flags.quiet, "--quiet") ?? savedScenario?.quietMs ?? TRY_DEFAULTS.quietMs,
    patienceMs: parseDurationFlag(flags.patience, "--patience") ?? savedScenario?.patienceMs ?? TRY_DEFAULTS.patienceMs,
    ...omitUndefined({
      stepLimitMs: parseDurationFlag(flags.stepLimit, "--step-limit") ?? savedScenario?.stepLimitMs,
      endpoints: parseIntegerFlag(flags.endpoints, "--endpoints", [1, 3]) ?? savedScenario?.endpoints,
      setupShell: setup?.shell ?? savedScenario?.setupShell,
      stepsShell: script?.shell ?? savedScenario?.stepsShell,
      setupFile: setup?.file ?? savedScenario?.setupFile,
      stepsFile: script?.file ?? savedScenario?.stepsFile,
      beforeEach: flags.beforeEach ?? savedScenario?.beforeEach,
      check: flags.check ?? savedScenario?.check,
      ignore: flags.ignore === undefined ? savedScenario?.ignore : [...new Set([...(savedScenario?.ignore ?? []), ...flags.ignore])],
      isolates: flags.isolate ?? savedScenario?.isolates,
      asPod: flags.asPod ?? savedScenario?.asPod,
      deployment: parseDeployment(flags.for) ?? savedScenario?.deployment,
      account: flags.as?.replace(/^system:serviceaccount:/, "").replace(":", "/") ?? savedScenario?.account,
    }),
  };
  if (scenario.endpoints === 2) throw new CliError("TE0002", "--endpoints must be 1 or 3", { fix: "--endpoints 3" });
  if (scenario.stepLimitMs === 0) throw new CliError("TE0002", "--step-limit must be more than 0", { fix: "--step-limit 1m" });
  if (scenario.quietMs === 0 || scenario.patienceMs < 2 * scenario.quietMs)
    throw new CliError("TE0002", "--quiet must be more than 0, and --patience at least twice as long", {
      fix: "--quiet 1s --patience 20s",
    });
  if (flags.steps !== undefined && scenario.steps.length === 0) throw new CliError("TE0002", `--steps ${flags.steps} contains no commands`);
  const invalid = flags.ignore?.find((rule) => !isIgnoreRule(rule));
  if (invalid !== undefined)
    throw new CliError("TE0002", `--ignore ${invalid} is not RESOURCE:PATH`, {
      fix: "use a rule such as --ignore databases:status.attempts, which also ignores nested fields. * is only valid as the whole path",
    });
  if (scenario.asPod && scenario.deployment === undefined)
    throw new CliError("TE0001", "--as-pod requires --for, because it uses that Deployment's arguments", {
      fix: "add --for deployment/NAME",
    });
  if (scenario.isolates && process.platform !== "linux")
    throw new CliError("TE0002", "--isolate needs Linux", { fix: `omit --isolate, or remove "isolates" from the --plan file` });
  return scenario;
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
      fix: `use the fault names in docs/try.md, or these fault families: ${FAMILIES.join(", ")}`,
    });
  return kinds?.flatMap(expandKindName);
}

function createPlanFilter(flags: TryFlags): TryRequest["selectPlans"] {
  const [only, except = []] = [parseFaultKinds(flags.only, "--only"), parseFaultKinds(flags.except, "--except")];
  const isInShard = createShardFilter(flags.shard);
  return (plans) => plans.filter(isInShard).filter(({ kind }) => (only?.includes(kind) ?? true) && !except.includes(kind));
}

/**
 * With `--plan`, the scenario is read from the file. Flags may override its timeouts and add invariants, but cannot
 * replace its steps.
 */
export async function parseTryFlags(flags: TryFlags): Promise<TryRequest> {
  const savedPlan = await parseFlagFile(flags.plan, "--plan", parsePlanFile);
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
  if (savedPlan !== undefined && conflictingFlag !== undefined)
    throw new CliError("TE0001", `--plan cannot be combined with ${conflictingFlag}, because it replays one plan with its saved steps`, {
      fix: `remove ${conflictingFlag}`,
    });
  // A plan that is run again gets new file names, so that the original files are kept.
  const replayName = flags.plan === undefined ? undefined : `${basename(flags.plan, ".json").replace(/-again$/, "")}-again`;
  const directory = flags.out ?? (flags.plan === undefined ? TRY_DEFAULTS.out : dirname(flags.plan));
  const findingsFile = join(directory, replayName === undefined ? "alarms.txt" : `${replayName}.alarms.txt`);
  if (flags.accept !== undefined && resolve(flags.accept) === resolve(findingsFile))
    throw new CliError("TE0002", `--accept ${flags.accept} would be overwritten by this run's results`, {
      fix: "copy its lines to a file of your own",
    });
  const warnings: string[] = [];
  const requested = parseFaultKinds(flags.only, "--only") ?? [];
  return {
    scenario: await buildScenario(flags, savedPlan?.scenario, warnings),
    warnings,
    hasDeadline: flags.patience !== undefined || savedPlan !== undefined,
    dropOptInPlans: (plans) => plans.filter(({ kind }) => !OPT_IN_KINDS.includes(kind) || requested.includes(kind)),
    selectPlans: createPlanFilter(flags),
    savedPlan,
    accepted: (await parseFlagFile(flags.accept, "--accept", (text) => new AcceptedFindings(text))) ?? new AcceptedFindings(),
    findingsFile,
    jobs: parseJobs(flags.jobs),
    timeLimitMs: parseDurationFlag(flags.timeLimit, "--time-limit") ?? Number.POSITIVE_INFINITY,
    basePathFor: (planNumber) => join(directory, replayName ?? String(planNumber)),
    baselineBasePath: join(directory, "without-faults"),
  };
}
