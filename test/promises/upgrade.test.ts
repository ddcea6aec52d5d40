import { expect, test } from "vitest";
import { violation } from "../kit/violation.js";
import { recordedReleases, recordedVersions } from "./upgrade/releases.js";
import { isGoodUpgrade, runUpgrade, upgradeText } from "./upgrade/run.js";

/** Of one cluster: each release has a master. Release 0.4.0 has to begin a group, because earlier ones refuse the clusters that it founds. */
const RELEASES_AT_ONCE = 3;
/** The test builds the releases and upgrades several clusters, which exceeds the usual limit on a slow machine. */
const TEST_MS_MAX = 900_000;

test("a cluster in use goes from earlier releases to this one, and back: clients see failovers, containers nothing", {
  timeout: TEST_MS_MAX,
}, async ({ skip }) => {
  const releases = recordedReleases(recordedVersions());
  if (typeof releases === "string") return skip(releases);
  for (let i = 0; i < releases.length; i += RELEASES_AT_ONCE) {
    const report = await runUpgrade({ from: releases.slice(i, i + RELEASES_AT_ONCE), everyMs: 50, durationMs: 0, allGoBack: false });
    expect(report.wrong, violation("an acknowledged write is lost, or a watch has a gap")).toEqual([]);
    expect(isGoodUpgrade(report), upgradeText(report)).toBe(true);
  }
});
