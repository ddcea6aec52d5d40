/** Use this to skip individual tests. A whole file declares the OS that it needs in a comment, which `test/runner/tiers.ts` reads. */
export const IS_WINDOWS = process.platform === "win32";
/** Windows uses ACLs instead of permission bits, and reports the same mode for all writable files. */
export const HAS_MODES = !IS_WINDOWS;
/** Tables and baselines name files with slashes on every system. */
export const slashed = (path: string): string => path.replaceAll("\\", "/");
