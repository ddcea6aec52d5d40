import { randomUUID } from "node:crypto";
import { existsSync } from "node:fs";
import { join } from "node:path";
import {
  type ClusterFile,
  hasRemoteMasters,
  pkiDirectory,
  readStartRecord,
  schedulerCopyPath,
  updateClusterFile,
  writeStartRecord,
} from "../../cluster/directory/index.ts";
import * as CLUSTER_LIMITS from "../../cluster/limits/index.ts";
import { listHollowNodes } from "../../cluster/members/index.ts";
import { withoutApi } from "../../cluster/processes/index.ts";
import type { ClusterSpec } from "../../cluster/settings/index.ts";
import { omitUndefined } from "../../lib/base/index.ts";
import { SILENT } from "../../lib/host/index.ts";
import { BackupUnreadable, installBackupKeys } from "../../master/backups/index.ts";
import { OperationError } from "../base/index.ts";
import type { Imported as ImportedMember, NewMember, Restored as RestoredMember } from "../member-data/index.ts";
import { writeSchedulerConfigCopy } from "../start/index.ts";
import { type PreparedRestore, prepareRestore, type RestoreDestination } from "./prepare.ts";
import { NO_VOLUMES, type RestoredVolumes, type StagedVolumes, stageVolumes } from "./staged-volumes.ts";
import { restoreInto } from "./target.ts";

// This module creates a cluster's data directory from a snapshot (`trimast snapshot restore`) or from an etcd data
// directory. Both contain only the store's data. Trimast saves the cluster's settings, its PKI (CA certificates and private
// keys) and the list of its saved volumes separately, in a `.cluster` file next to each snapshot.

export interface RestoredCluster<Member extends RestoredMember = RestoredMember> {
  /** The revision and IDs of each restored store member, by name. */
  readonly members: ReadonlyMap<string, Member>;
  readonly spec: ClusterSpec;
  /** The number of simulated nodes, which Kubemark calls hollow nodes. */
  readonly hollowNodes: number;
  /** The `.cluster` file or data directory that supplied the PKI and the settings. Undefined if none was found. */
  readonly sourcePath: string | undefined;
  /**
   * False if the original CA or service account key was not restored. New keys are then generated at startup, and existing
   * credentials stop working.
   */
  readonly hasKeys: boolean;
  readonly volumes: RestoredVolumes;
  readonly warnings: readonly string[];
}

export interface SnapshotOptions extends RestoreDestination {
  readonly file: string;
  /**
   * How far the revision is raised, as with etcdutl's --bump-revision. The default is 0 unless the snapshot has
   * Kubernetes objects.
   */
  readonly bumpRevision?: number | undefined;
}

export type RestoredSnapshot = RestoredCluster & { readonly bumpRevision: number };

export async function restoreSnapshot(options: SnapshotOptions): Promise<RestoredSnapshot> {
  return writeSnapshot(options, await prepareRestore(options.file, options));
}

/** Writes the cluster that one of the preparations has planned and checked. */
export async function writeSnapshot(options: SnapshotOptions, prepared: PreparedRestore): Promise<RestoredSnapshot> {
  const { file, dataDir, member } = options;
  const [{ restoreAnyBackup }, { verifyBackup }] = await Promise.all([
    import("../member-data/index.ts"),
    import("../../master/backups/read/index.ts"),
  ]);
  const verified = await verifyBackup(file);
  // `keysSource` supplies everything that is saved apart from the snapshot: the PKI, the settings and the list of volumes.
  const savedVolumes = prepared.keysSource?.backup.volumes ?? [];
  const hasSettings = prepared.keysSource !== undefined || options.requestedCluster?.isFromFile === true;
  // Members that are restored one by one must arrive at the same revision and cluster ID.
  const kubernetesBump = member === undefined ? CLUSTER_LIMITS.computeRevisionBump(Date.now()) : CLUSTER_LIMITS.RESTORE_REVISION_BUMP;
  let [bumpRevision, spec] = [0, prepared.spec];
  const decide = (hasKubernetes: boolean, revision: number): number => {
    // An API server would write its own keys into the data of a plain etcd, and compact its history.
    if (!hasKubernetes && !hasSettings) spec = toStoreAlone(spec);
    // Bump the revision for Kubernetes data. Otherwise running kubelets and controllers would watch from revisions
    // that the store has not reached, and miss changes.
    const usualBump = hasKubernetes ? kubernetesBump : 0;
    bumpRevision = options.bumpRevision ?? Math.max(usualBump, (prepared.revisionMin ?? 0) - revision);
    return bumpRevision;
  };
  const omitsMasters = prepared.mode !== "restore";
  const copy = prepared.mode === "copy" ? { encryptionConfig: spec.encryptionConfig, isInMemory: false } : undefined;
  const restored = await writeCluster(options, prepared, {
    // Skip volumes when restoring a single member, because its machine may not be the one that they were saved on.
    stageVolumes: async () => (member === undefined ? stageVolumes(file, dataDir, savedVolumes) : NO_VOLUMES),
    stageMember: (newMember) => restoreAnyBackup({ ...newMember, file, chooseBump: decide, omitsMasters, copy }, verified),
    getFinalSpec: () => spec,
  });
  return { ...restored, bumpRevision };
}

const toStoreAlone = (spec: ClusterSpec): ClusterSpec => ({ ...withoutApi(spec), nodes: 0 });

export interface EtcdOptions extends RestoreDestination {
  readonly etcdDirectory: string;
  readonly etcdWalDirectory?: string | undefined;
}

/**
 * Imports the data directory of a stopped etcd. If no Trimast PKI and settings were found for it, the new cluster runs only the
 * store, without a Kubernetes API server or simulated nodes.
 */
export async function importEtcdDirectory(options: EtcdOptions): Promise<RestoredCluster<ImportedMember>> {
  const { etcdDirectory, etcdWalDirectory } = options;
  const prepared = await prepareRestore(etcdDirectory, options);
  const spec = prepared.keysSource === undefined ? toStoreAlone(prepared.spec) : prepared.spec;
  const { importEtcd } = await import("../member-data/index.ts");
  const steps: StagingSteps<ImportedMember> = {
    stageVolumes: async () => NO_VOLUMES,
    stageMember: (member) => importEtcd({ ...member, bumpRevision: 0, etcdDirectory, etcdWalDirectory }).catch(throwImportError),
  };
  return writeCluster(options, { ...prepared, spec }, steps);
}

function throwImportError(error: unknown): never {
  if (!(error instanceof BackupUnreadable)) throw error;
  const fix = "stop etcd and try again; or leave it running, and use etcdctl snapshot save FILE and then trimast snapshot restore FILE";
  throw new OperationError("snapshotUnreadable", error.message, { fix, cause: error });
}

/** These steps stage data: they write it to a temporary location, from which a later `publish()` moves it into place. */
interface StagingSteps<Member> {
  stageVolumes(): Promise<StagedVolumes>;
  stageMember(member: Omit<NewMember, "bumpRevision">): Promise<Member>;
  /** Returns the settings to save, if they depend on what the data has turned out to be. */
  getFinalSpec?(): ClusterSpec;
}

/**
 * Writes the cluster crash-safely. A marker file blocks startup until it is complete, and nothing is moved into place
 * before everything is staged.
 */
function writeCluster<Member extends RestoredMember>(
  destination: RestoreDestination,
  prepared: PreparedRestore,
  steps: StagingSteps<Member>,
): Promise<RestoredCluster<Member>> {
  const { dataDir, command } = destination;
  const { memberNames, keysSource, warnings } = prepared;
  return restoreInto(dataDir, { command, members: memberNames, former: prepared.former }, async (transaction) => {
    const stagedVolumes = await steps.stageVolumes();
    // Two copies of one backup may get the same ports, and must still differ.
    const oldClusterId = prepared.mode === "copy" ? randomUUID() : replacedClusterId(prepared.spec, destination);
    const memberOptions = { cluster: prepared.spec, log: SILENT, stageOnly: true, ...omitUndefined({ replaces: oldClusterId }) };
    const [firstName = "", ...otherNames] = memberNames;
    const otherIds = new Map<string, string>();
    const others = otherNames.map((name) => ({
      name,
      dataDir: join(dataDir, name),
      onStaged: (id: string) => void otherIds.set(name, id),
    }));
    const first = await steps.stageMember({ ...memberOptions, name: firstName, dataDir: join(dataDir, firstName), others });
    const members = new Map(memberNames.map((name) => [name, { ...first, memberId: otherIds.get(name) ?? first.memberId }]));
    const spec = steps.getFinalSpec?.() ?? prepared.spec;

    transaction.publish();
    const volumes = await stagedVolumes.publish(transaction);
    if (keysSource && prepared.mode === "restore") installBackupKeys(dataDir, keysSource.backup);
    // Do not save the settings if only one member is restored. `trimast up` starts every member that they list on this
    // machine, so it would create empty duplicates of the members that belong on other machines.
    if (destination.member === undefined) saveSettings(dataDir, { ...prepared, spec });
    // Record that each member has data, as its first startup would, so that a later loss of that data is detected.
    for (const [name, { memberId, clusterId }] of members) writeStartRecord(join(dataDir, name), { id: memberId, clusterId });

    const hollowNodes = listHollowNodes({ spec, ...nodeChangesOf(prepared) }).length;
    return { members, spec, hollowNodes, sourcePath: keysSource?.path, hasKeys: hasKeys(dataDir), volumes, warnings };
  });
}

/** Returns the ID of the cluster that previously ran in this directory. It is an input to the new cluster ID, so that the two differ. */
function replacedClusterId(spec: ClusterSpec, { dataDir, member }: RestoreDestination): string | undefined {
  // Every member must compute the same new ID, and a member that is restored on another machine may not know the old one.
  const hasMembersElsewhere = member !== undefined || spec.masters.some((m) => hasRemoteMasters(spec, m));
  if (hasMembersElsewhere) return undefined;
  return spec.masters.map((m) => readStartRecord(join(dataDir, m.name))?.clusterId).find((id) => id !== undefined);
}

/** Returns the simulated nodes that were added or removed after the cluster was created. */
function nodeChangesOf({ existingCluster, keysSource }: PreparedRestore): Pick<ClusterFile, "addedNodes" | "removedNodes"> {
  const { addedNodes = [], removedNodes } = existingCluster ?? keysSource?.backup ?? {};
  return { addedNodes, ...(removedNodes && { removedNodes }) };
}

const hasKeys = (dataDir: string): boolean => ["ca.crt", "ca.key", "sa.key"].every((name) => existsSync(join(pkiDirectory(dataDir), name)));

/** Writes the settings to cluster.json, with the file that they were read from (`origin`) and how each was given (`provenance`). */
function saveSettings(dataDir: string, prepared: PreparedRestore): void {
  const { origin, provenance, existingCluster } = prepared;
  const spec = withSchedulerConfig(dataDir, prepared);
  if (prepared.mode === "inPlace") {
    // The supervisor keeps running, so its entry and all others stay.
    updateClusterFile(dataDir, (file) => file && { ...file, spec, provenance });
    return;
  }
  const metadata = {
    origin,
    provenance,
    ...nodeChangesOf(prepared),
    ...omitUndefined({ startedBy: existingCluster?.startedBy, spareMasters: existingCluster?.spareMasters }),
  };
  // The top-level `masters` field lists running processes, and none has been started yet.
  updateClusterFile(dataDir, () => ({ formatVersion: 1, spec, ...metadata, masters: [] }));
}

/**
 * Returns the spec to save. If it refers to a scheduler configuration file that does not exist on this machine, this function
 * writes the backed-up contents into the data directory and points the spec at that copy. A copy that belongs to an existing
 * cluster is not overwritten.
 */
function withSchedulerConfig(dataDir: string, { spec, keysSource, existingCluster }: PreparedRestore): ClusterSpec {
  const savedConfig = keysSource?.backup.schedulerConfig;
  if (spec.schedulerConfig === undefined || savedConfig === undefined || existsSync(spec.schedulerConfig)) return spec;
  if (existingCluster !== undefined && existsSync(schedulerCopyPath(dataDir))) return spec;
  return { ...spec, schedulerConfig: writeSchedulerConfigCopy(dataDir, savedConfig) };
}
