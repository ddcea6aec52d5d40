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
import type { Machine } from "../../../store/etcd/guard/index.js";
import { MemberApi, readMemberIdentity, type StoreMember } from "../../../store/etcd/member/index.js";
import { type RecoveryRecord, readRecovery } from "../../machine/index.js";
import { isSuccessor } from "./ids.js";
import { enclosingClusterDir, type MasterStartContext } from "./start-place.js";

/**
 * Gives the start guard, which checks a member's data before it may serve, access to the evidence on this machine: the
 * record that the master has run before, and its siblings (other masters whose data is in the same cluster directory).
 * The master's directory must be locked.
 */
export function createMachineRecords(context: MasterStartContext): Machine {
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
    // After --force-new-cluster the siblings are marked as removed. Otherwise `up` would start them, and they could
    // continue as the old cluster.
    recordForce: () => {
      for (const directory of siblingDirectories(context)) {
        if (existsSync(directory)) replaceFile(join(directory, REMOVED_FILE), "removed from its cluster\n");
        recordRemoval(directory);
      }
    },
    recordRemoval: () => recordRemoval(dataDir),
    readRecovery: (member) => readOwnRecovery(context, member),
    // A master for which `recover` has not finished lacks the record of its own recovery.
    trustsRecoveries: () =>
      usesClusterKeys(context) && (clusterDir === undefined || readMachineFile(clusterDir)?.phase.kind !== "founding"),
    isRecoveredId: isSuccessor,
  };
}

/** Outside a cluster's directory, a file of that name may belong to another program, so it counts only if it has an ID. */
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
    // A log that cannot be read is no evidence, and its own master reports it.
    return [];
  }
}

/** Only with the cluster's own keys does a connection to the peer port prove that the other side comes from this cluster. */
export const usesClusterKeys = ({ spec }: MasterStartContext): boolean =>
  spec.tls?.peer?.kind === "cluster" && spec.peerUrls.every(isSecure);

/** Resolves with undefined unless `recover` created this cluster. Rejects while the member cannot serve reads. */
export async function readOwnRecovery(context: MasterStartContext, member: StoreMember): Promise<RecoveryRecord | undefined> {
  if (!usesClusterKeys(context) || !member.hasState) return undefined;
  const record = await readRecovery(new MemberApi(member), { user: "root" });
  return record?.clusterId === hexId(member.parts.config.clusterId) ? record : undefined;
}
