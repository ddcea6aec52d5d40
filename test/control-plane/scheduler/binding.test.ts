import { expect, test, vi } from "vitest";
import { DEFAULT_PROFILES } from "../../../src/control-plane/scheduler/config.ts";
import { Scheduler } from "../../../src/control-plane/scheduler/scheduler.ts";
import { RESOURCES } from "../../../src/kube/api/index.ts";
import { seededRandom } from "../../../src/lib/base/index.ts";
import { violation } from "../../kit/violation.ts";
import { node, on, pod } from "./cycle/kit.ts";
import { ManualClock } from "./manual-clock.ts";

const POD = pod("p", { meta: { uid: "uid" } });
const BINDING_MS = 30;
const BACKOFF_MS_MAX = 10_000;
/** An extender without these verbs gets no request during a cycle. */
const NO_VERBS = { urlPrefix: "http://127.0.0.1:1", filterVerb: "", prioritizeVerb: "" };

interface Handlers {
  add?(object: unknown): void;
  update?(old: unknown, object: unknown): void;
  delete?(object: unknown): void;
}

/** The informers hold one node and one pod that fits it. They copy the scheduler's pod handlers into `podEvents`. */
const createInformers = (podEvents: Handlers) => ({
  of: (resource: unknown) => ({
    lister: { get: () => undefined, list: () => [], by: () => [] },
    addIndex: () => {},
    addHandlers: (handlers: Handlers) => {
      if (resource === RESOURCES.nodes) handlers.add?.(node("n"));
      if (resource === RESOURCES.pods) Object.assign(podEvents, handlers).add?.(POD);
    },
  }),
});

/** Starts a scheduler whose pod is being bound. The test decides how that ends. */
async function beginBinding({ extenders = [] as object[], steps = [] as string[] } = {}) {
  const calls: string[] = [];
  const podEvents: Handlers = {};
  const clock = new ManualClock();
  const term = new AbortController();
  let end: (error?: Error) => void = () => {};
  const api = {
    bind: (_pod: unknown, to: string, binder?: { settings: { bindVerb: string } }) => {
      calls.push(`bind to ${to} by ${binder?.settings.bindVerb ?? "the API"}`);
      return new Promise<void>((resolve, reject) => (end = (error) => (error ? reject(error) : resolve())));
    },
    nominate: async () => {},
    writeVolumes: async () => calls.push("volumes written"),
    claimsBound: async () => calls.push("volumes bound"),
    scheduled: () => calls.push("event Scheduled"),
    failedScheduling: (_pod: unknown, message: string) => calls.push(`event ${message}`),
    unschedulable: async (_pod: unknown, reason: string, _message: string, nominated: string) => calls.push(`${reason} on "${nominated}"`),
  };
  const finder = { claimsOf: () => [], isDevice: () => false, assume: () => {}, settle: () => calls.push("devices settled") };
  const devices = { finder, reserve: async () => [], ready: async () => {}, release: async () => {} };
  const volumes = { assume: () => ({ steps }), release: () => calls.push("volumes released") };
  const metrics = {
    decided: () => {},
    tried: (_profile: string, result: string) => calls.push(`attempt ${result}`),
    placed: (attempts: number, ms: number) => calls.push(`placed at attempt ${attempts} after ${ms} ms`),
  };
  const plugin = { name: "Steps", startFilter: () => ({ filter: () => undefined, beforeBinding: () => steps }) };
  const profiles = { ...DEFAULT_PROFILES, of: () => ({ plugins: [{ plugin, weight: 0 }], percentageOfNodes: 0 }), extenders };
  clock.advance(1_000);
  const scheduler = new Scheduler({
    informers: createInformers(podEvents),
    api,
    volumes,
    devices,
    profiles,
    metrics,
    clock,
    random: seededRandom(1),
  } as never);
  const advance = async (ms: number) => {
    clock.advance(ms);
    await new Promise(setImmediate);
    return calls.splice(0);
  };
  scheduler.lead(term.signal);
  const begun = await advance(BINDING_MS);
  const finish = (error?: Error) => {
    end(error);
    return advance(0);
  };
  return { scheduler, term, begun, advance, finish, podEvents, podsOnNode: () => on(scheduler.cluster, "n").length };
}

test("a pod counts on its node from the start of its binding, and leaves the queue at its end", async () => {
  const { scheduler, begun, finish, podsOnNode } = await beginBinding();
  expect([begun, podsOnNode()]).toEqual([["bind to n by the API"], 1]);
  expect(await finish()).toEqual(["attempt scheduled", `placed at attempt 1 after ${BINDING_MS} ms`, "event Scheduled"]);
  expect([scheduler.queue.get("uid"), podsOnNode()]).toEqual([undefined, 1]);
});

test("a failed binding gives back the node, volumes and devices, and is tried again", async () => {
  const { advance, finish, podsOnNode } = await beginBinding();
  expect(await finish(new Error("refused"))).toEqual([
    ...["devices settled", "volumes released", "attempt error"],
    ...['event running Bind plugin "DefaultBinder": refused', 'SchedulerError on ""'],
  ]);
  expect(podsOnNode()).toBe(0);
  expect(await advance(BACKOFF_MS_MAX)).toEqual(["bind to n by the API"]);
});

const boundTo = (nodeName: string) => pod("p", { meta: { uid: "uid" }, spec: { nodeName } });

test("a pod that the informer shows as bound stays on its node if the binding's request then fails", async () => {
  const { advance, finish, podEvents, podsOnNode } = await beginBinding();
  podEvents.update?.(POD, boundTo("n"));
  await finish(new Error("timeout"));
  expect(podsOnNode(), violation("a bound pod does not count on its node")).toBe(1);
  expect(await advance(BACKOFF_MS_MAX)).toEqual([]);
});

test("a pod that another scheduler binds first counts only on that node", async () => {
  const { scheduler, advance, finish, podEvents, podsOnNode } = await beginBinding();
  scheduler.cluster.setNode(node("other"));
  podEvents.update?.(POD, boundTo("other"));
  await finish(new Error("conflict"));
  expect([podsOnNode(), on(scheduler.cluster, "other").length, await advance(BACKOFF_MS_MAX)]).toEqual([0, 1, []]);
});

test.each([
  ["succeeds", undefined],
  ["fails", new Error("not found")],
])("a pod that is deleted before its binding %s leaves its node and the queue", async (_, error) => {
  const { advance, finish, podEvents, podsOnNode } = await beginBinding();
  podEvents.delete?.(POD);
  await finish(error);
  expect([podsOnNode(), await advance(BACKOFF_MS_MAX)]).toEqual([0, []]);
});

test("a late event from before the binding neither frees the node nor reserves it twice", async () => {
  const { scheduler, advance, finish, podEvents, podsOnNode } = await beginBinding();
  await finish();
  podEvents.update?.(POD, pod("p", { meta: { uid: "uid" }, status: { nominatedNodeName: "n" } }));
  expect([podsOnNode(), [...scheduler.cluster.nominatedTo("n")], await advance(BACKOFF_MS_MAX)]).toEqual([1, [], []]);
});

test("a pod is bound after its volumes", async () => {
  expect((await beginBinding({ steps: ["volume"] })).begun).toEqual(["volumes written", "volumes bound", "bind to n by the API"]);
});

test.each([
  [[], ["podGone"]],
  [["volume"], ["podGone", "any"]],
])("after a failed binding with the steps %j, waiting pods learn of what is free again: %j", async (steps, kinds) => {
  const { scheduler, finish } = await beginBinding({ steps });
  const onEvent = vi.spyOn(scheduler.queue, "onEvent");
  await finish(new Error("refused"));
  expect(onEvent.mock.calls.map(([{ kind }]) => kind)).toEqual(kinds);
});

test("a binding that fails after the term writes nothing", async () => {
  const { term, finish } = await beginBinding();
  term.abort();
  expect(await finish(new Error("fenced"))).toEqual(["devices settled"]);
});

test("the extender that binds is the first with a verb for it and an interest in the pod", async () => {
  const extender = (bindVerb: string, managedResources: string[] = []) => ({ ...NO_VERBS, bindVerb, managedResources });
  const extenders = [extender(""), extender("uninterested", ["example.com/gpu"]), extender("interested")];
  expect((await beginBinding({ extenders })).begun).toEqual(["bind to n by interested"]);
});
