import { describe, TestRunner, test } from "vitest";
import type { Missing } from "./missing.ts";

declare module "vitest" {
  interface TaskMeta {
    /** Why tests of this file were skipped. */
    missing?: readonly string[];
  }
}

/**
 * Returns true, for `skipIf`, if a prerequisite is missing. The reason is reported at the end of the run. A file that calls this needs
 * more than Node.js, so it does not run in `npm test`.
 */
export function lacks(...reasons: readonly Missing[]): boolean {
  const reason = reasons.find((each) => each !== undefined);
  if (reason === undefined) return false;
  const { meta } = TestRunner.getCurrentSuite().file;
  meta.missing = [...new Set([...(meta.missing ?? []), reason])];
  return true;
}

type Declare = (title: string, body: () => unknown) => void;

/** Declares individual tests that need more than Node.js. As with `lacks`, their file leaves the quick tier. */
export function needing(...reasons: readonly Missing[]): { readonly test: Declare; readonly describe: Declare } {
  const isLacking = lacks(...reasons);
  return { test: test.skipIf(isLacking), describe: (title, body) => describe.skipIf(isLacking)(title, () => void body()) };
}
