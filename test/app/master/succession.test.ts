import { expect, test } from "vitest";
import { inheritRecoveries } from "../../../src/app/machine/index.js";
import { decodeStanding, encodeStanding, type Standing } from "../../../src/app/master/start/standing.js";
import { canElect, succeeds, vouches } from "../../../src/app/master/start/succession-rules.js";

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

test.each([
  [["none", "none", "absent"], true],
  [["none", "possible", "proven"], true],
  [["none", "proven", "proven"], false],
  [["none", "possible", "absent"], false],
  [[], false],
] as const)("voters with the losses %j can elect: %s", (voters, expected) => expect(canElect(voters)).toBe(expected));

test("a second recovery inherits ancestors and addresses, but not its own address or an earlier verdict", () => {
  const at = (name: string) => ({ name, peerUrl: `https://${name}:2380` });
  const first = { clusterId: "2", beganWallMs: 1, ancestors: ["1"], oldMasters: [at("a"), { ...at("b"), goesOn: true }, at("c")] };
  const second = inheritRecoveries({ beganWallMs: 2, ancestors: [], oldMasters: [at("c")] }, [first], [at("a").peerUrl]);
  expect(second).toEqual({ beganWallMs: 2, ancestors: ["2", "1"], oldMasters: [at("c"), at("b")] });
});

test("a standing is dropped if it is empty, or its id could not be a file's name", () => {
  const good: Standing = { ...recovered("a", 1), name: "m", memberIds: [], quorumAgeMs: 0, loss: "none", overruled: [] };
  const decoded = [good, undefined, { ...good, clusterId: "a/b" }].map((one) => decodeStanding(encodeStanding(one)));
  expect(decoded).toEqual([good, undefined, undefined]);
});
