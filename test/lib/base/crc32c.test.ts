import * as fc from "fast-check";
import { expect, test } from "vitest";
import { crc32c, crc32cOfLatin1 } from "../../../src/lib/base/index.ts";
import { property } from "../../kit/property.ts";

test("CRC-32C of the standard's check string", () => {
  expect(crc32c(Buffer.from("123456789"))).toBe(0xe306_9283);
});

property([fc.uint8Array({ minLength: 100, maxLength: 2_000, size: "max" }), fc.nat(40), fc.nat(40), fc.nat(0xffff_ffff)])(
  "of a long input at any offset is that of its single bytes",
  (whole, offset, from, start) => {
    const bytes = whole.subarray(offset);
    expect(crc32c(bytes, start, from)).toBe(crc32cOfLatin1(Buffer.from(bytes.subarray(from)).toString("latin1"), start));
  },
);

property([fc.uint8Array({ maxLength: 100 }), fc.nat()])(
  "of a latin1 text is that of its bytes, and both go on from a sum",
  (bytes, start) => {
    expect(crc32cOfLatin1(Buffer.from(bytes).toString("latin1"), start)).toBe(crc32c(bytes, start));
    const cut = bytes.length >> 1;
    expect(crc32c(bytes, crc32c(bytes, start, 0, cut), cut)).toBe(crc32c(bytes, start));
  },
);
