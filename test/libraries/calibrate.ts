// Checks the watch findings of `run --chaos` against the events that the clients actually received.

import { execFile } from "node:child_process";
import { resolve } from "node:path";
import { promisify } from "node:util";
import type { ChaosJson } from "../../src/cli/chaos/json.ts";
import { PROGRAM } from "../kit/api.ts";
import type { Plan } from "./driver.ts";
import { installClient } from "./install.ts";
import { RESULT_MARKER, type Side, type WatcherRecord } from "./record.ts";
import { type Finding, findDisagreements, parseFindings } from "./report.ts";
import type { Subject } from "./subjects.ts";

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
  readonly json: ChaosJson;
  readonly outcomes: readonly Outcome[];
}

interface CalibrationOptions {
  readonly side: Side;
  readonly subjects: readonly Subject[];
  readonly seed: number;
  readonly kills: number;
  readonly signal: AbortSignal;
}

/** Starts a driver under `trimast run`, with its plan as JSON. The driver prints its result as one line. */
export function runDriver(entry: string, plan: unknown, flags: readonly string[], signal: AbortSignal) {
  const driver = [process.execPath, resolve(entry), JSON.stringify(plan)];
  // The clients have bugs, and the driver's own writes bypass the relay, so the run's exit code would say nothing.
  const run = ["run", "--no-recording", "--no-strict", "--no-require-verdict", "-o", "json", ...flags];
  const running = promisify(execFile)(process.execPath, [PROGRAM, ...run, "--", ...HOLD_PARENT, ...driver], {
    env: { ...process.env, NO_COLOR: "1" },
    maxBuffer: OUTPUT_BYTES_MAX,
    signal,
  });
  const ended = running.then(({ stdout, stderr }) => {
    const [line = "", result = ""] = new RegExp(`^${RESULT_MARKER}(.*)\n`, "m").exec(stderr) ?? [];
    return { json: JSON.parse(stdout) as ChaosJson, result: JSON.parse(result) as unknown, report: stderr.replace(line, "") };
  });
  return { child: running.child, ended };
}

/** Runs store clients or API clients together in one `run --chaos`, each on its own keys. */
export async function calibrate({ side, subjects, seed, kills, signal }: CalibrationOptions): Promise<Calibration> {
  const clients = subjects.map((subject) => ({ name: subject.name, command: installClient(subject), isDeaf: subject.bug === "deaf" }));
  const plan: Plan = { side, clients, kills, afterFirstKillMs: clients.some(({ isDeaf }) => isDeaf) ? DEAF_MS : 0 };
  const flags = [...(side === "store" ? ["--roles", "store"] : ["--nodes", "0"]), "--chaos", `${seed}`];
  const { json, result, report } = await runDriver("test/libraries/driver.ts", plan, flags, signal).ended;
  const [allRecords, allFindings] = [result as readonly WatcherRecord[], parseFindings(json)];
  const outcomes = subjects.map((subject) => {
    const records = allRecords.filter(({ client }) => client === subject.name);
    const findings = allFindings.filter(({ scope }) => records.some((record) => record.scope === scope));
    return { subject, records, findings, disagreements: findDisagreements(subject, records, findings) };
  });
  return { report, json, outcomes };
}

/** Returns the failures that are not about watches. No client here has such a bug, so each is a false positive. */
export const listOtherFailures = ({ json }: Calibration): readonly string[] =>
  json.findings.filter(({ level, kind }) => level === "failure" && kind !== "skipped" && kind !== "deaf").map(({ text }) => text);
