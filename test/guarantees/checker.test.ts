// Calibrates the checker with histories that Kubernetes' own controller manager and scheduler have played.
import { expect, test } from "vitest";
import { EXCEPTIONS, ONLY_OF_KUBERNETES } from "./checker/exceptions.ts";
import { inOrder, judge, RULE_NAMES } from "./checker/judge.ts";
import { FORGERIES } from "./forgeries.ts";
import { midwayHistoriesOf } from "./play/play.ts";
import { compareSnapshots } from "./play/snapshots.ts";
import { differencesOf, loadKubernetesRecordings } from "./recordings.ts";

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

test.each(ONLY_OF_KUBERNETES)("%s does not excuse Trimast", (name) => {
  const showing = recordings.filter((_, i) => judgments[i]?.excepted.some(({ exception }) => exception === name));
  expect(showing.flatMap((each) => judge({ ...each, isOfKubernetes: false }).alarms)).not.toEqual([]);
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

test.each([
  ["equal steps", ["1 Job a", "1 Pod", "1 Pod", "2 Job a"], 0],
  ["a difference on the way", ["1 Job b", "1 Pod", "1 Pod", "2 Job a"], 1],
  ["a warning although Kubernetes did not fail the Job", ["1 DiffersFromKubernetes Job", "1 Job b", "2 Job b"], 1],
  ["a late warning", ["1 Job b", "2 DiffersFromKubernetes Job", "2 Job b"], 1],
  ["a warning that does not explain a missing pod", ["1 DiffersFromKubernetes Job", "1 Job a", "1 Pod", "2 Job a"], 1],
])("snapshots with %s", (_, ours, differences) => {
  const [seed = 0] = midwayHistoriesOf(0);
  const theirs = ["1 Job a", "1 Pod", "1 Pod", "2 Job a"];
  expect(differencesOf({ finals: { [seed]: theirs } }, { finals: { [seed]: ours } })).toHaveLength(differences);
});

const CLAIM = "PersistentVolumeClaim a number";
const FAILED = "Job FailureTarget=True PodFailurePolicy";
test.each([
  ["Job", FAILED, "Job active", true],
  ["Job", "Job active", FAILED, false],
  ["StatefulSet", `${CLAIM} 1 of Pod`, `${CLAIM} 1`, true],
  ["StatefulSet", `${CLAIM} 1`, `${CLAIM} 1 of StatefulSet`, false],
  ["StatefulSet", `${CLAIM} 1`, `${CLAIM} 1 deleting`, false],
  ["StatefulSet", `${CLAIM} 1`, `${CLAIM} 2`, false],
  ["StatefulSet", `${CLAIM} 1`, "Pod", false],
])("a timely warning on a %s explains '%s' in Kubernetes and '%s' here: %s", (kind, theirs, ours, isExplained) => {
  const compare = (step: number) => compareSnapshots([`1 ${theirs}`], [`1 ${ours}`, `${step} DiffersFromKubernetes ${kind}`]).isAnnounced;
  expect([compare(1), compare(2)]).toEqual([isExplained, false]);
});

test.each(["scaledMidway", "rolledMidway", "recreatedMidway", "grownMidway", "justAvailable"])(
  "%s excuses nothing long after its cause",
  (name) => {
    const exceptionsOf = (recording: (typeof recordings)[number]) => {
      const changes = inOrder(recording.changes).map((change, i) => ({ ...change, atMs: change.atMs + i * 2 * recording.lagMs }));
      return judge({ ...recording, changes }).excepted.map(({ exception }) => exception);
    };
    const showing = recordings.filter((_, i) => judgments[i]?.excepted.some(({ exception }) => exception === name));
    expect(showing.flatMap(exceptionsOf)).not.toContain(name);
  },
);
