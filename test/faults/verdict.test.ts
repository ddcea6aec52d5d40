// Tier quick: it is pure.
import * as fc from "fast-check";
import { describe, expect, test } from "vitest";
import { adviceFor, FINDING_KINDS, type Finding } from "../../src/faults/findings/index.ts";
import { decide, type Evidence, type FaultEvidence, type Policy, SOURCES } from "../../src/faults/verdict/index.ts";
import { mergeEvidence } from "../../src/testing/chaos/merge.ts";
import { RUN_SEED } from "../kit/seeds.ts";

const WORKING = { records: 1, problems: [] };
const KILL: FaultEvidence = {
  ...{ name: "kill", question: "served", aimsAtWatches: false, course: "had effect", whyNot: "no client used those masters" },
  ...{ hasReaction: true, watches: { ended: 0, judged: 0 }, passedChecks: [] },
};
const DROP: FaultEvidence = { ...KILL, name: "watch-drop", question: "data", aimsAtWatches: true, watches: { ended: 2, judged: 1 } };
const EVIDENCE: Evidence = {
  ...{ commandCode: 0, setupProblem: undefined, checks: [], findings: [], unmeasuredPods: undefined, gaps: [] },
  sources: { relay: WORKING, journals: WORKING, history: WORKING },
  faults: [KILL],
  coverage: { kill: "met", "watch-drop": "met", "long-pause": "due", "lease-loss": "no target" },
};
const POLICY: Policy = {
  isStrict: true,
  requiresVerdict: true,
  failOn: [],
  allow: [],
  hasMaxWait: false,
  namedFaults: [],
  groupedFaults: [],
};

const found = (more: Partial<Finding> = {}): Partial<Evidence> => ({
  findings: [{ kind: "skipped", level: "failure", text: "", count: 1, faults: [0], ...more }],
});
const CLIENT = { side: "store", user: "app" } as const;
const UNJUDGED_DROP = { ...DROP, watches: { ended: 2, judged: 0 } };

describe("the outcome", () => {
  test.each<[string, Partial<Evidence>, Partial<Policy>, string]>([
    ["a judged fault", {}, {}, "passed"],
    ["a proven failure", found(), {}, "failed"],
    ["a proven failure with --no-strict", found(), { isStrict: false }, "passed"],
    ["an allowed failure", found(), { allow: ["skipped"] }, "passed"],
    ["a warning", found({ level: "warning" }), {}, "passed"],
    ["a warning of a named kind", found({ level: "warning" }), { failOn: ["skipped"] }, "failed"],
    ["an outage beyond the limit, of an allowed kind", found({ kind: "no pings", exceedsLimit: true }), { allow: ["no pings"] }, "failed"],
    ["a failed check with --no-strict", found({ kind: "check" }), { isStrict: false }, "failed"],
    ["a command that failed", { ...found(), commandCode: 7 }, {}, "command failed"],
    ["a lost write under a command that failed", { ...found({ kind: "lost write" }), commandCode: 7 }, {}, "failed"],
    ["a failure beside a gap", found(), { namedFaults: ["long-pause"] }, "failed"],
    ["no fault", { faults: [] }, {}, "not judged"],
    ["no fault with --no-require-verdict", { faults: [] }, { requiresVerdict: false }, "passed"],
    ["a setup that never worked", { setupProblem: { text: "", details: "" } }, { requiresVerdict: false }, "not judged"],
    ["a fault without an effect", { faults: [{ ...KILL, course: "no effect" }] }, {}, "not judged"],
    ["a fault after which nothing was served", { faults: [{ ...KILL, hasReaction: false }] }, {}, "not judged"],
    ["a named fault that was not played", {}, { namedFaults: ["long-pause"] }, "not judged"],
    ["a fault of a group that was not played", {}, { groupedFaults: ["long-pause"] }, "not judged"],
    [
      "a fault that has met only some clients",
      { faults: [{ ...KILL, name: "long-pause" }] },
      { namedFaults: ["long-pause"] },
      "not judged",
    ],
    ["a named fault without a target", {}, { namedFaults: ["lease-loss"] }, "not judged"],
    ["a fault of a group without a target", {}, { groupedFaults: ["kill", "lease-loss"] }, "passed"],
    ["one ambiguous watch among judged ones", { faults: [DROP], gaps: [{ text: "" }] }, { namedFaults: ["watch-drop"] }, "passed"],
    ["only ambiguous watches", { faults: [KILL, UNJUDGED_DROP] }, {}, "not judged"],
    [
      "those with a check",
      { faults: [{ ...UNJUDGED_DROP, passedChecks: ["--check"] }], checks: ["--check"] },
      { namedFaults: ["watch-drop"] },
      "passed",
    ],
    ["a named kind that no fault could show", {}, { failOn: ["two holders"] }, "not judged"],
    ["a named kind that was looked for", { faults: [DROP] }, { failOn: ["skipped"] }, "passed"],
    ["--always that never passed", { faults: [{ ...KILL, passedChecks: ["--check"] }], checks: ["--check", "--always"] }, {}, "not judged"],
    ["a wait for a dead master", found({ kind: "one endpoint", level: "warning", client: CLIENT }), {}, "passed"],
    ["that wait under --max-wait", found({ kind: "one endpoint", level: "warning", client: CLIENT }), { hasMaxWait: true }, "not judged"],
    ["pods", { unmeasuredPods: { text: "" } }, {}, "passed"],
    ["pods under --max-wait", { unmeasuredPods: { text: "" } }, { hasMaxWait: true }, "not judged"],
  ])("of %s", (_, evidence, policy, outcome) => {
    expect(decide({ ...EVIDENCE, ...evidence }, { ...POLICY, ...policy }).outcome).toBe(outcome);
  });
});

const mostly = <T>(usual: T, ...others: readonly T[]) => fc.oneof({ weight: 5, arbitrary: fc.constant(usual) }, fc.constantFrom(...others));
const CHECKS = ["--check", "--always"] as const;
const anyFault = fc
  .record({
    base: fc.constantFrom(KILL, DROP, UNJUDGED_DROP),
    course: mostly<FaultEvidence["course"]>("had effect", "no effect", "cut short"),
    hasReaction: mostly(true, false),
    passedChecks: fc.subarray([...CHECKS]),
  })
  .map(({ base, ...more }): FaultEvidence => ({ ...base, ...more }));
const anyKinds = fc.subarray([...FINDING_KINDS], { maxLength: 1 });
const anyRun = fc.record({
  faults: fc.array(anyFault, { maxLength: 6 }),
  checks: fc.subarray([...CHECKS]),
  policy: fc.record({
    ...{ isStrict: fc.boolean(), hasMaxWait: fc.boolean(), failOn: anyKinds, allow: anyKinds },
    ...{ namedFaults: fc.subarray(["kill", "watch-drop"]), groupedFaults: fc.subarray(["kill", "lease-loss"]) },
  }),
});

/** Lists the run once for each way in which a source of evidence can go missing: with an error, or silently. */
function* removeEachSource(evidence: Evidence): Generator<Evidence> {
  for (const name of SOURCES)
    for (const source of [
      { records: 0, problems: [] },
      { records: 1, problems: [{ text: "it broke" }] },
    ])
      yield { ...evidence, sources: { ...evidence.sources, [name]: source } };
  for (const flag of evidence.checks)
    yield {
      ...evidence,
      faults: evidence.faults.map((fault) => ({ ...fault, passedChecks: fault.passedChecks.filter((one) => one !== flag) })),
    };
}

test("a run never passes if any one source of evidence is removed", async () => {
  let passedCount = 0;
  const property = fc.property(anyRun, ({ policy: flags, ...parts }) => {
    const [evidence, policy] = [
      { ...EVIDENCE, ...parts },
      { ...POLICY, ...flags },
    ];
    passedCount += Number(decide(evidence, policy).outcome === "passed");
    for (const blinded of removeEachSource(evidence)) {
      const { outcome, gaps } = decide(blinded, policy);
      expect([outcome, gaps[0]?.isRequired]).toEqual(["not judged", true]);
    }
  });
  await fc.assert(property, { seed: RUN_SEED, numRuns: 1_000 });
  // The property would hold trivially if no run passed with all of its evidence.
  expect(passedCount).toBeGreaterThan(100);
});

test.each([
  ["grpc-go/1.80.0", "store", "WithRequireLeader"],
  ["grpc-java-netty/1.70", "store", "withRequireLeader"],
  ["app grpc-node-js/1.14.7", "store", "the metadata hasleader: true"],
] as const)("the advice for %s is in the words of its library", (agent, side, words) => {
  expect(adviceFor({ kind: "no leader required", client: { side, user: "app", agent } })).toContain(words);
});

test.each([
  [false, "--until-covered"],
  [true, "trimast kill used"],
])("a run without a fault gets advice that its flags allow (--faults none: %s)", (hasOnlyOwnFaults, advice) => {
  expect(JSON.stringify(decide({ ...EVIDENCE, faults: [] }, { ...POLICY, hasOnlyOwnFaults }))).toContain(advice);
});

test("a fault that a failed check has prevented gets no advice to run for longer", () => {
  const { gaps } = decide({ ...EVIDENCE, ...found({ kind: "check" }), checks: ["--check"] }, { ...POLICY, namedFaults: ["long-pause"] });
  expect(gaps).toEqual([{ text: "long-pause: a failed check ended the run first", isRequired: true }]);
});

test("with --jobs, a finding stays with its own fault, and no job's evidence stands in for another's", () => {
  const { account } = decide(mergeEvidence([EVIDENCE, { ...EVIDENCE, faults: [DROP], ...found() }]), POLICY);
  expect(account.map(({ data }) => data.state === "failed")).toEqual([false, true]);
  const blind = { ...EVIDENCE, sources: { ...EVIDENCE.sources, relay: { records: 0, problems: [] } } };
  expect(decide(mergeEvidence([EVIDENCE, blind]), POLICY).outcome).toBe("not judged");
});
