import { existsSync, readFileSync } from "node:fs";
import { join, resolve } from "node:path";
import type { ChaosJson } from "../../../src/cli/chaos/json.ts";
import { ENDPOINTS, IN_JOB_FOLDER, runInFolder, toNodeCommand, toReadyFlags, toServiceFlags, toShell, withFolder } from "../services.ts";
import { scopeOf } from "./context.ts";
import type { Truth } from "./driver.ts";
import { hasUsers, prepareSetup, type Setup } from "./setups.ts";
import type { Participant } from "./table.ts";

const SERVICES_MAX = 16;
/** A stall of this length has lasted for most of the shortest long fault. */
const STALL_MS_MIN = 20_000;

/** What the report says of a client, beside the client's own record. A finding is named by its cause, or else by its kind. */
export interface Result extends Truth {
  readonly name: string;
  readonly failures: readonly string[];
  readonly notJudged: readonly string[];
  readonly warnings: readonly string[];
  readonly observations: readonly string[];
  /** The exit code that this service's own findings and cells give. */
  readonly code: 0 | 1 | 3;
  /** Whether the check that is made from its record fails at the end. */
  readonly failsCheck: boolean;
}

export interface Played {
  readonly report: string;
  readonly results: readonly Result[];
  /** The exit code of each run. */
  readonly exitCodes: readonly number[];
}

export interface PlayOptions {
  readonly seed: number;
  /** The value of `--faults`. */
  readonly faults: string;
  readonly setup?: Setup;
  /** The run gets a `--check` and an `--always` that are made from the records. Without them it only waits for its clients. */
  readonly isChecked?: boolean;
  readonly jobs?: number;
  /** The reports and records are kept in this folder. */
  readonly folder?: string | undefined;
  readonly signal: AbortSignal;
  readonly progress?: (line: string) => void;
}

function findVerdicts({ findings, notJudged, faults }: ChaosJson, name: string): Omit<Result, keyof Truth | "name" | "failsCheck"> {
  const own = findings.filter(({ service }) => service === name);
  const collect = (wanted: string) => [...new Set(own.flatMap(({ level, kind, cause }) => (level === wanted ? (cause ?? kind) : [])))];
  const cells = faults.flatMap(({ accountByService }) => Object.values(accountByService?.[name] ?? {}));
  const hasFailed = own.some(({ fails }) => fails) || cells.some(({ state }) => state === "failed");
  const isOpen =
    own.some(({ level, answeredBy }) => level === "not judged" && answeredBy === null) ||
    notJudged.some(({ service, isRequired }) => isRequired && service === name);
  return {
    failures: collect("failure"),
    notJudged: collect("not judged"),
    warnings: collect("warning"),
    observations: collect("observation"),
    code: hasFailed ? 1 : isOpen ? 3 : 0,
  };
}

function listHookFlags(participants: readonly Participant[], { setup = "plain", isChecked }: PlayOptions): readonly string[] {
  const check = (...args: readonly string[]): string => toShell(["sh", resolve("test/libraries/bugs/check.sh"), ...args]);
  const names = participants.map(({ name, mayStall }) => (mayStall ? `${name}?` : name));
  const turnOnUsers = `${IN_JOB_FOLDER} ${toShell(toNodeCommand("test/libraries/bugs/users.ts"))} >"$RECORDS/env"`;
  return [
    ...(hasUsers(setup) ? ["--setup", turnOnUsers] : []),
    ...(isChecked
      ? ["--check", `${IN_JOB_FOLDER} ${check("healthy", ...names)}`, "--always", `${IN_JOB_FOLDER} ${check("unharmed")}`]
      : toReadyFlags(check("working", ...names))),
  ];
}

function listServiceFlags(participant: Participant): readonly string[] {
  const { name, side, command = toNodeCommand("test/libraries/bugs/client.ts", name) } = participant;
  return toServiceFlags(name, `${toShell(command)} "${scopeOf(participant)}=${ENDPOINTS[side]}"`);
}

/** Each job has its own copy of a client, and the worst of their records counts. */
function toResult(name: string, truths: readonly Truth[], json: ChaosJson): Result {
  const harms = [...new Set(truths.flatMap((truth) => truth.harms))];
  const longestStallMs = Math.max(...truths.map((truth) => truth.longestStallMs));
  const hasCaughtUp = truths.every((truth) => truth.hasCaughtUp);
  const stalls = longestStallMs >= STALL_MS_MIN || !hasCaughtUp ? (["stalled"] as const) : [];
  const failsCheck = harms.length > 0 || !hasCaughtUp;
  return { name, harms: [...harms, ...stalls], longestStallMs, hasCaughtUp, failsCheck, ...findVerdicts(json, name) };
}

function playOneRun(participants: readonly Participant[], options: PlayOptions): Promise<Played> {
  const { seed, faults, setup = "plain", jobs = 1, signal } = options;
  const label = `${setup}-${seed}-${participants[0]?.name}`;
  return withFolder(options.folder, label, async (folder) => {
    const roles = participants.some(({ side }) => side === "api") ? "store,apiserver" : "store";
    const load = toNodeCommand("test/libraries/bugs/driver.ts", JSON.stringify(participants));
    const args = [
      ...["--roles", roles, "--chaos", `${seed}`, "--faults", faults, "--until-covered", ...(jobs > 1 ? ["--jobs", `${jobs}`] : [])],
      ...prepareSetup(setup, folder),
      ...listHookFlags(participants, options),
      ...participants.flatMap(listServiceFlags),
      ...["--", "sh", "-c", `${IN_JOB_FOLDER} exec ${toShell(load)}`],
    ];
    const { json, report } = await runInFolder(args, { folder, signal, progress: (line) => options.progress?.(`${label}: ${line}`) });
    const files = Array.from({ length: jobs }, (_, i) => join(folder, `job-${i + 1}`, "truths.json"));
    if (!files.every(existsSync) || json.notes.some((note) => note.startsWith("fault injection stopped early"))) throw new Error(report);
    const byJob = files.map((file) => JSON.parse(readFileSync(file, "utf8")) as readonly Truth[]);
    const results = participants.map(({ name }, i) =>
      toResult(
        name,
        byJob.map((truths) => truths[i] as Truth),
        json,
      ),
    );
    return { report, results, exitCodes: [json.exitCode] };
  });
}

export const mergePlays = (plays: readonly Played[]): Played => ({
  report: plays.map(({ report }) => report).join("\n"),
  results: plays.flatMap(({ results }) => results),
  exitCodes: plays.flatMap(({ exitCodes }) => exitCodes),
});

/** Runs each client as a service until each fault has met all of them. If they are too many for one run, several go side by side. */
export async function playUntilAllMet(participants: readonly Participant[], options: PlayOptions): Promise<Played> {
  // The clients of the API come last, so that as few runs as possible need an API server.
  const sorted = participants.toSorted((a, b) => Number(a.side === "api") - Number(b.side === "api"));
  const runCount = Math.ceil(sorted.length / SERVICES_MAX);
  const size = Math.ceil(sorted.length / runCount);
  const groups = Array.from({ length: runCount }, (_, i) => sorted.slice(i * size, (i + 1) * size));
  return mergePlays(await Promise.all(groups.map((group) => playOneRun(group, options))));
}
