import { pathToFileURL } from "node:url";
import { expect, test } from "vitest";
import { historiesOf, scopeOfSeed, storyOf } from "../../guarantees/play/play.js";
import { differencesOf, faultsOf, loadRecording, OF_KUBERNETES, partOf } from "../../guarantees/recordings.js";
import { bundleOf } from "../../kit/bundle.js";
import { seedsOf } from "../../kit/seeds.js";
import { violation } from "../../kit/violation.js";

test.each(seedsOf("guarantees"))("seed %i: while masters die, each story keeps the guarantees and ends as on Kubernetes", async (seed) => {
  const { simulateHistories }: typeof import("../sweep.js") = await import(pathToFileURL(bundleOf("test/sim/sweep.ts")).href);
  const theirs = loadRecording(OF_KUBERNETES);
  const oneOfEachStory = [...new Map(Object.keys(theirs.finals).map((each) => [storyOf(Number(each)), Number(each)])).values()];
  const ours = await simulateHistories(seed, oneOfEachStory);
  expect(faultsOf(ours), violation("a guarantee was broken")).toEqual([]);
  expect(differencesOf(partOf(theirs, oneOfEachStory.map(scopeOfSeed)), ours)).toEqual([]);
  expect(oneOfEachStory).toHaveLength(historiesOf(seed).length);
});
