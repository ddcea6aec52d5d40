import "../kit/home.ts";

import { readFileSync } from "node:fs";
import { constants, getPriority, setPriority } from "node:os";
import { parse } from "yaml";
import { installStryker, runStryker } from "./stryker.ts";
import { TARGETS } from "./targets.ts";
import { type Explanation, judgeFile } from "./verdict.ts";

/** `npm run mutate` mutates all files of `targets.ts`; `npm run mutate -- floor quorum` those whose paths contain one of these words. */
function main(words: readonly string[]): number {
  const files = Object.values(TARGETS).flatMap(({ sources }) => Object.keys(sources));
  const unknown = words.find((word) => !files.some((file) => file.includes(word)));
  if (unknown !== undefined) {
    console.error(`no mutated file has "${unknown}" in its path:\n${files.join("\n")}`);
    return 2;
  }
  const explanations = parse(readFileSync("test/mutation/survivors.yaml", "utf8")) as Record<string, readonly Explanation[]>;
  setPriority(Math.max(getPriority(), constants.priority.PRIORITY_BELOW_NORMAL));
  installStryker();
  const isChosen = (file: string): boolean => words.length === 0 || words.some((word) => file.includes(word));
  const verdicts = Object.values(TARGETS).flatMap(({ sources, tests }) => {
    const chosen = Object.entries(sources).filter(([file]) => isChosen(file));
    const reports = chosen.length === 0 ? {} : runStryker({ sources: Object.fromEntries(chosen), tests });
    return chosen.map(([file]) => ({ file, ...judgeFile(file, reports[file], explanations[file] ?? []) }));
  });
  const problems = verdicts.flatMap((verdict) => verdict.problems);
  for (const problem of problems) console.log(problem);
  for (const { file, mutants, killed, explained } of verdicts)
    console.log(`${file}: ${mutants} mutants, ${killed} killed, ${explained} explained, ${mutants - killed - explained} unexplained`);
  if (problems.length > 0) console.log("Give each survivor a test, or a reason in test/mutation/survivors.yaml.");
  return problems.length === 0 ? 0 : 1;
}

// Ctrl-C ends Stryker, and this process stays to remove the copy of the project.
process.on("SIGINT", () => {});
process.exitCode = main(process.argv.slice(2));
