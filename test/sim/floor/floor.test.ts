// This is a short form of `npm run floor`.
// Tier quick: it is cheap for its folder.
import { expect, test } from "vitest";
import { violation } from "../../kit/violation.ts";
import { PLANTED, SMALLEST } from "./bounds.ts";
import { explore } from "./explore.ts";

test("no order of one proposal, one loss and one election loses a committed entry", () => {
  expect(explore(SMALLEST).violation, violation("the floor has failed")).toBeUndefined();
});

test.each(["ownVoteIgnoresFloor", "anyCandidateHasWholeTerm"] as const)("the bug %s is found, with its history", (bug) => {
  expect(explore(PLANTED[bug], { [bug]: true }).violation).toMatch(/without a committed entry\n.*"crash"/s);
});
