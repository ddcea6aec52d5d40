import type { Draft } from "../../src/kube/api/index.ts";

/** Gives an object of a test the type of stored ones, though it has only the fields that the test is about. */
export const stored = <T>(object: Draft<T>): T => object as T;
