import { expect, test } from "vitest";
import { assertDefined } from "../../../src/lib/base/index.ts";
import { historiesOf, isMidway, midwayHistoriesOf, storyOf } from "../../guarantees/play/play.ts";
import { differencesOf, faultsOf, loadKubernetesRecordings } from "../../guarantees/recordings.ts";
import { seedsOf } from "../../kit/seeds.ts";
import { violation } from "../../kit/violation.ts";
import { loadSimulator } from "../clean.ts";

test.each(seedsOf("guarantees"))("seed %i: while masters die, each story keeps the guarantees and ends as on Kubernetes", async (seed) => {
  const { simulateHistories } = loadSimulator();
  const recorded = loadKubernetesRecordings().flatMap(({ finals }) => Object.entries(finals));
  const oneOfEachStory = historiesOf(seed)
    .map(storyOf)
    .map((story) =>
      assertDefined(
        recorded.find(([each]) => storyOf(Number(each)) === story),
        story,
      ),
    );
  const ours = await simulateHistories(
    seed,
    oneOfEachStory.map(([each]) => Number(each)),
  );
  expect(faultsOf(ours), violation("a guarantee was broken")).toEqual([]);
  expect(differencesOf({ finals: Object.fromEntries(oneOfEachStory) }, ours)).toEqual([]);
});

test("histories that change settings midway take the same steps as on Kubernetes, or warn of the difference", async () => {
  const { simulateHistories } = loadSimulator();
  const recorded = loadKubernetesRecordings()
    .flatMap(({ finals }) => Object.entries(finals))
    .filter(([seed]) => isMidway(storyOf(Number(seed))));
  const seeds = recorded.map(([seed]) => Number(seed));
  expect(new Set(seeds.map(storyOf))).toEqual(new Set(midwayHistoriesOf(0).map(storyOf)));
  const ours = await simulateHistories(0, seeds);
  expect(faultsOf(ours), violation("a guarantee was broken")).toEqual([]);
  expect(differencesOf({ finals: Object.fromEntries(recorded) }, ours)).toEqual([]);
});
