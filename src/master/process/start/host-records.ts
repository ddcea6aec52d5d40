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

/**
 * Implements the start guard's access to local files. The start guard checks a member's data before the member may
 * serve. It needs the record that this master has run before, and the identities of its siblings (other masters whose
 * data is in the same cluster directory). The caller must hold the lock on the master's directory.
 */
export function createHostRecords(context: MasterStartContext): HostRecords {
  const { dataDir, clusterDir } = context;
  const record = findStartRecord(context);
  return {
    record,
    hasData: hasMemberData(dataDir),
    hasLogDisk: hasSeparateWalDir(dataDir),
    readSiblings: async () => (await Promise.all(siblingDirectories(context).map(readSibling))).flat(),
    recordStart: ({ id, clusterId }) => {
      if (enclosingClusterDir(context) !== undefined || record !== undefined)
        writeStartRecord(dataDir, { id: hexId(id), clusterId: hexId(clusterId) });
    },
    // After --force-new-cluster, mark the siblings as removed. Otherwise `trimast up` would start them, and they could
    // continue as the old cluster.
    recordForce: () => {
      for (const directory of siblingDirectories(context)) {
        if (existsSync(directory)) replaceFile(join(directory, REMOVED_FILE), "removed from its cluster\n");
        recordRemoval(directory);
      }
    },
    recordRemoval: () => recordRemoval(dataDir),
    readRecovery: (member) => readOwnRecovery(context, member),
    // Returns whether to believe a peer that claims to have replaced this cluster through `trimast recover`. Such claims are
    // ignored while this machine is still creating its cluster (phase "founding"), because its own recovery record is not stored yet.
    trustsRecoveries: () =>
      usesClusterKeys(context) && (clusterDir === undefined || readMachineFile(clusterDir)?.phase.kind !== "founding"),
    isRecoveredId: isDerivedByRecovery,
  };
}

/**
 * Returns the record that this master has run before. Outside a cluster directory, a file at the record's path may belong to
 * another program, so it counts only if it contains a cluster ID.
 */
function findStartRecord(context: MasterStartContext): StartRecord | undefined {
  const record = readStartRecord(context.dataDir);
  return enclosingClusterDir(context) !== undefined || record?.clusterId !== undefined ? record : undefined;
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
export const usesClusterKeys = ({ spec }: MasterStartContext): boolean =>
  spec.tls?.peer?.kind === "cluster" && spec.peerUrls.every(isSecure);

/**
 * Returns the recovery record if `trimast recover` created this cluster, and otherwise undefined. Rejects while the
 * member cannot serve reads.
 */
export async function readOwnRecovery(context: MasterStartContext, member: StoreMember): Promise<RecoveryRecord | undefined> {
  if (!usesClusterKeys(context) || !member.hasState) return undefined;
  const record = await readRecovery(new MemberApi(member), { user: "root" });
  return record?.clusterId === hexId(member.parts.config.clusterId) ? record : undefined;
}
