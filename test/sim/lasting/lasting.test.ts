// The short form of `npm run sim -- lasting`.
import { expect, test } from "vitest";
import { longCases } from "../../kit/long.ts";
import { expectClean } from "../clean.ts";
import { describeState, STATES_OF_THREE } from "./states.ts";

const STATES = [
  "holder 1, cut 1-2",
  "holder 0, down 0, paused 1",
  ...longCases(["holder 1, one-way cut 1>0", "holder 0, cut 0-1, hung disk 0"]),
];

test.each(STATES)("the cluster outlasts: %s", async (name) => {
  const seed = STATES_OF_THREE.findIndex((state) => describeState(state) === name);
  expect(seed).not.toBe(-1);
  await expectClean("lasting", [seed]);
});
