import { existsSync } from "node:fs";
import { join } from "node:path";
import {
  hasRemoteMasters,
  type NodeGroup,
  pkiDirectory,
  readStartRecord,
  schedulerCopyPath,
  updateClusterFile,
  writeStartRecord,
} from "../../cluster/directory/index.js";
import * as CLUSTER_LIMITS from "../../cluster/limits/index.js";
import { withoutApi } from "../../cluster/processes/index.js";
import type { ClusterSpec } from "../../cluster/settings/index.js";
import { omitUndefined } from "../../lib/base/index.js";
import { SILENT } from "../../lib/host/index.js";
import { BackupUnreadable, installBackupKeys } from "../../master/backups/index.js";
import { OperationError } from "../base/index.js";
import type { Imported, NewMember, Restored } from "../member-data/index.js";
import { writeSchedulerConfigCopy } from "../start/index.js";
import { type PreparedRestore, prepareRestore, type RestoreDestination } from "./prepare.js";
import { NO_VOLUMES, type RestoredVolumes, type StagedVolumes, stageVolumes } from "./staged-volumes.js";
import { restoreInto } from "./target.js";

// This module creates a cluster's data directory from a snapshot (`trimast snapshot restore`) or from an etcd data
// directory.

export interface RestoredCluster<Member extends Restored = Restored> {
  readonly members: ReadonlyMap<string, Member>;
  readonly spec: ClusterSpec;
  /** The number of simulated nodes. */
  readonly hollowNodes: number;
  /** The file or directory that the keys come from. Undefined if there was only a snapshot. */
  readonly sourcePath: string | undefined;
  /**
   * False if the original keys were not restored. New ones are then generated at startup, and existing credentials stop
   * working.
   */
  readonly hasKeys: boolean;
  readonly volumes: RestoredVolumes;
  readonly warnings: readonly string[];
}

export interface SnapshotOptions extends RestoreDestination {
  readonly file: string;
  /**
   * How far the revision is raised, as with etcdutl's --bump-revision. The default is RESTORE_REVISION_BUMP if the
   * snapshot has Kubernetes objects, and otherwise 0.
   */
  readonly bumpRevision?: number | undefined;
}

export async function restoreSnapshot(options: SnapshotOptions): Promise<RestoredCluster & { readonly bumpRevision: number }> {
  const { file, dataDir, member } = options;
  const prepared = await prepareRestore(file, options);
  const { holdsKubernetes, restoreBackup } = await import("../member-data/index.js");
  let { bumpRevision } = options;
  const restored = await writeCluster(options, prepared, {
    // Skip volumes when restoring a single member, because its machine may not be the one that they were saved on.
    stageVolumes: async () => (member === undefined ? stageVolumes(file, dataDir, prepared.source?.backup.volumes ?? []) : NO_VOLUMES),
    stageMember: async (newMember) => {
      // Bump the revision for Kubernetes data. Otherwise running kubelets and controllers would watch from revisions
      // that the store has not reached, and miss changes.
      bumpRevision ??= (await holdsKubernetes(file)) ? CLUSTER_LIMITS.RESTORE_REVISION_BUMP : 0;
      return restoreBackup({ ...newMember, bumpRevision, file });
    },
  });
  return { ...restored, bumpRevision: bumpRevision ?? 0 };
}

export interface EtcdOptions extends RestoreDestination {
  readonly etcdDirectory: string;
  readonly etcdWalDirectory?: string | undefined;
}

/**
 * Imports the data directory of a stopped etcd. Unless there are saved settings, the new cluster runs only the store,
 * without a Kubernetes API.
 */
export async function importEtcdDirectory(options: EtcdOptions): Promise<RestoredCluster<Imported>> {
  const { etcdDirectory, etcdWalDirectory } = options;
  const prepared = await prepareRestore(etcdDirectory, options);
  const spec = prepared.source === undefined ? { ...withoutApi(prepared.spec), nodes: 0 } : prepared.spec;
  const { importEtcd } = await import("../member-data/index.js");
  const steps: StagingSteps<Imported> = {
    stageVolumes: async () => NO_VOLUMES,
    stageMember: (member) => importEtcd({ ...member, bumpRevision: 0, etcdDirectory, etcdWalDirectory }).catch(throwImportError),
  };
  return writeCluster(options, { ...prepared, spec }, steps);
}

function throwImportError(error: unknown): never {
  if (!(error instanceof BackupUnreadable)) throw error;
  const fix = "stop that etcd and try again; or, while it runs, etcdctl snapshot save FILE and trimast snapshot restore FILE";
  throw new OperationError("snapshotUnreadable", error.message, { fix, cause: error });
}

interface StagingSteps<Member> {
  stageVolumes(): Promise<StagedVolumes>;
  stageMember(member: Omit<NewMember, "bumpRevision">): Promise<Member>;
}

/**
 * Writes the cluster crash-safely. A marker file blocks startup until it is complete, and nothing is moved into place
 * before everything is staged.
 */
function writeCluster<Member extends Restored>(
  destination: RestoreDestination,
  prepared: PreparedRestore,
  steps: StagingSteps<Member>,
): Promise<RestoredCluster<Member>> {
  const { dataDir, command } = destination;
  const { spec, memberNames, source, warnings } = prepared;
  return restoreInto(dataDir, { command, members: memberNames }, async (transaction) => {
    const stagedVolumes = await steps.stageVolumes();
    const common = { cluster: spec, log: SILENT, stageOnly: true, ...omitUndefined({ replaces: replacedClusterId(spec, destination) }) };
    const members = new Map<string, Member>();
    for (const name of memberNames) members.set(name, await steps.stageMember({ ...common, name, dataDir: join(dataDir, name) }));
    transaction.publish();
    const volumes = await stagedVolumes.publish(transaction);
    if (source) installBackupKeys(dataDir, source.backup);
    // Do not write cluster.json for a single member, or `trimast up` would create empty local copies of the members on
    // other machines.
    if (destination.member === undefined) recordSettings(dataDir, prepared);
    // A start record notes that the member has data, so that a later loss of that data is detected.
    for (const [name, { memberId, clusterId }] of members) writeStartRecord(join(dataDir, name), { id: memberId, clusterId });
    const hollowNodes = addedNodeGroups(prepared).reduce((sum, { count }) => sum + count, spec.nodes ?? 0);
    return { members, spec, hollowNodes, sourcePath: source?.path, hasKeys: hasKeys(dataDir), volumes, warnings };
  });
}

/**
 * Returns the ID of the cluster being replaced, from which the new ID is derived. It is used only if all members are
 * restored here, because other machines may not know it and must derive the same ID.
 */
function replacedClusterId(spec: ClusterSpec, { dataDir, member }: RestoreDestination): string | undefined {
  if (member !== undefined || spec.masters.some((m) => hasRemoteMasters(spec, m))) return undefined;
  return spec.masters.map((m) => readStartRecord(join(dataDir, m.name))?.clusterId).find((id) => id !== undefined);
}

/** Returns the groups of simulated nodes that were added after the cluster was created. */
const addedNodeGroups = ({ existingCluster, source }: PreparedRestore): readonly NodeGroup[] =>
  (existingCluster ?? source?.backup)?.addedNodes ?? [];

const hasKeys = (dataDir: string): boolean => ["ca.crt", "ca.key", "sa.key"].every((name) => existsSync(join(pkiDirectory(dataDir), name)));

function recordSettings(dataDir: string, prepared: PreparedRestore): void {
  const { origin, provenance, existingCluster } = prepared;
  const spec = withSchedulerConfig(dataDir, prepared);
  const metadata = {
    origin,
    provenance,
    addedNodes: addedNodeGroups(prepared),
    ...omitUndefined({ startedBy: existingCluster?.startedBy }),
  };
  updateClusterFile(dataDir, () => ({ formatVersion: 1, spec, ...metadata, masters: [] }));
}

/** If the scheduler's configuration file is missing, uses the copy in the backup, unless the directory already has a copy. */
function withSchedulerConfig(dataDir: string, { spec, source, existingCluster }: PreparedRestore): ClusterSpec {
  const text = source?.backup.schedulerConfig;
  if (spec.schedulerConfig === undefined || text === undefined || existsSync(spec.schedulerConfig)) return spec;
  if (existingCluster !== undefined && existsSync(schedulerCopyPath(dataDir))) return spec;
  return { ...spec, schedulerConfig: writeSchedulerConfigCopy(dataDir, text) };
}
