import { table } from "../../src/app/cli/style.js";
import { MINORITY_ATTACKS } from "../../src/faults/chaos/index.js";
import { durationText } from "../../src/faults/table/index.js";
import { calibrate, conductFindings, type Outcome } from "./calibrate.js";
import { installClient } from "./install.js";
import type { WatcherRecord } from "./record.js";
import { lostChanges } from "./report.js";
import { LIBRARIES, SUBJECTS, type Subject } from "./subjects.js";

/** Each fault comes once before any repeats, and two of them kill. */
const KILLS_IN_ROUND = 2;
const HEADER = ["CLIENT", "RECEIVED", "SKIPPED", "REPEATED", "DEAF", "GAP, ONE MASTER", "GAP, ALL MASTERS", "REPORT"];

interface LibrariesOptions {
  readonly names: readonly string[];
  readonly faults: number;
  readonly seed: number;
  progress(line: string): void;
}

function findSubject(name: string): Subject {
  const subject = SUBJECTS.find((known) => known.name === name);
  if (subject === undefined) throw new Error(`no client ${name}; there are: ${SUBJECTS.map((known) => known.name).join(", ")}`);
  return subject;
}

function toRow({ subject, records, findings }: Outcome): readonly string[] {
  const sum = (count: (record: WatcherRecord) => number): string => `${records.reduce((total, record) => total + count(record), 0)}`;
  const longestGap = (canFailOver: boolean): string =>
    durationText(Math.max(...records.filter((record) => record.canFailOver === canFailOver).map(({ longestGapMs }) => longestGapMs)));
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

/** The clients of the store share one cluster, and those of the API another. */
export async function runLibraries({ names, faults, seed, progress }: LibrariesOptions) {
  const all = names.length === 0 ? LIBRARIES : names.map(findSubject);
  for (const subject of all) {
    progress(`preparing ${subject.name}`);
    installClient(subject);
  }
  const kills = KILLS_IN_ROUND * Math.ceil(faults / MINORITY_ATTACKS.length);
  progress(`playing at least ${faults} faults`);
  const stopping = new AbortController();
  process.once("exit", () => stopping.abort());
  const calibrations = await Promise.all(
    [...new Set(all.map(({ side }) => side))].map((side) =>
      calibrate({ side, subjects: all.filter((subject) => subject.side === side), seed, kills, signal: stopping.signal }),
    ),
  );
  const outcomes = calibrations.flatMap((calibration) => calibration.outcomes);
  const reports = calibrations.map(({ report }) => report);
  return {
    text: [...reports, table([HEADER, ...outcomes.map(toRow)], "")].join("\n"),
    wrong: [...outcomes.flatMap(({ disagreements }) => disagreements), ...reports.flatMap(conductFindings)],
  };
}
