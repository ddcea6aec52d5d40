import { type Bytes, noteGarbage } from "../../../../lib/base/index.ts";
import type { BackendSnapshot } from "../../../backend/types.ts";
import { fileBytes, type Layout } from "../../../bbolt/index.ts";
import type { SnapshotChunk } from "../../api/index.ts";
import { type DatabaseHead, EtcdDatabaseWriter } from "../../database/index.ts";
import { SNAPSHOT_BLOB_BYTES } from "../limits.ts";
import { ClusterMembers } from "../membership/membership.ts";
import { STORAGE_VERSION } from "../versions.ts";

export interface Sha256 {
  update(bytes: Bytes): void;
  digest(): Bytes;
}

function headOf({ appliedIndex, appliedTerm, state }: BackendSnapshot["meta"]): DatabaseHead {
  const members = ClusterMembers.decode(state);
  return { index: appliedIndex, term: appliedTerm, members: members.list(), removed: members.removed() };
}

/** Reads the pairs once, to learn where everything will lie: the file's first page says it. */
async function measure(snapshot: BackendSnapshot): Promise<Layout> {
  const writer = new EtcdDatabaseWriter(headOf(snapshot.meta));
  for await (const batch of snapshot.pairs()) writer.add(batch);
  return writer.finish();
}

async function* databasePages(snapshot: BackendSnapshot, layout: Layout): AsyncGenerator<Bytes> {
  const writer = new EtcdDatabaseWriter(headOf(snapshot.meta), layout);
  for await (const batch of snapshot.pairs()) {
    writer.add(batch);
    yield* writer.take();
  }
  writer.finish();
  yield* writer.take();
}

/** The stream of the Maintenance service: a database as etcd's own tools open it. `remainingBytes` counts down, the last chunk is the SHA-256
 *  of all before, which etcdctl and etcdutl look for. */
export async function* backupChunks(snapshot: BackendSnapshot, sha256: Sha256): AsyncGenerator<SnapshotChunk> {
  const layout = await measure(snapshot);
  let remaining = fileBytes(layout);
  for await (const pages of databasePages(snapshot, layout)) {
    // Only the pages of large values are longer than a blob.
    for (let at = 0; at < pages.length; at += SNAPSHOT_BLOB_BYTES) {
      const blob = pages.subarray(at, at + SNAPSHOT_BLOB_BYTES);
      sha256.update(blob);
      remaining -= blob.length;
      yield { remainingBytes: remaining, blob, version: STORAGE_VERSION };
      noteGarbage(blob.length);
    }
  }
  yield { remainingBytes: 0, blob: sha256.digest(), version: STORAGE_VERSION };
}
