import { createHash, randomBytes } from "node:crypto";
import { existsSync, mkdtempSync, readdirSync, statSync, writeFileSync } from "node:fs";
import { basename, dirname, join } from "node:path";
import { expect, test } from "vitest";
import { clusterFolder, listUnrelatedFiles } from "../../../src/cluster/directory/index.ts";
import { DEFAULT_BACKUPS, VERSION } from "../../../src/cluster/settings/index.ts";
import { parseClusterConfig } from "../../../src/cluster/settings/parse.ts";
import { createNodeClock, createNodeLog } from "../../../src/lib/host/node/index.ts";
import { BackupScheduler, listBackups, readClusterBackup, type SaveBackupOptions, saveBackup } from "../../../src/master/backups/index.ts";
import { saveBackup as saveFromStore } from "../../../src/operations/backup/index.ts";
import { GRPC, RemoteError, type SnapshotChunk } from "../../../src/store/etcd/api/index.ts";
import { folderFor } from "../../kit/folder.ts";
import { HAS_MODES } from "../../kit/systems.ts";
import { until } from "../../kit/until.ts";

const ROOT = folderFor("trimast-backups-");
const newDirectory = (): string => mkdtempSync(join(ROOT, "d"));
const specOf = (backups: string) =>
  parseClusterConfig(
    `apiVersion: trimast.dev/v1alpha1\nkind: Cluster\nspec:\n  masters: [{ name: m1, client: "a:1", peer: "a:2" }]\n  backups: ${backups}\n`,
    join(ROOT, "c.yaml"),
  );

/** `beforeEnd` runs before the checksum is sent. */
async function* chunksOf(beforeEnd: () => void = () => {}): AsyncIterable<SnapshotChunk> {
  const blob = randomBytes(100_352);
  yield { blob, remainingBytes: 0, version: "" };
  beforeEnd();
  yield { blob: createHash("sha256").update(blob).digest(), remainingBytes: 0, version: "" };
}
let seconds = 0;
const save = (dataDir: string, backups: string, more: Partial<SaveBackupOptions> = {}) =>
  saveBackup({
    dataDir,
    name: "m1",
    reason: "scheduled",
    chunks: chunksOf(),
    clusterFile: { spec: specOf(backups) },
    time: new Date(++seconds * 1_000),
    ...more,
  });

test("the last few are kept with their .cluster files, and nothing else is deleted", async () => {
  const dataDir = newDirectory();
  const recovery = await save(dataDir, "{ keep: 2 }", { reason: "recovery" });
  const other = await save(dataDir, "{ keep: 2 }", { name: "m2" });
  const first = await save(dataDir, "{ keep: 2 }");
  writeFileSync(`${first.path}.gz`, "mine");
  const [second, third] = [await save(dataDir, "{ keep: 2 }"), await save(dataDir, "{ keep: 2 }")];
  expect(listBackups(dataDir, {})).toMatchObject([third, second, other, { ...recovery, reason: "recovery", release: VERSION }]);
  expect(existsSync(`${first.path}.cluster`)).toBe(false);
  expect(readClusterBackup(third.path)?.spec.backups?.keep).toBe(2);
  if (HAS_MODES) expect(statSync(third.path).mode & 0o777).toBe(0o600);
  expect(listUnrelatedFiles(dataDir, clusterFolder(["m1"]))).toEqual([join("backups", `${basename(first.path)}.gz`)]);
});

test("a backup that breaks off, or that the disk changed, leaves nothing and replaces nothing", async () => {
  const dataDir = newDirectory();
  const folder = dirname((await save(dataDir, "{ keep: 1 }")).path);
  const before = readdirSync(folder);
  const broken = chunksOf(() => expect.fail("connection lost"));
  await expect(save(dataDir, "{ keep: 1 }", { chunks: broken })).rejects.toThrow("connection lost");
  const damaged = chunksOf(() => {
    const part = readdirSync(folder).find((file) => file.endsWith(".part")) ?? "";
    writeFileSync(join(folder, part), "rot", { flag: "r+" });
  });
  await expect(save(dataDir, "{ keep: 1 }", { chunks: damaged })).rejects.toThrow("does not read back");
  expect(readdirSync(folder)).toEqual(before);
});

test("one that is too large for the disk is refused before it is written", async () => {
  const dataDir = newDirectory();
  async function* huge(): SaveBackupOptions["chunks"] {
    yield { blob: randomBytes(512), remainingBytes: 2 ** 52 };
    expect.fail("it was read on");
  }
  await expect(save(dataDir, "{}", { chunks: huge() })).rejects.toMatchObject({ fix: expect.stringContaining("diskPercent") });
  expect(readdirSync(join(dataDir, "backups"))).toEqual([]);
});

test("two clusters with the same names share a folder without deleting each other's backups", async () => {
  const [a, b, settings] = [newDirectory(), newDirectory(), "{ keep: 1, folder: shared }"];
  const [ofA, ofB] = [await save(a, settings), await save(b, settings)];
  expect(ofA.path.startsWith(join(ROOT, "shared", "m1-"))).toBe(true);
  expect([listBackups(a, specOf(settings)), listBackups(b, specOf(settings))]).toMatchObject([[ofA], [ofB]]);
  expect(listUnrelatedFiles(a, clusterFolder(["m1"]))).toEqual([]);
});

test("an interval of zero is refused with the way to turn backups off", () => {
  expect(() => specOf("{ interval: 0s }")).toThrow("enabled: false");
});

test("a master removes what a killed one left, saves none while its data is in doubt, and reports that as overdue", async () => {
  const dataDir = newDirectory();
  const { path } = await save(dataDir, "{}");
  const killed = path.replace("scheduled", "upgrade");
  for (const suffix of [".part", ".cluster"]) writeFileSync(`${killed}${suffix}`, "half");
  const real = createNodeClock();
  let [aheadMs, doubt]: [number, string | undefined] = [0, "it is being repaired"];
  const clock = {
    ...real,
    after: real.after.bind(real),
    wallMs: () => real.wallMs() + aheadMs,
    monotonicMs: () => real.monotonicMs() + aheadMs,
  };
  const keeper = new BackupScheduler({
    dataDir,
    name: "m1",
    specAtStartup: specOf("{}"),
    settings: { ...DEFAULT_BACKUPS, intervalMs: 20 },
    source: { snapshot: chunksOf, suspectDataReason: () => doubt },
    host: { clock, log: createNodeLog({ level: "error" }) },
  });
  keeper.start();
  try {
    await until("the folder is read", () => keeper.status.last?.path === path);
    expect(readdirSync(dirname(path))).toEqual([basename(path), `${basename(path)}.cluster`]);
    await expect(keeper.save("upgrade")).rejects.toThrow("it is being repaired");
    aheadMs = 3_600_000;
    expect(keeper.status).toMatchObject({ isOverdue: true, doubt, last: { path } });
    doubt = undefined;
    await until("a backup is saved", () => keeper.status.last?.path !== path && keeper.status.failure === undefined);
    expect(keeper.status.isOverdue).toBe(false);
  } finally {
    await keeper.stop();
  }
});

test("`snapshot save` starts again when its member dies, and reports transfers that keep breaking off", async () => {
  const saveDespite = (deaths: number, file: string) => {
    let left = deaths;
    const die = (): void => {
      if (left-- > 0) throw new RemoteError(GRPC.unavailable, "Connection dropped");
    };
    return saveFromStore({ store: { snapshot: () => chunksOf(die) }, file, dataDir: undefined, withVolumes: false });
  };
  const folder = newDirectory();
  expect((await saveDespite(2, join(folder, "whole.db"))).bytes).toBe(100_352 + 32);
  await expect(saveDespite(3, join(folder, "broken.db"))).rejects.toThrow("transfer broke off, and nothing was saved: Connection dropped");
  expect(readdirSync(folder)).toEqual(["whole.db"]);
});
