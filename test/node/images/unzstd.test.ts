// Tier change: it is too slow for the quick tier.
import { expect, test } from "vitest";
import { ZstdFrames } from "../../../src/node/images/format/index.ts";
import { uncompressed } from "../../../src/node/images/uncompressed.ts";
import { storedZstd } from "./zstd.ts";

/** What zstd -19 makes of five lines. */
const COMPRESSED = Buffer.from("KLUv/QRoTQEA+EEgbGF5ZXIsIGFuZCB3aGF0IGlzIGJlbG93IGl0LgoCAINUUYxeQQJDiDPw", "base64");
const LINES = "A layer, a layer, a layer, and what is below it.\n".repeat(5);
const SKIPPED = Buffer.from("502a4d180300000078797a", "hex");

async function read(bytes: Buffer, chunkBytes = 7): Promise<Buffer> {
  async function* chunks(): AsyncGenerator<Buffer> {
    for (let at = 0; at < bytes.length; at += chunkBytes) yield bytes.subarray(at, at + chunkBytes);
  }
  const parts: Uint8Array[] = [];
  for await (const part of uncompressed(chunks())) parts.push(part);
  return Buffer.concat(parts);
}

test("frames follow each other, and some are to be skipped", async () => {
  expect((await read(COMPRESSED)).toString()).toBe(LINES);
  expect((await read(Buffer.concat([SKIPPED, COMPRESSED, storedZstd(Buffer.from("more")), SKIPPED, COMPRESSED]))).toString()).toBe(
    `${LINES}more${LINES}`,
  );
  const large = Buffer.alloc(500_000, "0123456789");
  expect((await read(storedZstd(large), 65_536)).equals(large)).toBe(true);
});

test.each([1, 7, 4096])("a layer with a frame for each file is read whole in chunks of %i bytes", async (chunkBytes) => {
  const frames = Array.from({ length: 50 }, () => [COMPRESSED, storedZstd(Buffer.alloc(0))]).flat();
  expect((await read(Buffer.concat([...frames, SKIPPED]), chunkBytes)).toString()).toBe(LINES.repeat(50));
});

test("a frame of few bytes may have more content than is decompressed in one call", async () => {
  const repeatedBlock = (isLast: boolean) => [isLast ? 0x03 : 0x02, 0x00, 0x10, 0x41];
  const blocks = Array.from({ length: 20 }, (_, at) => repeatedBlock(at === 19)).flat();
  const content = await read(Buffer.concat([Buffer.from([0x28, 0xb5, 0x2f, 0xfd, 0, 0x38, ...blocks]), COMPRESSED]), 4096);
  expect(content.equals(Buffer.concat([Buffer.alloc(20 * 128 * 1024, "A"), Buffer.from(LINES)]))).toBe(true);
});

test("many small frames cannot each ask for much memory", async () => {
  const frames = (count: number, windowLog: number): Buffer =>
    Buffer.concat(Array.from({ length: count }, () => storedZstd(Buffer.alloc(0), { windowLog })));
  await expect(read(frames(10_000, 27), 65_536)).rejects.toThrow("too many frames");
  // Decompressing this many frames would take seconds, so they are only checked.
  const [checker, usual] = [new ZstdFrames(), frames(1, 23)];
  expect(Array.from({ length: 100_000 }, () => checker.checkFrame(usual)).at(-1)).toBe(usual.length);
});

test("what is cut off, broken or wants too much memory is refused", async () => {
  const repeated = Buffer.from([0x28, 0xb5, 0x2f, 0xfd, 0, 0x38, 0xfb, 0xff, 0xff, 0x41]);
  await expect(read(COMPRESSED.subarray(0, 30))).rejects.toThrow("zstd: ");
  await expect(read(Buffer.concat([COMPRESSED, Buffer.from("other bytes")]))).rejects.toThrow("a frame begins with other bytes");
  await expect(read(storedZstd(Buffer.from("x"), { windowLog: 31 }))).rejects.toThrow("needs 2147483648 bytes of memory");
  await expect(read(Buffer.concat([COMPRESSED, storedZstd(Buffer.from("x"), { windowLog: 28 })]))).rejects.toThrow("bytes of memory");
  await expect(read(repeated)).rejects.toThrow("a block is too large");
});
