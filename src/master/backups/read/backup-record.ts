import type { Bytes, Index, Term } from "../../../lib/base/index.js";
import type { Member } from "../../../store/etcd/api/index.js";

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
