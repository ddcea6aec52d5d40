import { expect, test } from "vitest";
import { placeLabels } from "../../../src/dashboard/ui/quorum/labels.js";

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
