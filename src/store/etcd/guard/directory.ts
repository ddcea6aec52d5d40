import { clusterId, memberId } from "../../../lib/base/index.js";
import { hasSegments, readIdentity, WalCorrupt, type WalIdentity } from "../../wal/index.js";
import type { Member } from "../api/index.js";
import { classifyLoss, type DirectoryFacts, type DirectoryScan, type Identity, REMOVED_FILE, WAL_DIRECTORY } from "../decision/index.js";
import {
  FORCED_FILE,
  listMembersInEntries,
  listRemovedMemberIds,
  type MemberScan,
  planStartup,
  readHardStateRecord,
  scanMemberStorage,
} from "../member/index.js";
import type { GuardDeps } from "./dependencies.js";
import { readIdentityFile } from "./identity-file.js";
import { readReplacedMarkers } from "./markers.js";

// Reads a member's data directory for `decideStart`, which determines whether the member may start. `readDirectory` is
// cheap and always runs. `scanDirectory` loads the WAL and the applied state, and runs only if the decision needs it.

/** Reads a few small files, and changes nothing. */
export async function readDirectory(deps: GuardDeps): Promise<DirectoryFacts> {
  const { disk } = deps.host;
  const [fileNames, { record: termAndVote }, identityFile, hasWal] = await Promise.all([
    disk.list("."),
    readHardStateRecord(disk),
    readIdentityFile(disk),
    hasSegments(disk, WAL_DIRECTORY),
  ]);
  // The file with the Raft term and vote also records which member owns the directory. If that file is unusable, the WAL
  // has to identify the member.
  const hasTermAndVote = termAndVote !== "absent" && termAndVote !== "damaged";
  const owner = hasTermAndVote ? termAndVote.identity : await readWalOwner(deps, identityFile === "damaged");
  const { hasData, hasSeparateWalDisk } = deps.hostRecords;
  return {
    idsInRaftData: owner && { id: memberId(owner.memberId), clusterId: clusterId(owner.clusterId) },
    identityFile,
    hasData,
    hasWal,
    hasSeparateWalDisk,
    isRemoved: fileNames.includes(REMOVED_FILE),
    wasWiped: hasTermAndVote && termAndVote.wasWiped === true,
    wasForceNewClusterApplied: fileNames.includes(FORCED_FILE),
    replacedBy: await readReplacedMarkers(disk, fileNames),
  };
}

/** Reads the member and cluster IDs from the WAL. Returns undefined if there is no WAL, or if it is corrupt and the IDs are not needed. */
async function readWalOwner({ host, flags }: GuardDeps, isIdentityFileDamaged: boolean): Promise<WalIdentity | undefined> {
  try {
    return await readIdentity(host.disk, WAL_DIRECTORY);
  } catch (error) {
    // The IDs of a cluster's initial members can be computed from the flags, unless the member is configured to take them
    // from its data. A corrupt WAL is then not fatal here, because startup recovers its readable part.
    const canUseFlags = flags.initialState === "new" && !flags.identityFromData;
    if (error instanceof WalCorrupt && canUseFlags && !isIdentityFileDamaged) return undefined;
    throw error;
  }
}

/** Loads the WAL and the applied state as a normal startup would, and summarizes the membership and any data loss. */
export async function scanDirectory(deps: GuardDeps, identity: Identity): Promise<DirectoryScan> {
  // The scan serves no writes, so it does not react to an exceeded storage quota.
  const storage = await scanMemberStorage(deps.createScanDeps(identity), { hooks: { onQuotaExceeded: () => {} } });
  const { onDisk, state: appliedState } = storage;
  await Promise.all([storage.wal?.close(), storage.store.close()]);

  const plan = planStartup(onDisk);
  if (plan.kind === "bootstrap") return { kind: "blank" };

  const members = appliedState?.members.list();
  const usedDirectory = { kind: "used", members, unappliedMembers: listUnappliedMembers(storage) } as const;
  // If the member cannot start from this data, the extent of the data loss is unknown.
  if (plan.kind === "refuse") return { ...usedDirectory, loss: undefined, hasUncommittedConfChange: false, mayHaveLostEntries: true };

  const { commit } = plan.hardState;
  // A member whose applied state is lost plans to fetch it as a snapshot.
  const hasState = plan.state !== "snapshot";
  return {
    ...usedDirectory,
    removedMemberIds: listRemovedMemberIds(plan.entries.filter(({ index }) => index <= commit)),
    hasUncommittedConfChange: plan.entries.some(({ kind, index }) => kind === "membership" && index > commit),
    // A log that may have lost acknowledged entries gets a floor: the position that it must reach again.
    mayHaveLostEntries: plan.floor !== undefined,
    loss: classifyLoss(hasState, plan.floor),
  };
}

function listUnappliedMembers({ onDisk, state: appliedState, initialMembers }: MemberScan): readonly Member[] {
  // A damaged WAL can have gaps, so its entries come in contiguous runs.
  const entries = "runs" in onDisk.log ? onDisk.log.runs.flatMap((run) => run.entries) : [];
  const appliedIndex = appliedState?.appliedIndex ?? 0;
  const membersInEntries = listMembersInEntries(entries.filter(({ index }) => index > appliedIndex));
  if (appliedState !== undefined) return membersInEntries;
  // With no applied state, the member replays the WAL, starting from the cluster's initial members.
  return [...(initialMembers?.list() ?? []), ...membersInEntries];
}
