// Needs Unix: it renames files that are open.
import { appendFileSync, mkdtempSync, renameSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { text } from "node:stream/consumers";
import { afterAll, describe, expect, test } from "vitest";
import { type LogSelection, readLog } from "../../../src/node/kubelet/logs/index.ts";
import { FOLLOW_MS } from "../../../src/node/kubelet/logs/limits.ts";
import { until } from "../../kit/until.ts";

const folder = mkdtempSync(join(tmpdir(), "logs-"));
afterAll(() => rmSync(folder, { recursive: true, force: true }));
const path = join(folder, "0.log");
const line = (second: number, stream: string, tag: string, what: string): string =>
  `2026-01-01T00:00:0${second}.5Z ${stream} ${tag} ${what}\n`;
const LINES = [line(1, "stdout", "F", "one"), line(2, "stderr", "F", "two"), line(3, "stdout", "P", "lon"), line(4, "stdout", "F", "g")];
writeFileSync(path, LINES.join(""));

const ALL: LogSelection = {
  follow: false,
  timestamps: false,
  tailLines: undefined,
  limitBytes: undefined,
  sinceMs: undefined,
  stream: "All",
};
const read = (selection: Partial<LogSelection>): Promise<string> => text(readLog(path, { ...ALL, ...selection }, () => false));

describe("a container's log", () => {
  const cases: readonly { name: string; selection: Partial<LogSelection>; is: string }[] = [
    { name: "pieces of a line are one line", selection: {}, is: "one\ntwo\nlong\n" },
    { name: "one stream", selection: { stream: "Stderr" }, is: "two\n" },
    { name: "the last lines count pieces", selection: { tailLines: 3 }, is: "two\nlong\n" },
    { name: "no lines", selection: { tailLines: 0 }, is: "" },
    { name: "more lines than there are", selection: { tailLines: 100 }, is: "one\ntwo\nlong\n" },
    { name: "since a moment", selection: { sinceMs: Date.parse("2026-01-01T00:00:02Z") }, is: "two\nlong\n" },
    { name: "bytes cut in the middle of a line", selection: { limitBytes: 5 }, is: "one\nt" },
    {
      name: "times have nine digits, and stand once before a line",
      selection: { timestamps: true, tailLines: 2 },
      is: "2026-01-01T00:00:03.500000000Z long\n",
    },
  ];
  test("times of UTC end in Z, however the runtime writes them", async () => {
    const own = join(folder, "utc.log");
    writeFileSync(own, "2026-01-01T00:00:01.5+00:00 stdout F a\n2026-01-01T00:00:01.5+02:00 stdout F b\n");
    const shown = await text(readLog(own, { ...ALL, timestamps: true }, () => false));
    expect(shown).toBe("2026-01-01T00:00:01.500000000Z a\n2026-01-01T00:00:01.500000000+02:00 b\n");
  });
  for (const { name, selection, is } of cases) test(name, async () => expect(await read(selection)).toBe(is));

  test("that is not followed ends where it did at the request, however fast it grows", async () => {
    const own = join(folder, "growing.log");
    const many = line(1, "stdout", "F", "x".repeat(99)).repeat(10_000);
    writeFileSync(own, many);
    let bytes = 0;
    for await (const chunk of readLog(own, { ...ALL, tailLines: 9_000 }, () => true)) {
      if (bytes === 0) appendFileSync(own, many);
      bytes += chunk.length;
    }
    expect(bytes).toBe(9_000 * 100);
  });

  test("is followed until the container ends, also into the next file", async () => {
    const own = join(folder, "1.log");
    writeFileSync(own, line(1, "stdout", "F", "first"));
    let isActive = true;
    let seen = "";
    const log = readLog(own, { ...ALL, follow: true }, () => isActive);
    log.on("data", (bytes: Buffer) => {
      seen += bytes.toString();
    });
    const ended = new Promise((resolve) => log.once("end", resolve));
    await until("the first line", () => seen === "first\n");
    renameSync(own, `${own}.1`);
    writeFileSync(own, line(2, "stdout", "F", "second"));
    await until("the second line", () => seen === "first\nsecond\n");
    appendFileSync(own, line(3, "stdout", "F", "last"));
    isActive = false;
    await ended;
    expect(seen).toBe("first\nsecond\nlast\n");
  });

  test("is followed through files that were filled while another one was read, and past a moment without a file", async () => {
    const own = join(folder, "2.log");
    writeFileSync(own, line(1, "stdout", "F", "first"));
    let isActive = true;
    let seen = "";
    const log = readLog(own, { ...ALL, follow: true }, () => isActive);
    log.on("data", (bytes: Buffer) => {
      seen += bytes.toString();
    });
    const ended = new Promise((resolve, reject) => log.once("end", resolve).once("error", reject));
    await until("the first line", () => seen === "first\n");
    // Nothing is read between these.
    renameSync(own, `${own}.1`);
    writeFileSync(own, line(2, "stdout", "F", "second"));
    renameSync(own, `${own}.1`);
    writeFileSync(own, line(3, "stdout", "F", "third"));
    await until("the third line", () => seen === "first\nsecond\nthird\n");
    renameSync(own, `${own}.1`);
    await new Promise((resolve) => setTimeout(resolve, 2 * FOLLOW_MS));
    writeFileSync(own, line(4, "stdout", "F", "last"));
    isActive = false;
    await ended;
    expect(seen).toBe("first\nsecond\nthird\nlast\n");
  });
});
