import { table } from "../../src/cli/style.ts";
import { formatShortDuration } from "../../src/faults/table/index.ts";
import { type Calibration, calibrate, listOtherFailures, type Outcome } from "./calibrate.ts";
import { installClient } from "./install.ts";
import { LONG_RUNS, playLongFaults } from "./long-faults.ts";
import type { Side, WatcherRecord } from "./record.ts";
import { lostChanges } from "./report.ts";
import { LIBRARIES, SUBJECTS, type Subject } from "./subjects.ts";

/** The driver can only count kills, and about every third fault is one. */
const FAULTS_PER_KILL = 3;
const HEADER = ["CLIENT", "RECEIVED", "SKIPPED", "REPEATED", "DEAF", "GAP, ONE MASTER", "GAP, ALL MASTERS", "REPORT"];

interface LibrariesOptions {
  readonly names: readonly string[];
  /** The runs to play: "short" and the keys of LONG_RUNS. By default all are played. */
  readonly only: readonly string[] | undefined;
  /** The number of short faults. */
  readonly faults: number;
  readonly seed: number;
  readonly folder: string | undefined;
  readonly signal: AbortSignal;
  progress(line: string): void;
}

function findSubject(name: string): Subject {
  const subject = SUBJECTS.find((known) => known.name === name);
  if (subject === undefined) throw new Error(`no client ${name}; there are: ${SUBJECTS.map((known) => known.name).join(", ")}`);
  return subject;
}

function toRow(subject: Subject, outcomes: readonly Outcome[]): readonly string[] {
  const own = outcomes.filter((outcome) => outcome.subject === subject);
  const [records, findings] = [own.flatMap((outcome) => outcome.records), own.flatMap((outcome) => outcome.findings)];
  const sum = (count: (record: WatcherRecord) => number): string => `${records.reduce((total, record) => total + count(record), 0)}`;
  const longestGap = (canFailOver: boolean): string =>
    formatShortDuration(
      Math.max(...records.filter((record) => record.canFailOver === canFailOver).map(({ longestGapMs }) => longestGapMs)),
    );
  const counts = new Map<string, number>();
  for (const { kind, count } of findings) counts.set(kind, (counts.get(kind) ?? 0) + count);
  return [
    subject.name,
    sum(({ received }) => received),
    sum(({ skipped }) => lostChanges(subject, skipped).length),
    sum(({ repeated }) => repeated),
    sum(({ isDeaf }) => Number(isDeaf)),
    longestGap(false),
    longestGap(true),
    [...counts].map(([kind, count]) => `${kind}: ${count}`).join(", ") || "fine",
  ];
}

/** Injects at least `faults` faults. A seed with more kills than usual ends its run early, so the next seed supplies the rest. */
async function playFaults(
  side: Side,
  all: readonly Subject[],
  { faults, seed, folder, signal }: LibrariesOptions,
): Promise<readonly Calibration[]> {
  const subjects = all.filter((subject) => subject.side === side);
  const calibrations: Calibration[] = [];
  for (let left = faults; left > 0;) {
    const kills = Math.ceil(left / FAULTS_PER_KILL);
    const calibration = await calibrate({ side, subjects, seed: seed + calibrations.length, kills, folder, signal });
    calibrations.push(calibration);
    left -= calibration.json.faults.length || left;
  }
  return calibrations;
}

/** The clients of the store share one cluster, and those of the API another. */
async function playShortFaults(all: readonly Subject[], options: LibrariesOptions) {
  options.progress(`playing at least ${options.faults} faults`);
  const sides = [...new Set(all.map(({ side }) => side))];
  const calibrations = (await Promise.all(sides.map((side) => playFaults(side, all, options)))).flat();
  const outcomes = calibrations.flatMap((calibration) => calibration.outcomes);
  const reports = calibrations.map(({ report }) => report);
  return {
    text: [...reports, table([HEADER, ...all.map((subject) => toRow(subject, outcomes))], "")].join("\n"),
    wrong: [...outcomes.flatMap(({ disagreements }) => disagreements), ...calibrations.flatMap(listOtherFailures)],
  };
}

const RUNS = ["short", ...(Object.keys(LONG_RUNS) as (keyof typeof LONG_RUNS)[])] as const;

export async function runLibraries(options: LibrariesOptions) {
  const { names, only = RUNS, progress } = options;
  const runs = only.map((name) => {
    const run = RUNS.find((known) => known === name);
    if (run === undefined) throw new Error(`no run ${name}; there are: ${RUNS.join(", ")}`);
    return run;
  });
  const all = names.length === 0 ? LIBRARIES : names.map(findSubject);
  for (const subject of all) {
    progress(`preparing ${subject.name}`);
    installClient(subject);
  }
  const libraries = all.filter((subject) => LIBRARIES.includes(subject));
  const played = [];
  for (const run of runs) {
    if (run === "short") played.push(await playShortFaults(all, options));
    else if (libraries.length > 0) played.push(await playLongFaults(run, libraries, options));
    else progress(`the run "${run}" is left out, because it is for libraries only`);
  }
  return { text: played.map(({ text }) => text).join("\n"), wrong: played.flatMap(({ wrong }) => wrong) };
}
