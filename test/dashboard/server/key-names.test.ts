import * as fc from "fast-check";
import { expect, test } from "vitest";
import { formatKeyName, parseKeyName } from "../../../src/master/dashboard/key-names.ts";
import { RUN_SEED } from "../../kit/seeds.ts";

test.each([
  [Buffer.from("/é/日本 x"), "/é/日本 x"],
  [Buffer.of(0x61, 0xff, 0x80, 0, 10), "a\\xff\\x80\\x00\\x0a"],
  [Buffer.from("\\xff"), "\\x5cxff"],
])("%j is shown as %s", (key, name) => expect(formatKeyName(key)).toBe(name));

test("every key has a name that leads back to it", async () => {
  const piece = fc.oneof(fc.uint8Array({ maxLength: 4 }), fc.string({ unit: "binary", maxLength: 2 }), fc.constant("\\x"));
  await fc.assert(
    fc.property(fc.array(piece), (pieces) => {
      const key = Buffer.concat(pieces.map((each) => Buffer.from(each)));
      expect(parseKeyName(formatKeyName(key))).toEqual(key);
    }),
    { seed: RUN_SEED, numRuns: 300 },
  );
});
