// Tier quick: it is pure.
import * as fc from "fast-check";
import { describe, expect, test } from "vitest";
import { adviceFor, FINDING_NAMES } from "../../src/faults/findings/index.ts";
import { decide, type Evidence, type FaultEvidence, type Policy, SOURCES } from "../../src/faults/verdict/index.ts";
import { mergeEvidence } from "../../src/testing/chaos/merge.ts";
import { RUN_SEED } from "../kit/seeds.ts";

const WORKING = { records: 1, problems: [] };
const SERVED = { isConcerned: true, wasServed: true, watches: { ended: 0, open: 0 } };
const KILL: FaultEvidence = {
  ...{ name: "kill", question: "served", course: "had effect", whyNot: "no client used those masters" },
  ...{ services: { app: SERVED }, passedChecks: [] },
};
const DROP: FaultEvidence = {
  ...KILL,
  name: "watch-drop",
  question: "data",
  services: { app: { ...SERVED, watches: { ended: 2, open: 0 } } },
};
const EVIDENCE: Evidence = {
  ...{ commandCode: 0, wasInterrupted: false, setupProblem: undefined, checks: [], findings: [] },
  ...{ unseenServices: [], unmeasuredPods: undefined, gaps: [] },
  sources: { relay: WORKING, journals: WORKING, history: WORKING, probes: WORKING },
  faults: [KILL],
  coverage: { kill: "met", "watch-drop": "met", "long-pause": "due", "lease-loss": "no target", "lost-response": "met" },
};
const POLICY: Policy = {
  isStrict: true,
  requiresVerdict: true,
  failOn: [],
  allow: [],
  hasMaxWait: false,
  endsWhenCovered: false,
  namedFaults: [],
  groupedFaults: [],
};

const found = (more: Partial<Evidence["findings"][number]> = {}): Partial<Evidence> => ({
  findings: [{ kind: "skipped", level: "failure", text: "", count: 1, faults: [0], heldAfterwards: [], ...more }],
});
const CLIENT = { side: "store", user: "app" } as const;
const UNJUDGED_DROP = { ...DROP, services: { app: { ...SERVED, watches: { ended: 2, open: 2 } } } };
const asked = (more: Parameters<typeof found>[0] = {}) => found({ kind: "deaf", level: "not judged", client: CLIENT, ...more });
const outage = (more: Parameters<typeof found>[0]) => found({ kind: "outage", client: CLIENT, ...more });
const LOST_LOCK = { kind: "two holders", isInconclusive: true } as const;
const DUPLICATE = {
  faults: [{ ...KILL, name: "lost-response" }],
  ...found({ kind: "duplicate write", level: "observation", client: CLIENT }),
};

describe("the outcome", () => {
  test.each<[string, Partial<Evidence>, Partial<Policy>, string]>([
    ["a judged fault", {}, {}, "passed"],
    ["a proven failure", found(), {}, "failed"],
    ["a proven failure with --no-strict", found(), { isStrict: false }, "passed"],
    ["an allowed failure", found(), { allow: ["skipped"] }, "passed"],
    ["a warning", found({ level: "warning" }), {}, "passed"],
    ["a warning of a named kind", found({ level: "warning" }), { failOn: ["skipped"] }, "failed"],
    [
      "an outage beyond the limit, of an allowed kind",
      outage({ cause: "no pings", exceedsLimit: true }),
      { allow: ["no pings"] },
      "failed",
    ],
    ["a failed check with --no-strict", found({ kind: "check" }), { isStrict: false }, "failed"],
    ["an outage whose cause is allowed", outage({ cause: "no pings" }), { allow: ["no pings"] }, "passed"],
    ["an outage with another cause", outage({ cause: "no pings" }), { allow: ["outage", "no deadline"] }, "failed"],
    ["a watch that was not reopened", asked(), {}, "not judged"],
    ["that with a check that held", asked({ heldAfterwards: ["--check"] }), {}, "passed"],
    ["that with a suite that passed", asked({ heldAfterwards: ["--test-suite"] }), {}, "passed"],
    ["that with only a rule that held", asked({ heldAfterwards: ["--always"] }), {}, "not judged"],
    ["that with --allow", asked(), { allow: ["deaf"] }, "passed"],
    ["that with --no-strict", asked(), { isStrict: false }, "passed"],
    ["that with --fail-on and a check", asked({ heldAfterwards: ["--check"] }), { failOn: ["deaf"] }, "failed"],
    ["a lost lock with a rule that held", asked({ ...LOST_LOCK, heldAfterwards: ["--always"] }), {}, "passed"],
    ["a lost lock with --fail-on", asked(LOST_LOCK), { failOn: ["two holders"] }, "not judged"],
    ["a late release with --fail-on", asked({ kind: "two holders", level: "observation" }), { failOn: ["two holders"] }, "failed"],
    [
      "a lost keep-alive stream, allowed by its broader name",
      asked({ kind: "keep-alive not reopened" }),
      { allow: ["lease expired"] },
      "passed",
    ],
    ["a duplicate under a group of faults", DUPLICATE, { groupedFaults: ["lost-response"] }, "passed"],
    ["a duplicate under the fault that the user named for it", DUPLICATE, { namedFaults: ["lost-response"] }, "not judged"],
    ["a service that made no call, beside one that did", { unseenServices: ["other"] }, {}, "not judged"],
    ["a named fault that missed its aim", { faults: [DROP, { ...KILL, course: "not played" }] }, { groupedFaults: ["kill"] }, "not judged"],
    [
      "one of its rounds with no replay left",
      { faults: [{ ...KILL, course: "not played", isOwed: true }, KILL] },
      { groupedFaults: ["kill"] },
      "not judged",
    ],
    ["that fault played again", { faults: [{ ...KILL, course: "not played" }, KILL] }, { groupedFaults: ["kill"] }, "passed"],
    ["Ctrl-C", { commandCode: 130, wasInterrupted: true }, {}, "interrupted"],
    ["a command that failed", { ...found(), commandCode: 7 }, {}, "command failed"],
    ["a lost write under a command that failed", { ...found({ kind: "lost write" }), commandCode: 7 }, {}, "failed"],
    ["a failure beside a gap", found(), { namedFaults: ["long-pause"] }, "failed"],
    ["no fault", { faults: [] }, {}, "not judged"],
    ["no fault with --no-require-verdict", { faults: [] }, { requiresVerdict: false }, "passed"],
    ["a setup that never worked", { setupProblem: { text: "", details: "" } }, { requiresVerdict: false }, "not judged"],
    ["a fault without an effect", { faults: [{ ...KILL, course: "no effect" }] }, {}, "not judged"],
    [
      "a fault after which nothing was served",
      { faults: [{ ...KILL, services: { app: { ...SERVED, wasServed: false } } }] },
      {},
      "not judged",
    ],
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
    ["only ambiguous watches", { faults: [KILL, UNJUDGED_DROP] }, { namedFaults: ["watch-drop"] }, "not judged"],
    [
      "those with a check",
      { faults: [{ ...UNJUDGED_DROP, passedChecks: ["--check"] }], checks: ["--check"] },
      { namedFaults: ["watch-drop"] },
      "passed",
    ],
    ["a named kind that no fault could show", {}, { failOn: ["two holders"] }, "not judged"],
    ["a named kind that was looked for", { faults: [DROP] }, { failOn: ["skipped"] }, "passed"],
    ["--always that never passed", { faults: [{ ...KILL, passedChecks: ["--check"] }], checks: ["--check", "--always"] }, {}, "not judged"],
    ["a wait for a dead master", outage({ cause: "one endpoint", level: "observation" }), {}, "passed"],
    ["that wait under --max-wait", outage({ cause: "one endpoint", level: "observation" }), { hasMaxWait: true }, "not judged"],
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
    course: mostly<FaultEvidence["course"]>("had effect", "no effect", "not played"),
    passedChecks: fc.subarray([...CHECKS]),
  })
  .map(({ base, ...more }): FaultEvidence => ({ ...base, ...more }));
const anyKinds = fc.subarray([...FINDING_NAMES], { maxLength: 1 });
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
  expect(adviceFor({ kind: "outage", cause: "no leader required", client: { side, user: "app", agent } })).toContain(words);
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
  expect(account.map(({ app }) => app?.data.state === "failed")).toEqual([false, true]);
  const blind = { ...EVIDENCE, sources: { ...EVIDENCE.sources, relay: { records: 0, problems: [] } } };
  expect(decide(mergeEvidence([EVIDENCE, blind]), POLICY).outcome).toBe("not judged");
});

test("a question names its service and the flags that answer it", () => {
  expect(decide({ ...EVIDENCE, ...asked({ text: "never reopened its watch" }) }, POLICY).gaps).toEqual([
    {
      text: "deaf: app never reopened its watch; fault 1",
      fix: expect.stringMatching(/^add --check .* --allow deaf/),
      service: "app",
      isRequired: true,
    },
  ]);
});

test("no advice names a flag that was given, and an interrupted run gets none", () => {
  const policy = { ...POLICY, endsWhenCovered: true, namedFaults: ["long-pause"] };
  expect(JSON.stringify(decide(EVIDENCE, policy).gaps)).toMatch(/^(?!.*--until-covered).*long-pause/);
  expect(decide({ ...EVIDENCE, commandCode: 130, wasInterrupted: true }, policy).gaps).toEqual([]);
});

test("an outage beyond the limit is reported once", () => {
  const findings = [outage({ cause: "no deadline" }), outage({ cause: "long wait", exceedsLimit: true })].flatMap(
    (one) => one.findings ?? [],
  );
  expect(decide({ ...EVIDENCE, findings }, POLICY).findings).toMatchObject([{ exceedsLimit: true }]);
});
