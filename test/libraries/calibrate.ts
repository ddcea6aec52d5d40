// Checks the watch findings of `run --chaos` against the events that the clients actually received.
import { execFile } from "node:child_process";
import { promisify } from "node:util";
import { PROGRAM } from "../kit/api.js";
import { bundleOf } from "../kit/bundle.js";
import type { Plan } from "./driver.js";
import { installClient } from "./install.js";
import type { Side, WatcherRecord } from "./record.js";
import { type Finding, findDisagreements, parseFindings } from "./report.js";
import type { Subject } from "./subjects.js";

/** `run` reports a watch that has not been reopened for this long. */
const DEAF_MS = 30_000;
const OUTPUT_BYTES_MAX = 256 * 1024 * 1024;
/** This wrapper suspends `run` before its first fault. The driver might start too slowly to do that itself. */
const HOLD_PARENT = ["sh", "-c", 'kill -STOP $PPID; exec "$@"', "sh"];

export interface Outcome {
  readonly subject: Subject;
  readonly records: readonly WatcherRecord[];
  readonly findings: readonly Finding[];
  readonly disagreements: readonly string[];
}

export interface Calibration {
  /** The text that `run --chaos` printed. */
  readonly report: string;
  readonly outcomes: readonly Outcome[];
}

interface CalibrationOptions {
  readonly side: Side;
  readonly subjects: readonly Subject[];
  readonly seed: number;
  readonly kills: number;
  readonly signal: AbortSignal;
}

/** Starts a driver under `trimast run`, with its plan as JSON. */
export function runDriver(entry: string, plan: unknown, flags: readonly string[], signal: AbortSignal) {
  const driver = [process.execPath, bundleOf(entry), JSON.stringify(plan)];
  return promisify(execFile)(process.execPath, [PROGRAM, "run", "--no-recording", ...flags, "--", ...HOLD_PARENT, ...driver], {
    env: { ...process.env, NO_COLOR: "1" },
    maxBuffer: OUTPUT_BYTES_MAX,
    signal,
  });
}

/** Runs store clients or API clients together in one `run --chaos`, each on its own keys. */
export async function calibrate({ side, subjects, seed, kills, signal }: CalibrationOptions): Promise<Calibration> {
  const clients = subjects.map((subject) => ({ name: subject.name, command: installClient(subject), isDeaf: subject.bug === "deaf" }));
  const plan: Plan = { side, clients, kills, afterFirstKillMs: clients.some(({ isDeaf }) => isDeaf) ? DEAF_MS : 0 };
  const flags = [...(side === "store" ? ["--roles", "store"] : ["--nodes", "0"]), "--chaos", `${seed}`];
  const { stdout, stderr: report } = await runDriver("test/libraries/driver.ts", plan, flags, signal);
  const [allRecords, allFindings] = [JSON.parse(stdout) as readonly WatcherRecord[], parseFindings(report)];
  const outcomes = subjects.map((subject) => {
    const records = allRecords.filter(({ client }) => client === subject.name);
    const findings = allFindings.filter(({ scope }) => records.some((record) => record.scope === scope));
    return { subject, records, findings, disagreements: findDisagreements(subject, records, findings) };
  });
  return { report, outcomes };
}

/** Returns the report's "conduct" findings. No client here breaks those rules, so each is a false positive. */
export const conductFindings = (report: string): readonly string[] => report.match(/conduct: (?!no broken).*/g) ?? [];
