import { playUntilAllMet } from "./play.ts";
import { SETUPS, type Setup } from "./setups.ts";
import { findRow, ROWS, type Row } from "./table.ts";
import { formatResults, isNamed, listFalseFailures, listProblems } from "./verdicts.ts";

/** Each seed must name 17 of 20 bugs. */
const NAMED_PERCENT_MIN = 85;

interface BugsOptions {
  /** By default all clients run. A bug brings its twin, and "correct" stands for all clients without a bug. */
  readonly names: readonly string[];
  readonly faults: string;
  readonly seed: number;
  /** This many consecutive seeds run side by side. */
  readonly seeds: number;
  /** This is one of `SETUPS`. */
  readonly setup: string;
  progress(line: string): void;
}

async function playSeed(rows: readonly Row[], options: BugsOptions & { readonly setup: Setup }, signal: AbortSignal) {
  const bugs = rows.filter(({ bug }) => bug !== undefined);
  // A bug makes a fault last to its limit. With a cluster for each side, the limits of the two sides do not add up.
  const sides = [...new Set(rows.map(({ side }) => side))];
  const groups = bugs.length === 0 ? [rows] : sides.map((side) => rows.filter((row) => row.side === side));
  const played = await Promise.all(groups.map((group) => playUntilAllMet(group, { ...options, signal })));
  const results = played.flatMap((run) => run.results);
  const missed = bugs.filter((row) => !isNamed(row, results)).map(({ name }) => name);
  const namedCount = bugs.length - missed.length;
  const score = `${namedCount} of ${bugs.length} bugs named${missed.length > 0 ? `, but not ${missed.join(", ")}` : ""}`;
  const wrong = results.flatMap((result) => (findRow(result.name).bug ? listFalseFailures(result) : listProblems(result)));
  if (100 * namedCount < NAMED_PERCENT_MIN * bugs.length) wrong.push(`only ${score}`);
  const label = (line: string): string => `${options.setup}, seed ${options.seed}: ${line}`;
  return { text: [...played.map(({ report }) => report), formatResults(results), label(score)].join("\n"), wrong: wrong.map(label) };
}

export async function runBugs(options: BugsOptions) {
  const setup = SETUPS.find((known) => known === options.setup);
  if (setup === undefined) throw new Error(`no setup ${options.setup}; there are: ${SETUPS.join(", ")}`);
  const correct = ROWS.filter(({ bug }) => bug === undefined).map(({ name }) => name);
  const names = options.names.flatMap((name) => (name === "correct" ? correct : [name, findRow(name).bug?.twin]));
  const rows = ROWS.filter(
    ({ name, isPlainOnly }) => (names.length === 0 || names.includes(name)) && (setup === "plain" || !isPlainOnly),
  ).map((row) => ({ ...row, ...(row.install && { command: row.install() }) }));
  const stopping = new AbortController();
  process.once("exit", () => stopping.abort());
  const seeds = Array.from({ length: options.seeds }, (_, i) => options.seed + i);
  // A seed that breaks must not take the results of the others with it.
  const play = (seed: number) =>
    playSeed(rows, { ...options, setup, seed }, stopping.signal).catch(({ message }: Error) => ({
      text: message,
      wrong: [`${setup}, seed ${seed}: the run did not finish`],
    }));
  const played = await Promise.all(seeds.map(play));
  return { text: played.map(({ text }) => text).join("\n"), wrong: played.flatMap(({ wrong }) => wrong) };
}
