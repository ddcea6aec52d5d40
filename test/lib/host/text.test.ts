import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import * as fc from "fast-check";
import { afterAll, describe, expect, test } from "vitest";
import { readClusterConfig } from "../../../src/cluster/settings/index.ts";
import { textOf } from "../../../src/lib/base/index.ts";
import { readText } from "../../../src/lib/host/text/index.ts";
import { readSettingsText, settingsPath } from "../../../src/master/machine/settings.ts";

const TEXT = "name: Zoë\nplace: 東京 🚉\n";
const utf16 = (text: string, isBig: boolean): Buffer => {
  const bytes = Buffer.from(`\ufeff${text}`, "utf16le");
  return isBig ? bytes.swap16() : bytes;
};
const SAVED: readonly (readonly [string, Buffer])[] = [
  ["UTF-8", Buffer.from(TEXT)],
  ["UTF-8 with a mark", Buffer.from(`\ufeff${TEXT}`)],
  ["UTF-16, as PowerShell writes it", utf16(TEXT, false)],
  ["UTF-16, the other way round", utf16(TEXT, true)],
];
const REFUSED: readonly (readonly [string, Buffer, RegExp])[] = [
  ["an older code page", Buffer.from("a: 1\nname: Zo\xeb\n", "latin1"), /, line 2: the byte 0xeb is no UTF-8/],
  ["UTF-16 without its mark", Buffer.from("a: 1\n", "utf16le"), /, line 1: it holds bytes of zero/],
  ["a letter that was cut", Buffer.from(TEXT).subarray(0, 9), /, line 1: the byte 0xc3 is no UTF-8/],
];

describe("a file of text", () => {
  const directory = mkdtempSync(join(tmpdir(), "trimast-text-"));
  const file = join(directory, "file.yaml");
  afterAll(() => rmSync(directory, { recursive: true }));

  test.each(SAVED)("in %s is read", (_name, bytes) => {
    writeFileSync(file, bytes);
    expect(readText(file)).toBe(TEXT);
  });
  test.each(REFUSED)("in %s is refused, with the place", (_name, bytes, message) => {
    writeFileSync(file, bytes);
    expect(() => readText(file)).toThrow(message);
    expect(() => readText(file)).toThrow(/file\.yaml, .*save it as UTF-8$/);
  });
  test.each(REFUSED)("in %s is named once if it is a cluster's file", async (_name, bytes) => {
    writeFileSync(file, bytes);
    const message = await readClusterConfig(file).then(String, (error: Error) => error.message);
    expect(message.match(/file\.yaml|save it as UTF-8/g)).toEqual(["file.yaml", "save it as UTF-8"]);
  });
  test.each(SAVED)("in %s reaches a joining master as it was written", (_name, bytes) => {
    writeFileSync(settingsPath(directory), bytes);
    expect(readSettingsText(directory)).toBe(TEXT);
  });
  test("that holds the sign for what could not be read keeps it", () => expect(textOf(Buffer.from("a\ufffdb"))).toBe("a\ufffdb"));
  test("comes back as it was saved, or not at all", async () => {
    const text = fc.string({ unit: "grapheme" }).filter((t) => !t.includes("\0") && !t.startsWith("\ufeff"));
    await fc.assert(
      fc.property(
        text,
        fc.boolean(),
        (one, isBig) => void expect([textOf(Buffer.from(one)), textOf(utf16(one, isBig))]).toEqual([one, one]),
      ),
    );
    await fc.assert(
      fc.property(fc.uint8Array({ maxLength: 8 }), (bytes) => {
        let read: string;
        try {
          read = textOf(bytes);
        } catch {
          return;
        }
        const marks = ["", "\ufeff"].map((mark) => Buffer.from(mark + read));
        const isSame = marks.some((again) => again.equals(bytes));
        expect(isSame || bytes[0] === 0xff || bytes[0] === 0xfe).toBe(true);
      }),
    );
  });
});
