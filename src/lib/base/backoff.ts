/** Returns a delay that begins at `minMs` and doubles with each of `failures`, which counts from 0, up to `maxMs`. */
export const backoffMs = (failures: number, minMs: number, maxMs: number): number =>
  // A larger exponent would overflow, and zero times infinity is not a number.
  Math.min(minMs * 2 ** Math.min(failures, 64), maxMs);

/** This is the same series for a caller that keeps the last delay instead of a count. Without one, it begins again. */
export const nextBackoffMs = (lastMs: number | undefined, minMs: number, maxMs: number): number =>
  Math.min(Math.max(minMs, 2 * (lastMs ?? 0)), maxMs);
