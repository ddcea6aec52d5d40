const MARK = "safety violation";

/**
 * Marks an assertion as a safety check: `expect(lost, violation("acknowledged writes are lost")).toEqual([])`. Such a failure counts even
 * if it cannot be reproduced, so its file is not retried. Timeouts and failed requests are not safety violations.
 */
export const violation = (what: string): string => `${MARK} (${what})`;

/**
 * Whether an error's message and stack report a broken invariant: a `violation`, a fast-check counterexample, or a failed assertion in
 * Trimast itself.
 */
export const isViolation = (error: string): boolean => error.includes(MARK) || /Property failed after \d+ tests|\bBug: /.test(error);

/** Appends the violations found so far to the error that aborted a run, so that the error does not hide them. */
export const withFindings = (error: unknown, found: Iterable<string>): Error =>
  new Error([String(error), ...found].join("\n"), { cause: error });
