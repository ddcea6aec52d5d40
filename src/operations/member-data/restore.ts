import { type Bytes, type ClusterId, hexId, latin1, utf8 } from "../../lib/base/index.ts";
import { KeyValue } from "../../lib/wire/gen/etcd-kv.ts";
import { checksumOf } from "../../master/backups/index.ts";
import { forEachRecord, readBackup, verifyBackup } from "../../master/backups/read/index.ts";
import { parseRecovery, RECOVERY_KEY, type RecoveryRecord } from "../../master/machine/index.ts";
import { createMemoryBackend, createMemoryStore, type MemoryStore } from "../../store/backend/index.ts";
import type { Member } from "../../store/etcd/api/index.ts";
import { hasKeyPrefix, recordRevision, StoredKeyValue } from "../../store/mvcc/index.ts";
import { type CopySettings, copyRecords } from "./copied-records.ts";
import { fillBackend, type MemberSource, type NewMember, type Restored, revisionOf, stageMember, whileMarked } from "./new-member.ts";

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

/** These keys hold the addresses, roles and CAs of the saved cluster's masters. A new cluster's masters write their own. */
const MASTER_KEY_PREFIXES = ["/registry/masterleases/", "/registry/leases/kube-system/apiserver-"];
const MASTER_KEYS = [
  "/registry/configmaps/kube-system/extension-apiserver-authentication",
  "/registry/services/endpoints/default/kubernetes",
  "/registry/endpointslices/default/kubernetes",
  "/registry/leases/kube-system/kube-controller-manager",
  "/registry/leases/kube-system/kube-scheduler",
  // This Service has the address of the process that serves the built-in metrics API, which registers itself again.
  "/registry/services/specs/kube-system/hollow-metrics",
];

function describesMasters(recordKey: string, record: Bytes): boolean {
  if (recordRevision(recordKey) === undefined || !hasKeyPrefix(record, KUBERNETES_PREFIX)) return false;
  const key = latin1(new StoredKeyValue(record).key);
  const isRootCa = key.startsWith("/registry/configmaps/") && key.endsWith("/kube-root-ca.crt");
  return isRootCa || MASTER_KEYS.includes(key) || MASTER_KEY_PREFIXES.some((prefix) => key.startsWith(prefix));
}

export interface BackupSourceOptions {
  readonly file: string;
  /** Gets whether the backup has the keys of a Kubernetes API server, and the backup's revision. */
  readonly chooseBump: (hasKubernetes: boolean, revision: number) => number;
  /** Leaves out the Kubernetes objects that describe the saved cluster's masters. Such data must then get a bump. */
  readonly omitsMasters: boolean;
  /** This is set if the data is for an independent cluster. */
  readonly copy?: CopySettings | undefined;
}

/** Restores a verified backup in one pass. */
export const restoreAnyBackup = (
  options: Omit<NewMember, "bumpRevision"> & BackupSourceOptions,
  verified: { readonly sha256: string },
): Promise<Restored> => stageMember({ ...options, bumpRevision: 0 }, toMemberSource(options, verified.sha256));

/** Returns the data with which the members of an in-memory cluster start from a verified backup. */
export async function restoreIntoMemory(
  { encryptionConfig, ...options }: Omit<BackupSourceOptions, "copy"> & Pick<CopySettings, "encryptionConfig">,
  { clusterId, members }: { readonly clusterId: ClusterId; readonly members: readonly Member[] },
): Promise<MemoryStore> {
  const store = createMemoryStore();
  const cluster = { founders: members, chooseId: () => clusterId, bumpRevision: 0 };
  const source = toMemberSource({ ...options, copy: { encryptionConfig, isInMemory: true } }, checksumOf(options.file));
  await fillBackend(createMemoryBackend({ store }), source, cluster);
  return store;
}

function toMemberSource({ file, chooseBump, omitsMasters, copy }: BackupSourceOptions, sha256: string): MemberSource {
  let hasKubernetes = false;
  const onPair = (key: string, value: Bytes): void => {
    if (hasKubernetes || recordRevision(key) === undefined) return;
    hasKubernetes = hasKeyPrefix(value, KUBERNETES_PREFIX);
  };
  return {
    records: async () => (copy === undefined ? readBackup(file) : copyRecords(await readBackup(file), copy)),
    checksum: () => sha256,
    onPair,
    chooseBump: (revision) => chooseBump(hasKubernetes, revision),
    ...(omitsMasters && { isOmitted: describesMasters }),
  };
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
