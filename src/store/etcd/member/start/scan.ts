import { hexId, type Index, index, type MemberId, utf8Text } from "../../../../lib/base/index.ts";
import type { Disk } from "../../../../lib/host/index.ts";
import { UNKNOWN_INDEX } from "../../../raft/index.ts";
import { readIdentity, salvageWal } from "../../../wal/index.ts";
import { type Wal, WalCorrupt, type WalIdentity, type WalOptions } from "../../../wal/types.ts";
import type { State } from "../applier.ts";
import { hasForceNewClusterMarker } from "../membership/force.ts";
import { type LineageCopies, readLineage } from "../membership/lineage.ts";
import { ClusterMembers } from "../membership/membership.ts";
import type { MemberConfig, MemberDeps } from "../options.ts";
import { isCorruptionError, StateStore } from "../state-store.ts";
import { readHardStateRecord, type StoredCopies } from "./hard-state-file.ts";
import { readInitialMembers } from "./initial-members.ts";
import { type LoadDeps, loadState, type StateHooks } from "./load.ts";
import { WrongDirectory } from "./refusals.ts";
import type { DiskContents, StateOnDisk, WalOnDisk } from "./startup-plan.ts";

// Reads a member's data directory without repairing anything, so that its startup can be planned. The directory holds:
// - the Raft log, in the write-ahead log (WAL);
// - the state, which is the result of applying the log up to the last checkpoint;
// - the hard state record, which has the term and the vote, in two copies;
// - the members with which the cluster was bootstrapped;
// - the lineage, which is the list of all uses of --force-new-cluster on this cluster, also in two copies.
//
// The log and the state are each reported as missing, "sound" (intact) or "damaged". Data that belongs to another member or cluster
// causes a `WrongDirectory` error.

export interface ScanDeps extends LoadDeps, Pick<MemberDeps, "walDirectory" | "openWal" | "openBackend" | "discardBackend"> {
  readonly host: Pick<MemberDeps["host"], "disk" | "log">;
  readonly config: LoadDeps["config"] & Pick<MemberConfig, "id" | "clusterId" | "initialMembers" | "seeds" | "forceNewCluster">;
}

/** The contents of a data directory. The caller must close `wal` and `store`. */
export interface MemberScan {
  /** A summary of what was found, from which the startup is planned. */
  readonly onDisk: DiskContents;
  /** The newest intact copy of the hard state record, and the names of the copies that must be rewritten. */
  readonly hardStateCopies: StoredCopies;
  /** The open WAL, if it is intact. Nothing has been written to it. */
  readonly wal: Wal | undefined;
  readonly store: StateStore;
  /** The loaded state, if it is intact. */
  readonly state: State | undefined;
  readonly initialMembers: ClusterMembers | undefined;
  readonly lineage: LineageCopies;
  /** True if --force-new-cluster was applied at an earlier startup and has been set ever since. It must then not be applied again. */
  readonly wasForceNewClusterApplied: boolean;
}

export interface ScanOptions {
  readonly hooks: StateHooks;
  readonly onSegment?: WalOptions["onSegment"];
}

/** Returns the IDs of the member that a directory belongs to, or undefined if no file in it has them. */
export async function readMemberIdentity(disk: Disk, walDirectory: string): Promise<WalIdentity | undefined> {
  const { record } = await readHardStateRecord(disk);
  // The WAL's segment headers have the IDs too.
  return record === "absent" || record === "damaged" ? readIdentity(disk, walDirectory) : record.identity;
}

/** Reads the hard state record, the WAL and the state. I/O errors are thrown, whereas corruption is reported in the result. */
export async function scanMemberStorage(deps: ScanDeps, options: ScanOptions): Promise<MemberScan> {
  const { host, config, walDirectory } = deps;
  const hardStateCopies = await readHardStateRecord(host.disk);
  const { record } = hardStateCopies;
  if (record !== "absent" && record !== "damaged") checkIdentity(config, record.identity);

  const storedInitialMembers = await readInitialMembers(host.disk, walDirectory);
  const legacyRebuildIndex = await readLegacyRebuildMarker(host.disk, walDirectory);
  const [lineageCopies, wasForceNewClusterApplied] = await Promise.all([readLineage(host.disk), hasForceNewClusterMarker(host.disk)]);
  const { log, wal } = await retryOnceIfDamaged(
    () => readLog(deps, options),
    ({ log }) => log.kind === "damaged",
  );
  const { stateOnDisk, store, state } = await retryOnceIfDamaged(
    () => readState(deps, options.hooks),
    ({ stateOnDisk }) => stateOnDisk.kind === "damaged",
  );

  const { initialMembers, initialMembersSource } = chooseInitialMembers(storedInitialMembers, config);
  const onDisk: DiskContents = {
    hardStateRecord: record,
    log,
    state: stateOnDisk,
    initialMembersSource,
    legacyRebuildIndex,
    hasConfiguredPeers: config.seeds.some((m) => m.id !== config.id),
    isLineageDamaged: lineageCopies.lineage === "damaged",
    isForced: config.forceNewCluster && !wasForceNewClusterApplied,
  };
  return { onDisk, hardStateCopies, wal, store, state, initialMembers, lineage: lineageCopies, wasForceNewClusterApplied };
}

/** Prefers the stored list, because the flags may have changed since the cluster was bootstrapped. */
function chooseInitialMembers(
  stored: ClusterMembers | undefined,
  config: ScanDeps["config"],
): Pick<MemberScan, "initialMembers"> & Pick<DiskContents, "initialMembersSource"> {
  const configured = config.initialMembers.length > 0 ? new ClusterMembers(config.clusterId, config.initialMembers) : undefined;
  if (stored?.clusterId === config.clusterId) return { initialMembers: stored, initialMembersSource: "stored" };
  return { initialMembers: configured, initialMembersSource: configured === undefined ? "unknown" : "configured" };
}

/** Reads a second time after damage, because a checksum may also fail from a transient error between disk and memory. */
async function retryOnceIfDamaged<T>(read: () => Promise<T>, isDamaged: (result: T) => boolean): Promise<T> {
  const first = await read();
  return isDamaged(first) ? read() : first;
}

function checkIdentity(config: ScanDeps["config"], owner: Partial<WalIdentity> & Pick<WalIdentity, "clusterId">): void {
  const fix = "use another data directory, or the configuration it was made with";
  if (owner.clusterId !== config.clusterId) {
    throw new WrongDirectory(`the data directory belongs to cluster ${hexId(owner.clusterId)}, not ${hexId(config.clusterId)}: ${fix}`);
  }
  if (owner.memberId !== undefined && owner.memberId !== config.id) {
    throw new WrongDirectory(`the data directory belongs to member ${hexId(owner.memberId)}, not ${hexId(config.id)}: ${fix}`);
  }
}

/** Opens the WAL. If it is corrupt, this returns the entries that can still be read, and no open WAL. */
async function readLog(deps: ScanDeps, { onSegment }: ScanOptions): Promise<{ readonly log: WalOnDisk; readonly wal?: Wal }> {
  const { host, config, walDirectory: directory } = deps;
  try {
    const opened = await deps.openWal({ disk: host.disk, directory, log: host.log, deferRepair: true, onSegment });
    if (opened === "absent") return { log: { kind: "absent" } };
    const { wal, contents } = opened;
    // The tail is in doubt if the last batch is incomplete. It may be a torn write, or may have been acknowledged and damaged later.
    const { start, entries, hardState, isTailInDoubt = false } = contents;
    checkIdentity(config, contents.identity);
    // The result has the same form as for a damaged WAL, which may have gaps and an unknown end. So the entries are reported as
    // contiguous runs, each with the log position `before` its first entry. An intact WAL is a single run.
    const runs = [{ before: start, entries, hardState }];
    return { wal, log: { kind: "sound", start, runs, isEndKnown: true, isTailInDoubt, position: wal.position() } };
  } catch (error) {
    if (!(error instanceof WalCorrupt)) throw error;
    await checkOwnerOfDamagedLog(deps);
    const salvaged = await salvageWal({ disk: host.disk, directory }, { clusterId: config.clusterId, memberId: config.id });
    return { log: { kind: "damaged", why: `the log is damaged: ${error.message}`, ...salvaged } };
  }
}

async function checkOwnerOfDamagedLog({ host, config, walDirectory }: ScanDeps): Promise<void> {
  try {
    const owner = await readIdentity(host.disk, walDirectory);
    if (owner !== undefined) checkIdentity(config, owner);
  } catch (error) {
    // It is safe to continue if no segment header is readable. The checksum of each batch of entries covers its owner's IDs,
    // so another member's entries will not be salvaged.
    if (!(error instanceof WalCorrupt)) throw error;
  }
}

interface StateReadResult {
  readonly stateOnDisk: StateOnDisk;
  readonly store: StateStore;
  readonly state?: State;
}

async function readState(deps: ScanDeps, hooks: StateHooks): Promise<StateReadResult> {
  let store: StateStore | undefined;
  try {
    store = new StateStore(deps, await deps.openBackend());
    const checkpointMetadata = store.checkpointed;
    if (checkpointMetadata === undefined) return { stateOnDisk: { kind: "empty" }, store };
    const members = ClusterMembers.decode(checkpointMetadata.state);
    checkIdentity(deps.config, members);
    const checkpoint = { index: checkpointMetadata.appliedIndex, term: checkpointMetadata.appliedTerm };
    const state = await loadState(deps, { store, hooks, members, applied: checkpoint });
    return { stateOnDisk: { kind: "sound", checkpoint, hasPeers: hasOtherVoters(members, deps.config.id) }, store, state };
  } catch (error) {
    // Close the store, or this process could not open the directory again.
    await store?.close();
    if (!isCorruptionError(error)) throw error;
    return { stateOnDisk: { kind: "damaged", why: `the stored state is damaged: ${error.message}` }, store: StateStore.damaged(deps) };
  }
}

export const hasOtherVoters = (members: ClusterMembers, self: MemberId): boolean =>
  members.list().some((m) => m.id !== self && !m.isLearner);

/**
 * Versions before 0.4.0 kept this marker file while they rebuilt a member's lost data from its peers. It holds the log index that the
 * rebuild had to reach.
 */
export const legacyRebuildMarkerPath = (walDirectory: string): string => `${walDirectory}/rebuilding`;

async function readLegacyRebuildMarker(disk: Disk, walDirectory: string): Promise<Index | undefined> {
  const bytes = await disk.readFile(legacyRebuildMarkerPath(walDirectory));
  if (bytes === undefined) return undefined;
  // The file's existence means that the rebuild is unfinished, even if it holds no usable index. Its content may be unparsable, or a
  // second rebuild may have overwritten the index with 0.
  const value = Number(utf8Text(bytes));
  return Number.isSafeInteger(value) && value > 0 ? index(value) : UNKNOWN_INDEX;
}
