import { expect, test } from "vitest";
import { type MasterFacts, planResize } from "../../../src/operations/resize/plan.ts";

const VOTER = { isListed: true, membership: "voter", state: "healthy", hasData: true } as const;
const NEW = { isListed: false, membership: "none", state: "down", hasData: false } as const;
const STATES: Readonly<Record<string, Omit<MasterFacts, "name">>> = {
  voter: VOTER,
  down: { ...VOTER, state: "down" },
  sick: { ...VOTER, state: "unhealthy" },
  left: { ...VOTER, state: "left" },
  learner: { ...VOTER, membership: "learner" },
  unstarted: { ...NEW, isListed: true, membership: "learner" },
  unlisted: { ...NEW, membership: "learner" },
  removed: { ...VOTER, membership: "none", state: "down" },
  leftover: { ...NEW, hasData: true },
  new: NEW,
};

function describePlan(states: string, count: number): string {
  const masters = states.split(" ").map((state, i) => ({ ...NEW, ...STATES[state], name: `m${i + 1}` }));
  const plan = planResize(masters, count);
  if (plan.kind !== "steps") return `refused at ${plan.step.kind} ${plan.step.name}, for ${plan.unhealthy.join(" ")}`;
  return plan.steps.map(({ kind, name }) => `${kind} ${name}`).join(", ");
}

test.each<[string, number, string]>([
  ["voter voter voter", 3, ""],
  ["voter voter down new new", 3, ""],
  ["voter new new", 3, "add m2, start m2, promote m2, add m3, start m3, promote m3"],
  ["voter voter voter", 1, "remove m3, retire m3, remove m2, retire m2"],
  // A repeat continues after each step.
  ["voter voter unlisted", 3, "add m3, start m3, promote m3"],
  ["voter voter unstarted", 3, "start m3, promote m3"],
  ["voter voter learner", 3, "promote m3"],
  ["voter left new", 1, "remove m2, retire m2"],
  ["voter removed new", 1, "retire m2"],
  ["voter leftover new", 1, "retire m2"],
  // A repeat may have another target.
  ["voter unlisted", 1, "remove m2, retire m2"],
  ["voter voter left", 3, "restart m3"],
  ["voter voter removed", 3, "add m3, start m3, promote m3"],
  ["removed voter voter", 1, "add m1, start m1, promote m1, remove m3, retire m3, remove m2, retire m2"],
  // Faults matter only if a step would lose the quorum.
  ["voter voter voter down down", 3, "remove m5, retire m5, remove m4, retire m4"],
  ["voter down voter voter voter", 3, "remove m5, retire m5, remove m4, retire m4"],
  ["voter voter down new new", 5, "refused at add m4, for m3"],
  ["voter down left", 3, "refused at restart m3, for m2"],
  ["voter left new", 3, "restart m2, add m3, start m3, promote m3"],
  ["voter down left", 1, "remove m2, retire m2, remove m3, retire m3"],
  ["down voter voter", 1, "refused at remove m3, for m1"],
  ["voter sick voter voter down", 3, "remove m5, retire m5, remove m4, retire m4"],
  ["sick down voter voter voter", 3, "refused at remove m5, for m1 m2"],
  ["voter down down new new", 5, "refused at add m4, for m2 m3"],
  // Masters that are down go first, because the others are needed until then.
  ["voter down voter", 1, "remove m2, retire m2, remove m3, retire m3"],
])("%s, to %i: %s", (states, count, steps) => expect(describePlan(states, count)).toBe(steps));
