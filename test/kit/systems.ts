/** For single tests. A whole file declares its system in a comment, which `test/runner/tiers.ts` reads. */
export const IS_WINDOWS = process.platform === "win32";
/** Windows has access lists instead, and reports the same mode for all writable files. */
export const HAS_MODES = !IS_WINDOWS;
/** Tables and baselines name files with slashes on every system. */
export const slashed = (path: string): string => path.replaceAll("\\", "/");
