// Tests the simulator's checkers: each injected bug must be caught.
import { expect, test } from "vitest";
import { BUGS, type Bug } from "./bugs.ts";
import { sweep } from "./clean.ts";

const SEEDS_MAX = 1_500;

for (const bug of Object.keys(BUGS).filter((name): name is Bug => name !== "none")) {
  const { says, seed, caughtAs = /./, scenario } = BUGS[bug];
  test(says, async () => {
    const found = await sweep({ seeds: [seed], bug, scenario });
    const search = `npm run sim -- ${scenario ?? "safety"} --bug ${bug} --seed 1 --seeds ${SEEDS_MAX}`;
    expect(found, `seed ${seed} no longer catches ${bug}; pin the one that this finds: ${search}`).toBeDefined();
    expect(found?.message).toMatch(caughtAs);
  });
}
