import { describe, expect, test } from "vitest";
import { leaseId, utf8 } from "../../src/lib/base/index.ts";
import { type CallContext, putRequest, rangeRequest } from "../../src/store/etcd/api/index.ts";
import { MemberApi } from "../../src/store/etcd/member/index.ts";
import { keepAliveMethod } from "../../src/store/etcd/rpc/keep-alive.ts";
import { cluster, type Running } from "./three-members.ts";

/* Checks the behavior of etcd's server/etcdserver/api/v3rpc/interceptor.go, and Trimast's deliberate differences, in virtual time. */

const REQUIRED: CallContext = { requireLeader: true };
/** This is a little over two election timeouts. etcd ends streams after three without a leader. */
const SICK_MS = 2_500;

const key = utf8("k");
const SERIALIZABLE = rangeRequest({ key, serializable: true });
type Call = (api: MemberApi, context: CallContext) => PromiseLike<object>;

/** The promise of an idle stream is rejected when the stream is refused or ended. */
const CALLS = {
  put: (api, context) => api.put(context, putRequest({ key, value: key })),
  "put without a key": (api, context) => api.put(context, putRequest({ key: utf8(""), value: key })),
  range: (api, context) => api.range(context, rangeRequest({ key })),
  "serializable range": (api, context) => api.range(context, SERIALIZABLE),
  "serializable txn": (api, context) => api.txn(context, { kind: "txn", compare: [], success: [SERIALIZABLE], failure: [] }),
  "range stream": async (api, context) => api.rangeStream(context, rangeRequest({ key })).next(),
  "serializable range stream": async (api, context) => api.rangeStream(context, SERIALIZABLE).next(),
  status: (api, context) => api.status(context),
  "member list": (api, context) => api.memberList(context, { linearizable: false }),
  snapshot: async (api, context) => api.snapshot(context).next(),
  renewal: (api, context) => api.leaseKeepAlive(context, leaseId(1n)),
  "watch stream": (api, context) => new Promise((_, closed) => api.watch(context, { deliver: () => {}, closed })),
  "keep-alive stream": (api, context) =>
    new Promise((_, fail) => {
      const method = keepAliveMethod(api);
      if (method.kind === "bidi") method.open(context, { write: () => true, end: () => {}, fail });
    }),
} satisfies Record<string, Call>;

type Situation = "learner" | "cut-off learner" | "cut-off voter" | "voter that is cut off meanwhile" | "voter whose leader is killed";
const [SERVED, OPEN] = [undefined, "no answer"];
const DECISIONS: readonly (readonly [Situation, keyof typeof CALLS, "requires a leader" | "plain", string | undefined])[] = [
  // A learner serves two unary calls and one stream, and refuses the rest before looking at the request.
  ["learner", "status", "plain", SERVED],
  ["learner", "serializable range", "plain", SERVED],
  ["learner", "serializable range", "requires a leader", SERVED],
  ["learner", "snapshot", "plain", SERVED],
  ["learner", "range", "plain", "notForLearner"],
  ["learner", "serializable txn", "plain", "notForLearner"],
  ["learner", "serializable range stream", "plain", "notForLearner"],
  ["learner", "put without a key", "plain", "notForLearner"],
  ["learner", "keep-alive stream", "plain", "notForLearner"],
  // The role is checked before the leader.
  ["cut-off learner", "put", "requires a leader", "notForLearner"],
  ["cut-off learner", "watch stream", "requires a leader", "notForLearner"],
  ["cut-off learner", "status", "requires a leader", "noLeader"],
  // New calls and streams are rejected only if they set require-leader, even if they could be served without a leader.
  ["cut-off voter", "serializable range", "requires a leader", "noLeader"],
  ["cut-off voter", "keep-alive stream", "requires a leader", "noLeader"],
  ["cut-off voter", "serializable range", "plain", SERVED],
  ["cut-off voter", "member list", "plain", SERVED],
  ["cut-off voter", "watch stream", "plain", OPEN],
  ["cut-off voter", "keep-alive stream", "plain", OPEN],
  // As etcd's monitorLeader does, the member ends open streams that set require-leader, whether idle or waiting.
  ["voter that is cut off meanwhile", "watch stream", "requires a leader", "noLeader"],
  ["voter that is cut off meanwhile", "keep-alive stream", "requires a leader", "noLeader"],
  ["voter that is cut off meanwhile", "renewal", "requires a leader", "noLeader"],
  ["voter that is cut off meanwhile", "range stream", "requires a leader", "noLeader"],
  ["voter that is cut off meanwhile", "watch stream", "plain", OPEN],
  ["voter that is cut off meanwhile", "keep-alive stream", "plain", OPEN],
  ["voter that is cut off meanwhile", "put", "plain", OPEN],
  // etcd lets a unary call wait for its deadline. Here it ends, with an error that does not claim that the write failed.
  ["voter that is cut off meanwhile", "put", "requires a leader", "timeoutConnectionLost"],
  // An ordinary election interrupts no call or stream.
  ["voter whose leader is killed", "watch stream", "requires a leader", OPEN],
  ["voter whose leader is killed", "keep-alive stream", "requires a leader", OPEN],
  ["voter whose leader is killed", "range", "requires a leader", SERVED],
];

async function memberIn(situation: Situation) {
  const { world, leader, follower, outcome, cutOff } = await cluster();
  let node = follower;
  if (situation.endsWith("learner")) {
    // Members are added only while all have been connected for a while.
    await world.run(world.nowMs + 6_000);
    const { member } = await outcome(leader.api.memberAdd({}, { peerUrls: ["http://m4:2380"], isLearner: true }));
    node = world.addJoiner(member.id, 3) as Running;
    void world.start(node);
    await world.run(world.nowMs + 5_000);
  }
  if (situation === "voter whose leader is killed") world.crash(leader, "kill");
  else if (situation !== "learner") cutOff(node);
  if (situation.startsWith("cut-off")) await world.run(world.nowMs + SICK_MS);
  return { api: node.api, outcome };
}

test.each(DECISIONS)("%s: %s, %s", async (situation, call, asked, expected) => {
  const { api, outcome } = await memberIn(situation);
  const { error } = await outcome(CALLS[call](api, asked === "plain" ? {} : REQUIRED), SICK_MS);
  expect(error).toBe(expected);
});

describe("every method", () => {
  const methodsOf = (of: object) => Object.getOwnPropertyNames(of).filter((name) => name !== "constructor");
  async function notRefused(situation: Situation, context: CallContext, code: string): Promise<readonly string[]> {
    const { api, outcome } = await memberIn(situation);
    const calls = [
      ...methodsOf(MemberApi.prototype).map((name) => [api, name] as const),
      ...methodsOf(Object.getPrototypeOf(api.auth)).map((name) => [api.auth, name] as const),
    ];
    expect(calls.length).toBeGreaterThan(35);
    const names: string[] = [];
    for (const [on, name] of calls)
      if ((await outcome((async () => Reflect.get(on, name)(context, {}))())).error !== code) names.push(name);
    return names;
  }

  test("is refused at a cut-off member if it requires a leader", async () => {
    expect(await notRefused("cut-off voter", REQUIRED, "noLeader")).toEqual([]);
  });
  test("but two is refused at a learner", async () => {
    expect(await notRefused("learner", {}, "notForLearner")).toEqual(["status", "snapshot"]);
  });
});
