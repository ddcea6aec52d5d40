// Tier change: it is too slow for the quick tier.
import { setMaxListeners } from "node:events";
import { expect, test } from "vitest";
import { requestInfo } from "../../../../src/control-plane/apiserver/chain/index.ts";
import { allocate } from "../../../../src/control-plane/apiserver/flowcontrol/allocation.ts";
import { costOf } from "../../../../src/control-plane/apiserver/flowcontrol/cost.ts";
import { Fairness } from "../../../../src/control-plane/apiserver/flowcontrol/fairness.ts";
import { handOf } from "../../../../src/control-plane/apiserver/flowcontrol/hand.ts";
import type { User } from "../../../../src/control-plane/apiserver/resources/index.ts";
import type { FlowSchema, PriorityLevelConfiguration } from "../../../../src/kube/api/index.ts";
import { ManualClock, settle } from "../../../kube/client/manual-clock.ts";

const POD = requestInfo("POST", "/api/v1/namespaces/shop/pods");
const user = (name: string, ...groups: readonly string[]): User => ({
  name,
  uid: "",
  groups: ["system:authenticated", ...groups],
  extra: new Map(),
});
const never = new AbortController().signal;
setMaxListeners(0, never);

interface Queuing {
  readonly queues: number;
  readonly handSize: number;
  readonly queueLengthLimit: number;
}
const levelOf = (name: string, shares: number, queuing: Queuing, more: object = {}) =>
  ({
    metadata: { name, uid: `${name}-uid` },
    spec: {
      type: "Limited",
      limited: { nominalConcurrencyShares: shares, lendablePercent: 0, limitResponse: { type: "Queue", queuing }, ...more },
    },
  }) as unknown as PriorityLevelConfiguration;
const schemaOf = (name: string, level: string, rule: object, more: object = {}) =>
  ({
    metadata: { name, uid: `${name}-uid` },
    spec: {
      matchingPrecedence: 500,
      priorityLevelConfiguration: { name: level },
      distinguisherMethod: { type: "ByUser" },
      rules: [
        {
          subjects: [{ kind: "Group", group: { name: "system:authenticated" } }],
          resourceRules: [{ verbs: ["*"], apiGroups: ["*"], resources: ["*"], namespaces: ["*"], clusterScope: true }],
          ...rule,
        },
      ],
      ...more,
    },
  }) as unknown as FlowSchema;

const QUEUING: Queuing = { queues: 64, handSize: 6, queueLengthLimit: 50 };
function started(queuing: Queuing = QUEUING) {
  const clock = new ManualClock();
  const fairness = new Fairness({ clock });
  // Beside it stands the level of what no schema matches, with 5 shares of 100: 570 seats are left.
  fairness.configure([schemaOf("all", "work", {})], [levelOf("work", 95, queuing, { borrowingLimitPercent: 0 })]);
  const enter = (name: string, signal = never, info = POD) => {
    const who = user(name);
    const flows = fairness.flowsOf(who, info);
    if (flows === undefined) throw new Error("not counted");
    return fairness.enter(flows, who, info, { signal });
  };
  return { clock, fairness, enter };
}

/** Dealt by Kubernetes 1.36. */
test.each([
  ["service-accounts", "system:serviceaccount:a:b", 128, 6, [55, 113, 71, 36, 27, 19]],
  ["system-leader-election", "system:kube-scheduler", 16, 4, [10, 15, 8, 13]],
  ["global-default", "alice", 128, 6, [55, 62, 126, 125, 105, 1]],
  ["x", "", 8, 8, [4, 3, 5, 0, 2, 7, 6, 1]],
] as const)("a flow of %s gets the queues that Kubernetes gives it", (schema, flow, queues, handSize, hand) => {
  expect(handOf(schema, flow, { queues, handSize })).toEqual(hand);
});

test("ten thousand waiting requests of one user do not hold up those of another", async () => {
  const { fairness, enter } = started({ queues: 64, handSize: 6, queueLengthLimit: 2_000 });
  const running = Array.from({ length: 570 }, () => enter("greedy") as () => void);
  const turns: string[] = [];
  const wait = (name: string): void => {
    Promise.resolve(enter(name)).then((leave) => {
      turns.push(name);
      running.push(leave);
    });
  };
  for (let i = 0; i < 10_000; i++) wait("greedy");
  for (let i = 0; i < 3; i++) wait("modest");
  expect(fairness.levels.find(({ name }) => name === "work")?.set.waiting).toBe(10_003);
  // As many places as the greedy user has queues, and the other one, for each of the three.
  for (let i = 0; i < 3 * 7; i++) running.shift()?.();
  await settle();
  expect(turns.filter((name) => name === "modest")).toHaveLength(3);
});

test("what finds its queues full is refused, for longer while that goes on", async () => {
  const { clock, fairness, enter } = started({ queues: 1, handSize: 1, queueLengthLimit: 2 });
  for (let i = 0; i < 570; i++) enter("a");
  const waiting = [enter("a"), enter("b")] as readonly Promise<unknown>[];
  const refusal = (): unknown => {
    try {
      return enter("c");
    } catch (error) {
      return error;
    }
  };
  expect(refusal()).toMatchObject({
    status: { code: 429, details: { retryAfterSeconds: 1 } },
    message: "Too many requests, please try again later.",
  });
  for (let i = 0; i < 5; i++) refusal();
  await clock.advance(1_000);
  expect(refusal()).toMatchObject({ status: { details: { retryAfterSeconds: 2 } } });
  const late = Promise.allSettled(waiting);
  await clock.advance(15_000);
  expect((await late).map(({ status }) => status)).toEqual(["rejected", "rejected"]);
  const lines = fairness.families().flatMap((family) => family.lines);
  expect(lines).toContain('apiserver_flowcontrol_rejected_requests_total{priority_level="work",flow_schema="all",reason="time-out"} 2');
  expect(lines).toContain('apiserver_flowcontrol_current_inqueue_requests{priority_level="work",flow_schema="all"} 0');
  expect(lines).toContain(
    'apiserver_flowcontrol_request_queue_length_after_enqueue_bucket{priority_level="work",flow_schema="all",le="0"} 0',
  );
});

test("a request whose client is gone leaves its queue", async () => {
  const { fairness, enter } = started();
  const leave = Array.from({ length: 570 }, () => enter("a") as () => void);
  const gone = new AbortController();
  const given = (enter("b", gone.signal) as Promise<unknown>).catch((error: Error) => error.message);
  gone.abort();
  expect(await given).toContain("Too many requests");
  for (const end of leave) end();
  expect(fairness.levels.map(({ set }) => [set.waiting, set.executing, set.seatsInUse])).toEqual(fairness.levels.map(() => [0, 0, 0]));
});

test("administrators never wait, streams are not counted, and the first schema that matches decides", () => {
  const fairness = new Fairness({ clock: new ManualClock() });
  const name = (who: User, info = POD) => fairness.flowsOf(who, info)?.name;
  expect([name(user("admin", "system:masters")), name(user("x"))]).toEqual(["exempt", "catch-all"]);
  expect(name(user("x"), requestInfo("GET", "/api/v1/namespaces/a/pods/p/log"))).toBeUndefined();
  const shop = { resourceRules: [{ verbs: ["create"], apiGroups: [""], resources: ["pods"], namespaces: ["shop"] }] };
  const robot = { subjects: [{ kind: "ServiceAccount", serviceAccount: { namespace: "ci", name: "*" } }] };
  fairness.configure(
    [
      schemaOf("late", "work", {}, { matchingPrecedence: 900 }),
      schemaOf("shop", "work", shop),
      schemaOf("robots", "work", robot, { matchingPrecedence: 100 }),
      schemaOf("lost", "missing", {}, { matchingPrecedence: 2 }),
    ],
    [levelOf("work", 10, QUEUING)],
  );
  expect(name(user("x"))).toBe("shop");
  expect(name(user("x"), requestInfo("GET", "/api/v1/pods"))).toBe("late");
  expect(name(user("system:serviceaccount:ci:bot"))).toBe("robots");
});

test("a level with much to do borrows from one with nothing to do", async () => {
  const clock = new ManualClock();
  const fairness = new Fairness({ clock });
  const levels = [levelOf("busy", 50, QUEUING, { lendablePercent: 50 }), levelOf("idle", 45, QUEUING, { lendablePercent: 80 })];
  fairness.configure([schemaOf("all", "busy", {})], levels);
  fairness.start();
  const limits = () => fairness.levels.filter(({ name }) => name === "busy" || name === "idle").map(({ set }) => set.limit);
  const flows = fairness.flowsOf(user("a"), POD);
  if (flows === undefined) throw new Error("no flow");
  let running = 0;
  for (let i = 0; i < 560; i++) {
    const who = user(`u${i}`);
    Promise.resolve(fairness.enter(flows, who, POD, { signal: new AbortController().signal })).then(() => running++);
  }
  await settle();
  const before = running;
  await clock.advance(10_000);
  expect([before, running, limits()]).toEqual([385, 516, [516, 54]]);
  fairness.stop();
});

test.each([
  [
    "in proportion",
    100,
    [
      [0, 100, 10],
      [0, 100, 30],
    ],
    [25, 75],
  ],
  [
    "up to what one may have",
    100,
    [
      [0, 20, 50],
      [0, 100, 50],
    ],
    [20, 80],
  ],
  [
    "down to what one keeps",
    100,
    [
      [60, 100, 60],
      [0, 100, 600],
    ],
    [60, 40],
  ],
  [
    "as much as there is room for",
    100,
    [
      [0, 20, 10],
      [0, 30, 10],
    ],
    [20, 30],
  ],
] as const)("seats are shared out %s", (_, total, claims, seats) => {
  const shared = allocate(
    total,
    claims.map(([lower, upper, target]) => ({ lower, upper, target })),
  );
  expect(shared.seats.map((n) => Math.round(n * 1_000) / 1_000)).toEqual(seats);
});

const OBJECT_BYTES = 1_000;
test.each([
  ["a read of one object", "GET", "/api/v1/namespaces/a/pods/b", 5_000, 0, { seats: 1, finalSeats: 0 }],
  ["a list of few", "GET", "/api/v1/pods", 90, 0, { seats: 1 }],
  ["a list of many", "GET", "/api/v1/pods", 450, 0, { seats: 5 }],
  ["a list of all", "GET", "/api/v1/pods", 50_000, 0, { seats: 10 }],
  ["a page of a list", "GET", "/api/v1/pods?limit=150", 50_000, 0, { seats: 2 }],
  ["a watch that begins with all", "GET", "/api/v1/pods?watch=1", 450, 0, { seats: 5 }],
  ["a watch that goes on", "GET", "/api/v1/pods?watch=1&resourceVersion=7", 450, 0, { seats: 1 }],
  ["a write that few watch", "POST", "/api/v1/namespaces/a/pods", 0, 9, { seats: 1, finalSeats: 0, lingerMs: 0 }],
  ["a write that many watch", "POST", "/api/v1/namespaces/a/pods", 0, 45, { seats: 1, finalSeats: 5, lingerMs: 5 }],
  ["a write that thousands watch", "POST", "/api/v1/namespaces/a/pods", 0, 2_000, { seats: 1, finalSeats: 10, lingerMs: 100 }],
  ["a new token", "POST", "/api/v1/namespaces/a/serviceaccounts/b/token", 0, 2_000, { finalSeats: 0 }],
] as const)("%s costs what it does in Kubernetes", (_, method, url, objects, watchers, cost) => {
  const stored = () => ({ objects, bytes: objects * OBJECT_BYTES });
  expect(costOf(requestInfo(method, url), { seatsMax: 10, stored, watchers: () => watchers })).toMatchObject(cost);
});
