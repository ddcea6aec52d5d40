import { utf8 } from "../../../../lib/base/index.ts";
import type { Disk } from "../../../../lib/host/index.ts";
import { listQuarantined, removeDisposableFile } from "../../../disposal/index.ts";
import type { Entry, HardState, LogPosition } from "../../../raft/types.ts";
import type { Wal } from "../../../wal/types.ts";
import { applyEntriesOffline, type State } from "../applier.ts";
import type { MemberDeps } from "../options.ts";
import type { HardStateFile } from "../start/hard-state-file.ts";
import type { ResumePlan } from "../start/startup-plan.ts";
import type { StateStore } from "../state-store.ts";
import { appendIncarnation, type Lineage, writeLineage } from "./lineage.ts";
import { beginIncarnation, type IncarnationSource } from "./new-incarnation.ts";

// Implements --force-new-cluster, which turns one surviving member into a single-member cluster.
//
// The cluster keeps its ID, so the ID cannot keep the former members out. Instead, each use of the flag begins a new generation of the
// cluster, called an incarnation. Each member stores the list of these, called the lineage. Members compare their lineages when they
// connect, and recognize a former member because its lineage lacks the latest incarnation.

/** This marker file is created when --force-new-cluster is applied, and removed at the first startup without the flag. */
export const FORCED_FILE = "forced";

/**
 * Returns whether --force-new-cluster has already been applied. If so, the flag must be ignored: a flag that was forgotten in a
 * systemd unit would otherwise remove, at the next restart, all members that were added in the meantime.
 */
export const hasForceNewClusterMarker = async (disk: Disk): Promise<boolean> => (await disk.readFile(FORCED_FILE)) !== undefined;

/**
 * Creates the marker file if --force-new-cluster is set. Removes the file if the flag is not set, so that a later use of the flag
 * takes effect again.
 */
export async function updateForcedMarker(
  disk: Disk,
  { isFlagSet, markerExists }: { readonly isFlagSet: boolean; readonly markerExists: boolean },
): Promise<void> {
  if (isFlagSet === markerExists) return;
  // Only the existence of the file matters. Its text is a note for an operator who finds it.
  if (isFlagSet) return disk.replaceFile(FORCED_FILE, utf8("--force-new-cluster has acted\n"));
  await removeDisposableFile(disk, FORCED_FILE);
  await disk.syncDirectory(".");
}

/** The open storage of the surviving member. */
export interface SurvivorStorage {
  readonly wal: Wal;
  /** Persists `state`. */
  readonly store: StateStore;
  /** Stores Raft's term and vote, and what the member has recorded about its peers and about lost data. */
  readonly hardStateFile: HardStateFile;
  /** The applied state, which includes the key-value data and the member list. */
  readonly state: State;
  readonly lineage: Lineage;
}

export interface ForcedClusterState {
  /** The position after which the new, empty log starts. */
  readonly base: LogPosition;
  readonly hardState: HardState;
  readonly lineage: Lineage;
}

/** Makes the survivor the cluster's only member. It is safe to repeat an interrupted call. */
export async function forceNewCluster(
  deps: MemberDeps,
  survivor: SurvivorStorage,
  log: Pick<ResumePlan, "entries" | "hardState">,
): Promise<ForcedClusterState> {
  const { host, config } = deps;
  const { wal, store, hardStateFile, state } = survivor;
  await keepQuarantinedFiles(deps);

  // Write the new lineage before the other members are removed. If the process crashes between the two steps, they are still members,
  // and they adopt the new incarnation when they connect.
  const lineage = appendIncarnation(survivor.lineage, config.id, host);
  await writeLineage(host.disk, lineage);

  // Apply the committed entries first, to report the last revision that the old cluster is known to have committed.
  const isCommitted = ({ index }: Entry): boolean => index <= log.hardState.commit;
  applyEntriesOffline(state, log.entries.filter(isCommitted));
  deps.onForceNewCluster?.({ committedRevision: state.mvcc.revision() });

  // Apply the remaining entries, remove the other members, and start an empty log.
  const unappliedEntries = log.entries.filter((entry) => !isCommitted(entry));
  const { id, name, advertisePeerUrls: peerUrls, clientUrls } = config;
  const member = { id, name, peerUrls, clientUrls, isLearner: false };
  const source: IncarnationSource = { kind: "survivor", member, state, unappliedEntries, termAndVote: log.hardState };
  const { base, hardState } = await beginIncarnation(source, {
    backend: store,
    beginLog: (start, initialHardState) => wal.reset(start, initialHardState),
  });

  // The survivor's data now defines the cluster, so clear everything that was recorded in relation to the former peers.
  await hardStateFile.update({
    // If the member has lost log entries, it no longer has to regain them from peers before it votes normally.
    floor: undefined,
    hasPeers: false,
    // Members record each other's boots, and retire a data directory that turns out to be wiped or outdated. None of that applies now.
    isRetired: false,
    wasWiped: false,
    peerBoots: new Map(),
  });
  deps.onRule?.("forced");
  return { base, hardState, lineage };
}

/**
 * Corrupt files are quarantined, and normally deleted once the member has fetched their data from its peers. No peers remain, so the
 * files may hold the only copy. They are renamed, so that they are never deleted automatically.
 */
async function keepQuarantinedFiles({ host: { disk, clock }, walDirectory }: MemberDeps): Promise<void> {
  for (const directory of [".", walDirectory]) {
    for (const path of await listQuarantined(disk, directory)) await disk.rename(path, `${path}.kept-${clock.wallMs()}`);
    await disk.syncDirectory(directory);
  }
}
