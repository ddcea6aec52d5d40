// Checks the watch findings of `run --chaos` against the events that the clients actually received.

import { existsSync, readFileSync } from "node:fs";
import { join } from "node:path";
import type { Plan } from "./driver.ts";
import { installClient } from "./install.ts";
import { listScopes, type Side, type WatcherRecord } from "./record.ts";
import { type Finding, findDisagreements, parseFindings } from "./report.ts";
import {
  ENDPOINTS,
  IN_JOB_FOLDER,
  type Ran,
  runInFolder,
  toNodeCommand,
  toReadyFlags,
  toServiceFlags,
  toShell,
  withFolder,
} from "./services.ts";
import type { Subject } from "./subjects.ts";

/** `run` reports a watch that has not been reopened for this long. */
const DEAF_MS = 30_000;
const field = (list: string, number: number): string => `$(echo "${list}" | cut -d, -f${number})`;
/** The relay has one address for the API, so a watcher that is pinned to a master bypasses it. */
const API_URLS = `$(grep -o '"apiUrl": *"[^"]*' "$TRIMAST_DATA_DIR/cluster.json" | cut -d'"' -f4 | paste -sd, -)`;
/** These are the endpoints for each of `listScopes`, as words of the shell. */
const WATCHED_AT: Readonly<Record<Side, readonly string[]>> = {
  store: [...[1, 2, 3].map((n) => field(ENDPOINTS.store, n)), ENDPOINTS.store, [3, 2, 1].map((n) => field(ENDPOINTS.store, n)).join()],
  api: [...[1, 2, 3].map((n) => field(API_URLS, n)), ENDPOINTS.api, ENDPOINTS.api],
};

export interface Outcome {
  readonly subject: Subject;
  readonly records: readonly WatcherRecord[];
  readonly findings: readonly Finding[];
  readonly disagreements: readonly string[];
}

export interface Calibration extends Ran {
  readonly outcomes: readonly Outcome[];
}

interface CalibrationOptions {
  readonly side: Side;
  readonly subjects: readonly Subject[];
  readonly seed: number;
  readonly kills: number;
  readonly folder?: string | undefined;
  readonly signal: AbortSignal;
}

function listServiceFlags(subject: Subject): readonly string[] {
  const watchers = listScopes(subject.name, subject.side).map((scope, i) => `"${scope}=${WATCHED_AT[subject.side][i]}"`);
  return toServiceFlags(subject.name, `${toShell(installClient(subject))} ${watchers.join(" ")}`);
}

/** Runs store clients or API clients as the services of one `run --chaos`, each on its own keys. */
export async function calibrate({ side, subjects, seed, kills, folder: keptIn, signal }: CalibrationOptions): Promise<Calibration> {
  const clients = subjects.map(({ name, bug }) => ({ name, isDeaf: bug === "deaf" }));
  const plan: Plan = { side, clients, kills, afterFirstKillMs: clients.some(({ isDeaf }) => isDeaf) ? DEAF_MS : 0 };
  const args = [
    ...[...(side === "store" ? ["--roles", "store"] : ["--nodes", "0"]), "--chaos", `${seed}`],
    ...toReadyFlags('[ -e "$RECORDS/started" ]'),
    ...subjects.flatMap(listServiceFlags),
    ...["--", "sh", "-c", `${IN_JOB_FOLDER} exec ${toShell(toNodeCommand("test/libraries/driver.ts", JSON.stringify(plan)))}`],
  ];
  const { json, report, allRecords } = await withFolder(keptIn, `short-${side}-${seed}`, async (folder) => {
    const ran = await runInFolder(args, { folder, signal });
    const file = join(folder, "job-1", "watchers.json");
    if (!existsSync(file)) throw new Error(ran.report);
    return { ...ran, allRecords: JSON.parse(readFileSync(file, "utf8")) as readonly WatcherRecord[] };
  });
  const allFindings = parseFindings(json);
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
