import { execFileSync, spawnSync } from "node:child_process";
import { cpSync, existsSync, mkdirSync, mkdtempSync, renameSync, rmSync, symlinkSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { PREVIOUS_VERSION, ROOT, readRecorded } from "../recorded.ts";

/** Kept, so that a second run builds nothing. */
const BUILT = join(ROOT, "node_modules/.trimast/releases");
/** What its package has, and its programs look for. */
const PARTS = ["dist", "cluster-configs", "proto", "package.json"];

const COMMIT = readRecorded(PREVIOUS_VERSION, "commit").toString("utf8").trim();
const PLACE = join(BUILT, `${PREVIOUS_VERSION}-${COMMIT.slice(0, 8)}`);

/** Returns why the previous release cannot be built here, or undefined if it can. */
export const missingPreviousRelease = (): string | undefined =>
  existsSync(PLACE) || spawnSync("git", ["cat-file", "-e", COMMIT], { cwd: ROOT }).status === 0
    ? undefined
    : `the history has no commit ${COMMIT}: a shallow clone, or no clone`;

/** Returns the previous release's package as its users have it, and its command line. The first call builds it. */
export function buildPreviousRelease(): { readonly root: string; readonly program: string } {
  if (!existsSync(PLACE)) build(COMMIT, PLACE);
  return { root: PLACE, program: join(PLACE, "dist/trimast.js") };
}

/** The build takes today's packages. It runs outside of node_modules, where esbuild does not read tsconfig.json. */
function build(commit: string, place: string): void {
  const checkout = mkdtempSync(join(tmpdir(), "trimast-release-"));
  const unfinished = `${place}.${process.pid}`;
  try {
    execFileSync("tar", ["x", "-C", checkout], { input: execFileSync("git", ["archive", commit], { cwd: ROOT, maxBuffer: 1024 ** 3 }) });
    symlinkSync(join(ROOT, "node_modules"), join(checkout, "node_modules"));
    execFileSync(process.execPath, ["--run", "build"], { cwd: checkout, stdio: "ignore" });
    mkdirSync(unfinished, { recursive: true });
    for (const part of PARTS) cpSync(join(checkout, part), join(unfinished, part), { recursive: true });
    if (!existsSync(place)) renameSync(unfinished, place);
  } finally {
    for (const folder of [checkout, unfinished]) rmSync(folder, { recursive: true, force: true });
  }
}
