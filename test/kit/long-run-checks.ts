/**
 * Returns the variable that makes masters overwrite released buffers, if a long run has set it. Commands of the suite do not get it,
 * because they stand for a user's, and some tests measure their memory.
 */
export const longRunChecks = (): NodeJS.ProcessEnv =>
  process.env["VITEST"] === undefined ? { TRIMAST_VERIFY: process.env["TRIMAST_VERIFY"] } : {};
