import { existsSync } from "node:fs";
import { join } from "node:path";
import {
  hasMemberData,
  hasSeparateWalDir,
  hasTrimastWal,
  masterDirectory,
  readMachineFile,
  readStartRecord,
  replaceFile,
  type StartRecord,
  writeStartRecord,
} from "../../../cluster/directory/index.js";
import { hexId } from "../../../lib/base/index.js";
import { isSecure } from "../../../lib/host/index.js";
import { createNodeDisk } from "../../../lib/host/node/index.js";
import { IDENTITY_FILE, REMOVED_FILE, type Sibling, WAL_DIRECTORY } from "../../../store/etcd/decision/index.js";
import type { HostRecords } from "../../../store/etcd/guard/index.js";
import { MemberApi, readMemberIdentity, type StoreMember } from "../../../store/etcd/member/index.js";
import { type RecoveryRecord, readRecovery } from "../../machine/index.js";
import { isDerivedByRecovery } from "./ids.js";
import { enclosingClusterDir, type MasterStartContext } from "./start-context.js";

// Before a master (a control-plane process with a store member) may serve, the store's start guard checks that the master's data is safe
// to start from. This module implements `HostRecords`, through which the guard reads and writes what this machine knows.
//
// Normally, a cluster directory encloses the data directories of all masters on this machine, which are each other's siblings. But a data
// directory may also be elsewhere, and a store that runs alone (`trimast etcd`) has no cluster directory at all.
//
// This lets the guard detect three dangers:
// - The data directory was wiped. To detect that, the machine keeps a start record outside that directory once the master has a WAL.
// - A sibling belongs to a different cluster. The sibling's WAL shows its cluster ID.
// - `trimast recover` has replaced this cluster with a new one. The new cluster has a recovery record in its store, and its masters report
//   the recovery to the old masters, which then stop.

/**
 * The start record is kept under the data directory's parent. Trimast owns that parent only if it is a cluster directory. With
 * `trimast etcd --data-dir /var/lib/etcd`, for example, the parent is /var/lib, where no record should be created.
 */
const ownsParentDirectory = (context: MasterStartContext): boolean => enclosingClusterDir(context) !== undefined;

/** The caller must hold the lock on the master's data directory. */
export function createHostRecords(context: MasterStartContext): HostRecords {
  const { dataDir } = context;
  const startRecord = findStartRecord(context);
  return {
    machineRecord: startRecord,
    hasData: hasMemberData(dataDir),
    hasSeparateWalDisk: hasSeparateWalDir(dataDir),
    readSiblings: async () => (await Promise.all(siblingDirectories(context).map(readSibling))).flat(),
    recordStart: ({ id, clusterId }) => {
      const mayWriteRecord = ownsParentDirectory(context) || startRecord !== undefined;
      if (mayWriteRecord) writeStartRecord(dataDir, { id: hexId(id), clusterId: hexId(clusterId) });
    },
    recordForce: () => markSiblingsAsRemovedByForceNewCluster(context),
    recordRemoval: () => recordRemoval(dataDir),
    readRecovery: (member) => readOwnRecovery(context, member),
    trustsRecoveryReports: () => trustsRecoveryReports(context),
    // A recovery derives the new cluster ID from the old one, so the guard can also recognize a recovery by the two IDs.
    isRecoveredId: isDerivedByRecovery,
  };
}

/** --force-new-cluster removes the other members. Unless they are marked, `trimast up` would start them again as the old cluster. */
function markSiblingsAsRemovedByForceNewCluster(context: MasterStartContext): void {
  for (const directory of siblingDirectories(context)) {
    if (existsSync(directory)) replaceFile(join(directory, REMOVED_FILE), "removed from its cluster\n");
    recordRemoval(directory);
  }
}

/** Returns whether to believe a peer that reports that `trimast recover` has replaced this cluster with the peer's. */
function trustsRecoveryReports(context: MasterStartContext): boolean {
  if (!peersUseClusterCa(context)) return false;
  if (context.clusterDir === undefined) return true;
  // An even later recovery may be creating this cluster right now. Until that recovery has stored its record, this master cannot tell which
  // cluster is newer. machine.json has the phase "founding" while `trimast init` or `trimast recover` creates a cluster.
  const isBeingCreated = readMachineFile(context.clusterDir)?.phase.kind === "founding";
  return !isBeingCreated;
}

function findStartRecord(context: MasterStartContext): StartRecord | undefined {
  const record = readStartRecord(context.dataDir);
  // In a directory that Trimast does not own, the file may be another program's, so it counts only if it contains a cluster ID.
  const isWrittenByTrimast = ownsParentDirectory(context) || record?.clusterId !== undefined;
  return isWrittenByTrimast ? record : undefined;
}

function recordRemoval(memberDirectory: string): void {
  const record = readStartRecord(memberDirectory);
  if (record !== undefined) writeStartRecord(memberDirectory, { ...record, removed: true });
}

function siblingDirectories(context: MasterStartContext): readonly string[] {
  const clusterDir = enclosingClusterDir(context);
  const others = context.cluster.masters.filter(({ name }) => name !== context.spec.name);
  return clusterDir === undefined ? [] : others.map(({ name }) => masterDirectory(clusterDir, name));
}

async function readSibling(directory: string): Promise<readonly Sibling[]> {
  try {
    const identity = hasTrimastWal(directory) ? await readMemberIdentity(await createNodeDisk(directory), WAL_DIRECTORY) : undefined;
    const hasIdentityFile = existsSync(join(directory, IDENTITY_FILE));
    return identity === undefined ? [] : [{ directory, clusterId: identity.clusterId, hasIdentityFile }];
  } catch {
    // Ignore a sibling whose WAL is unreadable. That master reports the error when it starts.
    return [];
  }
}

/**
 * Returns true if peer TLS uses the cluster's own CA. Only then does a peer connection prove that the other side
 * originates from this cluster.
 */
export const peersUseClusterCa = ({ spec }: MasterStartContext): boolean =>
  spec.tls?.peer?.kind === "cluster" && spec.peerUrls.every(isSecure);

/**
 * Returns the recovery record if `trimast recover` created this cluster, and otherwise undefined. Rejects while the
 * member cannot serve reads.
 */
export async function readOwnRecovery(context: MasterStartContext, member: StoreMember): Promise<RecoveryRecord | undefined> {
  if (!peersUseClusterCa(context) || !member.hasState) return undefined;
  const record = await readRecovery(new MemberApi(member), { user: "root" });
  return record?.clusterId === hexId(member.parts.config.clusterId) ? record : undefined;
}
