import { clusterId, memberId } from "../../../lib/base/index.ts";
import { hasSegments, readIdentity, WalCorrupt, type WalIdentity } from "../../wal/index.ts";
import type { Member } from "../api/index.ts";
import { classifyLoss, type DirectoryFacts, type DirectoryScan, type Identity, REMOVED_FILE, WAL_DIRECTORY } from "../decision/index.ts";
import {
  FORCED_FILE,
  listMembersInEntries,
  listRemovedMemberIds,
  type MemberScan,
  planStartup,
  readHardStateRecord,
  scanMemberStorage,
} from "../member/index.ts";
import type { GuardDeps } from "./dependencies.ts";
import { readIdentityFile } from "./identity-file.ts";
import { readReplacedMarkers } from "./markers.ts";

// Collects the facts about a store member's data directory from which `decideStart` determines whether the member may start.
// The directory contains:
// - The WAL, and a file with Raft's term and vote. Each of the two also records the member ID and the cluster ID.
// - The applied state, which is the database with the keys and the member list.
// - An identity file with both IDs, if the member joined later or was restored. An initial member computes its IDs from its flags.
// - Marker files, which record events such as the member's removal, or the replacement of its cluster by `trimast recover`.
//
// `readDirectory` is cheap and always runs. `scanDirectory` loads the WAL and the applied state, and runs only if the decision needs it.

/** Reads a few small files, and changes nothing. */
export async function readDirectory(deps: GuardDeps): Promise<DirectoryFacts> {
  const { disk } = deps.host;
  const [fileNames, { record: termAndVote }, identityFile, hasWal] = await Promise.all([
    disk.list("."),
    readHardStateRecord(disk),
    readIdentityFile(disk),
    hasSegments(disk, WAL_DIRECTORY),
  ]);
  const hasTermAndVote = termAndVote !== "absent" && termAndVote !== "damaged";
  const ids = hasTermAndVote ? termAndVote.identity : await readIdsFromWal(deps, identityFile === "damaged");
  // `hasData` is true if any part of the WAL or of the applied state exists, even a damaged part.
  const { hasData, hasSeparateWalDisk } = deps.hostRecords;
  return {
    idsInRaftData: ids && { id: memberId(ids.memberId), clusterId: clusterId(ids.clusterId) },
    identityFile,
    hasData,
    hasWal,
    hasSeparateWalDisk,
    isRemoved: fileNames.includes(REMOVED_FILE),
    // This was stored if a peer reported at an earlier start that the member used to have a different directory.
    wasWiped: hasTermAndVote && termAndVote.wasWiped === true,
    wasForceNewClusterApplied: fileNames.includes(FORCED_FILE),
    replacedBy: await readReplacedMarkers(disk, fileNames),
  };
}

/** Returns undefined if there is no WAL, or if the WAL is corrupt and the member can get its IDs elsewhere. */
async function readIdsFromWal({ host, flags }: GuardDeps, isIdentityFileDamaged: boolean): Promise<WalIdentity | undefined> {
  try {
    return await readIdentity(host.disk, WAL_DIRECTORY);
  } catch (error) {
    // Startup can recover the readable part of a corrupt WAL, so the corruption is fatal here only if the WAL's IDs are needed.
    // They are needed if the flags tell the member to use its stored IDs, or if a damaged identity file must be rewritten from them.
    const mustUseStoredIds = flags.initialState !== "new" || flags.identityFromData;
    const needsIdsFromWal = mustUseStoredIds || isIdentityFileDamaged;
    if (error instanceof WalCorrupt && !needsIdsFromWal) return undefined;
    throw error;
  }
}

/** Loads the WAL and the applied state as a normal startup would, and summarizes the membership and any data loss. */
export async function scanDirectory(deps: GuardDeps, identity: Identity): Promise<DirectoryScan> {
  // The scan serves no writes, so it does not react to an exceeded storage quota.
  const storage = await scanMemberStorage(deps.createScanDeps(identity), { hooks: { onQuotaExceeded: () => {} } });
  const { onDisk, state: appliedState } = storage;
  await Promise.all([storage.wal?.close(), storage.store.close()]);

  // The plan says what a startup would do with this data: bootstrap a new member, refuse to start, or resume. It is not executed here.
  const plan = planStartup(onDisk);
  if (plan.kind === "bootstrap") return { kind: "blank" };

  const members = appliedState?.members.list();
  const usedDirectory = { kind: "used", members, unappliedMembers: listUnappliedMembers(storage) } as const;
  // The data is too damaged to start from, so the loss cannot be classified.
  if (plan.kind === "refuse") return { ...usedDirectory, loss: undefined, hasUncommittedConfChange: false, mayHaveLostEntries: true };

  const { commit } = plan.hardState;
  // A member that can neither load nor rebuild its applied state needs a snapshot from the leader.
  const hasLocalState = plan.state !== "snapshot";
  // If the end of the WAL may be lost, the plan has the highest log position that the member may have acknowledged.
  const lostLogEnd = plan.floor;
  return {
    ...usedDirectory,
    removedMemberIds: listRemovedMemberIds(plan.entries.filter(({ index }) => index <= commit)),
    hasUncommittedConfChange: plan.entries.some(({ kind, index }) => kind === "membership" && index > commit),
    mayHaveLostEntries: lostLogEnd !== undefined,
    loss: classifyLoss(hasLocalState, lostLogEnd),
  };
}

/** Lists the members that are named by membership changes in the WAL that have not been applied yet. */
function listUnappliedMembers({ onDisk, state: appliedState, initialMembers }: MemberScan): readonly Member[] {
  // A damaged WAL can have gaps, so its entries come in contiguous runs.
  const entries = "runs" in onDisk.log ? onDisk.log.runs.flatMap((run) => run.entries) : [];
  const appliedIndex = appliedState?.appliedIndex ?? 0;
  const membersInEntries = listMembersInEntries(entries.filter(({ index }) => index > appliedIndex));
  if (appliedState !== undefined) return membersInEntries;
  // With no applied state, the member replays the WAL, starting from the cluster's initial members.
  return [...(initialMembers?.list() ?? []), ...membersInEntries];
}
