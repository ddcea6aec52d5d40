const MARK = "safety violation";

/**
 * The message of an assertion on safety: `expect(lost, violation("acknowledged writes are lost")).toEqual([])`. Such a failure is a finding
 * even if it never repeats, so its file gets no second try. Time limits and failed requests are not safety.
 */
export const violation = (what: string): string => `${MARK} (${what})`;

/** Whether an error's message and stack report a broken invariant: by the mark, as a counterexample of fast-check, or as an assertion
 *  of the product that failed. */
export const isViolation = (error: string): boolean => error.includes(MARK) || /Property failed after \d+ tests|\bBug: /.test(error);

/** For a run that has thrown: `found` may already have violations, which its error must not hide. */
export const withFindings = (error: unknown, found: Iterable<string>): Error =>
  new Error([String(error), ...found].join("\n"), { cause: error });
