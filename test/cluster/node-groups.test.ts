import { describe, expect, test } from "vitest";
import { formatNodeRange, lowestFree, nextFirst } from "../../src/cluster/directory/node-groups.ts";

const ranges = (text: string) =>
  text === "" ? [] : text.split(" ").map((part) => ({ first: Number(part.split("+")[0]), count: Number(part.split("+")[1]) }));

describe("names of hollow nodes", () => {
  test.each([
    { name: "from 1 on", count: 3, taken: "", free: "1+3" },
    { name: "none", count: 0, taken: "4+2", free: "" },
    { name: "before those that were added", count: 3, taken: "4+2", free: "1+3" },
    { name: "around them, when there are more now", count: 5, taken: "4+2", free: "1+3 6+2" },
    { name: "behind them, when they have the first", count: 2, taken: "1+1 2+2", free: "4+2" },
    { name: "in holes", count: 4, taken: "8+1 2+2", free: "1+1 4+3" },
  ])("$name", ({ count, taken, free }) => {
    expect(lowestFree(count, ranges(taken))).toEqual(ranges(free));
  });

  test("the next ones are behind all", () => {
    expect([nextFirst([]), nextFirst(ranges("4+2 1+3"))]).toEqual([1, 6]);
    expect(ranges("4+1 4+2").map(formatNodeRange)).toEqual(["node-4", "node-4 to node-5"]);
  });
});
