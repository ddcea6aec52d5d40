import { clusterId, memberId } from "../../../lib/base/index.js";
import { hasSegments, readIdentity, WalCorrupt, type WalIdentity } from "../../wal/index.js";
import { classifyLoss, type DirectoryFacts, type DirectoryScan, type Identity, REMOVED_FILE, WAL_DIRECTORY } from "../decision/index.js";
import {
  FORCED_FILE,
  listMembersInEntries,
  listRemovedMemberIds,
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
  // `deps.machine` provides what the host process has already found out about the directory. `hasLogDisk` is true if the WAL is
  // configured to be outside the data directory, usually on a separate disk.
  const { hasData, hasLogDisk } = deps.hostRecords;
  return {
    owner: owner && { id: memberId(owner.memberId), clusterId: clusterId(owner.clusterId) },
    identityFile,
    // Unlike `hasWal`, this is also true if only an applied state or a damaged part of a WAL exists.
    hasData,
    hasWal,
    hasSeparateWalDisk: hasLogDisk,
    isRemoved: fileNames.includes(REMOVED_FILE),
    // `wasEmptied` is stored with the term and vote if a peer has reported that the member had data before this directory was created.
    wasWiped: hasTermAndVote && termAndVote.wasEmptied === true,
    wasForceNewClusterApplied: fileNames.includes(FORCED_FILE),
    // These marker files record that --force-new-cluster or `trimast recover` has replaced this member's cluster with another.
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
  // The plan says what a startup would do with this data: "bootstrap" a new member, "resume", or "refuse" to start.
  const plan = planStartup(onDisk);
  if (plan.kind === "bootstrap") return { kind: "blank" };
  const members = appliedState?.members.list();
  // A readable WAL consists of one or more sequences of consecutive entries (`runs`).
  const entries = "runs" in onDisk.log ? onDisk.log.runs.flatMap((run) => run.entries) : [];
  const unappliedEntries = entries.filter(({ index }) => index > (appliedState?.appliedIndex ?? 0));
  // With no applied state, the member replays the WAL, starting from the cluster's initial members.
  const initialMembers = appliedState === undefined ? (storage.initialMembers?.list() ?? []) : [];
  const unappliedMembers = [...initialMembers, ...listMembersInEntries(unappliedEntries)];
  // `members` is the membership in the applied state, and `logged` lists the members that may not have reached that state yet.
  const usedDirectory = { kind: "used", members, logged: unappliedMembers } as const;
  // If the member cannot start from this data, the extent of the data loss is unknown.
  if (plan.kind === "refuse") return { ...usedDirectory, loss: undefined, hasUncommittedConfChange: false, mayHaveLostEntries: true };
  const hasUncommittedConfChange = plan.entries.some(({ kind, index }) => kind === "membership" && index > plan.hardState.commit);
  const removedMemberIds = listRemovedMemberIds(plan.entries.filter(({ index }) => index <= plan.hardState.commit));
  // `plan.state` says how the member obtains its applied state. If it can neither load the state nor rebuild it from the WAL, it must
  // get a snapshot from the leader.
  const needsSnapshot = plan.state === "snapshot";
  // `plan.floor` is set if the WAL may have lost acknowledged entries. It is the position that the member's log must reach again before
  // the member votes normally.
  const positionToRegain = plan.floor;
  return {
    ...usedDirectory,
    // The data loss warning of --force-new-cluster omits the members in `gone`, because their removal is already committed.
    gone: removedMemberIds,
    // The data loss is "none", "possible" or "proven".
    loss: classifyLoss(!needsSnapshot, positionToRegain),
    hasUncommittedConfChange,
    mayHaveLostEntries: positionToRegain !== undefined,
  };
}
