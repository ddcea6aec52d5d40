import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { createInterface } from "node:readline";
import type { Readable } from "node:stream";
import type { ChaosJson } from "../../../src/cli/chaos/json.ts";
import { runDriver } from "../calibrate.ts";
import type { Plan, Truth } from "./driver.ts";
import { prepareSetup, type Setup } from "./setups.ts";
import { type Participant, scopeOf } from "./table.ts";

const ALL_MET = "chaos: each fault has met every client";
const STOPPED_EARLY = "fault injection stopped early";
/** A stall of this length has lasted for most of the shortest long fault. */
const STALL_MS_MIN = 20_000;

/** What the report says of a client, beside the client's own record. */
export interface Result extends Truth {
  readonly name: string;
  /** The kinds of the findings that fail a run by default. */
  readonly failures: readonly string[];
  readonly warnings: readonly string[];
}

export interface Played {
  readonly report: string;
  readonly results: readonly Result[];
}

interface PlayOptions {
  readonly seed: number;
  /** The value of `--faults`. */
  readonly faults: string;
  readonly setup?: Setup;
  readonly signal: AbortSignal;
  readonly progress?: (line: string) => void;
}

function findVerdicts({ findings }: ChaosJson, participant: Participant): Pick<Result, "failures" | "warnings"> {
  const { name, agent } = participant;
  const own = findings.filter(({ client, text }) => {
    // Several clients may share a User-Agent, but each has its own keys.
    const [, namespace, prefix] = /watch of (?:configmaps \((\S+)\)|([^/\s]+\/))/.exec(text) ?? [];
    if ((namespace ?? prefix) !== undefined) return (namespace ?? prefix) === scopeOf(participant);
    const shown = client?.agent?.split(" ")[0] ?? "";
    return agent === undefined ? shown === name : shown.startsWith(agent);
  });
  const collect = (wanted: string): string[] => [...new Set(own.flatMap(({ level, kind }) => (level === wanted ? kind : [])))];
  return { failures: collect("failure"), warnings: collect("warning") };
}

/** Runs the clients together until each fault has met all of them. */
export async function playUntilAllMet(
  participants: readonly Participant[],
  { seed, faults, setup = "plain", signal, progress }: PlayOptions,
): Promise<Played> {
  const roles = participants.some(({ side }) => side === "api") ? "store,apiserver" : "store";
  const directory = mkdtempSync(join(tmpdir(), "trimast-bugs-"));
  const flags = ["--roles", roles, "--chaos", `${seed}`, "--faults", faults, ...prepareSetup(setup, directory)];
  const plan: Plan = { participants, hasUsers: setup === "users" };
  const running = runDriver("test/libraries/bugs/driver.ts", plan, flags, signal);
  createInterface(running.child.stderr as Readable).on("line", (line) => {
    if (line.includes("chaos: ")) progress?.(`${setup}, seed ${seed}: ${line.trim()}`);
    if (line.includes(ALL_MET) || line.includes(STOPPED_EARLY)) running.child.stdin?.end();
  });
  const { json, result, report } = await running.ended.finally(() => rmSync(directory, { recursive: true }));
  if (json.notes.some((note) => note.startsWith(STOPPED_EARLY))) throw new Error(report);
  const truths = result as readonly Truth[];
  const results = participants.map((participant, i): Result => {
    const truth = truths[i] as Truth;
    const stalls = truth.longestStallMs >= STALL_MS_MIN || !truth.hasCaughtUp ? (["stalled"] as const) : [];
    return { name: participant.name, ...truth, harms: [...truth.harms, ...stalls], ...findVerdicts(json, participant) };
  });
  return { report, results };
}
