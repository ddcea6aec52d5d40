import { expect, test } from "vitest";
import type { MemberFrame, QuorumFrame } from "../../../src/dashboard/server/feed/index.ts";
import { getDisplayState, summarizeQuorum } from "../../../src/dashboard/ui/parts/masters.ts";

const HERE: MemberFrame = { name: "m1", state: "running" };
const frame = (state: MemberFrame["state"], more: Partial<QuorumFrame>): QuorumFrame => ({
  ...{ atMs: 0, leader: "m1", term: 2, voters: 3, up: 3, canLose: 1, broken: [] },
  members: [HERE, ...["m2", "m3"].map((name) => ({ name, state, isElsewhere: state !== "down" }))],
  ...more,
});

test.each([
  { frame: frame("connected", {}), m2: "connected", text: "3 of 3 masters connected, health unknown from here" },
  { frame: frame("unreachable", { leader: null, up: 1 }), m2: "unknown", text: "1 of 3 masters, quorum unknown from here" },
  { frame: frame("down", { leader: null, up: 1 }), m2: "down", text: "1 of 3 masters, no quorum" },
])("with the other masters $m2, the page says: $text", ({ frame, m2, text }) => {
  expect([frame.members.map(getDisplayState)[1], summarizeQuorum(frame).text]).toEqual([m2, text]);
});
