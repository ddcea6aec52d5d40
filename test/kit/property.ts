import * as fc from "fast-check";
import { test } from "vitest";

/** A test for any values of these kinds; one that fails names the smallest that do. (@fast-check/vitest has the same, and takes 3 s to load.) */
export const property =
  <Values extends [unknown, ...unknown[]]>(kinds: { readonly [I in keyof Values]: fc.Arbitrary<Values[I]> }) =>
  (name: string, check: (...values: Values) => Promise<void> | void): void =>
    test(name, () => fc.assert(fc.property(fc.tuple<Values>(...kinds), (values) => check(...values))));
