// Tier change: it is too slow for the quick tier.
import { describe, expect, test } from "vitest";
import type { Pod } from "../../../../src/kube/api/index.ts";
import { restoreRunsFromStatus } from "../../../../src/node/kubelet/plan/earlier-runs.ts";
import { type ContainerRun, type Observed, type PodPlan, planPod } from "../../../../src/node/kubelet/plan/index.ts";

const NOW_MS = Date.parse("2026-01-01T00:10:00Z");
const SANDBOX = { id: "s", attempt: 0, isReady: true, ips: ["10.0.0.2"] } as const;

function podOf(spec: object, more: { readonly metadata?: object; readonly status?: object } = {}): Pod {
  return {
    apiVersion: "v1",
    kind: "Pod",
    metadata: { name: "p", namespace: "n", uid: "u", generation: 1, ...more.metadata },
    spec: { restartPolicy: "Always", terminationGracePeriodSeconds: 30, containers: [{ name: "a", image: "i" }], ...spec },
    status: { startTime: "2026-01-01T00:00:00Z", ...more.status },
  } as unknown as Pod;
}
/** A run that began a minute ago and, with an exit code, ended now. */
function runOf(name: string, end?: number, more: Partial<ContainerRun> = {}): readonly [string, readonly ContainerRun[]] {
  const run: ContainerRun = {
    id: `${name}-0`,
    sandboxId: "s",
    attempt: 0,
    crashes: 0,
    isWithAll: false,
    knownAllMs: 0,
    state: end === undefined ? "running" : "exited",
    startedMs: NOW_MS - 60_000,
    finishedMs: end === undefined ? 0 : NOW_MS,
    exitCode: end ?? 0,
    reason: "",
    message: "",
    image: "i",
    imageId: "sha256:i",
    requestedImage: "i",
    recursiveReadOnlyPaths: [],
    user: undefined,
    ...more,
  };
  return [name, [run]];
}
const observedOf = (runs: readonly (readonly [string, readonly ContainerRun[]])[], more: Partial<Observed> = {}): Observed => ({
  runtime: "r",
  hostIps: ["10.0.0.1"],
  sandbox: SANDBOX,
  runs: new Map(runs),
  refusals: new Map(),
  probes: new Map(),
  resize: { applied: new Map(), appliedWhole: new Map(), isGroupBehind: false, pending: undefined, error: undefined },
  rejection: undefined,
  end: undefined,
  operations: { isSandboxBusy: false, starting: undefined, isPulling: false, stopping: new Map(), resizing: new Set() },
  isGone: false,
  isReleased: false,
  deviceHealth: new Map(),
  ...more,
});
/** The steps in short: their kind, and what they are about. */
const stepsOf = ({ actions }: PodPlan): readonly string[] =>
  actions.map((action) => ("container" in action ? `${action.kind} ${action.container}` : action.kind));
const stateOf = (plan: PodPlan, i = 0): string => {
  const state = plan.status?.containerStatuses?.[i]?.state ?? {};
  return state.waiting?.reason ?? (state.terminated === undefined ? Object.keys(state).join() : `exit ${state.terminated.exitCode}`);
};
const SIDECAR = { name: "s1", image: "i", restartPolicy: "Always" };
const INIT = { name: "i1", image: "i" };
const TWO = {
  containers: [
    { name: "a", image: "i" },
    { name: "b", image: "i" },
  ],
};
const ended = { metadata: { deletionTimestamp: "2026-01-01T00:10:20Z", deletionGracePeriodSeconds: 30 } };

describe("rules by exit code", () => {
  const rules = [{ action: "RestartAllContainers", exitCodes: { operator: "In", values: [88] } }];
  const pod = podOf({
    restartPolicy: "Never",
    containers: [
      { name: "a", image: "i", restartPolicyRules: rules },
      { name: "b", image: "i" },
    ],
  });
  test("one container can make all run again: the others end first", () => {
    expect(stepsOf(planPod(pod, observedOf([runOf("a", 88), runOf("b")]), NOW_MS))).toEqual(["stop b"]);
    expect(stepsOf(planPod(pod, observedOf([runOf("a", 88), runOf("b", 137)]), NOW_MS))).toEqual(["start a"]);
  });
  test("a container that was being started meanwhile ends too, and then the init containers run again", () => {
    const withInit = podOf({ ...pod.spec, initContainers: [INIT] });
    const before = [runOf("i1", 0), runOf("a", 88)];
    expect(stepsOf(planPod(withInit, observedOf(before), NOW_MS))).toEqual(["start b"]);
    const late = { startedMs: NOW_MS + 1 };
    expect(stepsOf(planPod(withInit, observedOf([...before, runOf("b", undefined, late)]), NOW_MS))).toEqual(["stop b"]);
    expect(planPod(withInit, observedOf([...before, runOf("b", 137, late)]), NOW_MS).actions).toEqual([
      expect.objectContaining({ container: "i1", isWithAll: true, knownAllMs: NOW_MS }),
    ]);
  });
  test.each(["True", "False"])("Initialized stays %s while an init container runs", (status) => {
    const again = podOf({ ...pod.spec, initContainers: [INIT] }, { status: { conditions: [{ type: "Initialized", status }] } });
    const { conditions } = planPod(again, observedOf([runOf("i1")]), NOW_MS).status ?? {};
    expect(conditions).toContainEqual(expect.objectContaining({ type: "Initialized", status }));
  });
  test("runs of an earlier release are judged by when they began", () => {
    const runs = [runOf("a", 88), runOf("b", undefined, { knownAllMs: undefined, startedMs: NOW_MS + 1 })];
    expect(stepsOf(planPod(pod, observedOf(runs), NOW_MS))).toEqual(["start a"]);
  });
  test.each([
    [undefined, { status: "False" }],
    [88, { status: "True", reason: "RestartAllContainersStarted" }],
  ])("the condition is there from the start, and says when it happens (exit code %s)", (code, condition) => {
    const { status } = planPod(pod, observedOf([runOf("a", code), runOf("b")]), NOW_MS);
    expect(status?.conditions?.at(-1)).toMatchObject({ type: "AllContainersRestarting", ...condition });
  });

  test.each([
    ["Always", "Never", 1, "Failed"],
    ["Always", "Never", 0, "Succeeded"],
    ["Always", "OnFailure", 0, "Succeeded"],
    ["Always", "OnFailure", 1, "Running"],
    ["Never", "Always", 0, "Running"],
    ["OnFailure", "Never", 1, "Failed"],
  ])("a pod with %s whose container has %s and exits with %i is %s", (ofPod, restartPolicy, code, phase) => {
    const one = podOf({ restartPolicy: ofPod, containers: [{ name: "a", image: "i", restartPolicy }] });
    const { status } = planPod(one, observedOf([runOf("a", code)], { sandbox: { ...SANDBOX, isReady: false } }), NOW_MS);
    expect(status?.phase).toBe(phase);
  });
});

test("a container whose image has changed shows as not ready only if its replacement takes more than a second", () => {
  const pod = podOf({ containers: [{ name: "a", image: "other" }] });
  const observed = observedOf([runOf("a", 0, { finishedMs: NOW_MS })]);
  expect(planPod(pod, observed, NOW_MS + 10)).toMatchObject({ status: undefined, actions: [{ kind: "start" }], wakeMs: NOW_MS + 1_000 });
  expect(planPod(pod, observed, NOW_MS + 1_000).status?.containerStatuses).toMatchObject([{ ready: false }]);
});

test("PodScheduled has the generation that the node has seen, and keeps its time", () => {
  const scheduled = { type: "PodScheduled", status: "True", lastTransitionTime: "2025-12-31T00:00:00Z" };
  const pod = podOf({}, { metadata: { generation: 3 }, status: { conditions: [scheduled] } });
  expect(planPod(pod, observedOf([]), NOW_MS).status?.conditions?.at(-1)).toMatchObject({ ...scheduled, observedGeneration: 3 });
});

describe("a resize of the whole pod", () => {
  const restarts = [{ resourceName: "memory", restartPolicy: "RestartContainer" }];
  const resize = {
    applied: new Map(),
    appliedWhole: new Map([["a-0", { limits: { memory: "1Mi" } }]]),
    isGroupBehind: false,
    pending: undefined,
    error: undefined,
  };
  test.each([
    ["reaches a container without limits", {}, "resize a"],
    ["restarts it if its policy says so", { resizePolicy: restarts }, "stop a"],
    ["but not one with a limit of its own", { resizePolicy: restarts, resources: { limits: { memory: "1Mi" } } }, "resize a"],
  ])("%s", (_name, container, step) => {
    const pod = podOf({ resources: { limits: { memory: "2Mi" } }, containers: [{ name: "a", image: "i", ...container }] });
    const plan = planPod(pod, observedOf([runOf("a")], { resize }), NOW_MS);
    expect([stepsOf(plan), plan.status?.conditions?.[0]?.type]).toEqual([[step], "PodResizeInProgress"]);
  });

  const busy = { isSandboxBusy: false, starting: undefined, isPulling: false, stopping: new Map(), resizing: new Set([SANDBOX.id]) };
  const done = { ...resize, appliedWhole: new Map() };
  test.each([
    ["waits for the containers", { resize: { ...resize, isGroupBehind: true } }, ["resize"], true],
    ["comes last", { resize: { ...done, isGroupBehind: true } }, ["resizeGroup"], true],
    ["is changed once at a time", { resize: { ...done, isGroupBehind: true }, operations: busy }, [], true],
    ["ends it", { resize: { ...done, isGroupBehind: false } }, [], false],
  ])("the pod's group %s", (_name, more, kinds, isInProgress) => {
    const pod = podOf({ resources: { limits: { memory: "2Mi" } }, containers: [{ name: "a", image: "i" }] });
    const { actions, status } = planPod(pod, observedOf([runOf("a")], more), NOW_MS);
    expect([actions.map(({ kind }) => kind), status?.conditions?.[0]?.type === "PodResizeInProgress"]).toEqual([kinds, isInProgress]);
  });
});

describe("the next steps", () => {
  const cases: readonly { name: string; pod: Pod; observed: Observed; steps: readonly string[] }[] = [
    { name: "a new pod gets a sandbox", pod: podOf({}), observed: observedOf([], { sandbox: undefined }), steps: ["makeSandbox"] },
    { name: "containers start one after the other", pod: podOf(TWO), observed: observedOf([]), steps: ["start a"] },
    { name: "the next one starts when the first runs", pod: podOf(TWO), observed: observedOf([runOf("a")]), steps: ["start b"] },
    {
      name: "nothing starts while another container does",
      pod: podOf(TWO),
      observed: observedOf([], {
        operations: { isSandboxBusy: false, starting: "a", isPulling: false, stopping: new Map(), resizing: new Set() },
      }),
      steps: [],
    },
    { name: "init containers come first", pod: podOf({ initContainers: [INIT] }), observed: observedOf([]), steps: ["start i1"] },
    {
      name: "the others wait for them",
      pod: podOf({ initContainers: [INIT] }),
      observed: observedOf([runOf("i1")]),
      steps: [],
    },
    {
      name: "the others start when they have succeeded",
      pod: podOf({ initContainers: [INIT] }),
      observed: observedOf([runOf("i1", 0)]),
      steps: ["start a"],
    },
    {
      name: "a side car is enough when it has started",
      pod: podOf({ initContainers: [SIDECAR] }),
      observed: observedOf([runOf("s1")]),
      steps: ["start a"],
    },
    {
      name: "a side car's start-up probe holds the others back",
      pod: podOf({ initContainers: [{ ...SIDECAR, startupProbe: {} }] }),
      observed: observedOf([runOf("s1")]),
      steps: [],
    },
    { name: "an ended container runs again at once", pod: podOf({}), observed: observedOf([runOf("a", 1)]), steps: ["start a"] },
    {
      name: "one that crashes again has to wait",
      pod: podOf({}),
      observed: observedOf([runOf("a", 1, { attempt: 1, crashes: 1 })]),
      steps: ["tell"],
    },
    {
      name: "a lost network means a new sandbox",
      pod: podOf({}),
      observed: observedOf([runOf("a", 255)], { sandbox: { ...SANDBOX, isReady: false } }),
      steps: ["makeSandbox"],
    },
    {
      name: "another image stops the container",
      pod: podOf({ containers: [{ name: "a", image: "other" }] }),
      observed: observedOf([runOf("a")]),
      steps: ["stop a"],
    },
    {
      name: "deletion stops the containers",
      pod: podOf(TWO, ended),
      observed: observedOf([runOf("a"), runOf("b")]),
      steps: ["stop a", "stop b"],
    },
    {
      name: "a second deletion can leave less time",
      pod: podOf({}, { metadata: { ...ended.metadata, deletionGracePeriodSeconds: 1 } }),
      observed: observedOf([runOf("a")], {
        operations: { isSandboxBusy: false, starting: undefined, isPulling: false, stopping: new Map([["a-0", 30]]), resizing: new Set() },
      }),
      steps: ["stop a"],
    },
    {
      name: "side cars are stopped after the others, the last one first",
      pod: podOf({ initContainers: [SIDECAR, { ...SIDECAR, name: "s2" }] }, ended),
      observed: observedOf([runOf("s1"), runOf("s2"), runOf("a", 0)]),
      steps: ["stop s2"],
    },
    { name: "then the sandbox ends", pod: podOf({}, ended), observed: observedOf([runOf("a", 0)]), steps: ["stopSandbox"] },
    {
      name: "then the API may forget the pod",
      pod: podOf({}, ended),
      observed: observedOf([runOf("a", 0)], { sandbox: { ...SANDBOX, isReady: false } }),
      steps: ["release"],
    },
    {
      name: "what the API has forgotten is removed",
      pod: podOf({}, ended),
      observed: observedOf([runOf("a", 0)], { sandbox: { ...SANDBOX, isReady: false }, isGone: true }),
      steps: ["cleanUp"],
    },
    {
      name: "a deadline ends the pod",
      pod: podOf({ activeDeadlineSeconds: 600 }),
      observed: observedOf([runOf("a")]),
      steps: ["tell", "stop a"],
    },
    {
      name: "what a deadline has ended does not start again",
      pod: podOf({ activeDeadlineSeconds: 600 }),
      observed: observedOf([runOf("a", 0)]),
      steps: ["tell", "stopSandbox"],
    },
  ];
  for (const { name, pod, observed, steps } of cases) test(name, () => expect(stepsOf(planPod(pod, observed, NOW_MS))).toEqual(steps));

  test("the pause doubles with each crash, up to five minutes, and a long run ends it", () => {
    const wakeSeconds = (more: Partial<ContainerRun>): number | undefined => {
      const { wakeMs } = planPod(podOf({}), observedOf([runOf("a", 1, more)]), NOW_MS);
      return wakeMs === undefined ? undefined : (wakeMs - NOW_MS) / 1_000;
    };
    expect([1, 2, 3, 4, 5, 6, 7, 40].map((crashes) => wakeSeconds({ crashes }))).toEqual([10, 20, 40, 80, 160, 300, 300, 300]);
    expect(wakeSeconds({ crashes: 5, startedMs: NOW_MS - 600_000 })).toBeUndefined();
  });
});

describe("a container with other resources than it has", () => {
  const more = { limits: { memory: "2Mi" } };
  const observed = (operations: Partial<Observed["operations"]> = {}): Observed => {
    const idle = observedOf([runOf("a")]);
    const resize = {
      applied: new Map([["a-0", { limits: { memory: "1Mi" } }]]),
      appliedWhole: new Map(),
      isGroupBehind: false,
      pending: undefined,
      error: undefined,
    };
    return { ...idle, resize, operations: { ...idle.operations, ...operations } };
  };
  const podWith = (restartPolicy: string): Pod =>
    podOf({ containers: [{ name: "a", image: "i", resources: more, resizePolicy: [{ resourceName: "memory", restartPolicy }] }] });
  test("is changed as it runs, or runs again where it wants to", () => {
    expect(stepsOf(planPod(podWith("NotRequired"), observed(), NOW_MS))).toEqual(["resize a"]);
    expect(stepsOf(planPod(podWith("RestartContainer"), observed(), NOW_MS))).toEqual(["stop a"]);
  });
  test("is not changed while it is being stopped, and the pod says that it is under way", () => {
    const plan = planPod(podWith("RestartContainer"), observed({ stopping: new Map([["a-0", 30]]) }), NOW_MS);
    expect(stepsOf(plan)).toEqual([]);
    expect(plan.status?.conditions).toContainEqual(expect.objectContaining({ type: "PodResizeInProgress", status: "True" }));
  });
});

describe("a container whose run the status reports, and the runtime has lost", () => {
  const startedAt = "2026-01-01T00:05:00Z";
  const statusOf = (name: string, state: object, more: object = {}) => ({
    ...{ name, containerID: `r://${name}-lost`, image: "i", imageID: "sha256:i", restartCount: 0, state, lastState: {} },
    ...more,
  });
  const running = { running: { startedAt } };
  const exited = (name: string, exitCode: number) => ({
    terminated: { exitCode, reason: "Seen", startedAt, finishedAt: "2026-01-01T00:06:00Z", containerID: `r://${name}-lost` },
  });
  const reported = (spec: object, ...containerStatuses: readonly object[]): Pod =>
    podOf(spec, { status: { phase: "Running", containerStatuses } });
  const NEVER = { restartPolicy: "Never" };
  const LOST = { terminated: { exitCode: 137, reason: "ContainerStatusUnknown", containerID: "r://a-lost" } };
  const nothing = observedOf([], { sandbox: undefined });

  test("fails a pod that may run only once", () => {
    const plan = planPod(reported(NEVER, statusOf("a", running)), nothing, NOW_MS);
    expect(plan).toMatchObject({ actions: [], status: { phase: "Failed", containerStatuses: [{ state: LOST, restartCount: 0 }] } });
  });
  test("fails such a pod also if it is an init container", () => {
    const pod = podOf({ ...NEVER, initContainers: [INIT] }, { status: { initContainerStatuses: [statusOf("i1", running)] } });
    expect(planPod(pod, nothing, NOW_MS)).toMatchObject({ actions: [], status: { phase: "Failed" } });
  });
  test.each(["OnFailure", "Always"])("is restarted under %s, and stays in lastState", (restartPolicy) => {
    const pod = reported({ restartPolicy }, statusOf("a", running, { restartCount: 4 }));
    const first = planPod(pod, observedOf([]), NOW_MS);
    expect(first).toMatchObject({ actions: [{ kind: "start", attempt: 5 }], status: { phase: "Running" } });
    const again = observedOf([runOf("a", undefined, { attempt: 5 })]);
    const second = planPod({ ...pod, status: first.status } as Pod, again, NOW_MS);
    expect(second.status?.containerStatuses).toMatchObject([{ restartCount: 5, lastState: LOST }]);
    expect(planPod({ ...pod, status: second.status } as Pod, again, NOW_MS).status).toEqual(second.status);
  });
  test("keeps its exit code if it had ended, and does not run again", () => {
    const pod = reported({ ...TWO, restartPolicy: "OnFailure" }, statusOf("a", exited("a", 0)), statusOf("b", running));
    const plan = planPod(pod, observedOf([]), NOW_MS);
    expect([stepsOf(plan), plan.status?.containerStatuses?.[0]?.state]).toEqual([["start b"], exited("a", 0)]);
  });
  test("keeps its restart count if it was in a back-off", () => {
    const waiting = statusOf("a", { waiting: { reason: "CrashLoopBackOff" } }, { restartCount: 3, lastState: exited("a", 1) });
    expect(planPod(reported({}, waiting), observedOf([]), NOW_MS).actions).toMatchObject([{ kind: "start", attempt: 4 }]);
  });
  test("is started if it was only waiting", () => {
    const waiting = statusOf("a", { waiting: { reason: "ContainerCreating" } }, { containerID: undefined });
    expect(planPod(reported(NEVER, waiting), observedOf([]), NOW_MS).actions).toMatchObject([{ kind: "start", attempt: 0 }]);
  });
  test("is not brought back by an outdated status after the kubelet has removed it", () => {
    const pod = reported({}, statusOf("a", running, { restartCount: 1 }));
    const known = [3, 2].flatMap((attempt) => runOf("a", 1, { id: `a-${attempt}`, attempt })[1]);
    expect(restoreRunsFromStatus(pod, observedOf([["a", known]])).runs.get("a")).toEqual(known);
  });
  test("is not started beside a run that the runtime has", () => {
    const pod = reported({}, statusOf("a", running, { restartCount: 2 }));
    expect(stepsOf(planPod(pod, observedOf([runOf("a")]), NOW_MS))).toEqual([]);
  });
});

test("a back-off does not outlast the restart of the machine", () => {
  const after = (sandboxId: string) => stepsOf(planPod(podOf({}), observedOf([runOf("a", 255, { crashes: 4, sandboxId })]), NOW_MS));
  expect([after("s"), after("former")]).toEqual([["tell"], ["start a"]]);
});

describe("a pod that its node evicts", () => {
  const end = { kind: "evicted", isDisruption: true, reason: "Evicted", message: "short of memory", graceSeconds: 1 } as const;
  test("ends at once, has failed, and says that it was disturbed", () => {
    expect(stepsOf(planPod(podOf({}), observedOf([runOf("a")], { end }), NOW_MS))).toEqual(["stop a"]);
    const over = { end, sandbox: { ...SANDBOX, isReady: false } };
    const { status } = planPod(podOf({}), observedOf([runOf("a", 137)], over), NOW_MS);
    expect(status).toMatchObject({ phase: "Failed", reason: "Evicted", message: "short of memory" });
    expect(status?.conditions).toContainEqual(expect.objectContaining({ type: "DisruptionTarget", reason: "TerminationByKubelet" }));
  });
});

test("a container that crashes does not have to wait for its new image", () => {
  const pod = podOf({ containers: [{ name: "a", image: "better" }] });
  const plan = planPod(pod, observedOf([runOf("a", 1, { crashes: 5, finishedMs: NOW_MS - 2_000 })]), NOW_MS);
  expect(plan.actions).toMatchObject([{ kind: "start", container: "a", crashes: 0 }]);
  expect(stateOf(plan)).toBe("exit 1");
});

describe("the status", () => {
  const phaseOf = (pod: Pod, observed: Observed): string => {
    const plan = planPod(pod, observed, NOW_MS);
    return `${plan.status?.phase} ${stateOf(plan)}`;
  };
  test("a deadline is the reason of the end that it brings", () => {
    const pod = podOf({ restartPolicy: "Never", activeDeadlineSeconds: 590 });
    expect(planPod(pod, observedOf([runOf("a", 137)], over), NOW_MS).status?.reason).toBe("DeadlineExceeded");
  });
  test("a clock that is put back by hours keeps no container from its restart", () => {
    const [pod, observed] = [podOf({}), observedOf([runOf("a", 1, { crashes: 1 })])];
    const startsAt = (nowMs: number): boolean => planPod(pod, observed, nowMs).actions.some(({ kind }) => kind === "start");
    expect([startsAt(NOW_MS), startsAt(NOW_MS - 3 * 3_600_000)]).toEqual([false, true]);
  });
  const over = { sandbox: { ...SANDBOX, isReady: false } };
  const cases: readonly { name: string; pod: Pod; observed: Observed; is: string }[] = [
    { name: "nothing has started", pod: podOf({}), observed: observedOf([]), is: "Pending ContainerCreating" },
    {
      name: "init containers are not done",
      pod: podOf({ initContainers: [INIT] }),
      observed: observedOf([]),
      is: "Pending PodInitializing",
    },
    { name: "it runs", pod: podOf({}), observed: observedOf([runOf("a")]), is: "Running running" },
    {
      name: "it crashes",
      pod: podOf({}),
      observed: observedOf([runOf("a", 1, { crashes: 1 })]),
      is: "Running CrashLoopBackOff",
    },
    {
      name: "it has succeeded",
      pod: podOf({ restartPolicy: "Never" }),
      observed: observedOf([runOf("a", 0)], over),
      is: "Succeeded exit 0",
    },
    { name: "it has failed", pod: podOf({ restartPolicy: "Never" }), observed: observedOf([runOf("a", 3)], over), is: "Failed exit 3" },
    {
      name: "the end is told when the network is gone too",
      pod: podOf({ restartPolicy: "Never" }),
      observed: observedOf([runOf("a", 0)]),
      is: "undefined ",
    },
  ];
  for (const { name, pod, observed, is } of cases) test(name, () => expect(phaseOf(pod, observed)).toBe(is));

  test("conditions of others stay, and a gate without one keeps the pod unready", () => {
    const other = { type: "example.test/open", status: "False", lastProbeTime: null, lastTransitionTime: null };
    const gate = { readinessGates: [{ conditionType: other.type }] };
    const { status } = planPod(podOf(gate, { status: { conditions: [other] } }), observedOf([runOf("a")]), NOW_MS);
    expect(status?.conditions?.map(({ type, status: is }) => `${type} ${is}`)).toEqual([
      "example.test/open False",
      "PodReadyToStartContainers True",
      "Initialized True",
      "Ready False",
      "ContainersReady True",
      "PodScheduled True",
    ]);
    expect(status?.conditions?.[3]?.message).toBe('the status of pod readiness gate "example.test/open" is not "True", but False');
  });
});
