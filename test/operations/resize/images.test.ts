import { expect, onTestFinished, test } from "vitest";
import { openInMemory } from "../../../src/master/memory/index.ts";
import { Catalog } from "../../../src/node/registry/catalog/index.ts";
import { handOverImages } from "../../../src/operations/resize/images.ts";
import { Workshop } from "../../kit/command-line.ts";
import { MovableClock } from "../../kit/movable-clock.ts";

test("a blob that only leaving masters have is copied to one that stays", async () => {
  const [at, store] = [new Workshop(), await openInMemory()];
  onTestFinished(async () => void (await Promise.all([at.close(), store.stop()])));
  const catalog = new Catalog(store.api, new MovableClock());
  const hex = "a".repeat(64);
  await catalog.recordBlob(`sha256:${hex}`, 5, ["m2", "m3"]);
  for (const name of ["m2", "m3"]) at.write(`${name}/images/blobs/sha256/${hex}`, "layer");

  for (const from of ["m3", "m2", "m2"]) await handOverImages(store.api, { dataDir: at.directory, from, to: "m1" });
  expect((await catalog.blob(`sha256:${hex}`))?.masters).toEqual(["m1"]);
  for (const name of ["m1", "m2", "m3"]) expect(at.read(`${name}/images/blobs/sha256/${hex}`)).toBe("layer");
});
