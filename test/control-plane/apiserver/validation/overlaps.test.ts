import * as fc from "fast-check";
import { expect, test } from "vitest";
import { overlapWarnings } from "../../../../src/control-plane/apiserver/validation/pods/overlaps.ts";

const warningsOf = (paths: readonly string[]): readonly string[] =>
  overlapWarnings([{ name: "v", configMap: { name: "m", items: paths.map((path) => ({ path })) } }]);

test("each file is compared with those before it: the same, above or below", async () => {
  const path = fc.array(fc.constantFrom("a", "b", ""), { minLength: 1, maxLength: 4 }).map((parts) => parts.join("/"));
  await fc.assert(
    fc.property(fc.array(path, { maxLength: 8 }), (paths) => {
      const plain = paths.map((p) => p.replace(/\/+$/, ""));
      const expected = plain.flatMap((late, i) =>
        plain
          .slice(0, i)
          .filter((early) => early !== "" && late !== "" && (`${late}/`.startsWith(`${early}/`) || `${early}/`.startsWith(`${late}/`)))
          .map((early) => `volume "v" (ConfigMap "m"): overlapping paths: "${late}" with "${early}"`),
      );
      expect(warningsOf(paths)).toEqual(expected);
    }),
  );
});

test("20,000 files of one name are told of in as many words as an answer has room for", () => {
  const warnings = warningsOf(Array.from({ length: 20_000 }, () => "same"));
  expect(warnings.length).toBeGreaterThan(10);
  expect(warnings.length).toBeLessThan(1_000);
});
