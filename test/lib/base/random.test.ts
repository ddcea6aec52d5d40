import { expect, test } from "vitest";
import { seededRandom } from "../../../src/lib/base/index.ts";

function firstDraws(names: string[]): bigint[] {
  const random = seededRandom(1);
  return names.map((name) => random.fork(name).uint64());
}

test("a name that is forked again gives a new stream", () => {
  expect(new Set(firstDraws(["a", "a", "a", "a1", "a 1"])).size).toBe(5);
});

test("the streams of a name depend on the seed alone, and not on other names", () => {
  const [, first, , second] = firstDraws(["b", "a", "b", "a"]);
  expect([first, second]).toEqual(firstDraws(["a", "a"]));
});
