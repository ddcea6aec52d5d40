import { clusterId, memberId } from "../../../lib/base/index.js";
import { hasSegments, readIdentity, WalCorrupt, type WalIdentity } from "../../wal/index.js";
import { classifyLoss, type DirectoryFacts, type Identity, REMOVED_FILE, type SurveyResult, WAL_DIRECTORY } from "../decision/index.js";
import { FORCED_FILE, loggedMembers, planOpen, readPromise, removedBy, surveyMember } from "../member/index.js";
import { readIdentityFile } from "./identity-file.js";
import { readReplacedMarks } from "./marks.js";
import type { GuardParts } from "./ports.js";

// Reads a member's data directory for `decideStart`, which determines whether the member may start. `readDirectory` is
// cheap and always runs; `surveyDirectory` loads the log and the state, and runs only if the decision needs it.

/** Reads a few small files, and changes nothing. */
export async function readDirectory(parts: GuardParts): Promise<DirectoryFacts> {
  const { disk } = parts.host;
  const [names, { record }, identityFile, hasLog] = await Promise.all([
    disk.list("."),
    readPromise(disk),
    readIdentityFile(disk),
    hasSegments(disk, WAL_DIRECTORY),
  ]);
  // `record` comes from the file with the Raft term and vote. It is a string if that file is missing or damaged.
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
    replacedBy: await readReplacedMarks(disk, names),
  };
}

async function readLogOwner({ host, flags }: GuardParts, isOwnerRequired: boolean): Promise<WalIdentity | undefined> {
  try {
    return await readIdentity(host.disk, WAL_DIRECTORY);
  } catch (error) {
    // If the flags name the member, it opens the log itself and keeps what is readable.
    if (error instanceof WalCorrupt && !isOwnerRequired && flags.initialState === "new" && !flags.identityFromData) return undefined;
    throw error;
  }
}

/** Reads the log and the state as an ordinary start would. */
export async function surveyDirectory(parts: GuardParts, identity: Identity): Promise<SurveyResult> {
  const { findings, wal, store, state, founders } = await surveyMember(parts.surveyParts(identity), {
    hooks: { onQuotaExceeded: () => {} },
  });
  await Promise.all([wal?.close(), store.close()]);
  const plan = planOpen(findings);
  if (plan.kind === "bootstrap") return { kind: "blank" };
  const members = state?.members.list();
  const entries = "runs" in findings.log ? findings.log.runs.flatMap((run) => run.entries) : [];
  const unappliedEntries = entries.filter(({ index }) => index > (state?.appliedIndex ?? 0));
  // Without a state the member replays its log, which begins with the founders.
  const initialMembers = state === undefined ? (founders?.list() ?? []) : [];
  const usedDirectory = { kind: "used", members, logged: [...initialMembers, ...loggedMembers(unappliedEntries)] } as const;
  if (plan.kind === "refuse") return { ...usedDirectory, loss: undefined, isChanging: false, lacksEntries: true };
  const isChanging = plan.entries.some(({ kind, index }) => kind === "membership" && index > plan.hardState.commit);
  const gone = removedBy(plan.entries.filter(({ index }) => index <= plan.hardState.commit));
  return {
    ...usedDirectory,
    gone,
    loss: classifyLoss(plan.state !== "snapshot", plan.floor),
    isChanging,
    lacksEntries: plan.floor !== undefined,
  };
}
