import { describe, expect, test } from "vitest";
import { holdFreeBuffers, SURPLUS_BYTES_MAX } from "../../../src/lib/base/buffer-pool.ts";
import { borrowBuffer, releaseBuffer } from "../../../src/lib/base/index.ts";
import { writeOutput } from "../../../src/lib/wire/http2/index.ts";
import { END_HEADERS, END_STREAM, frame, Recorder, requestHead, TYPE } from "./frames.ts";

describe("an output buffer", () => {
  /** Whether the next buffers of its size include it. */
  const isReused = (buffer: Buffer): boolean => Array.from({ length: 200 }, () => borrowBuffer(buffer.length)).includes(buffer);

  test.each([100, 20_000, 200_000])("of %d bytes is reused when the kernel has taken it", (bytes) => {
    const buffer = borrowBuffer(bytes);
    writeOutput({ writable: true, writableLength: 0, write: (_, done) => done?.() }, buffer.subarray(0, bytes));
    expect(isReused(buffer)).toBe(true);
  });

  test("that a socket still holds is not", () => {
    const buffer = borrowBuffer(100);
    writeOutput({ writable: true, writableLength: 100, write: () => false }, buffer.subarray(0, 100));
    expect(isReused(buffer)).toBe(false);
  });

  test("within TLS is reused when its write has ended", () => {
    const buffer = borrowBuffer(100);
    const ends: (() => void)[] = [];
    writeOutput({ writable: true, writableLength: 0, encrypted: true, write: (_, done) => done && ends.push(done) }, buffer);
    expect(isReused(buffer)).toBe(false);
    for (const end of ends) end();
    expect(isReused(buffer)).toBe(true);
  });

  test("is overwritten on release, and cannot be released twice", () => {
    const buffer = borrowBuffer(100).fill(1);
    releaseBuffer(buffer);
    expect(buffer.includes(1)).toBe(false);
    expect(() => releaseBuffer(buffer)).toThrow("released once");
  });

  test("is dropped if too many are free", () => {
    const bytes = 4 * 1024 * 1024;
    const burst = () => Array.from({ length: (2 * SURPLUS_BYTES_MAX) / bytes }, () => borrowBuffer(bytes));
    const first = burst();
    for (const buffer of first) releaseBuffer(buffer);
    expect(burst().filter((buffer) => first.includes(buffer)).length * bytes).toBeLessThanOrEqual(SURPLUS_BYTES_MAX);
  });

  test("is held only while its size is in demand", () => {
    borrowBuffer(5_000_000);
    holdFreeBuffers(0, 10);
    borrowBuffer(100);
    expect([11, 21, 22].map((nowMs) => holdFreeBuffers(nowMs, 10).length)).toEqual([1, 1, 0]);
  });

  test("that was made elsewhere is left alone", () => {
    const buffer = Buffer.allocUnsafeSlow(borrowBuffer(100).length);
    writeOutput({ writable: true, writableLength: 0, write: () => true }, buffer);
    expect(isReused(buffer)).toBe(false);
  });
});

test.each([16_379, 16_380, 32_763, 32_764, 60_000])(
  "%d bytes behind a prefix go out in full frames, the last of which ends the stream",
  (size) => {
    const peer = new Recorder().greeted().receive(frame(TYPE.headers, END_HEADERS | END_STREAM, 1, requestHead("/a")));
    const [prefix, bytes] = [Buffer.from("12345"), Buffer.from(Array.from({ length: size }, (_, i) => i % 251))];
    expect(peer.connection.sendData(peer.stream(1), prefix, bytes, true)).toBe(true);
    const frames = peer.output();
    expect(Buffer.concat(frames.map(({ payload }) => payload)).equals(Buffer.concat([prefix, bytes]))).toBe(true);
    expect(frames.map(({ flags }) => flags)).toEqual([...Array(Math.ceil((size + 5) / 16_384) - 1).fill(0), END_STREAM]);
  },
);
