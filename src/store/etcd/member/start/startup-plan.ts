import { type Index, index, memberId, NO_MEMBER, term } from "../../../../lib/base/index.ts";
import { raiseFloor, reaches, UNKNOWN_INDEX } from "../../../raft/index.ts";
import type { Entry, Floor, HardState, LogPosition } from "../../../raft/types.ts";
import type { SalvagedWal, WalPosition, WalRun } from "../../../wal/types.ts";
import type { HardStateRecord } from "./hard-state-file.ts";

// Pure functions that plan a member's startup from the contents of its disk, any part of which may be missing or damaged:
// - The log is the Raft write-ahead log (WAL). It consists of segment files, to which entries are appended in numbered batches.
// - The state is the key-value data to which the log has been applied. Its checkpoint is the position of the last applied entry.
// - The hard state record holds the term, the vote and the log's last known end. It is stored outside the log, in two copies, so that
//   a truncated log can be detected. Its files are named `promise.1` and `promise.2`, so error messages call it the promise record.
//
// A member that has lost the end of its log may have acknowledged entries that it no longer has, so its vote could elect a leader
// that is missing committed entries. Such a member gets a "floor": the highest log position that it may have acknowledged. Until its
// log has reached the floor again, its vote for a candidate whose log is below the floor does not count as an ordinary vote.

/**
 * A cluster is bootstrapped as if from a snapshot at index 1 that contains its members. A member that joins later does
 * not have that snapshot, so it gets the membership in a snapshot from the leader.
 */
export const BOOTSTRAP_SNAPSHOT: LogPosition = { index: index(1), term: term(1) };
export const EMPTY_LOG_POSITION: LogPosition = { index: index(0), term: term(0) };

/** The log as it was found on disk. Its readable entries are grouped into `runs`, each of which is a sequence without gaps. */
export type WalOnDisk =
  | { readonly kind: "absent" }
  /**
   * An undamaged ("sound") log, which has a single run. `isTailInDoubt` is true if its last batch is incomplete, and it is unknown
   * whether that is a harmless torn write or a batch that was acknowledged and damaged later.
   */
  | ({ readonly kind: "sound"; readonly isTailInDoubt: boolean } & SalvagedWal)
  /** A damaged log, which may have several runs. `why` describes the damage. */
  | ({ readonly kind: "damaged"; readonly why: string } & SalvagedWal);

export type StateOnDisk =
  /** There is no checkpoint. */
  | { readonly kind: "empty" }
  | { readonly kind: "damaged"; readonly why: string }
  /** The state is undamaged. `hasPeers` is true if its member list has other voters. */
  | { readonly kind: "sound"; readonly checkpoint: LogPosition; readonly hasPeers: boolean };

export interface DiskContents {
  readonly hardStateRecord: HardStateRecord | "absent" | "damaged";
  readonly log: WalOnDisk;
  readonly state: StateOnDisk;
  /**
   * Says how the members with which the cluster was bootstrapped are known. They are needed to replay the log from its beginning.
   * "stored" means from a file, and "configured" means from the member's configuration, if that matches the cluster's ID.
   */
  readonly initialMembersSource: "stored" | "configured" | "unknown";
  /** The log index that a rebuild of lost data from the peers had to reach, if Trimast before 0.4.0 was interrupted during one. */
  readonly legacyRebuildIndex: Index | undefined;
  /** True if the member's flags list other members. */
  readonly hasConfiguredPeers: boolean;
  /** True if both copies of the lineage are damaged. The lineage records each use of --force-new-cluster in the cluster's history. */
  readonly isLineageDamaged?: boolean;
  /** True if --force-new-cluster applies to this startup. */
  readonly isForced: boolean;
}

/** The reasons why a member must not start from its data directory. */
export type Refusal =
  /** Term and vote are unknown, so this member could vote twice in one term. */
  | "votesUnknown"
  /** The directory is an old copy: a peer has seen this member run with newer data. */
  | "oldCopy"
  /** --force-new-cluster was used at some point, and this member cannot determine which generation of the cluster it belongs to. */
  | "lineageUnknown"
  /** The log is missing but may come back, for example if its disk is not mounted yet. */
  | "logAbsent"
  /** The cluster's only copy of the log has lost entries that may have been acknowledged. */
  | "onlyLogLost"
  /** The cluster's only copy of the state is lost: neither the log nor another member can replace it. */
  | "onlyStateLost";

export interface ResumePlan {
  readonly kind: "resume";
  /** Whether to "load" the checkpoint, "replay" the log from the beginning, or wait for a "snapshot". */
  readonly state: "load" | "replay" | "snapshot";
  /** Whether to "keep" the log, "reset" it because it does not continue from the state, or "rewrite" it from its readable entries. */
  readonly log: "keep" | "reset" | "rewrite";
  /** The position from which the member resumes: the state's checkpoint, or the log's start if there is no usable state. */
  readonly base: LogPosition;
  /** The entries after `base`. */
  readonly entries: readonly Entry[];
  readonly hardState: HardState;
  /** Set if the member may have lost acknowledged entries: the log position that it must regain before it votes normally. */
  readonly floor: Floor | undefined;
  readonly hasPeers: boolean;
  /** Describes the damage to the stored state, if there is any. */
  readonly stateDamage: string | undefined;
  /** Describes the damage to the log, if there is any. */
  readonly logDamage: string | undefined;
}

export type StartupPlan =
  { readonly kind: "bootstrap" } | { readonly kind: "refuse"; readonly refusal: Refusal; readonly why: string } | ResumePlan;

/** Decides whether the member bootstraps, resumes from its data (and how it repairs that data), or must not start. */
export function planStartup(onDisk: DiskContents): StartupPlan {
  const { hardStateRecord, log, isForced } = onDisk;
  if (hardStateRecord === "absent" && log.kind === "absent" && onDisk.state.kind === "empty") return { kind: "bootstrap" };
  const state = markDamagedIfGap(onDisk.state, log);
  const logStart = log.kind === "absent" ? undefined : log.start;
  const base = state.kind === "sound" ? state.checkpoint : (logStart ?? EMPTY_LOG_POSITION);
  const hasPeers = peersExist(onDisk, state);

  // Compare how far the log once reached with the entries that can still be used. Any shortfall becomes the floor.
  const end = determineLogEnd(onDisk, base);
  const usableRun = findUsableRun(onDisk, base, end);
  const hardState = recoverHardState(onDisk, base, usableRun);
  const lastKept = usableRun?.entries.at(-1) ?? base;
  const floor = computeFloor(onDisk, { end, lastKept, hardState, hasPeers });

  const stateDamage = state.kind === "damaged" ? state.why : undefined;
  const logDamage = log.kind === "damaged" ? log.why : end.lossDescription;
  const stateSource = chooseStateSource(onDisk, state, { base, hasPeers });
  const refuse = (refusal: Refusal, why: string): StartupPlan => ({ kind: "refuse", refusal, why });

  if (stateSource === undefined) return refuse("onlyStateLost", stateDamage ?? "the stored state is missing");
  // With --force-new-cluster, the operator accepts the remaining risks.
  if (!isForced) {
    // `isRetired` is set in the record once a peer has proved that this member has run with newer data.
    const isOldCopy = typeof hardStateRecord !== "string" && hardStateRecord.isRetired;
    if (isOldCopy) return refuse("oldCopy", "the data directory is an old copy: a peer has seen this member run with newer data");
    if (onDisk.isLineageDamaged) return refuse("lineageUnknown", "both copies of the cluster's lineage are damaged");
    if (hasPeers && hardStateRecord === "damaged") return refuse("votesUnknown", "both copies of the promise record are damaged");
    if (hasPeers && !areVotesKnown(onDisk, base, end)) return refuse("votesUnknown", logDamage ?? "the log is missing");
    // `isProven` means that entries were certainly lost. Without peers, the member cannot get them back. If the log shows no damage
    // now, the floor was recorded by a previous startup.
    if (!hasPeers && floor?.isProven) return refuse("onlyLogLost", logDamage ?? "an earlier start found entries missing");
  }
  const soundLogAction = usableRun === undefined ? "reset" : "keep";
  const logAction = log.kind === "sound" ? soundLogAction : "rewrite";
  const entries = usableRun?.entries ?? [];
  return { kind: "resume", state: stateSource, log: logAction, base, entries, hardState, floor, hasPeers, stateDamage, logDamage };
}

const isSamePosition = (a: LogPosition | undefined, b: LogPosition): boolean => a?.index === b.index && a.term === b.term;
const intactRecord = ({ hardStateRecord }: DiskContents): HardStateRecord | undefined =>
  typeof hardStateRecord === "string" ? undefined : hardStateRecord;

/**
 * Treats the state as damaged if it ends before the log begins. This can happen because LevelDB, which stores the state, silently falls
 * back to an older checkpoint after damage to its own journal. The log may no longer have the entries that follow that checkpoint.
 */
function markDamagedIfGap(state: StateOnDisk, log: WalOnDisk): StateOnDisk {
  const start = log.kind === "absent" ? undefined : log.start;
  if (state.kind !== "sound" || start === undefined || state.checkpoint.index >= start.index) return state;
  return { kind: "damaged", why: `the stored state ends at index ${state.checkpoint.index}, and the log begins after ${start.index}` };
}

/** Whether the cluster has other voters. The flags may be out of date, so they are the last resort. */
function peersExist(onDisk: DiskContents, state: StateOnDisk): boolean {
  return state.kind === "sound" ? state.hasPeers : (intactRecord(onDisk)?.hasPeers ?? onDisk.hasConfiguredPeers);
}

/** Chooses where the member gets its state from. Returns undefined if there is no way to get it. */
function chooseStateSource(
  { initialMembersSource, log, isForced }: DiskContents,
  state: StateOnDisk,
  { base, hasPeers }: { readonly base: LogPosition; readonly hasPeers: boolean },
): ResumePlan["state"] | undefined {
  if (state.kind === "sound") return "load";
  const canFetchSnapshot = hasPeers && !isForced;
  // If the initial members are not stored, an older Trimast version may have created the cluster, and applied entries with limits
  // (such as the quota) from its flags. A replay with today's flags could give another result, so a snapshot is safer.
  const prefersSnapshot = canFetchSnapshot && initialMembersSource !== "stored" && state.kind === "damaged";
  if (isSamePosition(base, BOOTSTRAP_SNAPSHOT) && initialMembersSource !== "unknown" && !prefersSnapshot) return "replay";
  // A joining member starts with an empty log, regardless of which peers its flags list.
  const isJoining = log.kind === "sound" && base.index === 0 && state.kind === "empty" && !isForced;
  return canFetchSnapshot || isJoining ? "snapshot" : undefined;
}

interface LogEnd {
  /** The last entry that the log ever had, if that is known. */
  readonly lastEntry: LogPosition | undefined;
  /** True if the log's end is readable, and neither the hard state record nor the state shows that the log was once longer. */
  readonly isIntact: boolean;
  /** True if the incomplete batch after `lastEntry` may have been acknowledged. */
  readonly mayHaveLostLastBatch: boolean;
  /** Describes the evidence that the log has lost its end, if there is any. */
  readonly lossDescription: string | undefined;
}

/** Determines how far the log once reached, and whether its files still reach that far. */
function determineLogEnd(onDisk: DiskContents, base: LogPosition): LogEnd {
  const { log } = onDisk;
  const hardStateRecord = intactRecord(onDisk);
  // The record's `logEndAtShutdown` is the last entry at a clean shutdown. Older Trimast versions do not update it, so ignore it if the
  // log or the state has advanced since.
  const isRecordStale =
    (log.kind !== "absent" && log.position.batch > (hardStateRecord?.walPosition.batch ?? 0)) ||
    base.index > (hardStateRecord?.logEndAtShutdown?.index ?? 0);
  const lastAtShutdown = isRecordStale ? undefined : hardStateRecord?.logEndAtShutdown;
  if (log.kind === "absent")
    return { lastEntry: lastAtShutdown, isIntact: false, mayHaveLostLastBatch: false, lossDescription: "the log is missing" };
  const lastRun = log.runs.at(-1);
  // `isEndKnown` is false if unreadable data follows the last run. `before` is the entry that precedes a run.
  const lastOnDisk = log.isEndKnown ? (lastRun?.entries.at(-1) ?? lastRun?.before) : undefined;
  // `installingSnapshot` is the position of the last snapshot that the member began to install. If the member stopped during that
  // installation, the state may be ahead of the log without any loss.
  const wasInstallingSnapshot =
    onDisk.state.kind === "sound" &&
    isSamePosition(hardStateRecord?.installingSnapshot, base) &&
    !log.runs.some((run) => entriesAfter(run, base));
  const lossDescription =
    describeTruncation(log.position, hardStateRecord?.walPosition) ??
    (wasInstallingSnapshot ? undefined : describeLogBehindState(lastOnDisk, base));
  if (lastOnDisk === undefined || lossDescription !== undefined)
    return { lastEntry: lastAtShutdown, isIntact: false, mayHaveLostLastBatch: false, lossDescription };
  // After a clean shutdown the log's end is known, so an incomplete batch leaves no doubt.
  const mayHaveLostLastBatch = log.kind === "sound" && log.isTailInDoubt && lastAtShutdown === undefined;
  const isSupersededBySnapshot = wasInstallingSnapshot && log.kind === "sound";
  const lastEntry = isSupersededBySnapshot ? base : { term: lastOnDisk.term, index: lastOnDisk.index };
  return {
    lastEntry,
    isIntact: true,
    mayHaveLostLastBatch,
    lossDescription: mayHaveLostLastBatch ? "the last batch of the log is incomplete" : undefined,
  };
}

/**
 * Returns a description if the log ends before the end that the hard state record has stored. In a `WalPosition`, `batch` is the number
 * of the next batch to write.
 */
function describeTruncation(actual: WalPosition, recorded: WalPosition | undefined): string | undefined {
  if (recorded === undefined) return undefined;
  if (actual.segment < recorded.segment)
    return `the log ends with segment ${actual.segment}, but had previously reached segment ${recorded.segment}`;
  return actual.batch < recorded.batch
    ? `the log ends before batch ${actual.batch}, but had previously reached batch ${recorded.batch - 1}`
    : undefined;
}

/** Only durable entries are applied, so a state that is ahead of the log proves a loss. */
function describeLogBehindState(last: LogPosition | undefined, base: LogPosition): string | undefined {
  if (last === undefined || last.index >= base.index) return undefined;
  return `the log ends at index ${last.index}, and the stored state is at ${base.index}`;
}

/**
 * Returns the run's entries after `base`, if the run contains that entry. The term must match too, because another leader may have
 * written a different entry at the same index.
 */
function entriesAfter(run: WalRun, base: LogPosition): readonly Entry[] | undefined {
  if (isSamePosition(run.before, base)) return run.entries;
  const baseOffset = base.index - (run.entries[0]?.index ?? 0);
  return isSamePosition(run.entries[baseOffset], base) ? run.entries.slice(baseOffset + 1) : undefined;
}

/**
 * Returns the newest run of entries that continues from `base`. An older run is safe to use too, because its entries were this
 * member's log at some earlier time.
 */
function findUsableRun({ log }: DiskContents, base: LogPosition, end: LogEnd): Pick<WalRun, "entries" | "hardState"> | undefined {
  if (log.kind === "absent") return undefined;
  for (const run of log.runs.toReversed()) {
    const [first] = run.entries;
    // `run.before` is undefined if damage has hidden which entry precedes the run. The last run of a log with an intact end
    // is usable anyway if it starts right after `base`: no later write has replaced its entries, and `base` is committed.
    const isLastRunWithUnknownStart =
      end.isIntact && run === log.runs.at(-1) && run.before === undefined && !isSamePosition(end.lastEntry, base);
    const startsRightAfterBase = first?.index === base.index + 1 && first.term >= base.term;
    const entries = isLastRunWithUnknownStart && startsRightAfterBase ? run.entries : entriesAfter(run, base);
    if (entries !== undefined) return { entries, hardState: run.hardState };
  }
  return undefined;
}

/** Term and vote are written to the record and to the log at the same time, so either may be the newer one. */
function recoverHardState(
  onDisk: DiskContents,
  base: LogPosition,
  usableRun: Pick<WalRun, "entries" | "hardState"> | undefined,
): HardState {
  const hardStateRecord = intactRecord(onDisk);
  const walHardStates = onDisk.log.kind === "absent" ? [] : onDisk.log.runs.map((run) => run.hardState);
  const hardStates = [...walHardStates, ...(hardStateRecord === undefined ? [] : [hardStateRecord])];
  const newestTerm = Math.max(base.term, ...hardStates.map((each) => each.term));
  const vote = hardStates.find((each) => each.term === newestTerm && each.vote !== NO_MEMBER)?.vote ?? NO_MEMBER;
  const commit = Math.min(usableRun?.hardState.commit ?? 0, usableRun?.entries.at(-1)?.index ?? 0);
  return { term: term(newestTerm), vote: memberId(vote), commit: index(Math.max(commit, base.index)) };
}

/** Returns whether the latest term and vote have survived, in the log or in the hard state record. */
function areVotesKnown(onDisk: DiskContents, base: LogPosition, end: LogEnd): boolean {
  const hardStateRecord = intactRecord(onDisk);
  const { log } = onDisk;
  if (end.isIntact || (hardStateRecord !== undefined && hardStateRecord.term >= base.term)) return true;
  // The record is missing or stale because an older Trimast version ran last, so only the log has the votes. They are current only
  // if the log's term is at least that of the state, which may not be so after a crash during a snapshot installation.
  return log.kind === "sound" && log.runs.every((run) => run.hardState.term >= base.term);
}

interface FloorFacts {
  readonly end: LogEnd;
  /** The last entry that the member will have after this startup. */
  readonly lastKept: LogPosition;
  readonly hardState: HardState;
  readonly hasPeers: boolean;
}

/** Returns the highest log position that the member may have acknowledged but no longer has, or undefined if nothing is lost. */
function computeFloor(onDisk: DiskContents, { end, lastKept, hardState, hasPeers }: FloorFacts): Floor | undefined {
  // If the last index is unknown, assume that any entry of the current term may have been acknowledged.
  const unknownPosition = { term: hardState.term, index: UNKNOWN_INDEX };
  const hasUnfinishedLegacyRebuild = hasPeers && (onDisk.legacyRebuildIndex ?? 0) > hardState.commit;
  // Each of these positions is a loss unless the kept log reaches it. `isProven` is false if the missing entries may be a
  // torn write that was never acknowledged.
  const possibleLosses = [
    intactRecord(onDisk)?.floor,
    { ...(end.lastEntry ?? unknownPosition), isProven: true },
    end.mayHaveLostLastBatch ? { ...unknownPosition, isProven: false } : undefined,
    hasUnfinishedLegacyRebuild ? { ...unknownPosition, isProven: true } : undefined,
  ];
  let floor: Floor | undefined;
  // The floor is the highest of the positions that are lost.
  for (const loss of possibleLosses) if (loss !== undefined && !reaches(lastKept, loss)) floor = raiseFloor(floor, loss);
  return floor;
}
