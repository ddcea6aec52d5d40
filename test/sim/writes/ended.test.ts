import { describe, expect, test } from "vitest";
import { utf8 } from "../../../src/lib/base/index.ts";
import { type CallContext, outcomeOf, putRequest, rangeRequest } from "../../../src/store/etcd/api/index.ts";
import { violation } from "../../kit/violation.ts";
import { cluster, type Running } from "../three-members.ts";

type Cluster = Awaited<ReturnType<typeof cluster>>;
/** Long enough for a new leader and for a member to count as sick, and shorter than a request's timeout. */
const CUT_MS = 3_500;
const END_MS = 3_000;
const SETTLE_MS = 8_000;
const PUT = putRequest({ key: utf8("k"), value: utf8("v") });

/** Each case partitions a member and returns it. A write sent to that member is in no log once the partition has healed. */
const PLACES: Readonly<Record<string, (members: Cluster) => Promise<Running>>> = {
  "waits for a leader": async ({ world, follower, cutOff }) => {
    cutOff(follower);
    await world.run(world.nowMs + SETTLE_MS, () => follower.member.status.leader === 0n);
    return follower;
  },
  "is overwritten by the next leader": async ({ leader, cutOff }) => {
    cutOff(leader);
    return leader;
  },
  "was forwarded to a leader that died": async ({ world, leader, follower, cutOff }) => {
    cutOff(follower);
    cutOff(leader);
    world.schedule.after(END_MS, () => world.crash(leader, "kill"));
    return follower;
  },
};

/** Each makes the context of a request that ends during the partition. */
const ENDS: Readonly<Record<string, (node: Running, atEnd: (run: () => void) => void) => CallContext>> = {
  deadline: ({ member }) => ({ deadlineMonotonicMs: member.nowMs() + END_MS }),
  signal: (_, atEnd) => {
    const controller = new AbortController();
    atEnd(() => controller.abort());
    return { signal: controller.signal };
  },
  caller: (_, atEnd) => {
    const caller = { hasEnded: false };
    atEnd(() => Object.assign(caller, { hasEnded: true }));
    return { caller };
  },
  "refusal for require-leader": () => ({ requireLeader: true }),
};

async function play(place: (members: Cluster) => Promise<Running>, contextOf: (typeof ENDS)[string]) {
  const members = await cluster();
  const { world, outcome } = members;
  const node = await place(members);
  const context = contextOf(node, (run) => world.schedule.after(END_MS, run));
  const answer = node.api.put(context, PUT).then(() => "stored", outcomeOf);
  await world.run(world.nowMs + CUT_MS);
  world.net.heal();
  await world.run(world.nowMs + SETTLE_MS);
  const { count } = await outcome(node.api.range({}, rangeRequest({ key: PUT.key })));
  return { answer: await answer, count };
}

describe.each(Object.entries(PLACES))("a write that %s", (_, place) => {
  test("is stored if its request still waits", async () => {
    expect(await play(place, () => ({}))).toEqual({ answer: "stored", count: 1 });
  });
  test.each(Object.entries(ENDS))("is dropped after its request's end by %s", async (_end, contextOf) => {
    expect((await play(place, contextOf)).count, violation("an ended write was proposed")).toBe(0);
  });
});

test("a write whose deadline has passed is not proposed before the next sweep either", async () => {
  const { leader, outcome } = await cluster();
  const late = leader.api.put({ deadlineMonotonicMs: leader.member.nowMs() }, PUT);
  expect(await outcome(late.catch((error) => ({ is: outcomeOf(error) })))).toEqual({ is: "notStored" });
  expect(await outcome(leader.api.range({}, rangeRequest({ key: PUT.key })))).toMatchObject({ count: 0 });
});

test("an ended write leaves the queue while there is no leader", async () => {
  const members = await cluster();
  const node = await (PLACES["waits for a leader"] as (typeof PLACES)[string])(members);
  const answer = node.api.put({ signal: AbortSignal.abort() }, PUT).catch((error) => ({ code: error.code, is: outcomeOf(error) }));
  expect(await members.outcome(answer)).toEqual({ code: "requestCanceled", is: "notStored" });
});

test("an ended write that is in a log gets its true outcome", async () => {
  const { world, leader, follower, other, shape, outcome } = await cluster();
  for (const node of [follower, other]) shape(node, { delayMs: 200, bytesPerMs: 1_000_000 });
  const caller = { hasEnded: false };
  world.schedule.after(10, () => Object.assign(caller, { hasEnded: true }));
  expect(await outcome(leader.api.put({ caller }, PUT))).toMatchObject({ kind: "put" });
});
