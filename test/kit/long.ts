// `npm run test:long` plays every file that imports this module, with the cases that are marked here. Other runs do not declare those
// cases at all, so that a skipped test still means that something is missing.

/** Use this to declare a single test: `if (IS_LONG_RUN) test(...)`. */
export const IS_LONG_RUN = process.env["TRIMAST_LONG_CASES"] === "1";

/** Returns the rows of a table that only the long run plays. */
export const longCases = <T>(cases: readonly T[]): readonly T[] => (IS_LONG_RUN ? cases : []);

/** Returns all cases in the long run, and otherwise the sample. A case of the sample that is gone is an error, so that it cannot dwindle. */
export function sampleUnlessLong<T>(cases: readonly T[], sample: readonly NoInfer<T>[]): readonly T[] {
  const gone = sample.filter((each) => !cases.includes(each));
  if (gone.length > 0) throw new Error(`the sample names cases that do not exist: ${gone.join(", ")}`);
  return IS_LONG_RUN ? cases : cases.filter((each) => sample.includes(each));
}
