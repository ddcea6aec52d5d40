// The types that releases promised still hold, and they grow only on purpose.
import { existsSync, readdirSync, readFileSync } from "node:fs";
import { join, resolve } from "node:path";
import { beforeAll, expect, test } from "vitest";
import { folderFor } from "../kit/folder.js";
import { findChanges } from "./changed-types.js";
import { extractReport, REPORT_FILE } from "./report/extract.js";
import { newLeaks } from "./report/leaks.js";
import { readExports, type Surface } from "./surface.js";
import { compileReleases, exportedNames, programsOf, type ReleaseTypes, readTypes, unpackTypes } from "./types.js";

const ROOT = resolve(import.meta.dirname, "../..");
const RELEASES = join(import.meta.dirname, "releases");
/** Later releases promise what their manual shows, and freeze no types. */
const VERSIONS = readdirSync(RELEASES).filter((version) => existsSync(join(RELEASES, version, "types.gz")));
/** Exports since the last recorded release. Each is promised for good with the next one, so it is added here on purpose, never by accident. */
const ADDED: Readonly<Record<string, readonly string[]>> = {};
/** Releases before this one differ from it in ways that later programs rely on. Their typed programs are still compiled. */
const FIRST_COMPARED = "0.7.0";
/** Where today's types differ from those of a release, because a later one wins. Each has a line in that release's `conflicts.ts`. */
const CONFLICTS: Readonly<Record<string, readonly string[]>> = { "0.7.0": ["TestCluster.etcd."] };

const recordedBy = (release: string, name: string): Buffer => readFileSync(join(RELEASES, release, name));
const promisedBy = (release: string) => JSON.parse(recordedBy(release, "surface.json").toString("utf8")) as Surface;
const missing = (promised: readonly string[], found: readonly string[] = []) => promised.filter((name) => !found.includes(name));

const work = folderFor("trimast-types-");
let types: ReleaseTypes;
beforeAll(async () => {
  types = await readTypes(ROOT, join(work, "types"));
});

const TYPED = VERSIONS.map((version) => ({
  version,
  types: unpackTypes(recordedBy(version, "types.gz")),
  values: Object.fromEntries(Object.entries(promisedBy(version).exports).map(([entry, names]) => [entry, Object.keys(names)])),
}));

test("programs that were compiled against a release's types compile", async () => {
  expect(
    VERSIONS.filter((version) => Object.keys(programsOf(version)).length === 0),
    "releases without programs",
  ).toEqual([]);
  expect((await compileReleases(TYPED, types, join(work, "compiled"))).join("\n")).toBe("");
});

test("the parameters and results of released members are assignable both ways", () => {
  const compared = TYPED.filter(({ version }) => version.localeCompare(FIRST_COMPARED, "en", { numeric: true }) >= 0);
  const releases = new Map(compared.map((release) => [release.version, release.types]));
  for (const [version, changes] of findChanges(releases, types, join(work, "compared"))) {
    const pinned = CONFLICTS[version] ?? [];
    const unpinned = changes.filter(({ place }) => !pinned.some((start) => place.startsWith(start)));
    expect(unpinned, `a program of ${version} that calls or wraps these breaks: add a member or an overload instead`).toEqual([]);
    const stale = pinned.filter((start) => !changes.some(({ place }) => place.startsWith(start)));
    expect(stale, `conflicts of ${version} that are gone`).toEqual([]);
  }
});

test("an entry point exports what a release has promised, and the listed additions", async () => {
  const values = await readExports(ROOT);
  const promised = TYPED.map((release) => exportedNames(release.types));
  const added = Object.entries(exportedNames(types)).flatMap(([entry, names]) => {
    expect(missing(Object.keys(values[entry] ?? {}), names), `values of ${entry} without a declaration`).toEqual([]);
    const news = missing(
      names,
      promised.flatMap((earlier) => earlier[entry] ?? []),
    );
    return news.length === 0 ? [] : [[entry, news]];
  });
  expect(Object.fromEntries(added)).toEqual(ADDED);
});

test.each(TYPED)("every name of release $version is exported, of types too", (release) => {
  const now = exportedNames(types);
  for (const [entry, names] of Object.entries(exportedNames(release.types))) expect(missing(names, now[entry]), entry).toEqual([]);
});

test("the report lists the types that the entries reach", async () => {
  const fix = "run `npm run types`, and read the diff: the next release promises it";
  expect(await extractReport(join(work, "types"), types), fix).toBe(readFileSync(REPORT_FILE, "utf8"));
});

test("the internals that release 0.6.0 exposed get no new members", () => {
  const [report, release] = [readFileSync(REPORT_FILE, "utf8"), unpackTypes(recordedBy("0.6.0", "types.gz"))];
  expect(newLeaks(report, types, release), "mark these with @internal").toEqual([]);
  const grown = report.replace("\nclass StoreMember {\n", "\nclass Fresh {\n}\n$&    get fresh(): Fresh;\n");
  expect(newLeaks(grown, types, release)).toEqual(["Fresh", "StoreMember.fresh"]);
});
