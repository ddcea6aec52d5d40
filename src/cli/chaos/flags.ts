import { randomInt } from "node:crypto";
import {
  AIMED_FAULT_NAMES,
  expandFaultName,
  FAULT_NAMES,
  type FaultRecord,
  toFlagName,
  VICTIM_ROLES,
  VICTIM_SEPARATOR,
} from "../../faults/chaos/index.js";
import { type ApplicationOptions, PATIENCE_MS } from "../../testing/chaos/index.js";
import { CliError } from "../errors.js";
import { addNpxIfNeeded, shellQuote } from "../hints.js";
import { parseIntegerFlag } from "../try/flag-values.js";
import { parseDurationFlag } from "../verbs/faults.js";

const SEED_MAX = 2 ** 32 - 1;
/** Random seeds stay below this, so that they are short enough to type. */
const RANDOM_SEED_LIMIT = 1_000_000;
const REPLICAS_MAX = 9;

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
  readonly always?: string;
  readonly ready?: string;
  readonly check?: string;
  readonly patience?: string;
  readonly replicas?: string;
  readonly untilCovered?: boolean;
  readonly output?: "text" | "json";
}

export interface ApplicationSettings extends Pick<ApplicationOptions, "hooks" | "always" | "patienceMs" | "endsWhenCovered"> {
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
}

export function parseFaults(list: string): ChosenFaults {
  const victims = new Map<string, string>();
  const singleNames: string[] = [];
  const names = list.split(",").flatMap((item) => {
    const [name = "", ...aims] = item.trim().split("@");
    const expanded = expandFaultName(name);
    if (expanded.length === 0)
      throw new CliError("TE0002", `--faults: unknown fault ${JSON.stringify(name)}`, {
        fix: `use all, short, long or any of ${FAULT_NAMES.join(",")}`,
      });
    if (aims.length > 0 && (!AIMED_FAULT_NAMES.includes(name) || victims.has(name)))
      throw new CliError("TE0002", `--faults: ${item} cannot name its victims`, {
        fix: `name them once, for any of ${AIMED_FAULT_NAMES.join(",")}`,
      });
    if (aims.length > 0) victims.set(name, aims.join("@"));
    if (expanded.length === 1) singleNames.push(...expanded);
    return expanded;
  });
  return { names, singleNames, victims };
}

/** The names of the masters are known only when the cluster runs. */
export function checkVictims({ victims }: ChosenFaults, masters: readonly string[]): void {
  for (const [fault, text] of victims) {
    const names = text.split(VICTIM_SEPARATOR);
    const isMinority =
      names.every((name) => masters.includes(name)) && new Set(names).size === names.length && 2 * names.length < masters.length;
    if (isMinority || VICTIM_ROLES.some((role) => role === text)) continue;
    throw new CliError("TE0002", `--faults ${fault}@${text} names no minority of the masters`, {
      fix: `use ${VICTIM_ROLES.join(", ")}, or fewer than half of ${masters.join(VICTIM_SEPARATOR)}`,
    });
  }
}

function parseHook(flag: "--ready" | "--check" | "--always", commandLine: string | undefined): ApplicationOptions["hooks"] {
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
  if (hooks.length === 0 && always === undefined && replicas === undefined && !endsWhenCovered) return undefined;
  return { hooks, always, replicas, endsWhenCovered, patienceMs: parseDurationFlag(flags.patience, "--patience") ?? PATIENCE_MS };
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
