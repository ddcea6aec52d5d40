// Each way to break a member is caught by a checker.
import { expect, test } from "vitest";
import { seedsFrom } from "../kit/seeds.js";
import { BUGS, type Bug } from "./bugs.js";
import { sweep } from "./clean.js";
import { earlierRelease, FIRST_FORMAT_VERSION } from "./earlier-releases.js";
import { WITHOUT_TAGS } from "./starts/lost-disks.js";

const SEEDS_MAX = 1_500;
const NEEDS_RELEASE: Partial<Record<Bug, string>> = { stampedTooNew: FIRST_FORMAT_VERSION, refusedStartCounts: WITHOUT_TAGS };
/** Time in these worlds is virtual: how long they take is the machine's matter. */
const REAL = { timeout: 900_000 };

for (const bug of Object.keys(BUGS).filter((name): name is Bug => name !== "none")) {
  const { says, seed, caughtAs = /./, scenario } = BUGS[bug];
  test(says, REAL, async ({ skip }) => {
    const version = NEEDS_RELEASE[bug];
    if (version !== undefined && earlierRelease(version) === undefined) skip("this clone lacks the last release");
    // A change of the member can change what a seed does.
    const found = await sweep({ seeds: [seed, ...seedsFrom(1, SEEDS_MAX)], bug, scenario });
    expect(found, `not caught in ${SEEDS_MAX} seeds`).toBeDefined();
    expect(found?.message).toMatch(caughtAs);
    if (found?.seed !== seed) console.log(`seed ${seed} no longer catches ${bug}: pin seed ${found?.seed} in its row`);
  });
}
