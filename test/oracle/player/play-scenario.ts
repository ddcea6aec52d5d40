import { readFileSync } from "node:fs";
import { basename } from "node:path";
import type { Comparison, Playback } from "./playback.ts";
import { type Entry, formatScenario, isCompared, parseScenario } from "./scenario.ts";
import type { Server } from "./server.ts";
import { StepRunner } from "./steps.ts";
import type { Target } from "./workspace.ts";

/** Plays a .scn file, step by step. */
export async function playScenario(file: string, server: Server, target: Target): Promise<Playback> {
  const entries = parseScenario(readFileSync(file, "utf8"));
  const comparisons: Comparison[] = [];
  const recorded: Entry[] = [];
  const runner = new StepRunner(server, target);
  try {
    if (target.kind === "etcd") await runner.prepareEtcd(`${basename(file).split(".")[0]}/`);
    for (const entry of entries) {
      if (entry.kind === "comment") {
        recorded.push(entry);
        continue;
      }
      const actual = await runner.run(entry);
      recorded.push({ ...entry, answers: [...actual] });
      if (isCompared(entry))
        comparisons.push({ id: String(comparisons.length + 1), title: `${entry.mark} ${entry.text}`, expected: entry.answers, actual });
    }
  } finally {
    runner.close();
  }
  return { comparisons, recording: formatScenario(recorded) };
}
