import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { Readable } from "node:stream";
import { gzipSync } from "node:zlib";
import { afterAll, afterEach, beforeAll, beforeEach, describe, expect, test } from "vitest";
import { TarReader } from "../../../src/node/images/format/index.ts";
import { ImageStore } from "../../../src/node/images/index.ts";
import { missingRoot } from "../../kit/missing.ts";
import { needing } from "../../kit/needs.ts";
import { mountSmallDisk, type SmallDisk } from "../../kit/small-disk.ts";
import { makeImage, ociArchive } from "./image.ts";
import { type Entry, sha256, tar } from "./tar.ts";

const record = (key: string, value: string): string => {
  const rest = ` ${key}=${value}\n`;
  const digits = `${rest.length + 2}`.length;
  return `${rest.length + digits}${rest}`;
};
/** About a megabyte. */
const records = Array.from({ length: 80_000 }, (_, i) => record(`k${i}`, "")).join("");

describe("an archive cannot choose the work for each of its entries", () => {
  test("records for all entries are ignored, and those of one entry end with it", () => {
    const headers = new TarReader()
      .push(
        tar([
          { path: "g", type: "g", text: record("path", "all") },
          { path: "a" },
          { path: "x", type: "x", text: record("path", "b") + record("mtime", "5") },
          { path: "long" },
          { path: "c" },
        ]),
      )
      .flatMap((event) => (event.kind === "header" ? [event.header] : []));
    expect(headers.map(({ path, modifiedSeconds }) => [path, modifiedSeconds])).toEqual([
      ["a", 1_700_000_000],
      ["b", 5],
      ["c", 1_700_000_000],
    ]);
  });

  test("the records before an entry are limited together", () => {
    const entries: Entry[] = [1, 2].map(() => ({ path: "x", type: "x", text: records }));
    expect(() => new TarReader().push(tar([...entries, { path: "a" }]))).toThrow("an extended header is too large");
  });

  needing(missingRoot()).describe("of a layer", () => {
    /** In memory: what a disk takes for tens of thousands of files is not the question here. */
    let disk: SmallDisk | undefined;
    beforeAll(() => {
      disk = mountSmallDisk(4096);
    });
    afterAll(() => disk?.remove());
    let base: string;
    let store: ImageStore;
    beforeEach(async () => {
      base = mkdtempSync(join(disk?.directory ?? tmpdir(), "trimast-work-"));
      store = await ImageStore.open(base);
    });
    afterEach(() => {
      // With the disk all of it goes at once.
      if (disk === undefined) rmSync(base, { recursive: true });
    });

    const deep = (name: string): string => `${"d/".repeat(1500)}${name}`;
    const many = (count: number, entry: (i: number) => readonly Entry[]): readonly Entry[] =>
      Array.from({ length: count }, (_, i) => entry(i)).flat();
    const cases: readonly { readonly name: string; readonly layer: readonly Entry[]; readonly fails?: string }[] = [
      { name: "global records", layer: [{ path: "g", type: "g", text: records }, ...many(20_000, (i) => [{ path: `f${i}` }])] },
      {
        name: "a full directory that is emptied again and again",
        layer: [...many(5_000, (i) => [{ path: `d/${i}` }]), ...many(20_000, () => [{ path: "d/.wh..wh..opq" }, { path: ".wh.d" }])],
      },
      {
        name: "deep paths below a link that changes",
        layer: many(2_000, (i) => [{ path: "l", type: "2", link: `${i}` }, { path: deep(`${i}`) }]),
        fails: "too long and change too often",
      },
      {
        name: "links that lead through long links",
        layer: [
          ...many(30, (i) => [{ path: `l${i}`, type: "2", link: `${"./".repeat(1900)}l${i + 1}` }]),
          { path: "l30/" },
          ...many(20, (i) => [{ path: `l0/${i}` }]),
        ],
        fails: "are too long",
      },
    ];
    test.each(cases)("$name", async ({ layer, fails }) => {
      const image = makeImage({ layers: [layer] });
      let turns = 0;
      const counting = setInterval(() => turns++, 1);
      try {
        const imported = store.import(Readable.from([gzipSync(ociArchive(image, "app:1"))]));
        if (fails === undefined) expect(await imported).toHaveLength(1);
        else await expect(imported).rejects.toThrow(fails);
      } finally {
        clearInterval(counting);
      }
      expect(turns).toBeGreaterThan(1);
    });

    test("an index that names one manifest a thousand times", async () => {
      const image = makeImage({ layers: [[{ path: "a" }]] });
      const [manifest, size] = [sha256(image.manifest), image.manifest.length];
      const manifests = Array.from({ length: 1_000 }, (_, i) => ({
        mediaType: "application/vnd.oci.image.manifest.v1+json",
        digest: manifest,
        size,
        annotations: { "io.containerd.image.name": `example.com/app:${i}` },
      }));
      const files = [...image.blobs, [manifest, image.manifest] as const].map(([digest, text]) => ({
        path: `blobs/sha256/${digest.slice(7)}`,
        text,
      }));
      const archive = tar([...files, { path: "index.json", text: JSON.stringify({ schemaVersion: 2, manifests }) }]);
      const [imported] = await store.import(Readable.from([archive]));
      expect(imported?.tags).toHaveLength(1_000);
    });
  });
});
