import { describe, expect, test } from "vitest";
import { keptBytes, keptRoom } from "../../../src/lib/base/index.ts";

describe("bytes that stay", () => {
  test("lie beside each other, and not over each other", () => {
    const rooms = Array.from({ length: 2_000 }, (_, i) => keptRoom(i % 97).fill(i));
    rooms.forEach((room, i) => {
      expect(room.length).toBe(i % 97);
      expect(room.every((byte) => byte === i % 256)).toBe(true);
    });
    expect(new Set(rooms.map((room) => room.buffer)).size).toBeLessThan(20);
  });
  test("are copied from where they would keep more alive, once", () => {
    const chunk = Buffer.from("a whole chunk of a socket");
    const kept = keptBytes(chunk.subarray(2, 7));
    expect(Buffer.from(kept).toString()).toBe("whole");
    expect(kept.buffer).not.toBe(chunk.buffer);
    expect(keptBytes(kept.subarray(1))).toEqual(kept.subarray(1));
    expect(keptBytes(kept)).toBe(kept);
  });
  test("have a slab to themselves when they are large", () => {
    const large = keptRoom(100_000);
    expect([large.length, large.buffer.byteLength]).toEqual([100_000, 100_000]);
    expect(keptBytes(large)).toBe(large);
  });
});
