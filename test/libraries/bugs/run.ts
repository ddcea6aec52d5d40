import { formatShortDuration } from "../../../src/faults/table/index.ts";
import { mergePlays, type PlayOptions, playUntilAllMet } from "./play.ts";
import { SETUPS, type Setup } from "./setups.ts";
import { findRow, ROWS, type Row } from "./table.ts";
import { formatResults, isNamed, listFalseFailures, listProblems, listWarnings, passesWithCheck } from "./verdicts.ts";

/** Each seed must name 17 of 20 bugs. */
const NAMED_PERCENT_MIN = 85;
/** These fourteen correct programs are the system whose run is timed. */
const TIMED = [
  ...["watcher", "reader", "producer", "lock-holder", "kv-watch", "kv-lock", "checkpoints", "py-gateway"],
  ...["go-election", "go-request", "go-worker", "go-lock-queue", "go-operator", "api-watcher"],
];
/** The API offers no fence, so a leader that `pause@holder` froze may write once more. That is true, and is reported as a warning. */
const EXPECTED_WARNING = "go-operator has the warning: unfenced write";

export interface BugsOptions {
  /** By default all clients run. A bug brings its twin, and "correct" stands for all clients without a bug. */
  readonly names: readonly string[];
  readonly faults: string;
  readonly seed: number;
  /** This many consecutive seeds run side by side. */
  readonly seeds: number;
  /** Each is one of `SETUPS`. They run side by side too. */
  readonly setups: readonly string[];
  readonly folder: string | undefined;
  readonly signal: AbortSignal;
  progress(line: string): void;
}

const withCommand = (row: Row): Row => ({ ...row, ...(row.install && { command: row.install() }) });

async function playCorrect(rows: readonly Row[], options: PlayOptions) {
  const played = await playUntilAllMet(rows, { ...options, isChecked: true });
  const codes = played.exitCodes.flatMap((code) => (code === 0 ? [] : `a run of correct programs exited with ${code}`));
  return { played, wrong: [...played.results.flatMap(listProblems), ...played.results.flatMap(listWarnings), ...codes] };
}

async function playSeed(rows: readonly Row[], options: PlayOptions) {
  const bugs = rows.filter(({ bug }) => bug !== undefined);
  // A bug makes a fault last to its limit. With a cluster for each side, the limits of the two sides do not add up.
  const sides = [...Map.groupBy(bugs, ({ side }) => side).values()];
  // The bugs come afterwards, because a flood of theirs stalls a small machine, and a fault that meets a stall has no verdict.
  const correct = await playCorrect(
    rows.filter(({ bug }) => bug === undefined),
    options,
  );
  const ofBugs = mergePlays(await Promise.all(sides.map((group) => playUntilAllMet(group, options))));
  const { report, results } = mergePlays([correct.played, ofBugs]);
  const missed = bugs.filter((row) => !isNamed(row, results)).map(({ name }) => name);
  const namedCount = bugs.length - missed.length;
  const score = `${namedCount} of ${bugs.length} bugs named${missed.length > 0 ? `, but not ${missed.join(", ")}` : ""}`;
  const wrong = [...correct.wrong, ...ofBugs.results.flatMap(listFalseFailures)];
  if (100 * namedCount < NAMED_PERCENT_MIN * bugs.length) wrong.push(`only ${score}`);
  const listNames = (chosen: readonly { readonly name: string }[]): string => chosen.map(({ name }) => name).join(", ") || "none";
  const summary = [
    `the runs of ${correct.played.results.length} correct programs, with their checks, exited with ${correct.played.exitCodes.join(", ")}`,
    score,
    `bugs that would exit with 0 without a check: ${listNames(ofBugs.results.filter(({ code }) => code === 0))}`,
    `bugs that would exit with 0 with their check: ${listNames(ofBugs.results.filter(passesWithCheck))}`,
  ];
  const label = (line: string): string => `${options.setup}, seed ${options.seed}: ${line}`;
  return { text: [report, formatResults(results), ...summary.map(label)].join("\n"), wrong: wrong.map(label) };
}

function findSetup(name: string): Setup {
  const setup = SETUPS.find((known) => known === name);
  if (setup === undefined) throw new Error(`no setup ${name}; there are: ${SETUPS.join(", ")}`);
  return setup;
}

export async function runBugs(options: BugsOptions) {
  const setups = options.setups.map(findSetup);
  const correct = ROWS.filter(({ bug }) => bug === undefined).map(({ name }) => name);
  const names = options.names.flatMap((name) => (name === "correct" ? correct : [name, findRow(name).bug?.twin]));
  const rows = ROWS.filter(({ name }) => names.length === 0 || names.includes(name)).map(withCommand);
  const seeds = Array.from({ length: options.seeds }, (_, i) => options.seed + i);
  // A seed that breaks must not take the results of the others with it.
  const play = (setup: Setup, seed: number) =>
    playSeed(
      rows.filter(({ isPlainOnly }) => setup === "plain" || !isPlainOnly),
      { ...options, setup, seed },
    ).catch(({ message }: Error) => ({ text: message, wrong: [`${setup}, seed ${seed}: the run did not finish`] }));
  const played = await Promise.all(setups.flatMap((setup) => seeds.map((seed) => play(setup, seed))));
  return { text: played.map(({ text }) => text).join("\n"), wrong: played.flatMap(({ wrong }) => wrong) };
}

/** Times one run of a system of correct programs for each number of jobs, one after the other. */
export async function timeSystem(options: BugsOptions, jobCounts: readonly number[]) {
  const rows = TIMED.map(findRow).map(withCommand);
  const [texts, times, wrong] = [[] as string[], [] as string[], [] as string[]];
  for (const jobs of jobCounts) {
    const startMs = performance.now();
    const { played, wrong: problems } = await playCorrect(rows, { ...options, jobs });
    texts.push(played.report, formatResults(played.results));
    times.push(`${rows.length} processes with --jobs ${jobs}: ${formatShortDuration(performance.now() - startMs)}`);
    wrong.push(...problems.filter((problem) => problem !== EXPECTED_WARNING).map((problem) => `--jobs ${jobs}: ${problem}`));
  }
  return { text: [...texts, ...times].join("\n"), wrong };
}
