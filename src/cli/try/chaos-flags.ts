import { randomInt } from "node:crypto";
import { expandFaultName, FAULT_NAMES } from "../../faults/chaos/index.js";
import { type ApplicationOptions, PATIENCE_MS } from "../../testing/chaos/index.js";
import { CliError } from "../errors.js";
import { addNpxIfNeeded, shellQuote } from "../hints.js";
import { parseDurationFlag } from "../verbs/faults.js";
import { parseIntegerFlag } from "./flag-values.js";

const SEED_MAX = 2 ** 32 - 1;
/** Random seeds stay below this, so that they are short enough to type. */
const RANDOM_SEED_LIMIT = 1_000_000;
const REPLICAS_MAX = 9;

/** These flags of `trimast run` require `--chaos`. */
export interface ChaosFlags {
  /** The run also fails if the command misuses the API or misses watch events. */
  readonly strict?: boolean;
  /** This lists the names of faults or of their groups, separated by commas. */
  readonly faults?: string;
  /** The run fails if nothing could be judged. */
  readonly requireVerdict?: boolean;
  readonly ready?: string;
  readonly check?: string;
  readonly patience?: string;
  readonly replicas?: string;
  readonly untilCovered?: boolean;
  readonly output?: "text" | "json";
}

export interface ApplicationSettings extends Pick<ApplicationOptions, "hooks" | "patienceMs" | "endsWhenCovered"> {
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

export function parseFaults(list: string): readonly string[] {
  return list.split(",").flatMap((name) => {
    const names = expandFaultName(name.trim());
    if (names.length > 0) return names;
    throw new CliError("TE0002", `--faults: unknown fault ${JSON.stringify(name)}`, {
      fix: `use all, short, long or any of ${FAULT_NAMES.join(",")}`,
    });
  });
}

function parseHook(flag: "--ready" | "--check", commandLine: string | undefined): ApplicationOptions["hooks"] {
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
  if (hooks.length === 0 && replicas === undefined && !endsWhenCovered) return undefined;
  return { hooks, replicas, endsWhenCovered, patienceMs: parseDurationFlag(flags.patience, "--patience") ?? PATIENCE_MS };
}

/** Returns the typed command line with only this fault. `args` are all of Trimast's arguments, which end with `command`. */
export function formatReplayCommand(args: readonly string[], command: readonly string[], seed: number, fault: string): string {
  // A recording is never overwritten, so its name cannot be used again.
  const replaced = ["--chaos", "--faults", "--recording"];
  const kept = args.slice(0, -command.length).filter((arg, i) => {
    const isReplacedValue = replaced.includes(args[i - 1] ?? "") && !arg.startsWith("-");
    return arg !== "--" && !isReplacedValue && !replaced.includes(arg.split("=")[0] ?? "");
  });
  const words = [...kept.slice(kept.indexOf("run") + 1), "--", ...command].map((word) => shellQuote(word));
  return `${addNpxIfNeeded("trimast run")} --chaos ${seed} --faults ${fault} ${words.join(" ")}`;
}
