import { hexId, latin1 } from "../../lib/base/index.js";
import { KeyValue } from "../../lib/wire/gen/etcd-kv.js";
import { readBackup, verifyBackup } from "../../master/backups/read/index.js";
import { parseRecovery, RECOVERY_KEY, type RecoveryRecord } from "../../master/machine/index.js";
import type { Member } from "../../store/etcd/api/index.js";
import { recordRevision } from "../../store/mvcc/index.js";
import { type NewMember, type Restored, revisionOf, stageMember, whileMarked } from "./new-member.js";

export interface RestoreOptions extends NewMember {
  readonly file: string;
}

/** Makes the backup a member of a new cluster. */
export async function restoreBackup(options: RestoreOptions): Promise<Restored> {
  return whileMarked(options, async () => {
    const { sha256 } = await verifyBackup(options.file);
    return stageMember(options, { records: () => readBackup(options.file), checksum: () => sha256 });
  });
}

const KUBERNETES_PREFIX = "/registry/";

/** Whether the backup has keys of a Kubernetes API server. */
export async function holdsKubernetes(file: string): Promise<boolean> {
  await verifyBackup(file);
  for await (const record of readBackup(file)) {
    if (record.kind !== "pair" || recordRevision(record.key) === undefined) continue;
    if (latin1(KeyValue.from(record.value).key).startsWith(KUBERNETES_PREFIX)) return true;
  }
  return false;
}

/** The facts that a backup records about the cluster that it was taken from. */
export interface BackupInfo {
  /** The store's revision. After a revision bump it is higher than that of the last write. */
  readonly revision: number;
  readonly members: readonly Member[];
  readonly recovery: RecoveryRecord | undefined;
}

export async function readBackupInfo(file: string): Promise<BackupInfo> {
  await verifyBackup(file);
  let revision = 1;
  let members: readonly Member[] = [];
  let recovery: RecoveryRecord | undefined;
  for await (const record of readBackup(file)) {
    if (record.kind === "checkpoint") members = record.checkpoint.members();
    if (record.kind !== "pair") continue;
    revision = Math.max(revision, revisionOf(record));
    const pair = recordRevision(record.key) && KeyValue.from(record.value);
    if (pair !== undefined && latin1(pair.key) === RECOVERY_KEY) recovery = parseRecovery(pair.value);
  }
  return { revision, members, recovery };
}

export interface BackupFacts {
  readonly bytes: number;
  readonly sha256: string;
  readonly index: number;
  readonly term: number;
  readonly revision: number;
  readonly records: number;
  readonly members: readonly { readonly name: string; readonly id: string; readonly peerUrls: readonly string[] }[];
}

/** What a backup holds, after all of it was checked. */
export async function describeBackup(file: string): Promise<BackupFacts> {
  const { bytes, sha256 } = await verifyBackup(file);
  let facts = { index: 0, term: 0, revision: 1, records: 0 };
  let members: BackupFacts["members"] = [];
  for await (const record of readBackup(file)) {
    if (record.kind === "checkpoint") {
      facts = { ...facts, index: record.checkpoint.index, term: record.checkpoint.term };
      members = record.checkpoint.members().map((m) => ({ name: m.name, id: hexId(m.id), peerUrls: m.peerUrls }));
    }
    if (record.kind !== "pair") continue;
    const records = facts.records + (recordRevision(record.key) === undefined ? 0 : 1);
    facts = { ...facts, revision: Math.max(facts.revision, revisionOf(record)), records };
  }
  return { bytes, sha256, ...facts, members };
}
