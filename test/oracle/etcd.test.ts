import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { COST } from "../../src/master/process/index.ts";
import { underOneLeader } from "../kit/leaders.ts";
import { sampleUnlessLong } from "../kit/long.ts";
import { TestCluster } from "../kit/masters.ts";
import { missingNewEtcdctl } from "../kit/missing.ts";
import { lacks } from "../kit/needs.ts";
import { ALONE, etcdFiles, missing, NEED_NEW_CLIENT, play } from "./etcd.ts";

/** What a real etcd answered, step by step, and what we answer: against one fresh member and against three. */
const why = missing();
/** Only these files have steps that three members cannot check. */
const FILES_OF_ONE = sampleUnlessLong(
  etcdFiles(),
  ALONE.map(({ file }) => file),
);

test("there are answers to play", () => {
  expect(etcdFiles().length).toBeGreaterThan(10);
});

for (const members of [1, 3]) {
  describe.skipIf(lacks(why))(`the oracle on ${members} member${members > 1 ? "s" : ""}`, { concurrent: true }, () => {
    let cluster: TestCluster;
    beforeAll(async () => {
      cluster = await TestCluster.start(members, { bcryptCost: COST.min });
    });
    afterAll(() => cluster?.stop());

    for (const file of members === 1 ? FILES_OF_ONE : etcdFiles()) {
      test(file, { concurrent: false }, () =>
        underOneLeader(
          () => cluster.term(),
          async () => {
            const outcome = await play(file, { endpoint: (await cluster.leader()).endpoint, members });
            expect(outcome.failed, outcome.report).toBe(0);
            expect(outcome.passed).toBeGreaterThan(0);
          },
        ),
      );
    }
  });
}

// The tests above compare these steps too if that client is there. If not, they are named among the run's skips.
for (const { file, steps, minor } of NEED_NEW_CLIENT)
  if (lacks(missingNewEtcdctl(minor))) test.skip(`steps ${steps.join(", ")} of ${file}`);
