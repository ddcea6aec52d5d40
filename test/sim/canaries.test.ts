// Tests the simulator's checkers: each injected bug must be caught.
import { expect, test } from "vitest";
import { BUGS, type Bug } from "./bugs.ts";
import { sweep } from "./clean.ts";
import { earlierRelease } from "./earlier-releases.ts";
import { WITHOUT_TAGS } from "./starts/lost-disks.ts";

const SEEDS_MAX = 1_500;
const NEEDS_RELEASE: Partial<Record<Bug, string>> = { refusedStartCounts: WITHOUT_TAGS };

for (const bug of Object.keys(BUGS).filter((name): name is Bug => name !== "none")) {
  const { says, seed, caughtAs = /./, scenario } = BUGS[bug];
  test(says, async ({ skip }) => {
    const version = NEEDS_RELEASE[bug];
    if (version !== undefined && earlierRelease(version) === undefined) skip("this clone lacks the last release");
    const found = await sweep({ seeds: [seed], bug, scenario });
    const search = `npm run sim -- ${scenario ?? "safety"} --bug ${bug} --seed 1 --seeds ${SEEDS_MAX}`;
    expect(found, `seed ${seed} no longer catches ${bug}; pin the one that this finds: ${search}`).toBeDefined();
    expect(found?.message).toMatch(caughtAs);
  });
}
