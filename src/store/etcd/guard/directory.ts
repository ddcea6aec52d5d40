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
  // The term-and-vote record is a string if its file is missing or corrupt. The WAL then has to identify the member.
  const owner = typeof termAndVote === "string" ? await readWalOwner(deps, identityFile === "damaged") : termAndVote.identity;
  return {
    owner: owner && { id: memberId(owner.memberId), clusterId: clusterId(owner.clusterId) },
    identityFile,
    hasData: deps.machine.hasData,
    hasWal,
    hasSeparateWalDisk: deps.machine.hasLogDisk,
    isRemoved: fileNames.includes(REMOVED_FILE),
    wasWiped: typeof termAndVote !== "string" && termAndVote.wasEmptied === true,
    wasForceNewClusterApplied: fileNames.includes(FORCED_FILE),
    // These marker files record that a forced or recovered cluster has replaced this member's cluster.
    replacedBy: await readReplacedMarkers(disk, fileNames),
  };
}

async function readWalOwner({ host, flags }: GuardDeps, isOwnerRequired: boolean): Promise<WalIdentity | undefined> {
  try {
    return await readIdentity(host.disk, WAL_DIRECTORY);
  } catch (error) {
    // If the flags determine the member's identity, a corrupt WAL is not fatal here: startup recovers its readable part.
    if (error instanceof WalCorrupt && !isOwnerRequired && flags.initialState === "new" && !flags.identityFromData) return undefined;
    throw error;
  }
}

/** Loads the WAL and the applied state as a normal startup would, and summarizes the membership and any data loss. */
export async function scanDirectory(deps: GuardDeps, identity: Identity): Promise<DirectoryScan> {
  const {
    onDisk,
    wal,
    store,
    state,
    initialMembers: bootstrapMembership,
  } = await scanMemberStorage(deps.createScanDeps(identity), {
    hooks: { onQuotaExceeded: () => {} },
  });
  await Promise.all([wal?.close(), store.close()]);
  const plan = planStartup(onDisk);
  if (plan.kind === "bootstrap") return { kind: "blank" };
  const members = state?.members.list();
  // A readable WAL consists of one or more contiguous runs of entries.
  const entries = "runs" in onDisk.log ? onDisk.log.runs.flatMap((run) => run.entries) : [];
  const unappliedEntries = entries.filter(({ index }) => index > (state?.appliedIndex ?? 0));
  // With no applied state, the member replays the WAL, starting from the bootstrap membership.
  const initialMembers = state === undefined ? (bootstrapMembership?.list() ?? []) : [];
  // `logged` lists the members that only the WAL knows of, and `gone` (below) those whose removal it has committed.
  const usedDirectory = { kind: "used", members, logged: [...initialMembers, ...listMembersInEntries(unappliedEntries)] } as const;
  if (plan.kind === "refuse") return { ...usedDirectory, loss: undefined, hasUncommittedConfChange: false, mayHaveLostEntries: true };
  const hasUncommittedConfChange = plan.entries.some(({ kind, index }) => kind === "membership" && index > plan.hardState.commit);
  const removedMembers = listRemovedMemberIds(plan.entries.filter(({ index }) => index <= plan.hardState.commit));
  // "snapshot" means that the state is lost and must come from the leader. `floor` is set if the WAL may have lost acknowledged entries.
  const hasState = plan.state !== "snapshot";
  return {
    ...usedDirectory,
    gone: removedMembers,
    loss: classifyLoss(hasState, plan.floor),
    hasUncommittedConfChange,
    mayHaveLostEntries: plan.floor !== undefined,
  };
}
