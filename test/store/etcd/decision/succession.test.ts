import { expect, test } from "vitest";
import { decodeStanding, encodeStanding, type Standing, succeeds, vouches } from "../../../../src/store/etcd/decision/index.js";

const recovered = (clusterId: string, ageMs: number, ...ancestors: string[]) => ({ clusterId, recovery: { ageMs, ancestors } });

test.each([
  ["a cluster that was never recovered", recovered("b", 5), { clusterId: "a" }],
  ["its ancestors, whatever the clocks say", recovered("c", 9, "b", "a"), recovered("a", 1)],
  ["an earlier recovery that it does not know", recovered("c", 1), recovered("b", 9)],
])("a recovery succeeds %s, and never the reverse", (_, later, earlier) => {
  expect([succeeds(later, earlier), succeeds(earlier, later), succeeds(later, later)]).toEqual([true, false, false]);
});

test.each([
  ["a quorum from before the successor", 9, 5, false, true],
  ["a quorum that came back later", 5, 9, false, false],
  ["no quorum, and a successor whose clock went back", 0, -5, false, false],
  ["an outage after a known drill", 0, 9, true, true],
  ["a long quorum, and an unknown age", 60_000, undefined, false, true],
  ["a new quorum, and an unknown age", 500, undefined, false, false],
])("the old cluster with %s", (_, quorumAgeMs, successorAgeMs, hasOverruled, goesOn) => {
  expect(vouches({ quorumAgeMs, successorAgeMs, hasOverruled })).toBe(goesOn);
});

test("a standing is dropped if it is empty, or its id could not be a file's name", () => {
  const good: Standing = { ...recovered("a", 1), name: "m", memberIds: [], quorumAgeMs: 0, loss: "none", overruled: [] };
  const roundTrip = (one: Standing | undefined) => decodeStanding(encodeStanding(one));
  for (const one of [good, { ...good, nextVoters: "unknown" }, { ...good, nextVoters: ["1"] }] as const)
    expect(roundTrip(one)).toEqual(one);
  for (const one of [undefined, { ...good, clusterId: "a/b" }, { ...good, nextVoters: ["x"] }]) expect(roundTrip(one)).toBeUndefined();
});
