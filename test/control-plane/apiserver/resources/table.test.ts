import { expect, test } from "vitest";
import { builtinRows } from "../../../../src/control-plane/apiserver/resources/index.ts";
import { RESOURCES, UNSTORED } from "../../../../src/kube/api/index.ts";

test("RESOURCES has every kind that can be watched, and no other: programs make an informer for each", () => {
  const nameOf = (of: { readonly group: string; readonly resource: string }): string => `${of.resource}.${of.group}`;
  const watched = builtinRows.filter((row) => row.verbs.includes("watch")).map(nameOf);
  expect(Object.values(RESOURCES).map(nameOf).sort()).toEqual(watched.sort());
  expect(Object.values(UNSTORED)).toHaveLength(builtinRows.length - watched.length);
});
