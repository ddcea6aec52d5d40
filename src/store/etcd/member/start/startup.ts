import { check, NO_MEMBER } from "../../../../lib/base/index.ts";
import { removeDisposableFile, removeFailedRepairs } from "../../../disposal/index.ts";
import type { Entry, HardState, LogPosition, Raft, RaftStart } from "../../../raft/types.ts";
import { rewriteWal } from "../../../wal/index.ts";
import type { Wal, WalOptions, WalPosition } from "../../../wal/types.ts";
import { nextNonce } from "../../decision/index.ts";
import type { State } from "../applier.ts";
import { KEEP_BYTES } from "../limits.ts";
import { localLimits } from "../membership/cluster-limits.ts";
import { FORCED_FILE, forceNewCluster, type SurvivorStorage, updateForcedMarker } from "../membership/force.ts";
import { type Lineage, writeLineage } from "../membership/lineage.ts";
import { ClusterMembers } from "../membership/membership.ts";
import type { MemberDeps } from "../options.ts";
import { checkpointMeta } from "../snapshots/checkpoints.ts";
import type { StateStore } from "../state-store.ts";
import { REPLICATED_LIMITS_VERSION, SUPPORTED_CLUSTER_VERSION } from "../versions.ts";
import { HardStateFile, type HardStateRecord, NONCES_MAX } from "./hard-state-file.ts";
import { writeInitialMembers } from "./initial-members.ts";
import { loadState, type StateHooks } from "./load.ts";
import { buildRaftConfig } from "./raft-config.ts";
import { CannotRecover } from "./refusals.ts";
import { hasOtherVoters, legacyRebuildMarkerPath, type MemberScan, scanMemberStorage } from "./scan.ts";
import { BOOTSTRAP_SNAPSHOT, type DiskContents, EMPTY_LOG_POSITION, planStartup, type ResumePlan } from "./startup-plan.ts";

// Opens a member's storage, repairs it if necessary, and creates its Raft instance. The storage has three parts:
// - The WAL, which holds the Raft log.
// - The state machine's data, called the state, which results from applying the log. It is saved to disk in checkpoints.
// - The hard state record, a small file outside the WAL. It holds the term, the vote and the WAL's last known end, so that a
//   truncated WAL can be detected.
//
// A member that may have lost acknowledged entries has a `floor`: the log position that its log must reach again. Until then,
// its vote is restricted, so that it does not help to elect a leader that lacks those entries.
//
// `onRule` is a test hook, which is told the name of each rare code path that is taken.

/** A member's open storage, and the Raft instance that was created from it. */
interface StartedStorage {
  readonly store: StateStore;
  readonly wal: Wal;
  readonly hardStateFile: HardStateFile;
  readonly raft: Required<Raft>;
  readonly state: State;
  readonly hardState: HardState;
  /** Callbacks from the state to the member. They are placeholders until the member exists and assigns them. */
  readonly hooks: StateHooks;
  /** The history of --force-new-cluster on this cluster. Members compare it to detect a peer that is still in the old cluster. */
  readonly lineage: Lineage;
}

export interface OpenedStorage extends StartedStorage {
  /** True if the WAL was created just now. */
  readonly isFirstBoot: boolean;
}

/** Scans the data directory, plans the startup, and executes the plan. It is safe to call again after a failure or a crash. */
export async function openStorage(deps: MemberDeps): Promise<OpenedStorage> {
  const hooks: StateHooks = { onQuotaExceeded: () => {} };
  // The scan opens the WAL, whose callback for new segments needs the `Startup` object, which in turn needs the scan.
  const lateBinding: { startup?: Startup } = {};
  const scan = await scanMemberStorage(deps, { hooks, onSegment: async (position) => lateBinding.startup?.onSegment(position) });
  const startup = new Startup(deps, scan, hooks);
  lateBinding.startup = startup;

  try {
    const plan = planStartup(scan.onDisk);
    if (plan.kind === "refuse") throw new CannotRecover(plan.refusal, plan.why, deps.config);
    const opened = await (plan.kind === "bootstrap" ? startup.bootstrap() : startup.resume(plan));
    await recordForceFlag(deps, scan);
    return { ...opened, isFirstBoot: plan.kind === "bootstrap" };
  } catch (error) {
    await startup.closeAfterFailure();
    throw error;
  }
}

/**
 * Records whether --force-new-cluster is set, so that it takes effect only once. This also runs at the first startup,
 * because the flag may have been copied into the systemd unit of a joining member.
 */
async function recordForceFlag({ host, config, onRule }: MemberDeps, { wasForceNewClusterApplied }: MemberScan): Promise<void> {
  // The marker file is created if the flag is set, and removed otherwise.
  await updateForcedMarker(host.disk, { isFlagSet: config.forceNewCluster, markerExists: wasForceNewClusterApplied });
  const wasFlagIgnored = config.forceNewCluster && wasForceNewClusterApplied;
  if (!wasFlagIgnored) return;
  onRule?.("forceAlreadyUsed");
  const fix = `start without --force-new-cluster; to force a second time, delete the file ${FORCED_FILE} in this member's directory`;
  host.log.warn("--force-new-cluster has already taken effect", { fix });
}

/** Executes one startup plan, through either `bootstrap` or `resume`, and tracks the files that must be closed if that fails. */
class Startup {
  readonly #deps: MemberDeps;
  readonly #hooks: StateHooks;
  readonly #store: StateStore;
  readonly #hardStateFile: HardStateFile;
  #scan: MemberScan | undefined;
  #wal: Wal | undefined;
  #lineage: Lineage;

  constructor(deps: MemberDeps, scan: MemberScan, hooks: StateHooks) {
    this.#deps = deps;
    this.#hooks = hooks;
    this.#scan = scan;
    this.#store = scan.store;
    this.#wal = scan.wal;
    const { lineage: storedLineage } = scan.lineage;
    this.#lineage = storedLineage === "damaged" ? [] : storedLineage;

    const { record: storedRecord } = scan.hardStateCopies;
    const record = storedRecord === "absent" || storedRecord === "damaged" ? createFirstRecord(deps, scan) : storedRecord;
    this.#hardStateFile = new HardStateFile(deps.host.disk, scan.hardStateCopies, record);
  }

  /** Records the WAL's new end when the WAL begins a new segment file. */
  onSegment(position: WalPosition): Promise<void> {
    return this.#hardStateFile.update({ walPosition: position });
  }

  /** Ignores errors while closing, so that they do not hide the original error. */
  async closeAfterFailure(): Promise<void> {
    await Promise.allSettled([this.#wal?.close(), this.#store.close(), this.#hardStateFile.close()]);
  }

  /** Initializes an empty data directory, for an initial member of a new cluster or for a member that joins an existing cluster. */
  async bootstrap(): Promise<StartedStorage> {
    const { host, config, walDirectory, createWal } = this.#deps;
    this.#scan = undefined;
    const isInitialMember = config.initialMembers.length > 0;
    // An initial member starts as if from a snapshot at index 1 that contains only the member list.
    const start = isInitialMember ? BOOTSTRAP_SNAPSHOT : EMPTY_LOG_POSITION;
    const hardState = { term: start.term, vote: NO_MEMBER, commit: start.index };
    const members = new ClusterMembers(config.clusterId, config.initialMembers);
    if (isInitialMember) members.clusterVersion = this.#deps.foundingVersion ?? SUPPORTED_CLUSTER_VERSION;

    await host.disk.makeDirectory(walDirectory);
    if (isInitialMember) await writeInitialMembers(host.disk, walDirectory, members);
    // Create the WAL before the hard state record, because a record without a WAL counts as data loss.
    const wal = await createWal({ ...this.#walOptions(), identity: this.#hardStateFile.record.identity, start, hardState });
    this.#wal = wal;

    // A joining member has no state yet. Marking the state as "lost" makes it wait for a snapshot from the leader.
    if (!isInitialMember) this.#store.setCondition("lost");
    const state = await this.#emptyState(members, start);
    await this.#recordBoot(wal, hardState, { hasPeers: !isInitialMember || hasOtherVoters(members, config.id) });
    return this.#startRaft(wal, state, { hardState, base: start, entries: [], firstStart: isInitialMember, isStateLost: !isInitialMember });
  }

  /** Starts from existing data. Raft continues from `plan.base`: the checkpoint, or the start of the log if no checkpoint is usable. */
  async resume(plan: ResumePlan): Promise<StartedStorage> {
    const { host, config, walDirectory } = this.#deps;
    const scan = this.#scan;
    check(scan !== undefined, "a Startup object must be used only once");
    // Release the scan and its entries, because the WAL's callback keeps this object alive.
    this.#scan = undefined;

    const { hardState, floor, hasPeers, base, entries } = plan;
    reportDamage(this.#deps, plan, scan.onDisk);
    if (scan.lineage.needsRewrite) await writeLineage(host.disk, this.#lineage);
    // Persist the floor first, because repairing the log erases the evidence that entries were lost.
    if (floor !== undefined) await this.#hardStateFile.update({ term: hardState.term, vote: hardState.vote, floor, hasPeers });
    // Versions before 0.4.0 recorded an unfinished repair in a marker file. The floor now covers that case.
    if (scan.onDisk.legacyRebuildIndex !== undefined) await removeDisposableFile(host.disk, legacyRebuildMarkerPath(walDirectory));

    const wal = await this.#repairLog(plan, scan);
    const state = await this.#prepareState(plan, scan);
    await this.#recordBoot(wal, hardState, { floor, hasPeers });
    const mustForceNewCluster = scan.onDisk.isForced;
    if (mustForceNewCluster) return this.#forceNewCluster(wal, state, plan);

    const needsLeaderSnapshot = plan.state === "snapshot";
    return this.#startRaft(wal, state, {
      hardState,
      base,
      entries,
      applied: selectEntriesForLaggingFollowers(plan, scan.onDisk, config.keepEntries),
      floor,
      firstStart: false,
      isStateLost: needsLeaderSnapshot,
    });
  }

  /**
   * Returns a WAL that is ready for appends. The plan says whether to "keep" the files, to "reset" them because the state is ahead
   * of the log, or to "rewrite" them from the entries that are still readable.
   */
  async #repairLog({ log: action, base, entries, hardState }: ResumePlan, { onDisk }: MemberScan): Promise<Wal> {
    if (action === "rewrite") {
      this.#deps.onRule?.("logRewritten");
      const recordedPosition = this.#hardStateFile.record.walPosition;
      const actualPosition = onDisk.log.kind === "absent" ? recordedPosition : onDisk.log.position;
      // The new WAL's segment and batch numbers must continue after any that the old one has used.
      const lastUsed = {
        segment: Math.max(recordedPosition.segment, actualPosition.segment),
        batch: Math.max(recordedPosition.batch, actualPosition.batch),
      };
      await rewriteWal(this.#walOptions(), { identity: this.#hardStateFile.record.identity, start: base, entries, hardState }, lastUsed);
      const opened = await this.#deps.openWal(this.#walOptions());
      this.#wal = opened === "absent" ? undefined : opened.wal;
    }
    const wal = this.#wal;
    check(wal !== undefined, "the WAL must be open when a member starts from existing data");
    if (action === "reset") await wal.reset(base, hardState);
    // The first write repairs a torn tail. It also updates the WAL's term and vote if the hard state record has newer ones.
    else await wal.append({ entries: [], hardState, sync: false });
    return wal;
  }

  /**
   * Returns the state to start with. The plan says whether to "load" the checkpoint, to "replay" the whole log into an empty state, or to
   * keep an empty state until the leader sends a "snapshot".
   */
  async #prepareState(plan: ResumePlan, scan: MemberScan): Promise<State> {
    const store = this.#store;
    const { config, host, onRule } = this.#deps;
    if (plan.state === "load" && scan.state !== undefined) return this.#adoptLimitsFromFlags(scan.state);

    const isStateDamaged = plan.stateDamage !== undefined;
    if (isStateDamaged) store.markDamaged();

    if (plan.state === "replay" && scan.initialMembers !== undefined) {
      if (isStateDamaged) onRule?.("stateReplayed");
      // A damaged state is moved aside (quarantined), so repeated failures to repair it pile up copies on disk. All but the oldest copy
      // can be deleted if the log still has every write since the bootstrap.
      const isLogComplete = plan.floor === undefined;
      const proofThatLogStartsAtBootstrap = { readableUpTo: BOOTSTRAP_SNAPSHOT.index, logStartsAfter: plan.base.index };
      if (isStateDamaged && isLogComplete) await removeFailedRepairs(host.disk, ".", proofThatLogStartsAtBootstrap);
      await store.quarantineIfDamaged();
      // The empty state is usable, because Raft will apply the whole log to it.
      store.setCondition("sound");
      return this.#adoptLimitsFromFlags(await this.#emptyState(scan.initialMembers, BOOTSTRAP_SNAPSHOT));
    }

    // The member must wait for a snapshot from the leader.
    store.setCondition("lost");
    await store.closeIfDamaged();
    return this.#emptyState(new ClusterMembers(config.clusterId, []), EMPTY_LOG_POSITION);
  }

  #emptyState(members: ClusterMembers, applied: LogPosition): Promise<State> {
    return loadState(this.#deps, { store: this.#store, hooks: this.#hooks, members, applied });
  }

  /**
   * Older Trimast versions took the store's limits, such as the quota, from flags and did not store them. For data from such a version,
   * this takes the limits from the flags once, and stores them before any entry is applied with them.
   */
  async #adoptLimitsFromFlags(state: State): Promise<State> {
    const { members, mvcc } = state;
    if (members.limits !== undefined || members.clusterVersion >= REPLICATED_LIMITS_VERSION) return state;
    members.limits = localLimits(this.#deps.config);
    mvcc.setLimits(members.limits);
    await this.#store.checkpoint(checkpointMeta(state));
    return state;
  }

  /**
   * Records this boot, so that peers can detect a member that runs on an outdated copy of its data directory.
   *
   * Each boot gets a number and a random nonce, and the member sends its recent nonces to its peers. Suppose that a peer has seen boot 5,
   * and the directory is then rolled back to boot 4. The member repeats boot 5 with a different nonce, so the peer rejects it.
   */
  #recordBoot(wal: Wal, { term, vote }: HardState, extraFields: Partial<HardStateRecord>): Promise<void> {
    const { record } = this.#hardStateFile;
    const nonces = [nextNonce(record.nonces[0], this.#deps.host.random.uint32()), ...record.nonces].slice(0, NONCES_MAX);
    // After such a rejection, the number and nonce are reused. Otherwise enough restarts would push the mismatching nonce out of the
    // list, and the peer would accept the outdated directory.
    const bootFields: Partial<HardStateRecord> = record.wasBootRejected
      ? { wasBootRejected: false }
      : { bootCount: record.bootCount + 1, nonces };
    return this.#hardStateFile.update({
      term,
      vote,
      ...bootFields,
      walPosition: wal.position(),
      logEndAtShutdown: undefined,
      ...extraFields,
    });
  }

  async #forceNewCluster(wal: Wal, state: State, plan: ResumePlan): Promise<StartedStorage> {
    const survivor: SurvivorStorage = { wal, state, store: this.#store, hardStateFile: this.#hardStateFile, lineage: this.#lineage };
    const { base, hardState, lineage } = await forceNewCluster(this.#deps, survivor, plan);
    this.#lineage = lineage;
    return this.#startRaft(wal, state, { hardState, base, entries: [], firstStart: false });
  }

  #walOptions(): WalOptions {
    const { host, walDirectory, walLimits = {} } = this.#deps;
    return {
      disk: host.disk,
      directory: walDirectory,
      log: host.log,
      limits: walLimits,
      onSegment: (position) => this.onSegment(position),
    };
  }

  #startRaft(wal: Wal, state: State, { base, ...start }: Omit<RaftStart, "snapshot"> & { readonly base: LogPosition }): StartedStorage {
    const snapshot = { ...base, membership: state.members.raftMembership() };
    // `returning` makes a restarted member request pre-votes soon, instead of waiting for a full election timeout.
    const raft = this.#deps.createRaft(buildRaftConfig(this.#deps), { ...start, snapshot, returning: !start.firstStart });
    const { hardState } = start;
    return {
      store: this.#store,
      wal,
      hardStateFile: this.#hardStateFile,
      raft,
      state,
      hardState,
      hooks: this.#hooks,
      lineage: this.#lineage,
    };
  }
}

/**
 * Creates the hard state record for a data directory that has none, for example because it is new, restored, or from an older
 * version.
 */
function createFirstRecord({ config }: MemberDeps, { onDisk: { log } }: MemberScan): HardStateRecord {
  return {
    identity: { clusterId: config.clusterId, memberId: config.id },
    term: EMPTY_LOG_POSITION.term,
    vote: NO_MEMBER,
    bootCount: 0,
    nonces: [],
    // Every nonce will begin with the same tag, which identifies this directory. Older versions wrote nonces without a tag.
    hasOneTag: true,
    walPosition: log.kind === "absent" ? { segment: 0, batch: 0 } : log.position,
    logEndAtShutdown: undefined,
    floor: undefined,
    installingSnapshot: undefined,
    hasPeers: false,
    isRetired: false,
    raisedNoSpace: false,
    peerBoots: new Map(),
  };
}

function reportDamage({ host: { log }, onRule }: MemberDeps, plan: ResumePlan, { isForced }: DiskContents): void {
  const { stateDamage, logDamage, floor, state, base } = plan;
  if (floor !== undefined) onRule?.("floorAtStart");
  if (stateDamage !== undefined)
    log.error(`rebuilding the stored state from ${state === "replay" ? "the log" : "the other members"}`, { why: stateDamage });
  else if (state === "snapshot" && base.index > 0)
    log.error("rebuilding the stored state from the other members", { why: "it is missing" });

  if (logDamage === undefined && floor === undefined) return;
  const fields = { why: logDamage ?? "an earlier start found entries missing" };
  // A loss of entries is unproven if the missing bytes may be a torn write, which was never acknowledged.
  if (floor === undefined) log.warn("repairing the log; no entry is lost", fields);
  else if (isForced) log.error("continuing without entries that may have been acknowledged", fields);
  else if (floor.isProven)
    log.error("entries are missing from the log: this member's vote in leader elections is restricted until it has caught up", fields);
  else log.warn("entries may be missing from the log, as after a power cut", fields);
}

/**
 * Returns the newest entries up to the checkpoint. They are already applied, but Raft keeps them for lagging followers. When all
 * members are stopped together, their logs differ by a few entries, and without these the member that stopped first would need a
 * full snapshot.
 */
function selectEntriesForLaggingFollowers(plan: ResumePlan, { log }: DiskContents, countMax: number): readonly Entry[] {
  const isStorageIntact = plan.log === "keep" && plan.state === "load" && log.kind === "sound";
  if (!isStorageIntact) return [];
  // An intact WAL consists of a single contiguous run of entries.
  const entries = log.runs[0]?.entries ?? [];
  const last = entries.findIndex((entry) => entry.index === plan.base.index);
  if (last < 0) return [];

  let first = last;
  let bytes = 0;
  while (first > 0 && last - first < countMax) {
    bytes += (entries[first] as Entry).data.length;
    if (bytes > KEEP_BYTES) break;
    first--;
  }
  return entries.slice(first, last + 1);
}
