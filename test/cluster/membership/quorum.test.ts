import { expect, test } from "vitest";
import { decideRemoval, keepsQuorum, type MemberHealth } from "../../../src/cluster/membership/index.ts";

/** Each letter is a member: V and L are a healthy voter and learner, and v and l unhealthy ones. They are named m1, m2 and so on. */
const membersOf = (letters: string): readonly MemberHealth[] =>
  [...letters].map((letter, i) => ({ name: `m${i + 1}`, isLearner: "Ll".includes(letter), isHealthy: "VL".includes(letter) }));

test.each([
  ["VVV", "stop", "m1", true],
  ["VVv", "stop", "m1", false],
  ["VVv", "stop", "m3", true],
  ["VVL", "stop", "m1", false],
  ["VVL", "stop", "m3", true],
  ["V", "addVoter", "m2", false],
  ["VV", "addVoter", "m3", true],
  ["VVv", "addVoter", "m4", false],
  ["VVvl", "promote", "m4", true],
  ["VVVvv", "remove", "m1", false],
  ["VVVvv", "remove", "m5", true],
] as const)("%s: %s %s keeps the quorum: %s", (letters, kind, name, expected) => {
  expect(keepsQuorum(membersOf(letters), { kind, name })).toBe(expected);
});

test.each([
  ["VV", "m2", { kind: "remove" }],
  ["Vl", "m2", { kind: "remove" }],
  ["VL", "m2", { kind: "remove" }],
  ["VlL", "m1", { kind: "promoteFirst", learner: "m3" }],
  ["Vl", "m1", { kind: "onlyMaster" }],
  ["VVvL", "m1", { kind: "losesQuorum", unhealthy: ["m3"] }],
])("%s without %s: %j", (letters, name, expected) => {
  expect(decideRemoval(membersOf(letters), name)).toEqual(expected);
});
