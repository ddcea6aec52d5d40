import { createHash } from "node:crypto";
import { closeSync, fchmodSync, fstatSync, openSync, readdirSync, readFileSync, rmSync, statSync, truncateSync, writeSync } from "node:fs";
import { join } from "node:path";
import type { Random } from "../../../src/lib/base/index.ts";
import { pick } from "./steps.ts";

export const HARMS = ["flipped bit", "zeroed page", "cut file", "missing file"] as const;
export type Harm = (typeof HARMS)[number];

const PAGE_BYTES = 4_096;
/** From src/store/wal/FORMAT.md: a batch starts at a sector with this magic, and has its number at byte 8. */
const BATCH = { sectorBytes: 512, magic: "TWAB", numberAt: 8 };
/** Locks, markers, unfinished files and LevelDB's text log. */
const NO_DATA = /(^|\/)(LOG(\.old)?|LOCK(\.fcntl)?|RUNNING|lock)$|\.(tmp|lock|sock)$/;

const isGone = (error: unknown): boolean => (error as NodeJS.ErrnoException).code === "ENOENT";

/** Regular files below a directory, relative to it. A running member may remove a folder meanwhile. */
export function filesIn(directory: string, below = ""): readonly string[] {
  try {
    return readdirSync(join(directory, below), { withFileTypes: true }).flatMap((entry) => {
      const name = join(below, entry.name);
      return entry.isDirectory() ? filesIn(directory, name) : entry.isFile() ? [name] : [];
    });
  } catch (error) {
    if (isGone(error)) return [];
    throw error;
  }
}

export const kindOf = (name: string): string => name.replace(/[0-9a-f]{16}|(?<!promise\.)\d+/g, "N");

/** Each kind of data file is as likely as any other, however many there are of it. Log segments and tables count three times. */
export function chooseFile(directory: string, random: Random): string {
  const files = [...filesIn(directory)].sort();
  const pool = random.chance(1, 10) ? files : files.filter((name) => !NO_DATA.test(name));
  const kinds = [...new Set(pool.map(kindOf))].flatMap((kind) => (/\.(wal|ldb)$/.test(kind) ? [kind, kind, kind] : [kind]));
  const kind = pick(random, kinds);
  return pick(
    random,
    files.filter((name) => kindOf(name) === kind),
  );
}

/** Most of a log segment is zeroes or left from its earlier use: the part that counts ends with the highest batch number. */
function usedBytes(path: string, bytes: Buffer): number {
  if (!path.endsWith(".wal")) return bytes.length;
  let last = { at: 0, number: 0n };
  for (let at = 0; at + BATCH.sectorBytes <= bytes.length; at += BATCH.sectorBytes) {
    if (bytes.toString("latin1", at, at + 4) !== BATCH.magic) continue;
    const number = bytes.readBigUInt64LE(at + BATCH.numberAt);
    if (number >= last.number) last = { at, number };
  }
  return Math.min(bytes.length, last.at + BATCH.sectorBytes);
}

/** Half of all corruption hits the header or the tail, where file formats have the most rules. */
function chooseOffset(size: number, random: Random): number {
  const near = random.below(Math.min(size, 1 + random.below(PAGE_BYTES)));
  return pick(random, [near, size - 1 - near, random.below(size), random.below(size)]);
}

/** Corrupts a file in place and describes where. Returns undefined if the file is gone or empty, or the page was already zeroed. */
export function harmFile(path: string, harm: Harm, random: Random): string | undefined {
  try {
    if (harm === "missing file") {
      const { size } = statSync(path);
      rmSync(path);
      return `of ${size} bytes`;
    }
    const bytes = readFileSync(path);
    const used = usedBytes(path, bytes);
    if (used === 0) return undefined;
    const at = chooseOffset(used, random);
    const pageAt = at - (at % PAGE_BYTES);
    const page = bytes.subarray(pageAt, pageAt + PAGE_BYTES);
    if (harm === "cut file") truncateSync(path, at);
    else if (harm === "flipped bit") overwrite(path, at, Buffer.of(bytes.readUInt8(at) ^ (1 << random.below(8))));
    else if (page.some((byte) => byte !== 0)) overwrite(path, pageAt, Buffer.alloc(page.length));
    else return undefined;
    return `at byte ${at} of ${used}`;
  } catch (error) {
    if (isGone(error)) return undefined;
    throw error;
  }
}

export function overwrite(path: string, at: number, bytes: Buffer): void {
  const file = openSync(path, "r+");
  writeSync(file, bytes, 0, bytes.length, at);
  closeSync(file);
}

/** Returns a function that restores the mode even if the member has renamed the file, or undefined if the file is gone. */
export function makeUnreadable(path: string): (() => void) | undefined {
  try {
    const file = openSync(path, "r");
    const { mode } = fstatSync(file);
    fchmodSync(file, 0);
    return () => {
      fchmodSync(file, mode);
      closeSync(file);
    };
  } catch (error) {
    if (isGone(error)) return undefined;
    throw error;
  }
}

/** The checksum of each data file of a stopped member. */
export function dataDigests(directory: string): ReadonlyMap<string, string> {
  const digestOf = (name: string): string =>
    createHash("sha1")
      .update(readFileSync(join(directory, name)))
      .digest("hex");
  return new Map(filesIn(directory).flatMap((name) => (NO_DATA.test(name) ? [] : [[name, digestOf(name)] as const])));
}

export function changedFiles(before: ReadonlyMap<string, string>, after: ReadonlyMap<string, string>): readonly string[] {
  return [...new Set([...before.keys(), ...after.keys()])].filter((name) => before.get(name) !== after.get(name));
}
