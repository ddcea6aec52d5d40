const MARK = "safety violation";

/**
 * The message of an assertion on safety: `expect(lost, violation("acknowledged writes are lost")).toEqual([])`. Such a failure is a finding
 * even if it never repeats, so its file gets no second try. Time limits and failed requests are not safety.
 */
export const violation = (what: string): string => `${MARK} (${what})`;

/** Whether an error's message reports a broken invariant. fast-check has its own wording for a counterexample. */
export const isViolation = (message: string): boolean => message.includes(MARK) || /Property failed after \d+ tests/.test(message);
