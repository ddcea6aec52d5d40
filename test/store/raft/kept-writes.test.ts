import { expect, test } from "vitest";
import { index, term } from "../../../src/lib/base/index.ts";
import { violation } from "../../kit/violation.ts";
import { floorAt, log, Single, sent } from "./single.ts";
import { Stage } from "./stage.ts";

/** In each test, a bug in one rule would overwrite the committed write `w`. Random simulation rarely or never reaches these states. */

/** Plays a script, and checks that no index was applied with two different entries. Returns the lines of the trace. */
function play(script: string, stage = new Stage()): readonly string[] {
  const lines = stage.run(script.replaceAll(/^ +/gm, "")).split("\n");
  const applied = new Map<string, string>();
  for (const line of lines) {
    const [, at, entry = ""] = /applies (\d+)\/(.*)/.exec(line) ?? [];
    if (at === undefined) continue;
    expect(entry, violation(`index ${at} was applied with two entries`)).toBe(applied.get(at) ?? entry);
    applied.set(at, entry);
  }
  return lines.map((line) => line.trim());
}
const after = (lines: readonly string[], command: string) => lines.slice(lines.lastIndexOf(`> ${command}`));
const membersThatApply = (lines: readonly string[], text: string) =>
  lines.flatMap((line) => (line.includes(" applies ") && line.endsWith(` ${text}`) ? [line[0]] : [])).sort();

test("the former leader of an earlier term is not trusted with a floor in a later one", () => {
  const lines = play(`
    nodes 3 / timeout 1 / settle
    partition 1 | 2,3 / lost 3 1 / lost 2 1 / settle / propose 2 w / settle
    crash 2 / crash 3 / lose 3 2 / restart 3 / timeout 1 / heal / tick 60
    restart 2 / tick 60`);
  expect(membersThatApply(after(lines, "restart 2"), "w")).toEqual(["1", "2", "3"]);
});

test("a former leader is not trusted after its restart, which took entries that it had sent and not synced", () => {
  const lines = play(`
    nodes 3 / timeout 1 / settle
    hold 1 / propose 1 w / settle
    crash 1 / crash 2 / crash 3 / sync 1 / lose 3 1 / restart 1 / restart 3 / timeout 1 / tick 60
    restart 2 / tick 60`);
  expect(membersThatApply(after(lines, "restart 2"), "w")).toEqual(["1", "2", "3"]);
});

test("a former leader that kept running is trusted with a floor in its term, so two of three go on", () => {
  const lines = play(`
    nodes 3 / timeout 1 / settle / propose 1 w / settle
    crash 2 / crash 3 / lose 3 1 / timeout 1 / restart 3 / timeout 1 / tick 10`);
  expect(membersThatApply(after(lines, "restart 3"), "w")).toEqual(["3"]);
});

test("a leader does not count its own entry before the sync", () => {
  const lines = play(`
    nodes 3 / timeout 1 / settle
    hold 1 / partition 1,2 | 3 / propose 1 w / settle
    crash 1 / crash 2 / sync 1 / heal / restart 1 / timeout 3 / tick 60 / propose 3 x / settle
    restart 2 / tick 20`);
  expect(membersThatApply(lines, "w")).toEqual([]);
  expect(membersThatApply(lines, "x")).toEqual(["1", "2", "3"]);
});

test("a floor outlives a crash between the arrival of the lost entry and its sync", () => {
  const floor = floorAt(1, 2);
  const { persist } = new Single({ entries: log(1), floor }).append(2, 1, { prev: [1, 1], terms: [1] });
  // The floor is stored outside the log, so its write can survive a crash that takes the entry.
  const stored = persist?.floor === undefined ? floor : (persist.floor ?? undefined);
  const restarted = new Single({ entries: log(1), floor: stored });
  const answers = sent(restarted.hear("vote", 3, 2, { preVote: false, transfer: false, lastTerm: term(1), lastIndex: index(1) }));
  expect(answers, violation("a vote for a log without the committed entry 2")).toMatchObject([{ granted: false, objection: "loss" }]);
});
