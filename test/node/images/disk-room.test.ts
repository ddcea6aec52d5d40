import { mkdirSync, rmSync, statfsSync } from "node:fs";
import { join } from "node:path";
import { Readable } from "node:stream";
import { afterAll, describe, expect, test } from "vitest";
import { BlobStore, ImageStore } from "../../../src/node/images/index.ts";
import { Uploads } from "../../../src/node/registry/uploads.ts";
import { lacks } from "../../kit/needs.ts";
import { mountSmallDisk, NO_SMALL_DISK } from "../../kit/small-disk.ts";
import { makeImage, ociArchive } from "./image.ts";

const MEGABYTE = 1024 ** 2;
const RESERVE = 1024 * MEGABYTE;
const PIECES = 40;
const disk = mountSmallDisk(1024 + 30);
afterAll(() => disk?.remove());

describe.skipIf(lacks(disk === undefined ? NO_SMALL_DISK : undefined))(
  "the last gigabyte of a disk stays free, however small the pieces are",
  () => {
    const directory = disk?.directory ?? "";
    const freeBytes = (): number => {
      const { bavail, bsize } = statfsSync(directory);
      return bavail * bsize;
    };
    /** Each opens its store below a directory, and returns what adds one piece of two megabytes. */
    const ways: readonly { readonly name: string; open(base: string): Promise<(i: number) => Promise<unknown>> }[] = [
      {
        name: "blobs, as a master's mirror and nodes keep them",
        open: async (base) => {
          const blobs = await BlobStore.open(base);
          return (i) => blobs.addBytes(Buffer.alloc(2 * MEGABYTE, i));
        },
      },
      {
        name: "uploads to a master",
        open: async (base) => {
          const uploads = new Uploads(base, Date.now);
          await uploads.open();
          return async () => uploads.append(await uploads.begin("app"), Readable.from([Buffer.alloc(2 * MEGABYTE)]), undefined);
        },
      },
      {
        name: "images of a node, which are small until they are unpacked",
        open: async (base) => {
          const store = await ImageStore.open(base);
          return (i) => {
            const image = makeImage({ layers: [[{ path: `f${i}`, text: Buffer.alloc(2 * MEGABYTE) }]] });
            return store.import(Readable.from([ociArchive(image, `app:${i}`)]));
          };
        },
      },
    ];
    test.each(ways)("$name", async ({ name, open }) => {
      const base = join(directory, name.slice(0, 5));
      mkdirSync(base);
      const add = await open(base);
      const addAll = async (): Promise<void> => {
        for (let i = 0; i < PIECES; i++) await add(i);
      };
      await add(PIECES);
      await expect(addAll()).rejects.toThrow("no space left for images");
      expect(freeBytes()).toBeGreaterThan(RESERVE - 5 * MEGABYTE);
      rmSync(base, { recursive: true });
    });

    test("many at once", async () => {
      const blobs = await BlobStore.open(join(directory, "many"));
      const results = await Promise.allSettled(
        Array.from({ length: PIECES }, (_, i) => blobs.add(Readable.from(Array.from({ length: 8 }, () => Buffer.alloc(MEGABYTE / 4, i))))),
      );
      expect(results.some(({ status }) => status === "rejected")).toBe(true);
      expect(freeBytes()).toBeGreaterThan(RESERVE - 15 * MEGABYTE);
    });
  },
);
