import { expect, test } from "vitest";
import type { QuorumFrame } from "../../../src/dashboard/server/feed/index.ts";
import { placeLabels } from "../../../src/dashboard/ui/quorum/labels.ts";
import { eventsBetween } from "../../../src/dashboard/ui/quorum/story.ts";

test.each([
  { name: "far apart share a row", xs: [100, 300, 500], rows: [0, 0, 0] },
  {
    name: "close together take a row each, and the oldest are left out",
    xs: [200, 201, 202, 203, 204],
    rows: [undefined, undefined, 2, 1, 0],
  },
  { name: "that face each other at the left edge do not meet", xs: [54, 170], rows: [1, 0] },
])("labels $name", ({ xs, rows }) => {
  expect(placeLabels(xs.map((x) => ({ x, text: "m1 killed" }))).map((place) => place?.row)).toEqual(rows);
});

test("a kill keeps its label among the marks that follow it", () => {
  const marks = ["m2 down", "no leader", "m1 sick", "term 5", "m3 elected"].map((text, i) => ({ x: 200 + i, text, isKill: i === 0 }));
  expect(placeLabels(marks).map((place) => place?.row)).toEqual([0, undefined, undefined, 2, 1]);
});

test.each([
  ["down", "m1 is starting", "warn"],
  ["running", "m1 is unreachable", "bad"],
])("a master that was %s and does not respond: %s", (before, text, tone) => {
  const frame = (state: string) => ({ atMs: 0, leader: "m2", term: 1, members: [{ name: "m1", state }] }) as unknown as QuorumFrame;
  expect(eventsBetween(frame(before), frame("unreachable"))).toMatchObject([{ text, tone }]);
});
