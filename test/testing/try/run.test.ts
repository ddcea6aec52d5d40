// Tests verdicts that could depend on the order of events. Scripts replace the processes, and time advances only when the run polls.

import { setImmediate as turn } from "node:timers/promises";
import { afterEach, beforeAll, describe, expect, test, vi } from "vitest";
import { temporaryPki } from "../../../src/cluster/pki/index.ts";
import { type Baseline, buildBaseline, generatePlans, type Plan } from "../../../src/faults/search/index.ts";
import { type EventDetails, LEASES, type Outcome, type RequestAttributes } from "../../../src/faults/table/index.ts";
import { RESOURCES } from "../../../src/kube/api/index.ts";
import { SecretValues } from "../../../src/kube/secrets/index.ts";
import { measureDrift } from "../../../src/testing/try/drift.ts";
import { runFirstAttempt } from "../../../src/testing/try/first-attempt.ts";
import { EXTENDED_WAIT_MS, POLL_MS, STEP_LIMIT_MS } from "../../../src/testing/try/limits.ts";
import { prepareSearch } from "../../../src/testing/try/prepare.ts";
import type { GroupProcess } from "../../../src/testing/try/process.ts";
import { RunLog } from "../../../src/testing/try/process.ts";
import { Run } from "../../../src/testing/try/run.ts";
import type { SearchConfig, SearchOptions } from "../../../src/testing/try/search-config.ts";
import { hasStackTrace } from "../../../src/testing/try/stack-traces.ts";
import { Testbed } from "../../../src/testing/try/testbed.ts";
import type { RunEnvironment, Scenario } from "../../../src/testing/try/types.ts";
import { createUserAttributes, FIRST_REPLICA_USER, SECOND_REPLICA_USER } from "../../../src/testing/try/users.ts";

const QUIET_MS = 1_000;
const PATIENCE_MS = 4_000;
const SCENARIO: Scenario = {
  setup: [],
  steps: ["step"],
  invariants: [],
  nodes: 0,
  controllers: false,
  restarts: false,
  quietMs: QUIET_MS,
  patienceMs: PATIENCE_MS,
};
const surroundings: RunEnvironment = { command: [], tempDir: "", registerForCleanup: () => {}, signal: new AbortController().signal };
const keys = temporaryPki();
let image: SearchConfig["setupSnapshot"];

/** What a script can do. Times count from the start of the step. */
interface Scene {
  readonly stage: Testbed;
  at(ms: number, act: () => void): void;
  every(ms: number, act: () => void): void;
  /** Ends the step, as a failure if `error` is given. */
  endStep(error?: string): void;
}
interface Script {
  readonly scenario?: Partial<Scenario>;
  /** By default the program does one read when it starts. */
  readonly start?: (stage: Testbed, user: string) => void;
  /** By default the step ends immediately. */
  readonly step?: (scene: Scene) => void;
}

const record = (stage: Testbed, subject: Partial<RequestAttributes>, happening: EventDetails): void =>
  stage.injector.record({ ...createUserAttributes(FIRST_REPLICA_USER), resource: "secrets", ...subject }, happening);
const read = (stage: Testbed, user: string): void => record(stage, { user, verb: "list" }, { kind: "read", shown: [] });
const write = (stage: Testbed, outcome: Outcome, subject: Partial<RequestAttributes> = {}): void =>
  record(stage, { verb: "create", ...subject }, { kind: "write", outcome, changed: [] });
const lead = (stage: Testbed, user: string): void =>
  record(stage, { user, verb: "update", resource: LEASES, name: "lock" }, { kind: "write", outcome: "stored", changed: [], holder: user });

const scriptedProcess = () => ({ hasEnded: false, hasSucceeded: false, lastLines: [], exitDescription: "", kill: async () => {} });

/** Mocks Testbed so that every instance follows the script. */
function follow({ start = read, step = ({ endStep }) => endStep() }: Script): void {
  const due = new Set<{ readonly stage: Testbed; readonly atMs: number; readonly act: () => void }>();
  vi.spyOn(Testbed.prototype, "tick").mockImplementation(async function (this: Testbed) {
    await turn();
    this.nowMs += POLL_MS;
    for (const one of due) if (one.stage === this && one.atMs <= this.nowMs && due.delete(one)) one.act();
  });
  vi.spyOn(Testbed.prototype, "startReplica").mockImplementation(async function (this: Testbed, user) {
    start(this, user);
    return scriptedProcess() as unknown as GroupProcess;
  });
  vi.spyOn(Testbed.prototype, "startStep").mockImplementation(async function (this: Testbed) {
    const process = scriptedProcess();
    const at: Scene["at"] = (ms, act) => due.add({ stage: this, atMs: this.nowMs + ms, act });
    const every: Scene["every"] = (ms, act) =>
      at(ms, () => {
        act();
        every(ms, act);
      });
    step({
      stage: this,
      at,
      every,
      endStep: (error) => Object.assign(process, { hasEnded: true, hasSucceeded: error === undefined, lastLines: error ? [error] : [] }),
    });
    return process as unknown as GroupProcess;
  });
}
afterEach(() => void vi.restoreAllMocks());

async function onStage<T>(script: Script, use: (stage: Testbed) => Promise<T>): Promise<T> {
  follow(script);
  const stage = await Testbed.open({
    ...surroundings,
    secrets: new SecretValues(),
    scenario: { ...SCENARIO, ...script.scenario },
    keys,
    setupSnapshot: image,
  });
  try {
    return await use(stage);
  } finally {
    await stage.close();
  }
}
const playAlone = (script: Script) => onStage(script, (stage) => new Run(stage, { idleThresholdMs: QUIET_MS }).execute());

/** Builds a baseline from one run without faults. All fields are masked, because most scripts store nothing. */
const referenceOf = (script: Script): Promise<Baseline> =>
  onStage(script, async (stage) => {
    const run = new Run(stage, { idleThresholdMs: QUIET_MS });
    expect(await run.execute()).toEqual({ kind: "passed" });
    const learned = buildBaseline([run.stepRecords]);
    if (learned.kind !== "agreed") throw new Error("one run differs from itself");
    return { ...learned.baseline, rules: { occursInEveryRun: () => true, isMasked: () => true } };
  });

/** The baseline of a program that does nothing. */
let idle: Baseline;
beforeAll(async () => {
  image = await onStage({}, (stage) => stage.takeSnapshot());
  idle = await referenceOf({});
});

async function play(actions: Plan["actions"], script: Script, withoutFaults: Script | Baseline = idle) {
  const reference = "runs" in withoutFaults ? withoutFaults : await referenceOf(withoutFaults);
  return onStage(script, async (stage) => {
    const outcome = await new Run(stage, { plan: { kind: "kill", text: "", actions }, baseline: reference }).execute();
    return { outcome, endMs: stage.nowMs };
  });
}

describe("a former leader", () => {
  const misconduct = { kind: "failed", finding: { kind: "conduct", text: expect.stringContaining("held its Lease") } };
  test.each([
    ["loses the race for its write", 20, "refused"],
    ["acts well after its successor", QUIET_MS / 2, "stored"],
  ] as const)("is found if it %s", async (_, ms, outcome) => {
    const step = ({ stage, at, endStep }: Scene): void => {
      write(stage, "stored", { user: SECOND_REPLICA_USER });
      at(ms, () => write(stage, outcome));
      endStep();
    };
    expect((await play([{ before: 1, do: "second copy" }], { start: lead, step })).outcome).toMatchObject(misconduct);
  });
});

describe("after a failed write", () => {
  const failing = (then: (scene: Scene) => void = () => {}): Script => ({
    step: (scene) => {
      write(scene.stage, "refused");
      then(scene);
      scene.endStep();
    },
  });

  test("the run waits for a retry, although the state is right", async () => {
    const retry = vi.fn();
    await play(
      [],
      failing(({ at }) => at(QUIET_MS, retry)),
    );
    expect(retry).toHaveBeenCalledOnce();
  });

  test("so does a run without faults", async () => {
    const retry = vi.fn();
    await playAlone(failing(({ at }) => at(1.2 * QUIET_MS, retry)));
    expect(retry).toHaveBeenCalledOnce();
  });

  test.each([
    ["a later write has replaced it", failing(({ stage }) => write(stage, "stored", { verb: "patch", name: "a" })), undefined],
    ["it also ends the step without faults", failing(), failing()],
  ])("it does not wait if %s", async (_, script, withoutFaults) => {
    expect((await play([], script, withoutFaults)).endMs).toBeLessThan(QUIET_MS);
  });

  test("a program that repeats it for ever comes to rest long before the patience is over", async () => {
    const script = { ...failing(({ stage, every }) => every(200, () => write(stage, "refused"))), scenario: { patienceMs: 60_000 } };
    const { outcome, endMs } = await play([], script);
    expect([outcome.kind, endMs < 4 * QUIET_MS]).toEqual(["not reached", true]);
  });
});

test("a heartbeat at the end of the patience is no alarm while the state is right", async () => {
  // The baseline expects a watch that is never opened, so the run waits for all of PATIENCE_MS.
  const checkpoints = idle.expectedAfterStep.map((one, step) =>
    step === 0 ? one : { ...one, watches: [{ side: "api", resource: "pods" } as const] },
  );
  const step = ({ stage, every, endStep }: Scene): void => {
    every(PATIENCE_MS / 4, () => stage.recordActivity());
    endStep();
  };
  expect((await play([], { step }, { ...idle, expectedAfterStep: checkpoints })).outcome).toEqual({ kind: "not reached" });
});

describe("a step", () => {
  const taking = (ms: number, scenario: Partial<Scenario> = {}): Script => ({ scenario, step: ({ at, endStep }) => at(ms, endStep) });
  const endless = { kind: "failed", finding: { kind: "step", text: "step 1 does not end: step" } };

  test.each([
    ["may take longer than the program's patience", taking(2 * PATIENCE_MS), { kind: "passed" }],
    ["fails after its own limit", taking(STEP_LIMIT_MS + QUIET_MS), endless],
    ["fails after a limit that is given", taking(3_000, { stepLimitMs: 2_000 }), endless],
    [
      "has a patience that is longer than the default",
      taking(STEP_LIMIT_MS + QUIET_MS, { patienceMs: 2 * STEP_LIMIT_MS }),
      { kind: "passed" },
    ],
  ])("%s", async (_, script, outcome) => expect(await playAlone(script)).toMatchObject(outcome));

  test("of the setup has the same limit", async () => {
    follow(taking(2 * PATIENCE_MS));
    const scenario = { ...SCENARIO, setup: ["slow"], steps: [] };
    const prepared = await prepareSearch(scenario, surroundings);
    await prepared.recordBaseline();
    expect(prepared.baseline.runs).toHaveLength(3);
    await expect(prepareSearch({ ...scenario, stepLimitMs: PATIENCE_MS }, surroundings)).rejects.toThrow("does not end");
  });
});

describe("a fault that is meant for a step", () => {
  const watch = { side: "api", resource: "pods" } as const;
  const HOLD: Plan["actions"] = [
    { before: 1, do: "hold", watch },
    { after: 1, do: "release", fault: { kind: "watch-end", side: "api" } },
  ];
  const LATE: Plan["actions"] = [{ before: 1, do: "set", fault: { kind: "watch-late", side: "api", delayMs: 1, forMs: 1 } }];
  const kindsSet = (stage: Testbed) => stage.injector.faults().map(({ kind }) => kind);

  test.each([
    ["watch-silent", HOLD],
    ["watch-late", LATE],
  ])("is still set when a slow step makes its first request: %s", async (kind, actions) => {
    const met: string[] = [];
    const step = ({ stage, at, endStep }: Scene): void =>
      at(20 * QUIET_MS, () => {
        met.push(...kindsSet(stage));
        endStep();
      });
    await play(actions, { step });
    expect(met).toEqual([kind]);
  });

  test.each([
    ["through the cluster", (stage: Testbed) => read(stage, "admin"), 5 * QUIET_MS],
    ["without any request", () => {}, STEP_LIMIT_MS],
  ])("ends if the step waits for the program %s", async (_, begin, withinMs) => {
    const step = ({ stage, every, endStep }: Scene): void => {
      begin(stage);
      every(100, () => kindsSet(stage).includes("watch-silent") || endStep());
    };
    const { outcome, endMs } = await play(HOLD, { step });
    expect([outcome.kind, endMs < withinMs]).toEqual(["not reached", true]);
  });
});

test.each([
  ["has ended", false],
  ["waits for it", true],
])("held events are released although the program keeps changing things without them, and the step %s", async (_, waits) => {
  const actions: Plan["actions"] = [
    { before: 1, do: "hold", watch: { side: "api", resource: "pods" } },
    { after: 1, do: "release", fault: { kind: "watch-end", side: "api" } },
  ];
  const step = ({ stage, every, endStep }: Scene): void => {
    every(POLL_MS, () => (stage.injector.faults().some(({ kind }) => kind === "watch-silent") ? stage.recordActivity() : endStep()));
    if (!waits) endStep();
  };
  expect((await play(actions, { step })).outcome).toEqual({ kind: "not reached" });
});

describe("every plan ends", () => {
  test("although the program retries against a fault that lasts", async () => {
    const step = ({ stage, every, endStep }: Scene): void => {
      every(500, () => stage.injector.take("write", createUserAttributes(FIRST_REPLICA_USER)));
      endStep();
    };
    const { endMs } = await play([{ before: 0, do: "set", fault: { kind: "write-error", side: "api" } }], { step });
    expect(endMs).toBeLessThan(2 * PATIENCE_MS);
  });
  test("although a step waits while the program keeps changing things", async () => {
    const { outcome } = await play([], { step: ({ stage, every }) => every(500, () => stage.recordActivity()) });
    expect(outcome).toMatchObject({ kind: "failed", finding: { text: expect.stringContaining("deadline") } });
  });
});

test.each([
  ["succeeds then", undefined, "passed"],
  ["fails in another way", "already exists", "inconclusive"],
  ["fails in the same way", "refused", "failed"],
])("a step that fails while the program is killed is repeated, and %s", async (_, second, kind) => {
  const errors = ["refused", second];
  const step = ({ stage, at, endStep }: Scene): void => {
    stage.injector.takeStored(createUserAttributes(FIRST_REPLICA_USER));
    at(100, () => endStep(errors.shift()));
  };
  const { outcome } = await play([{ before: 0, do: "set", fault: { kind: "kill", side: "api" } }], { step });
  expect([outcome.kind, errors]).toEqual([kind, []]);
});

test("a failure before the plan's fault has hit is not blamed on the plan", async () => {
  const step = ({ endStep }: Scene): void => endStep("no such file");
  const { outcome } = await play([{ before: 0, do: "set", fault: { kind: "kill", side: "api" } }], { step });
  expect(outcome).toEqual({ kind: "inconclusive", why: expect.stringMatching(/^before the fault hit, step 1/) });
});

describe("an alarm that could heal", () => {
  const SECRET = { metadata: { name: "a" } };
  const secrets = (stage: Testbed) => stage.cluster.client.resource(RESOURCES.secrets, "default");
  const actions: Plan["actions"] = [{ before: 1, do: "restart" }];
  const creating = (ms: number | undefined): Script => ({
    step: ({ stage, at, endStep }) => {
      if (ms === 0)
        void secrets(stage)
          .create(SECRET)
          .then(() => endStep());
      else endStep();
      if (ms) at(ms, () => void secrets(stage).create(SECRET));
    },
  });
  async function playWaiting(script: Script, reference: Baseline, isWorthWaiting = true) {
    return onStage(script, (stage) =>
      new Run(stage, { plan: { kind: "restart", text: "", actions }, baseline: reference, isWorthWaiting: () => isWorthWaiting }).execute(),
    );
  }

  test.each([
    ["is late if it heals in the long wait", EXTENDED_WAIT_MS - 10_000, true, "late", "4 s later"],
    ["is wrong if it does not", undefined, true, "failed", "74 s later"],
    ["fails at the patience if that is a deadline", 2 * PATIENCE_MS, false, "failed", "4 s later"],
  ])("%s", async (_, ms, waits, kind, words) => {
    const outcome = await playWaiting(creating(ms), await referenceOf(creating(0)), waits);
    expect(outcome).toMatchObject({ kind, step: 1, finding: { text: expect.stringContaining(` ${words}`) } });
  });
  test("is no longer stopped by the time limit, and is noted if it lasts", async () => {
    const reference = await referenceOf(creating(0));
    const healingAfter = (ms: number | undefined) =>
      onStage(creating(ms), async (opened) => {
        await new Run(opened, { plan: { kind: "restart", text: "", actions }, baseline: reference, isWorthWaiting: () => true }).execute();
        return [opened.obeysTimeLimit, opened.persistentFinding !== undefined];
      });
    expect([await healingAfter(2 * PATIENCE_MS), await healingAfter(undefined)]).toEqual([
      [false, false],
      [false, true],
    ]);
  });
  test("is also a step that waits for the program beyond its default limit", async () => {
    const script = (scenario = {}): Script => ({ scenario, step: ({ at, endStep }) => at(STEP_LIMIT_MS + 5_000, endStep) });
    expect((await playWaiting(script(), idle)).kind).toBe("late");
    expect((await playWaiting(script({ stepLimitMs: STEP_LIMIT_MS }), idle)).kind).toBe("failed");
  });
});

test("a watch that stays away after the last step is an alarm", async () => {
  const checkpoints = idle.expectedAfterStep.map((one) => ({ ...one, watches: [{ side: "api", resource: "pods" } as const] }));
  expect((await play([], {}, { ...idle, expectedAfterStep: checkpoints })).outcome).toMatchObject({
    finding: { text: expect.stringContaining("pods stays away") },
  });
});

test.each([POLL_MS, 200, 2 * QUIET_MS])("a watch that is tried every %i ms against its expiry gets the same alarm", async (ms) => {
  const checkpoints = idle.expectedAfterStep.map((one) => ({ ...one, watches: [{ side: "api", resource: "pods" } as const] }));
  const step = ({ stage: { injector }, every, endStep }: Scene): void => {
    const subject = { ...createUserAttributes(FIRST_REPLICA_USER), verb: "watch", resource: "pods", selection: "", after: 1 };
    const controls = { end: () => {}, reset: () => {}, expire: () => {}, unreadBytes: () => 0 };
    const watch = (): void => injector.begin(injector.openWatch(subject, controls), {});
    watch();
    every(ms, watch);
    endStep();
  };
  const actions: Plan["actions"] = [{ before: 0, do: "set", fault: { kind: "watch-expire", side: "api" } }];
  expect((await play(actions, { step }, { ...idle, expectedAfterStep: checkpoints })).outcome).toMatchObject({
    finding: { kind: "deaf", text: expect.stringContaining("pods stays away") },
  });
});

test.each([
  [2, 500, true],
  [2, 1, false],
  [1, 500, false],
])("of %i objects and with the limit %i, a page fault's short page disturbs: %s", async (count, limit, disturbs) => {
  const disturbedMs = await onStage({}, async (stage) => {
    const maps = stage.cluster.as(FIRST_REPLICA_USER, ["system:masters"]).resource(RESOURCES.configMaps, "default");
    for (let i = 0; i < count; i++) await maps.create({ metadata: { name: `map-${i}` } });
    stage.injector.set({ kind: "page-error", side: "api", user: FIRST_REPLICA_USER });
    await maps.list({ limit });
    return stage.lastDisruptionMs;
  });
  expect(disturbedMs !== undefined).toBe(disturbs);
});

const stall = (ms: number): unknown => Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, ms);

test("time in which the cluster is too busy to serve the program hardly counts", async () => {
  const LOOKS = 10;
  const countedMs = await onStage({}, async (stage) => {
    vi.restoreAllMocks();
    for (let looks = 0; looks < LOOKS; looks++) {
      const tick = stage.tick();
      stall(2 * POLL_MS);
      await tick;
    }
    return stage.nowMs;
  });
  expect(countedMs).toBeLessThan(LOOKS * POLL_MS);
});

test("a stall of this process is no time for the cluster, whose masters would elect another leader", async () => {
  const faults = await onStage({}, async (stage) => {
    vi.restoreAllMocks();
    stage.injector.set({ kind: "write-error", side: "api", user: FIRST_REPLICA_USER, forMs: 1_000 });
    stall(1_200);
    await stage.tick();
    return stage.injector.faults();
  });
  expect(faults).toHaveLength(1);
});

test("a member has no leader from the program's first call on, however late that is", async () => {
  const start = (stage: Testbed): void => record(stage, { side: "store", verb: "range" }, { kind: "read", shown: [] });
  const [plan] = generatePlans(await referenceOf({ start })).filter(({ kind }) => kind === "no-leader");
  expect(plan?.actions).toEqual([{ before: 0, do: "set", fault: { kind: "no-leader", side: "store" }, lastsMs: 1_500 }]);
});

const inputsWith = (baseline: Baseline) => ({
  config: { ...surroundings, secrets: new SecretValues(), scenario: SCENARIO, keys, setupSnapshot: image },
  baseline,
  invariants: undefined,
});

test("a run without faults that waits finds what changes with time alone", async () => {
  const step = ({ stage, at, endStep }: Scene): void => {
    const item = { resource: "", name: "retries", text: "2", isLeased: false };
    at(2 * PATIENCE_MS, () => (stage.history.currentState as Map<string, typeof item>).set(item.name, item));
    endStep();
  };
  follow({ step });
  expect(await measureDrift(inputsWith(idle), { step: 1, waitMs: 0 })).toEqual([]);
  expect(await measureDrift(inputsWith(idle), { step: 1, waitMs: 2 * PATIENCE_MS })).toMatchObject([{ object: "retries" }]);
});

test.each([
  ["configmaps", "first; then second"],
  ["secrets", "first"],
])("a failed plan whose second fault aims at %s is called %j", async (target, text) => {
  const step = ({ stage, endStep }: Scene): void => {
    const maps = stage.cluster.as(FIRST_REPLICA_USER, ["system:masters"]).resource(RESOURCES.configMaps, "default");
    void Promise.allSettled([maps.create({ metadata: { name: "a" } })]).then(() => endStep("wrong"));
  };
  follow({ step });
  const actions: Plan["actions"] = [
    { before: 1, do: "restart" },
    { before: 1, do: "set", fault: { kind: "write-error", side: "api", target, times: 1 } },
  ];
  const plan: Plan = { kind: "second-fault", text: "first; then second", firstFaultText: "first", actions };
  const options = { basePathFor: () => "" } as unknown as SearchOptions;
  const { result } = await runFirstAttempt(inputsWith(idle), { number: 1, plan }, options, { isReportable: () => false });
  expect([result.outcome.kind, result.plan.text]).toEqual(["failed", text]);
});

test.each([
  ["program", "Traceback (most recent call last):", true],
  ["program", "panic: nil map\n\ngoroutine 17 [running]:", true],
  ["program", "java.lang.Error\n\tat Main.run(Main.java:3)", true],
  ["program", "TypeError: x\n    at run (file:///a.mjs:3:1)", true],
  ["program", "started at 12:00", false],
  ["step 1", "Traceback (most recent call last):", false],
])("the output of %s, %j, is a stack trace of the program: %s", (source, text, expected) => {
  const log = new RunLog();
  log.add(source, text);
  expect(hasStackTrace(log.text)).toBe(expected);
});
