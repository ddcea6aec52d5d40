// Calibrates the checker with histories that Kubernetes' own controller manager and scheduler have played.
import { expect, test } from "vitest";
import { EXCEPTIONS } from "./checker/exceptions.js";
import { judge, RULE_NAMES } from "./checker/judge.js";
import { FORGERIES } from "./forgeries.js";
import { differencesOf, loadRecording, OF_KUBERNETES } from "./recordings.js";

const recording = loadRecording(OF_KUBERNETES);

test("Kubernetes raises no alarm", () => {
  expect(judge(recording).alarms).toEqual([]);
});

test("Kubernetes needs each exception", () => {
  expect(new Set(judge(recording).excepted.map(({ exception }) => exception))).toEqual(new Set(Object.keys(EXCEPTIONS)));
});

test("the order in which events arrive does not matter", () => {
  expect(judge({ ...recording, changes: [...recording.changes].reverse() })).toEqual(judge(recording));
});

test.each(RULE_NAMES)("a forged history breaks the rule: %s", (rule) => {
  const { alarms } = judge({ ...recording, changes: recording.changes.flatMap(FORGERIES[rule]) });
  expect(alarms.map((alarm) => alarm.rule)).toContain(rule);
});

test("a final state that differs or is missing is reported", () => {
  const theirs = { ...recording, finals: { 0: ["a"], 1: ["b"], 2: ["c"] } };
  const ours = { ...recording, finals: { 0: ["a"], 1: ["b", "b"] } };
  expect(differencesOf(theirs, ours)).toEqual([
    expect.stringMatching(/^history-1-.*b; b$/s),
    expect.stringMatching(/^history-2-.*unknown$/s),
  ]);
});
