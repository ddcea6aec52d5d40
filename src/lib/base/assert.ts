/** A broken invariant: a bug in this program, never bad input. The process stops. */
export class Bug extends Error {
  override readonly name = "Bug";
}

/**
 * Always on. `condition` is one invariant; a failure means a bug, so the caller must not catch it. The message is built on every call, even
 * if the check passes. So code that runs for every request should throw a Bug itself instead of formatting numbers here.
 */
export function check(condition: boolean, message: string): asserts condition {
  if (!condition) throw new Bug(message);
}

export const VERIFY = process.env["TRIMAST_VERIFY"] === "1";

/** A costly invariant: evaluated only with TRIMAST_VERIFY=1 (tests and simulation set it). */
export function verify(what: string, holds: () => boolean): void {
  if (VERIFY && !holds()) throw new Bug(`verify: ${what}`);
}

/** Closes a switch over a union: an unhandled member is a compile error, and throws at run time. */
export function unreachable(value: never): never {
  throw new Bug(`unreachable: ${JSON.stringify(value)}`);
}

/** Returns `value`, which is present because of the invariant that `what` names. */
export function assertDefined<T>(value: T | undefined | null, what: string): T {
  if (value === undefined || value === null) throw new Bug(`missing: ${what}`);
  return value;
}
