import { expect, test } from "vitest";
import { memberId, term, utf8 } from "../../../../src/lib/base/index.ts";
import { Schedule, SimClock } from "../../../../src/lib/host/sim/index.ts";
import { GRPC, outcomeOf, putRequest } from "../../../../src/store/etcd/api/index.ts";
import { Proposals } from "../../../../src/store/etcd/member/requests/proposals.ts";
import { statusOf } from "../../../../src/store/etcd/rpc/index.ts";
import type { Effects, RaftEvent, RaftStatus } from "../../../../src/store/raft/index.ts";

const DEADLINE_MS = 7_000;
const ACCEPTED = { refused: [] } as unknown as Effects;

/** A follower's queue with one put. `turn` returns the number of entries that have been proposed so far. */
function followerWithPut(link: { isUp: boolean }) {
  const schedule = new Schedule();
  const events: RaftEvent[] = [];
  const addBatch = () => proposals.settle(proposals.addBatch(events, { leader: memberId(2n) } as RaftStatus), ACCEPTED, term(1));
  const clock = new SimClock(schedule);
  const loop = { wake: () => clock.soon(addBatch), runNow: addBatch };
  const proposals = new Proposals({ origin: 1, version: () => 1, requestBytesMax: 1024, clock, loop, reaches: () => link.isUp });
  const put = proposals.submit(putRequest({ key: utf8("k"), value: utf8("v") }), {}, DEADLINE_MS);
  const turn = (): number => {
    loop.wake();
    while (schedule.step());
    return events.length;
  };
  return { proposals, put, turn };
}

test("a follower keeps a write while its link to the leader is down, and forwards it when the link is up", () => {
  const link = { isUp: false };
  const { turn } = followerWithPut(link);
  expect(turn()).toBe(0);
  link.isUp = true;
  expect(turn()).toBe(1);
});

test("a write that timed out while the link was down is reported as not stored", async () => {
  const { proposals, put, turn } = followerWithPut({ isUp: false });
  turn();
  proposals.expire(DEADLINE_MS, "timeout");
  const error = await put.catch((thrown: unknown) => thrown);
  expect([outcomeOf(error), statusOf(error).code]).toEqual(["notStored", GRPC.deadlineExceeded]);
});

test("a write that was forwarded and lost with its term keeps the status Unavailable", async () => {
  const { proposals, put, turn } = followerWithPut({ isUp: true });
  turn();
  proposals.retryLost(term(2));
  proposals.expire(DEADLINE_MS, "timeout");
  const error = await put.catch((thrown: unknown) => thrown);
  expect([outcomeOf(error), statusOf(error).code]).toEqual(["notStored", GRPC.unavailable]);
});
