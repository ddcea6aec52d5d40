import { existsSync } from "node:fs";
import { join } from "node:path";
import {
  findStoreFolder,
  hasMemberData,
  hasSeparateWalDir,
  hasTrimastWal,
  masterDirectory,
  readMachineFile,
  readStartRecord,
  replaceFile,
  type StartRecord,
  writeStartRecord,
} from "../../../cluster/directory/index.ts";
import { hexId } from "../../../lib/base/index.ts";
import { isSecure } from "../../../lib/host/index.ts";
import { createNodeDisk } from "../../../lib/host/node/index.ts";
import { IDENTITY_FILE, REMOVED_FILE, type Sibling, WAL_DIRECTORY } from "../../../store/etcd/decision/index.ts";
import type { HostRecords } from "../../../store/etcd/guard/index.ts";
import { MemberApi, readMemberIdentity, type StoreMember } from "../../../store/etcd/member/index.ts";
import { type RecoveryRecord, readRecovery } from "../../machine/index.ts";
import { isDerivedByRecovery } from "./ids.ts";
import { enclosingClusterDir, type MasterStartContext } from "./start-context.ts";

// Before a master (a control-plane process with a store member) may serve, the store's start guard checks that the master's data is safe
// to use. This module implements `HostRecords`, which gives the guard the evidence for three dangers:
//
// 1. The data directory was wiped. The evidence is the start record, a file with the member ID and cluster ID of the last start. It is
//    outside the data directory: the record for PARENT/m1 is PARENT/started/m1.json.
// 2. A sibling (another master in the same parent directory, such as PARENT/m2) belongs to a different cluster. Its WAL shows that.
// 3. `trimast recover` has replaced this cluster with a new one. The new cluster describes the recovery in a key of its store, the
//    recovery record. Its masters report the recovery to the old masters, which then stop.

/**
 * Returns true if the data directory's parent is the cluster directory, which holds cluster.json. Any other parent is not Trimast's,
 * such as /var/lib with `trimast etcd --data-dir /var/lib/etcd`.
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
      // If the parent directory is not Trimast's, a start creates no record there, but still updates an existing one.
      const mayWriteRecord = ownsParentDirectory(context) || startRecord !== undefined;
      if (mayWriteRecord) writeStartRecord(dataDir, { id: hexId(id), clusterId: hexId(clusterId) });
    },
    recordForce: () => markSiblingsAsRemovedByForceNewCluster(context),
    recordRemoval: () => recordRemoval(dataDir),
    readRecovery: (member) => readOwnRecovery(context, member),
    trustsRecoveryReports: () => trustsRecoveryReports(context),
    // Trimast 0.4.0 stores no recovery record. Its recoveries are recognized by the new cluster ID, which is derived from the old one.
    isRecoveredId: isDerivedByRecovery,
  };
}

/** --force-new-cluster removes the other members. Unless they are marked, `trimast up` would start them again as the old cluster. */
function markSiblingsAsRemovedByForceNewCluster(context: MasterStartContext): void {
  for (const directory of siblingDirectories(context)) {
    if (existsSync(directory)) replaceFile(join(findStoreFolder(directory), REMOVED_FILE), "removed from its cluster\n");
    recordRemoval(directory);
  }
}

/** Returns whether to believe a peer that reports that `trimast recover` has replaced this cluster with the peer's. */
function trustsRecoveryReports(context: MasterStartContext): boolean {
  if (!peersUseClusterCa(context)) return false;
  // Without a cluster directory, as with `trimast etcd`, there is no machine.json to check.
  if (context.clusterDir === undefined) return true;
  // Suppose that `trimast recover` was run twice: the first run created the peer's cluster, and the second is now creating this one.
  // This cluster is then the newer one, but cannot know that until its recovery record is stored.
  const isBeingCreated = readMachineFile(context.clusterDir)?.phase.kind === "founding";
  return !isBeingCreated;
}

function findStartRecord(context: MasterStartContext): StartRecord | undefined {
  const record = readStartRecord(context.dataDir);
  // If the parent directory is not Trimast's, the file may be another program's, so it counts only if it contains a cluster ID.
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
    const storeFolder = findStoreFolder(directory);
    const identity = hasTrimastWal(directory) ? await readMemberIdentity(await createNodeDisk(storeFolder), WAL_DIRECTORY) : undefined;
    const hasIdentityFile = existsSync(join(storeFolder, IDENTITY_FILE));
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
 * Returns the recovery record to report to peers, or undefined if `trimast recover` did not create this cluster. Rejects while the
 * member cannot serve reads.
 */
export async function readOwnRecovery(context: MasterStartContext, member: StoreMember): Promise<RecoveryRecord | undefined> {
  // Peers trust a report only with the cluster's CA. And the record is a key, so reading it requires the member's key-value state.
  if (!peersUseClusterCa(context) || !member.hasState) return undefined;
  const record = await readRecovery(new MemberApi(member), { user: "root" });
  // A record with another cluster ID was inherited from a backup of that cluster.
  return record?.clusterId === hexId(member.parts.config.clusterId) ? record : undefined;
}
