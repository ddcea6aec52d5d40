import { execFileSync } from "node:child_process";
import { cpSync, existsSync, mkdirSync, mkdtempSync, readFileSync, renameSync, rmSync, symlinkSync } from "node:fs";
import { tmpdir } from "node:os";
import { join, resolve } from "node:path";

/** Commands and tests run in the checkout; a bundle of this file lies elsewhere. */
export const ROOT = resolve(".");
/** Kept, so that a second run builds nothing. */
const BUILT = join(ROOT, "node_modules/.trimast/releases");
/** What its package has, and its programs look for. */
const PARTS = ["dist", "cluster-configs", "proto", "package.json"];

type Manifest = { readonly dependencies: Readonly<Record<string, string>> };

/** The command line of a release as its users have it, or why it cannot be built here. */
export function buildRelease(version: string, commit: string): { readonly program: string } | { readonly missing: string } {
  const place = join(BUILT, `${version}-${commit.slice(0, 8)}`);
  if (!existsSync(place)) {
    const missing = missingFor(commit);
    if (missing !== undefined) return { missing };
    build(commit, place);
  }
  return { program: join(place, "dist/trimast.js") };
}

const git = (...args: readonly string[]): Buffer =>
  execFileSync("git", args, { cwd: ROOT, maxBuffer: 1024 ** 3, stdio: ["ignore", "pipe", "ignore"] });

function missingFor(commit: string): string | undefined {
  let manifest: Manifest;
  try {
    manifest = JSON.parse(git("show", `${commit}:package.json`).toString("utf8"));
  } catch {
    return `the history has no commit ${commit}: a shallow clone, or no clone`;
  }
  const [other] = Object.entries(manifest.dependencies).filter(([name, range]) => findInstalled(name, range) === undefined);
  return other && `it needs ${other.join(" ")}, which is not installed`;
}
/** An earlier major version of a library is installed under an alias, such as `commander-14`. */
const findInstalled = (name: string, range: string): string | undefined =>
  [name, `${name}-${majorOf(range)}`].find((folder) => installedMajor(folder) === majorOf(range));
const majorOf = (range: string): string | undefined => /\d+/.exec(range)?.[0];
function installedMajor(name: string): string | undefined {
  try {
    return majorOf(JSON.parse(readFileSync(join(ROOT, "node_modules", name, "package.json"), "utf8")).version);
  } catch {
    return undefined;
  }
}

/**
 * Outside of node_modules, where esbuild does not read tsconfig.json.
 * It takes today's packages, so package.json keeps what only earlier releases need: uplot for their dashboards, and fzstd for images.
 */
function build(commit: string, place: string): void {
  const checkout = mkdtempSync(join(tmpdir(), "trimast-release-"));
  const unfinished = `${place}.${process.pid}`;
  try {
    execFileSync("tar", ["x", "-C", checkout], { input: git("archive", commit) });
    symlinkSync(join(ROOT, "node_modules"), join(checkout, "node_modules"));
    execFileSync(process.execPath, ["scripts/build.mjs"], { cwd: checkout, stdio: "ignore" });
    mkdirSync(unfinished, { recursive: true });
    for (const part of PARTS) cpSync(join(checkout, part), join(unfinished, part), { recursive: true });
    linkAliases(unfinished);
    if (!existsSync(place)) renameSync(unfinished, place);
  } finally {
    for (const folder of [checkout, unfinished]) rmSync(folder, { recursive: true, force: true });
  }
}

function linkAliases(release: string): void {
  const { dependencies }: Manifest = JSON.parse(readFileSync(join(release, "package.json"), "utf8"));
  for (const [name, range] of Object.entries(dependencies)) {
    const alias = findInstalled(name, range) ?? name;
    if (alias === name) continue;
    mkdirSync(join(release, "node_modules"), { recursive: true });
    symlinkSync(join(ROOT, "node_modules", alias), join(release, "node_modules", name));
  }
}
