// Tests the simulator's checkers: each injected bug must be caught.
import { expect, test } from "vitest";
import { seedsFrom } from "../kit/seeds.js";
import { BUGS, type Bug } from "./bugs.js";
import { sweep } from "./clean.js";
import { earlierRelease, FIRST_FORMAT_VERSION } from "./earlier-releases.js";
import { WITHOUT_TAGS } from "./starts/lost-disks.js";

const SEEDS_MAX = 1_500;
const NEEDS_RELEASE: Partial<Record<Bug, string>> = { stampedTooNew: FIRST_FORMAT_VERSION, refusedStartCounts: WITHOUT_TAGS };
/** The simulation uses virtual time. Its wall-clock duration depends on the machine, so the timeout is generous. */
const REAL = { timeout: 900_000 };

for (const bug of Object.keys(BUGS).filter((name): name is Bug => name !== "none")) {
  const { says, seed, caughtAs = /./, scenario } = BUGS[bug];
  test(says, REAL, async ({ skip }) => {
    const version = NEEDS_RELEASE[bug];
    if (version !== undefined && earlierRelease(version) === undefined) skip("this clone lacks the last release");
    // A code change can alter what the pinned seed does, so fall back to a search.
    const found = await sweep({ seeds: [seed, ...seedsFrom(1, SEEDS_MAX)], bug, scenario });
    expect(found, `not caught in ${SEEDS_MAX} seeds`).toBeDefined();
    expect(found?.message).toMatch(caughtAs);
    if (found?.seed !== seed) console.log(`seed ${seed} no longer catches ${bug}: pin seed ${found?.seed} in its row`);
  });
}
