/**
 * Recognizes the replacements of @sinonjs/fake-timers (used by Jest and vitest), of Jest's legacy mode, and of `node:test`. Any other
 * wrapper counts as real, because tracing agents wrap timers too.
 */
export const isFakeTimer = (timer: (...args: never[]) => unknown): boolean =>
  "clock" in timer || "_isMockFunction" in timer || timer.name.startsWith("bound #");

/** The bundled libraries keep the timers that they found when they were loaded. If those are fake already, nothing would ever run. */
export function requireRealTimers(...timers: readonly ((...args: never[]) => unknown)[]): void {
  if (timers.some(isFakeTimer))
    throw new Error("Trimast was loaded while timers were fake, and would hang: import it before you turn on fake timers");
}
