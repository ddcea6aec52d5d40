import { type Bytes, hexId, latin1, utf8 } from "../../lib/base/index.ts";
import { KeyValue } from "../../lib/wire/gen/etcd-kv.ts";
import { forEachRecord, readBackup, verifyBackup } from "../../master/backups/read/index.ts";
import { parseRecovery, RECOVERY_KEY, type RecoveryRecord } from "../../master/machine/index.ts";
import type { Member } from "../../store/etcd/api/index.ts";
import { hasKeyPrefix, recordRevision } from "../../store/mvcc/index.ts";
import { type NewMember, type Restored, revisionOf, stageMember, whileMarked } from "./new-member.ts";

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

const KUBERNETES_PREFIX = utf8("/registry/");

/** Restores the backup in one pass, and chooses the revision bump from whether it has the keys of a Kubernetes API server. */
export async function restoreAnyBackup(
  options: Omit<RestoreOptions, "bumpRevision">,
  verified: { readonly sha256: string },
  chooseBump: (hasKubernetes: boolean) => number,
): Promise<Restored> {
  let hasKubernetes = false;
  const onPair = (key: string, value: Bytes): void => {
    if (hasKubernetes || recordRevision(key) === undefined) return;
    hasKubernetes = hasKeyPrefix(value, KUBERNETES_PREFIX);
  };
  const source = {
    records: () => readBackup(options.file),
    checksum: () => verified.sha256,
    onPair,
    chooseBump: () => chooseBump(hasKubernetes),
  };
  return stageMember({ ...options, bumpRevision: 0 }, source);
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
  for await (const record of await readBackup(file)) {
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
  const facts = { index: 0, term: 0, revision: 1, records: 0 };
  let members: BackupFacts["members"] = [];
  await forEachRecord(await readBackup(file), (record) => {
    if (record.kind === "checkpoint") {
      Object.assign(facts, { index: record.checkpoint.index, term: record.checkpoint.term });
      members = record.checkpoint.members().map((m) => ({ name: m.name, id: hexId(m.id), peerUrls: m.peerUrls }));
    }
    if (record.kind !== "pair") return undefined;
    if (recordRevision(record.key) !== undefined) facts.records++;
    facts.revision = Math.max(facts.revision, revisionOf(record));
    return undefined;
  });
  return { bytes, sha256, ...facts, members };
}
