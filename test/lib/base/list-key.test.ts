import { expect, test } from "vitest";
import { listKey } from "../../../src/lib/base/index.ts";

test("lists of texts have the same key only when they are the same, whatever the texts hold", () => {
  const marks = ["", "\n", "\0", "/", "|", ",", " ", '"', '","', "\\", '\\"', "\ud800", "\\ud800", "[", "1:"];
  const lists = marks.flatMap((mark) => [
    [`a${mark}b`],
    ["a", mark, "b"],
    [`a${mark}`, "b"],
    ["a", `${mark}b`],
    [mark],
    [mark, mark],
    [mark + mark],
  ]);
  const byKey = new Map<string, readonly string[]>();
  for (const list of [[], ["a", "b"], ...lists]) {
    const key = listKey(list);
    expect(byKey.get(key) ?? list).toEqual(list);
    byKey.set(key, list);
  }
});
