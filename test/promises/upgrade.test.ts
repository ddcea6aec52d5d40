import { spawnSync } from "node:child_process";
import { expect, onTestFinished, test } from "vitest";
import { Workshop } from "../kit/command-line.ts";
import { violation } from "../kit/violation.ts";
import { promisingVersions, recordedReleases } from "./upgrade/releases.ts";
import { isGoodUpgrade, runUpgrade, upgradeText } from "./upgrade/run.ts";

/** The tests may build a release first, which exceeds the usual limit on a slow machine. */
const SLOW = { timeout: 900_000 };

test.for(promisingVersions())(
  "a cluster in use goes from %s to this release, and back: clients see failovers, containers nothing",
  SLOW,
  async (version, { skip }) => {
    const releases = recordedReleases([version]);
    if (typeof releases === "string") return skip(releases);
    for (const from of releases) {
      const report = await runUpgrade({ from, everyMs: 50, durationMs: 0 });
      expect(report.wrong, violation("an acknowledged write is lost, or a watch has a gap")).toEqual([]);
      expect(isGoodUpgrade(report), upgradeText(report)).toBe(true);
    }
  },
);

test.for(["0.3.0", "0.8.0"])("a running cluster of %s is refused, and is upgraded as the advice says", SLOW, async (version, { skip }) => {
  const releases = recordedReleases([version]);
  if (typeof releases === "string") return skip(releases);
  const at = new Workshop();
  onTestFinished(() => at.close());
  const run = (...args: string[]) => at.run([...args, "--data-dir", "d"]);
  const done = (...args: string[]) => at.done(...args, "--data-dir", "d");
  const up = [releases[0]?.program ?? "", "up", "--detach", "--ports", "auto", "--nodes", "1", "--data-dir", "d"];
  expect(spawnSync(process.execPath, up, { cwd: at.directory, stdio: "ignore" }).status).toBe(0);
  await done("kv", "put", "kept", "yes");
  await done("snapshot", "save", "before.db");

  const { masters } = at.clusterFile("d");
  for (const command of [["restart", "--rolling"], ["resize", "5"], ["start", "--all"], ["status"]]) {
    const { code, stderr } = await run(...command);
    expect(stderr, command.join(" ")).toMatch(
      /runs release .*stop all masters and upgrade them together: trimast down.*, then trimast up/s,
    );
    expect([code, at.clusterFile("d").masters]).toEqual([1, masters]);
  }
  await done("down");
  await done("up", "--detach", "--no-context");
  expect(await done("kv", "get", "kept", "-o", "value"), violation("a write is lost")).toBe("yes\n");
});
