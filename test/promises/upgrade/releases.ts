import { existsSync, readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { missingForNode } from "../node-data.ts";
import { buildRelease, ROOT } from "./old-release.ts";
import { isGoodUpgrade, type Release, runUpgrade, upgradeText } from "./run.ts";

const FOLDER = join(ROOT, "test/promises/releases");

/** The versions of all recorded releases, oldest first. */
export const recordedVersions = (): readonly string[] => readdirSync(FOLDER).sort((a, b) => a.localeCompare(b, "en", { numeric: true }));

/** The releases whose programs keep working, and with whose masters a rolling upgrade works. Of the others only the data is promised. */
export const promisingVersions = (): readonly string[] =>
  recordedVersions().filter((version) => existsSync(join(FOLDER, version, "surface.json")));

/** Builds the releases, or returns the reason why they cannot be built here. */
export function recordedReleases(versions = recordedVersions()): readonly Release[] | string {
  const releases: Release[] = [];
  for (const version of versions) {
    const commit = readFileSync(join(FOLDER, version, "commit"), "utf8").trim();
    const program = buildRelease(version, commit);
    if ("missing" in program) return program.missing;
    releases.push({ version, ...program, runsContainers: missingForNode() === undefined });
  }
  return releases;
}

/** `npm run chaos -- upgrade`: each release alone, all masters there and back until the time is over, with a put every few milliseconds. */
export async function upgradeEach(durationMs: number): Promise<{ readonly text: string; readonly isGood: boolean }> {
  const releases = recordedReleases(promisingVersions());
  if (typeof releases === "string") throw new Error(releases);
  const lines: string[] = [];
  let isGood = true;
  for (const release of releases) {
    const report = await runUpgrade({ from: release, everyMs: 5, durationMs });
    lines.push(`release ${release.version}: ${upgradeText(report)}`);
    isGood &&= isGoodUpgrade(report);
  }
  return { text: lines.join("\n"), isGood };
}
