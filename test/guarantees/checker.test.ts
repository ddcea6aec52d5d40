// Calibrates the checker with histories that Kubernetes' own controller manager and scheduler have played.
import { expect, test } from "vitest";
import { EXCEPTIONS } from "./checker/exceptions.js";
import { inOrder, judge, RULE_NAMES } from "./checker/judge.js";
import { FORGERIES } from "./forgeries.js";
import { differencesOf, loadKubernetesRecordings } from "./recordings.js";

const recordings = loadKubernetesRecordings();
const judgments = recordings.map(judge);

test("Kubernetes raises no alarm", () => {
  expect(judgments.flatMap(({ alarms }) => alarms)).toEqual([]);
});

test("Kubernetes needs each exception", () => {
  expect(new Set(judgments.flatMap(({ excepted }) => excepted).map(({ exception }) => exception))).toEqual(
    new Set(Object.keys(EXCEPTIONS)),
  );
});

test("the order in which events arrive does not matter", () => {
  expect(recordings.map((each) => judge({ ...each, changes: [...each.changes].reverse() }))).toEqual(judgments);
});

test.each(RULE_NAMES)("a forged history breaks the rule: %s", (rule) => {
  const alarms = recordings.flatMap((each) => judge({ ...each, changes: each.changes.flatMap(FORGERIES[rule]) }).alarms);
  expect(alarms.map((alarm) => alarm.rule)).toContain(rule);
});

test("a final state that differs or is missing is reported", () => {
  const theirs = { finals: { 0: ["a"], 1: ["b"], 2: ["c"] } };
  const ours = { finals: { 0: ["a"], 1: ["b", "b"] } };
  expect(differencesOf(theirs, ours)).toEqual([
    expect.stringMatching(/^history-1-.*b; b$/s),
    expect.stringMatching(/^history-2-.*unknown$/s),
  ]);
});

test.each(["scaledMidway", "rolledMidway", "recreatedMidway", "justAvailable"])("%s excuses nothing long after its cause", (name) => {
  const exceptionsOf = (recording: (typeof recordings)[number]) => {
    const changes = inOrder(recording.changes).map((change, i) => ({ ...change, atMs: change.atMs + i * 2 * recording.lagMs }));
    return judge({ ...recording, changes }).excepted.map(({ exception }) => exception);
  };
  const showing = recordings.filter((_, i) => judgments[i]?.excepted.some(({ exception }) => exception === name));
  expect(showing.flatMap(exceptionsOf)).not.toContain(name);
});
