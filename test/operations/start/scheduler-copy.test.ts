import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { schedulerCopyPath } from "../../../src/cluster/directory/index.ts";
import type { ClusterSpec } from "../../../src/cluster/settings/index.ts";
import { storedSettingsWarnings } from "../../../src/operations/start/index.ts";
import { syncSchedulerConfigCopy } from "../../../src/operations/start/scheduler-config.ts";
import { folderFor } from "../../kit/folder.ts";

const GOOD = "apiVersion: kubescheduler.config.k8s.io/v1\nkind: KubeSchedulerConfiguration\nprofiles: [{ schedulerName: own }]\n";
const dataDir = folderFor("trimast-scheduler-copy-");
const copy = schedulerCopyPath(dataDir);
const specWith = (schedulerConfig: string) => ({ schedulerConfig, store: { requestBytesMax: 1 } }) as ClusterSpec;

test("a file with a mistake does not replace the copy, where it would be read leniently", async () => {
  const file = join(dataDir, "mine.yaml");
  for (const text of [GOOD, `${GOOD}profiles: []\n`]) {
    writeFileSync(file, text);
    await syncSchedulerConfigCopy(dataDir, specWith(file));
    expect(readFileSync(copy, "utf8")).toBe(GOOD);
  }
});

test("a copy that cannot be read is a warning, and the command goes on", async () => {
  writeFileSync(join(dataDir, "cluster.json"), "{}");
  writeFileSync(copy, "profiles: [");
  const warnings = await storedSettingsWarnings({ spec: specWith(copy) });
  expect(warnings).toEqual([expect.stringContaining("scheduler-config.yaml")]);
});
