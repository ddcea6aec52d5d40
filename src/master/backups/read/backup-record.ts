import type { Bytes, Index, Term } from "../../../lib/base/index.ts";
import type { Member } from "../../../store/etcd/api/index.ts";

export interface BackupCheckpoint {
  readonly index: Index;
  readonly term: Term;
  /** Members of the cluster that the backup was taken from. */
  readonly members: () => readonly Member[];
}
/** The same of either format: a checkpoint, the pairs of the store in order, and their number. */
export type BackupRecord =
  | { readonly kind: "checkpoint"; readonly checkpoint: BackupCheckpoint }
  | { readonly kind: "pair"; readonly key: string; readonly value: Bytes }
  | { readonly kind: "end"; readonly pairs: number };

export type BackupRecords = Iterable<BackupRecord> | AsyncIterable<BackupRecord>;

/** Waits only where the source or `visit` needs it, because `for await` would cost a promise for each of a million records. */
export async function forEachRecord(records: BackupRecords, visit: (record: BackupRecord) => Promise<void> | undefined): Promise<void> {
  if (Symbol.asyncIterator in records) for await (const record of records) await visit(record);
  else
    for (const record of records) {
      const pending = visit(record);
      if (pending !== undefined) await pending;
    }
}
