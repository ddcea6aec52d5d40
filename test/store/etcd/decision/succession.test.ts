import { expect, test } from "vitest";
import {
  classifyLoss,
  decodePeerStatus,
  encodeNextVoters,
  encodePeerStatus,
  isSuccessorOf,
  PEER_STATUS_BYTES_MAX,
  type PeerStatus,
  provesOldClusterAlive,
} from "../../../../src/store/etcd/decision/index.ts";
import { id } from "./situations.ts";

const recovered = (clusterId: string, ageMs: number, ...ancestors: string[]) => ({ clusterId, recovery: { ageMs, ancestors } });

test.each([
  ["a cluster that was never recovered", recovered("b", 5), { clusterId: "a" }],
  ["its ancestors, whatever the clocks say", recovered("c", 9, "b", "a"), recovered("a", 1)],
  ["an earlier recovery that it does not know", recovered("c", 1), recovered("b", 9)],
])("a recovery succeeds %s, and never the reverse", (_, later, earlier) => {
  expect([isSuccessorOf(later, earlier), isSuccessorOf(earlier, later), isSuccessorOf(later, later)]).toEqual([true, false, false]);
});

test.each([
  ["a quorum from before the successor", 9, 5, false, true],
  ["a quorum that came back later", 5, 9, false, false],
  ["no quorum, and a successor whose clock went back", 0, -5, false, false],
  ["an outage after a known drill", 0, 9, true, true],
  ["a long quorum, and an unknown age", 60_000, undefined, false, true],
  ["a new quorum, and an unknown age", 500, undefined, false, false],
])("the old cluster with %s", (_, quorumAgeMs, successorAgeMs, hasOverruled, goesOn) => {
  expect(provesOldClusterAlive({ quorumAgeMs, successorAgeMs, hasOverruled })).toBe(goesOn);
});

test("a standing is dropped if it is empty, or its id could not be a file's name", () => {
  const good: PeerStatus = {
    ...recovered("a", 1),
    name: "m",
    memberIds: [],
    quorumAgeMs: 0,
    loss: "none",
    isRestored: false,
    overruled: [],
  };
  const roundTrip = (one: PeerStatus | undefined) => decodePeerStatus(encodePeerStatus(one));
  for (const one of [good, { ...good, nextVoters: "unknown" }, { ...good, nextVoters: ["1"] }] as const)
    expect(roundTrip(one)).toEqual(one);
  for (const one of [undefined, { ...good, clusterId: "a/b" }, { ...good, nextVoters: ["x"] }]) expect(roundTrip(one)).toBeUndefined();
});

test("a recovery succeeds neither another master of its own, nor one of the same age", () => {
  expect([isSuccessorOf(recovered("b", 1), recovered("b", 2)), isSuccessorOf(recovered("b", 1), recovered("c", 1))]).toEqual([
    false,
    false,
  ]);
});

test("a standing is dropped if a field has the wrong type, or if it is too large", () => {
  const good: PeerStatus = {
    name: "",
    clusterId: "c1ffffffffffffff",
    memberIds: [],
    quorumAgeMs: 0,
    loss: "none",
    isRestored: false,
    overruled: [],
  };
  const isTaken = (change: object) => decodePeerStatus(encodePeerStatus({ ...good, ...change })) !== undefined;
  const room = PEER_STATUS_BYTES_MAX - encodePeerStatus(good).length;
  expect([{}, { name: "m".repeat(room) }].map(isTaken)).toEqual([true, true]);
  const bad = [{ name: "m".repeat(room + 1) }, { name: 1 }, { memberIds: [1] }, { quorumAgeMs: "1" }, { recovery: { ancestors: [] } }];
  expect(bad.filter(isTaken)).toEqual([]);
});

test("a standing states the member's loss, and the voters after a pending change", () => {
  const losses = [
    classifyLoss(true, undefined),
    classifyLoss(true, { isProven: false }),
    classifyLoss(true, { isProven: true }),
    classifyLoss(false, undefined),
  ];
  expect(losses).toEqual(["none", "possible", "proven", "proven"]);
  const stated = [undefined, "unknown" as const, [id(26)]].map((next) => encodeNextVoters({ voters: [], next }));
  expect(stated).toEqual([undefined, "unknown", ["1a"]]);
});
