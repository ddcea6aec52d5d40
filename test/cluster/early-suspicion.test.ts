// Each kind of cluster has its own default for early suspicion: see docs/store/guarantees.md.
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, expect, test } from "vitest";
import { readUpSettings } from "../../src/cli/up/flags.ts";
import { DEFAULT_STORE, effectiveKeys, STORE, usesEarlySuspicion } from "../../src/cluster/settings/index.ts";
import { readFlags } from "../../src/compat/etcd/flags.ts";
import { parseOpenOptions } from "../../src/library/entries/kv-options.ts";

const directory = mkdtempSync(join(tmpdir(), "trimast-suspicion-"));
afterAll(() => rmSync(directory, { recursive: true }));

test.each([
  [{}, true, false],
  [{ quota: "1Gi" }, true, false],
  [{ electionTimeout: "1s" }, false, false],
  [{ heartbeat: "100ms" }, false, false],
  [{ leaseReads: true }, false, false],
  [{ earlySuspicion: false }, false, false],
  [{ earlySuspicion: true }, true, true],
  [{ earlySuspicion: true, electionTimeout: "3s" }, true, true],
])("with the store's settings %j, it is %s under up and %s under run, and is shown so", async (store, underUp, underRun) => {
  const config = join(directory, "cluster.yaml");
  writeFileSync(config, JSON.stringify({ apiVersion: "trimast.dev/v1alpha1", kind: "Cluster", spec: { store } }));
  for (const [isForTests, expected] of [
    [false, underUp],
    [true, underRun],
  ] as const) {
    const { spec } = await readUpSettings({ config, isForTests }).resolve(undefined);
    const shown = effectiveKeys(spec).find(({ key }) => key === "store.earlySuspicion")?.value;
    expect([usesEarlySuspicion(spec.store), shown]).toEqual([expected, expected]);
  }
});

test("settings that an earlier release has stored get it only if their timing is the default", () => {
  expect([DEFAULT_STORE, { ...DEFAULT_STORE, electionMs: 5_000 }].map(usesEarlySuspicion)).toEqual([true, false]);
});

test("trimast etcd and embedded members have it only on request", () => {
  const asEtcd = (flags: Record<string, string>) => ({ ...DEFAULT_STORE, ...readFlags(STORE, new Map(Object.entries(flags))) });
  const embedded = (options: object) => parseOpenOptions({ dataDir: directory, ...options }).cluster.store;
  const stores = [
    asEtcd({ "heartbeat-interval": "200" }),
    embedded({}),
    asEtcd({ "early-suspicion": "true" }),
    embedded({ earlySuspicion: true }),
  ];
  expect(stores.map(usesEarlySuspicion)).toEqual([false, false, true, true]);
});
