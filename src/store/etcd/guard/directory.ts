import { clusterId, memberId } from "../../../lib/base/index.js";
import { hasSegments, readIdentity, WalCorrupt, type WalIdentity } from "../../wal/index.js";
import { classifyLoss, type DirectoryFacts, type Identity, REMOVED_FILE, type SurveyResult, WAL_DIRECTORY } from "../decision/index.js";
import { FORCED_FILE, loggedMembers, planOpen, readPromise, removedBy, surveyMember } from "../member/index.js";
import { readIdentityFile } from "./identity-file.js";
import { readReplacedMarks } from "./marks.js";
import type { GuardParts } from "./ports.js";

// Reads a member's data directory for `decideStart`, which determines whether the member may start. `readDirectory` is
// cheap and always runs. `scanDirectory` loads the WAL and the applied state, and runs only if the decision needs it.

/** Reads a few small files, and changes nothing. */
export async function readDirectory(parts: GuardParts): Promise<DirectoryFacts> {
  const { disk } = parts.host;
  const [names, { record }, identityFile, hasLog] = await Promise.all([
    disk.list("."),
    readPromise(disk),
    readIdentityFile(disk),
    hasSegments(disk, WAL_DIRECTORY),
  ]);
  // The term-and-vote record is a string if its file is missing or corrupt. The WAL then has to identify the member.
  const owner = typeof record === "string" ? await readLogOwner(parts, identityFile === "damaged") : record.identity;
  return {
    owner: owner && { id: memberId(owner.memberId), clusterId: clusterId(owner.clusterId) },
    identityFile,
    hasData: parts.machine.hasData,
    hasLog,
    hasLogDisk: parts.machine.hasLogDisk,
    isRemoved: names.includes(REMOVED_FILE),
    wasEmptied: typeof record !== "string" && record.wasEmptied === true,
    hasForceActed: names.includes(FORCED_FILE),
    // These marker files record that a forced or recovered cluster has replaced this member's cluster.
    replacedBy: await readReplacedMarks(disk, names),
  };
}

async function readLogOwner({ host, flags }: GuardParts, isOwnerRequired: boolean): Promise<WalIdentity | undefined> {
  try {
    return await readIdentity(host.disk, WAL_DIRECTORY);
  } catch (error) {
    // The member's identity comes from the flags, so a corrupt WAL is not fatal here: startup recovers its readable part.
    if (error instanceof WalCorrupt && !isOwnerRequired && flags.initialState === "new" && !flags.identityFromData) return undefined;
    throw error;
  }
}

/** Loads the WAL and the applied state as a normal startup would, and summarizes the membership and any data loss. */
export async function surveyDirectory(parts: GuardParts, identity: Identity): Promise<SurveyResult> {
  const { findings, wal, store, state, founders } = await surveyMember(parts.surveyParts(identity), {
    hooks: { onQuotaExceeded: () => {} },
  });
  await Promise.all([wal?.close(), store.close()]);
  const plan = planOpen(findings);
  if (plan.kind === "bootstrap") return { kind: "blank" };
  const members = state?.members.list();
  // A readable WAL consists of one or more contiguous runs of entries.
  const entries = "runs" in findings.log ? findings.log.runs.flatMap((run) => run.entries) : [];
  const unappliedEntries = entries.filter(({ index }) => index > (state?.appliedIndex ?? 0));
  // With no applied state, the member replays the WAL, starting from the bootstrap membership.
  const initialMembers = state === undefined ? (founders?.list() ?? []) : [];
  const usedDirectory = { kind: "used", members, logged: [...initialMembers, ...loggedMembers(unappliedEntries)] } as const;
  if (plan.kind === "refuse") return { ...usedDirectory, loss: undefined, isChanging: false, lacksEntries: true };
  const isChanging = plan.entries.some(({ kind, index }) => kind === "membership" && index > plan.hardState.commit);
  const gone = removedBy(plan.entries.filter(({ index }) => index <= plan.hardState.commit));
  // "snapshot" means that the state is lost and must come from the leader. `floor` is set if the WAL may have lost acknowledged entries.
  const hasState = plan.state !== "snapshot";
  return {
    ...usedDirectory,
    gone,
    loss: classifyLoss(hasState, plan.floor),
    isChanging,
    lacksEntries: plan.floor !== undefined,
  };
}
