import { createInterface } from "node:readline";
import type { Readable } from "node:stream";
import { runDriver } from "../calibrate.js";
import { parseFindings } from "../report.js";
import type { Truth } from "./driver.js";
import { type Participant, scopeOf } from "./table.js";

const ALL_MET = "chaos: each fault has met every client";
/** A stall of this length has lasted for most of a long fault. Pings and leases that work end one sooner. */
const STALL_MS_MIN = { store: 22_000, api: 60_000 } as const;

/** What the report says of a client, beside the client's own record. */
export interface Result extends Truth {
  readonly name: string;
  /** The kinds of the findings that fail `--strict`. */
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
  readonly signal: AbortSignal;
  readonly progress?: (line: string) => void;
}

function findVerdicts(report: string, participant: Participant): Pick<Result, "failures" | "warnings"> {
  const { name, agent } = participant;
  const lines = [...report.matchAll(/^ *([✗!]) ([a-z -]+): \S+ \(([^)]+)\)/gm)].filter(([, , , shown = ""]) =>
    agent === undefined ? shown === name : shown.startsWith(agent),
  );
  const ofWatches = parseFindings(report).flatMap(({ scope, kind }) => (scope === scopeOf(participant) ? kind : []));
  const collect = (mark: string, watchKinds: readonly string[]): string[] => [
    ...new Set([
      ...lines.flatMap(([, shown, kind = ""]) => (shown === mark ? kind : [])),
      ...ofWatches.filter((kind) => watchKinds.includes(kind)),
    ]),
  ];
  return { failures: collect("✗", ["skipped", "deaf"]), warnings: collect("!", ["would skip"]) };
}

/** Runs the clients together until each fault has met all of them. */
export async function playUntilAllMet(
  participants: readonly Participant[],
  { seed, faults, signal, progress }: PlayOptions,
): Promise<Played> {
  const roles = participants.some(({ side }) => side === "api") ? "store,apiserver" : "store";
  const flags = ["--roles", roles, "--chaos", `${seed}`, "--faults", faults];
  const running = runDriver("test/libraries/bugs/driver.ts", participants, flags, signal);
  createInterface(running.child.stderr as Readable).on("line", (line) => {
    if (line.includes("chaos: ")) progress?.(`seed ${seed}: ${line.trim()}`);
    if (line.includes(ALL_MET)) running.child.stdin?.end();
  });
  const { stdout, stderr: report } = await running;
  const truths = JSON.parse(stdout) as readonly Truth[];
  const results = participants.map((participant, i): Result => {
    const truth = truths[i] as Truth;
    const stalls = truth.longestStallMs >= STALL_MS_MIN[participant.side] || !truth.hasCaughtUp ? (["stalled"] as const) : [];
    return { name: participant.name, ...truth, harms: [...truth.harms, ...stalls], ...findVerdicts(report, participant) };
  });
  return { report, results };
}
