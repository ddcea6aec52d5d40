import { createHash } from "node:crypto";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { NO_BYTES, utf8 } from "../../../src/lib/base/index.ts";
import { describeBackup } from "../../../src/operations/member-data/index.ts";
import { DatabaseWriter } from "../../../src/store/bbolt/index.ts";
import { BUCKET, encodeRevision, META } from "../../../src/store/etcd/database/buckets.ts";

const BUMPED = 1_000_001;

/** Writes a snapshot with the empty record that `etcdutl snapshot restore --bump-revision` leaves. */
function writeSnapshot(compactRevision: number): string {
  const fill = (writer: DatabaseWriter) => {
    writer.beginBucket(BUCKET.key);
    writer.put(encodeRevision({ main: BUMPED, sub: 0, isTombstone: false }), NO_BYTES);
    writer.beginBucket(BUCKET.meta);
    writer.put(utf8(META.compactScheduled), encodeRevision({ main: compactRevision, sub: 0, isTombstone: false }));
    return writer.finish();
  };
  const writer = new DatabaseWriter(fill(new DatabaseWriter()));
  fill(writer);
  const pages = Buffer.concat(writer.take());
  const folder = mkdtempSync(join(tmpdir(), "trimast-bumped-"));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  writeFileSync(join(folder, "db"), Buffer.concat([pages, createHash("sha256").update(pages).digest()]));
  return join(folder, "db");
}

test("a database that was restored with --bump-revision keeps that revision", async () => {
  expect(await describeBackup(writeSnapshot(BUMPED))).toMatchObject({ revision: BUMPED, records: 0 });
});

test("an empty record beyond the compaction is damage", async () => {
  await expect(describeBackup(writeSnapshot(BUMPED - 1))).rejects.toMatchObject({ name: "BackupUnreadable" });
});
