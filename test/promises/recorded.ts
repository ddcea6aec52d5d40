import { existsSync, lstatSync, readdirSync, readFileSync, rmSync, symlinkSync } from "node:fs";
import { join, resolve } from "node:path";
import { unpackDirectory } from "./archive.ts";

/** Commands and tests run in the checkout. */
export const ROOT = resolve(".");
const FOLDER = join(ROOT, "test/promises/releases");

/** The versions of all recorded releases, oldest first. */
const VERSIONS = readdirSync(FOLDER).sort((a, b) => a.localeCompare(b, "en", { numeric: true }));

/** This is the only release whose running processes work with today's, and the only one that the tests build. */
export const PREVIOUS_VERSION = VERSIONS.at(-1) ?? "";

/** The releases whose users' programs keep working. Of the others only the data is promised. */
export const promisingVersions = (): readonly string[] => VERSIONS.filter((version) => existsSync(join(FOLDER, version, "surface.json")));

export const readRecorded = (version: string, name: string): Buffer => readFileSync(join(FOLDER, version, name));

/** Unpacks a release's archive, or one folder of it. */
export const unpackRecorded = (version: string, name: string, directory: string, folder?: string): void =>
  unpackDirectory(readRecorded(version, name), directory, folder);

/** The link that `--wal-dir` makes is absolute, so in unpacked data it still leads to where the data was recorded. */
export function relinkLog(dataDir: string, logFolder: string): void {
  const link = join(dataDir, "wal");
  if (!lstatSync(link, { throwIfNoEntry: false })?.isSymbolicLink()) return;
  rmSync(link);
  symlinkSync(logFolder, link);
}
