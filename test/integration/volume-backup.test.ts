// Files of claims: what backups, restores and `reset` say and do of them.
import { execFileSync } from "node:child_process";
import { chmodSync, existsSync, lstatSync, mkdirSync, readFileSync, readlinkSync, rmSync, symlinkSync, writeFileSync } from "node:fs";
import { afterAll, beforeAll, expect, test } from "vitest";
import { checksumOf } from "../../src/master/backups/index.ts";
import { Workshop } from "../kit/command-line.ts";

const CLAIMS = "node/here/claims";
let at: Workshop;
beforeAll(async () => {
  at = new Workshop();
  await at.done("up", "--detach", "--masters", "1", "--nodes", "0", "--ports", "auto", "--data-dir", at.path("d"));
  // As a node leaves them: one with a name, one of an earlier release.
  at.write(`d/${CLAIMS}/pvc-1.json`, '{"claim":"shop/data"}');
  at.write(`d/${CLAIMS}/pvc-1/base/orders`, "three\n");
  chmodSync(at.path("d", CLAIMS, "pvc-1/base"), 0o2750);
  symlinkSync("base/orders", at.path("d", CLAIMS, "pvc-1/link"));
  mkdirSync(at.path("d", CLAIMS, "pvc-2"));
});
afterAll(() => at.close());

const save = (...args: readonly string[]) => at.done("snapshot", "save", ...args, "--data-dir", at.path("d"));
const restore = (to: string) => at.run(["snapshot", "restore", at.path("b.db"), "--data-dir", at.path(to), "--ports", "auto"]);

test("a backup names the volumes that it does not hold, and so does its restore", async () => {
  expect(await save(at.path("b.db"))).toContain(
    "not included in the backup: 2 volumes of claims: shop/data, pvc-2; use --volumes to include them",
  );
  const { stdout, code } = await restore("without");
  expect(code).toBe(0);
  expect(stdout).toContain("not in the backup: the files of 2 volumes of claims: shop/data, pvc-2");
  expect(JSON.parse(await save(at.path("j.db"), "-o", "json"))).toMatchObject({
    missingVolumes: [{ claim: "shop/data" }, { name: "pvc-2" }],
  });
});

test("with --volumes their files come back with modes and links", async () => {
  expect(await save(at.path("b.db"), "--volumes")).toMatch(/saved .*b\.db\.volumes: 2 volumes of claims: shop\/data, pvc-2/);
  expect(lstatSync(at.path("b.db.volumes")).mode & 0o777).toBe(0o600);
  const { stdout, code } = await restore("with");
  expect([code, stdout]).toEqual([0, expect.stringContaining("restored 2 volumes of claims: shop/data, pvc-2")]);
  const volume = at.path("with", CLAIMS, "pvc-1");
  expect(readFileSync(`${volume}/base/orders`, "utf8")).toBe("three\n");
  expect(lstatSync(`${volume}/base`).mode & 0o7777).toBe(0o2750);
  expect(readlinkSync(`${volume}/link`)).toBe("base/orders");
});

test("volumes that are there are not overwritten, and those of another snapshot are refused", async () => {
  // In place: the masters' directories were moved away.
  rmSync(at.path("with/m1"), { recursive: true });
  at.write(`with/${CLAIMS}/pvc-1/base/orders`, "four\n");
  expect(await restore("with")).toMatchObject({
    code: 1,
    stderr: expect.stringMatching(/TE0605 .*pvc-1 already exists[\s\S]*move .*node away/),
  });
  expect(at.read(`with/${CLAIMS}/pvc-1/base/orders`)).toBe("four\n");
  const inPlace = await at.run(["snapshot", "restore", at.path("b.db"), "--in-place", "--yes", "--data-dir", at.path("d")]);
  expect(inPlace.stderr).toMatch(/TE0605 [\s\S]*trimast down .*; then move/);
  // Snapshots of an idle cluster are equal, and the archive would belong to both.
  await at.done("kv", "put", "later", "1", "--data-dir", at.path("d"));
  await save(at.path("b.db"));
  expect(await restore("fourth")).toMatchObject({ code: 1, stderr: expect.stringContaining("was written with another snapshot") });
  expect(existsSync(at.path("fourth/m1"))).toBe(false);
  writeFileSync(at.path("b.db.volumes"), "no archive");
  expect(await restore("fourth")).toMatchObject({ code: 1, stderr: expect.stringContaining("is no archive of volumes, or is damaged") });
  rmSync(at.path("b.db.volumes"));
});

/** Replaces the archive beside b.db by one with this index, and a link in place of a volume. */
function forgeArchive(paths: readonly unknown[]): void {
  at.write("forged/trimast-volumes.json", JSON.stringify({ formatVersion: 1, snapshot: checksumOf(at.path("b.db")), paths }));
  at.write(`forged/${CLAIMS}/pvc-1/file`, "");
  if (!existsSync(at.path("forged", CLAIMS, "pvc-link"))) symlinkSync(at.path("outside"), at.path("forged", CLAIMS, "pvc-link"));
  execFileSync("tar", ["--create", "--file", at.path("b.db.volumes"), "--directory", at.path("forged"), "trimast-volumes.json", "node"]);
}

test("an index that names anything but volumes is refused, and nothing outside is touched", async () => {
  at.write("outside/kept", "kept");
  await save(at.path("b.db"));
  const wrong = [at.path("outside"), "../outside", `${CLAIMS}/pvc-1/../../../../../outside`, "node/../claims/pvc-1", "pki", 7];
  const cases = [
    ...wrong.map((path) => ({ paths: [`${CLAIMS}/pvc-1`, path], message: "which is no volume" })),
    { paths: [], message: "names no volumes" },
    { paths: [`${CLAIMS}/pvc-link`], message: "is a symbolic link" },
  ];
  for (const { paths, message } of cases) {
    forgeArchive(paths);
    expect(await restore("forged-restore")).toMatchObject({ code: 1, stderr: expect.stringContaining(message) });
    expect(at.read("outside/kept")).toBe("kept");
  }
  rmSync(at.path("b.db.volumes"));
});

test("a .cluster file whose master is named like a path is refused", async () => {
  await save(at.path("b.db"));
  at.write("b.db.cluster", at.read("b.db.cluster").replace('"name": "m1"', '"name": "../escaped"'));
  expect(await restore("renamed")).toMatchObject({ code: 1, stderr: expect.stringMatching(/TE0603 .*"..\/escaped" as the name/) });
  expect(existsSync(at.path("escaped"))).toBe(false);
});

test("reset names the volumes that it deletes, before and after", async () => {
  const reset = (...args: readonly string[]) => at.run(["reset", "--data-dir", at.path("d"), ...args]);
  expect(await reset()).toMatchObject({ code: 2, stderr: expect.stringContaining("with 2 volumes of claims: shop/data, pvc-2") });
  const { stdout } = await reset("--yes");
  expect(stdout).toContain("deleted 2 volumes of claims: shop/data, pvc-2");
  expect(existsSync(at.path("d"))).toBe(false);
});
