import { randomInt } from "node:crypto";
import {
  AIMED_FAULT_NAMES,
  expandFaultName,
  type FaultRecord,
  HOLDER,
  LONG_FAULT_NAMES,
  NAMEABLE_FAULT_NAMES,
  toFlagName,
  VICTIM_ROLES,
  VICTIM_SEPARATOR,
} from "../../faults/chaos/index.ts";
import { isNodeVerb, isServiceVerb, NODE_VERBS, SERVICE_VERBS } from "../../faults/table/index.ts";
import { isNodeVictim } from "../../kube/meta/index.ts";
import { type ApplicationOptions, PATIENCE_MS } from "../../testing/chaos/index.ts";
import { parseDurationFlag } from "../duration-flag.ts";
import { CliError } from "../errors.ts";
import { addNpxIfNeeded, shellQuote } from "../hints.ts";
import { parseIntegerFlag } from "../try/flag-values.ts";

const SEED_MAX = 2 ** 32 - 1;
/** Random seeds stay below this, so that they are short enough to type. */
const RANDOM_SEED_LIMIT = 1_000_000;
const REPLICAS_MAX = 9;
const JOBS_MAX = 8;

/** These flags of `trimast run` require `--chaos`. */
export interface ChaosFlags {
  /** If this is false, a proven failure does not fail the run. */
  readonly strict?: boolean;
  /** This lists the names of faults or of their groups, separated by commas. */
  readonly faults?: string;
  /** If this is false, the run passes even if it could not judge what it had to. */
  readonly requireVerdict?: boolean;
  /** These two list kinds of findings, separated by commas. */
  readonly failOn?: string;
  readonly allow?: string;
  readonly maxWait?: string;
  /** These two name the files for the page and for the JUnit report. */
  readonly report?: string;
  readonly junit?: string;
  readonly setup?: string;
  /** Each entry is NAME=COMMAND. */
  readonly service?: readonly string[];
  readonly jobs?: string;
  readonly always?: string;
  readonly ready?: string;
  readonly check?: string;
  readonly patience?: string;
  readonly replicas?: string;
  readonly untilCovered?: boolean;
  readonly testSuite?: boolean;
  readonly output?: "text" | "json";
}

export interface ApplicationSettings
  extends Pick<ApplicationOptions, "setup" | "hooks" | "always" | "patienceMs" | "endsWhenCovered" | "isTestSuite"> {
  readonly replicas: number | undefined;
}

/** `text` is true if --chaos has no value, in which case the seed is random. */
export function parseSeed(text: string | true): number {
  const seed = text === true ? randomInt(RANDOM_SEED_LIMIT) : Number(text);
  if (text !== "" && Number.isInteger(seed) && seed >= 0 && seed <= SEED_MAX) return seed;
  throw new CliError("TE0002", `--chaos ${text} is not a seed from 0 to ${SEED_MAX}`, {
    fix: "put -- before the command: trimast run --chaos -- ./e2e.sh",
  });
}

export interface ChosenFaults {
  readonly names: readonly string[];
  /** These were named by themselves, and not through a group. */
  readonly singleNames: readonly string[];
  /** This has the text after "@" of each fault that names its victims. */
  readonly victims: ReadonlyMap<string, string>;
  /** These are the hollow nodes and zones that faults name. */
  readonly nodeVictims: readonly string[];
}

function checkServiceFault(item: string, verb: string, serviceNames: readonly string[]): void {
  if (serviceNames.length === 0)
    throw new CliError("TE0001", `--faults ${item} requires --service or --replicas`, { fix: "add --replicas 2" });
  if (!isServiceVerb(verb))
    throw new CliError("TE0002", `--faults: ${item} is no fault of a service`, {
      fix: `use any of ${SERVICE_VERBS.join(",")} before the @`,
    });
}

/** A fault that aims at one of `serviceNames` keeps its victim in its name. */
export function parseFaults(list: string, serviceNames: readonly string[] = []): ChosenFaults {
  const victims = new Map<string, string>();
  const singleNames: string[] = [];
  const nodeVictims: string[] = [];
  if (list.trim() === "none") return { names: [], singleNames, victims, nodeVictims };
  const names = list.split(",").flatMap((item) => {
    const [name = "", ...aims] = item.trim().split("@");
    if ([HOLDER, ...serviceNames].includes(aims.join("@"))) {
      checkServiceFault(item.trim(), name, serviceNames);
      singleNames.push(item.trim());
      return item.trim();
    }
    if (isNodeVictim(aims.join("@"))) {
      if (!isNodeVerb(name))
        throw new CliError("TE0002", `--faults: ${item} is no fault of a node`, { fix: `use any of ${NODE_VERBS.join(",")} before the @` });
      nodeVictims.push(aims.join("@"));
      singleNames.push(item.trim());
      return item.trim();
    }
    const expanded = expandFaultName(name);
    if (expanded.length === 0)
      throw new CliError("TE0002", `--faults: unknown fault ${JSON.stringify(name)}`, {
        fix: `use none by itself, or all, short, long or any of ${NAMEABLE_FAULT_NAMES.join(",")}`,
      });
    if (aims.length > 0 && (!AIMED_FAULT_NAMES.includes(name) || victims.has(name)))
      throw new CliError("TE0002", `--faults: ${item} cannot name its victims`, {
        fix: `name them once, for any of ${AIMED_FAULT_NAMES.join(",")}`,
      });
    if (aims.length > 0) victims.set(name, aims.join("@"));
    if (expanded.length === 1) singleNames.push(...expanded);
    return expanded;
  });
  return { names, singleNames, victims, nodeVictims };
}

/** The names of the masters are known only when the cluster runs. */
export function checkVictims({ victims }: ChosenFaults, masters: readonly string[]): void {
  for (const [fault, text] of victims) {
    const names = text.split(VICTIM_SEPARATOR);
    const isMinority =
      names.every((name) => masters.includes(name)) && new Set(names).size === names.length && 2 * names.length < masters.length;
    if (isMinority || VICTIM_ROLES.some((role) => role === text)) continue;
    throw new CliError("TE0002", `--faults ${fault}@${text} names no service and no minority of the masters`, {
      fix: `use ${VICTIM_ROLES.join(", ")}, or fewer than half of ${masters.join(VICTIM_SEPARATOR)}`,
    });
  }
}

function parseHook(flag: ApplicationOptions["hooks"][number]["flag"], commandLine: string | undefined): ApplicationOptions["hooks"] {
  if (commandLine?.trim() === "") throw new CliError("TE0002", `${flag} is empty, and would always pass`, { fix: `${flag} ./works.sh` });
  return commandLine === undefined ? [] : [{ flag, commandLine }];
}

/** Returns undefined if the command simply runs once, to its own end. */
export function parseApplicationFlags(flags: ChaosFlags): ApplicationSettings | undefined {
  const hooks = [...parseHook("--ready", flags.ready), ...parseHook("--check", flags.check)];
  if (hooks.length === 0 && flags.patience !== undefined)
    throw new CliError("TE0001", "--patience requires --check or --ready", { fix: "add --check ./works.sh" });
  const replicas = parseIntegerFlag(flags.replicas, "--replicas", [1, REPLICAS_MAX]);
  const endsWhenCovered = flags.untilCovered === true;
  const always = parseHook("--always", flags.always)[0]?.commandLine;
  const setup = parseHook("--setup", flags.setup)[0]?.commandLine;
  if (flags.service !== undefined && replicas !== undefined)
    throw new CliError("TE0001", "--replicas cannot be used with --service", { fix: "repeat --service with the same name" });
  if (endsWhenCovered && flags.faults?.trim() === "none")
    throw new CliError("TE0001", "--until-covered has nothing to wait for with --faults none", { fix: "leave one of them out" });
  if (hooks.length === 0 && (always ?? replicas ?? setup ?? flags.service) === undefined && !endsWhenCovered) return undefined;
  return {
    setup,
    hooks,
    always,
    replicas,
    endsWhenCovered,
    isTestSuite: flags.testSuite === true,
    patienceMs: parseDurationFlag(flags.patience, "--patience") ?? PATIENCE_MS,
  };
}

/** Deals the faults out to the jobs. Each long fault and each fault of a service is one share, and all others together are one more. */
export function splitIntoJobs({ names }: ChosenFaults, { jobs, untilCovered }: ChaosFlags): readonly (readonly string[])[] {
  const count = parseIntegerFlag(jobs, "--jobs", [1, JOBS_MAX]) ?? 1;
  if (count === 1) return [names];
  if (!untilCovered) throw new CliError("TE0001", "--jobs requires --until-covered", { fix: "add --until-covered" });
  const unique = [...new Set(names)];
  const slow = [...LONG_FAULT_NAMES.filter((name) => unique.includes(name)), ...unique.filter((name) => name.includes("@"))];
  const shares = [unique.filter((name) => !slow.includes(name)), ...slow.map((name) => [name])].filter((share) => share.length > 0);
  // The slowest faults come first, so the jobs take turns in alternating directions.
  const jobOf = (share: number): number => Math.min(share % (2 * count), 2 * count - 1 - (share % (2 * count)));
  return Array.from({ length: Math.min(count, shares.length) }, (_, job) => shares.filter((_, share) => jobOf(share) === job).flat());
}

/** Returns the value of `--faults` that plays this fault alone, on the same victims. */
export function toReplayFault({ name, outcome }: FaultRecord): string {
  return outcome?.victimsAgain === undefined ? toFlagName(name) : `${toFlagName(name)}@${outcome.victimsAgain}`;
}

/** Returns the typed command line with only this fault. `args` are all of Trimast's arguments, which end with `command`. */
export function formatReplayCommand(args: readonly string[], command: readonly string[], seed: number, fault: string): string {
  // A recording is never overwritten, so its name cannot be used again. The reports of this run should outlive the repetition too.
  const replaced = ["--chaos", "--faults", "--recording", "--report", "--junit"];
  const kept = args.slice(0, -command.length).filter((arg, i) => {
    const isReplacedValue = replaced.includes(args[i - 1] ?? "") && !arg.startsWith("-");
    return arg !== "--" && !isReplacedValue && !replaced.includes(arg.split("=")[0] ?? "");
  });
  const words = [...kept.slice(kept.indexOf("run") + 1), "--", ...command].map((word) => shellQuote(word));
  return `${addNpxIfNeeded("trimast run")} --chaos ${seed} --faults ${shellQuote(fault)} ${words.join(" ")}`;
}
