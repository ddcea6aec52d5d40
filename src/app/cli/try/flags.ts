import { basename, dirname } from "node:path";
import type { Plan } from "../../../faults/search/index.js";
import { FAULT_KINDS, isFaultKind } from "../../../faults/table/index.js";
import { filled } from "../../../lib/base/index.js";
import { readText } from "../../../lib/host/text/index.js";
import { type PlanFile, parsePlanFile, parseSteps, type Scenario } from "../../try/index.js";
import { CliError } from "../errors.js";
import { TRY_DEFAULTS, TRY_JOBS_MAX, TRY_NODES_MAX } from "../limits.js";
import { durationOf } from "../verbs/faults.js";

export interface TryFlags {
  readonly steps?: string;
  readonly setup?: string;
  readonly plan?: string;
  readonly invariant?: readonly string[];
  readonly nodes?: string;
  readonly controllers?: boolean;
  readonly restart?: boolean;
  readonly quiet?: string;
  readonly patience?: string;
  readonly stepLimit?: string;
  readonly only?: string;
  readonly except?: string;
  readonly timeLimit?: string;
  readonly failFast?: boolean;
  readonly jobs?: string;
  readonly out?: string;
  readonly junit?: string;
  readonly output?: "text" | "json";
}

export interface TryRequest {
  readonly scenario: Scenario;
  /** Of all that the runs without faults suggest, those to play. */
  readonly choose: (plans: readonly Plan[]) => readonly Plan[];
  readonly jobs: number;
  readonly limitMs: number;
  readonly filesOf: (number: number) => { readonly directory: string; readonly name: string };
}

function read<T>(file: string, flag: string, parse: (text: string) => T): T {
  try {
    return parse(readText(file));
  } catch (error) {
    throw new CliError("TE0002", `${flag} ${file}: ${(error as Error).message}`, { fix: "trimast try --help" });
  }
}

function wholeNumber(text: string | undefined, flag: string, [least, most]: readonly [number, number]): number | undefined {
  if (text === undefined) return undefined;
  const value = text.trim() === "" ? Number.NaN : Number(text);
  if (!Number.isInteger(value) || value < least || value > most)
    throw new CliError("TE0002", `${flag} ${text} is not a number from ${least} to ${most}`);
  return value;
}

function scenarioOf(flags: TryFlags, saved: Scenario | undefined): Scenario {
  const steps = (file: string | undefined, flag: string) => (file === undefined ? undefined : read(file, flag, parseSteps));
  const controllers = flags.controllers === false ? false : (saved?.controllers ?? true);
  const scenario = {
    setup: steps(flags.setup, "--setup") ?? saved?.setup ?? [],
    steps: steps(flags.steps, "--steps") ?? saved?.steps ?? [],
    invariants: flags.invariant ?? saved?.invariants ?? [],
    nodes: wholeNumber(flags.nodes, "--nodes", [0, TRY_NODES_MAX]) ?? saved?.nodes ?? TRY_DEFAULTS.nodes,
    controllers,
    restarts: flags.restart ?? saved?.restarts ?? false,
    quietMs: durationOf(flags.quiet, "--quiet") ?? saved?.quietMs ?? TRY_DEFAULTS.quietMs,
    patienceMs: durationOf(flags.patience, "--patience") ?? saved?.patienceMs ?? TRY_DEFAULTS.patienceMs,
    ...filled({ stepLimitMs: durationOf(flags.stepLimit, "--step-limit") ?? saved?.stepLimitMs }),
  };
  if (scenario.stepLimitMs === 0) throw new CliError("TE0002", "--step-limit is more than 0", { fix: "--step-limit 1m" });
  if (scenario.quietMs === 0 || scenario.patienceMs < 2 * scenario.quietMs)
    throw new CliError("TE0002", "--quiet is more than 0, and --patience at least twice as long", { fix: "--quiet 1s --patience 20s" });
  if (flags.steps !== undefined && scenario.steps.length === 0) throw new CliError("TE0002", `--steps ${flags.steps} has no command`);
  return scenario;
}

function kindsIn(list: string | undefined, flag: string): readonly string[] | undefined {
  const kinds = list?.split(",").map((kind) => kind.trim());
  const wrong = kinds?.find((kind) => !isFaultKind(kind));
  if (wrong !== undefined) throw new CliError("TE0002", `${flag}: ${wrong} is no fault`, { fix: "trimast fault   lists the faults" });
  return kinds;
}

function chooser(flags: TryFlags, saved: PlanFile | undefined): TryRequest["choose"] {
  if (saved !== undefined) return () => [saved.plan];
  const [only = FAULT_KINDS, except = []] = [kindsIn(flags.only, "--only"), kindsIn(flags.except, "--except")];
  return (plans) => plans.filter(({ kind }) => only.includes(kind) && !except.includes(kind));
}

/** With --plan the file has the scenario. Flags may change its times and add invariants, but other steps would be another plan. */
export function tryRequestOf(flags: TryFlags): TryRequest {
  const saved = flags.plan === undefined ? undefined : read(flags.plan, "--plan", parsePlanFile);
  const ofSearch = {
    "--steps": flags.steps,
    "--only": flags.only,
    "--except": flags.except,
    "--jobs": flags.jobs,
    "--time-limit": flags.timeLimit,
    "--fail-fast": flags.failFast,
  };
  const [surplus] = Object.entries(ofSearch).find(([, value]) => value !== undefined) ?? [];
  if (saved !== undefined && surplus !== undefined)
    throw new CliError("TE0001", `--plan plays one plan with the steps in its file, and takes no ${surplus}`, {
      fix: `leave ${surplus} out`,
    });
  // The files of a plan that is played again do not replace those that led here.
  const again =
    flags.plan === undefined
      ? undefined
      : { directory: flags.out ?? dirname(flags.plan), name: `${basename(flags.plan, ".json").replace(/-again$/, "")}-again` };
  return {
    scenario: scenarioOf(flags, saved?.scenario),
    choose: chooser(flags, saved),
    jobs: wholeNumber(flags.jobs, "--jobs", [1, TRY_JOBS_MAX]) ?? 1,
    limitMs: durationOf(flags.timeLimit, "--time-limit") ?? Number.POSITIVE_INFINITY,
    filesOf: (number) => again ?? { directory: flags.out ?? TRY_DEFAULTS.out, name: String(number) },
  };
}
