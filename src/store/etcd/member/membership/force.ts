import { utf8 } from "../../../../lib/base/index.js";
import type { Disk } from "../../../../lib/host/index.js";
import { listQuarantined, removeScratch } from "../../../disposal/index.js";
import type { Entry, HardState, LogPosition } from "../../../raft/types.js";
import type { Wal } from "../../../wal/types.js";
import { applyEntriesOffline, type State } from "../applier.js";
import type { MemberDeps } from "../options.js";
import type { HardStateFile } from "../start/hard-state-file.js";
import type { ResumePlan } from "../start/startup-plan.js";
import type { StateStore } from "../state-store.js";
import { appendIncarnation, type Lineage, writeLineage } from "./lineage.js";
import { beginIncarnation, type IncarnationSource } from "./new-incarnation.js";

// Implements --force-new-cluster, which turns one surviving member into a single-member cluster. The cluster keeps its
// ID, so each use is recorded as a new generation ("incarnation") in a history ("lineage"). Peer handshakes compare
// that history to reject former members.

/** This marker file is created when --force-new-cluster is applied, and removed at the first startup without the flag. */
export const FORCED_FILE = "forced";

/**
 * Whether the flag has already been used. A flag that was left in a systemd unit must not remove the members that were
 * added since.
 */
export const hasForceTakenEffect = async (disk: Disk): Promise<boolean> => (await disk.readFile(FORCED_FILE)) !== undefined;

/**
 * Creates the marker file if the flag is set (`isAsked`), and removes it if it is not, so that a later use takes effect
 * again. `hasActed` is true if the marker currently exists.
 */
export async function updateForcedMarker(
  disk: Disk,
  { isAsked, hasActed }: { readonly isAsked: boolean; readonly hasActed: boolean },
): Promise<void> {
  if (isAsked === hasActed) return;
  if (isAsked) return disk.replaceFile(FORCED_FILE, utf8("--force-new-cluster has acted\n"));
  await removeScratch(disk, FORCED_FILE);
  await disk.syncDirectory(".");
}

/** The open storage of the surviving member. */
export interface SurvivorStorage {
  readonly wal: Wal;
  readonly store: StateStore;
  readonly hardStateFile: HardStateFile;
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
export async function forceNewCluster(deps: MemberDeps, survivor: SurvivorStorage, plan: ResumePlan): Promise<ForcedClusterState> {
  const { host, config, walDirectory } = deps;
  const { wal, store, hardStateFile, state } = survivor;
  // Files that were quarantined as corrupt can no longer be restored from peers. Rename them, so that the clean-up does not delete them.
  for (const directory of [".", walDirectory]) {
    for (const path of await listQuarantined(host.disk, directory)) await host.disk.rename(path, `${path}.kept-${host.clock.wallMs()}`);
    await host.disk.syncDirectory(directory);
  }
  // Write the lineage before the membership. After a crash in between, the survivor still lists the others, and they adopt the new
  // incarnation.
  const lineage = appendIncarnation(survivor.lineage, config.id, host);
  await writeLineage(host.disk, lineage);
  // The committed entries are applied separately, because only the revisions up to here are certainly those of the old cluster.
  const isCommitted = ({ index }: Entry): boolean => index <= plan.hardState.commit;
  applyEntriesOffline(state, plan.entries.filter(isCommitted));
  deps.onForceNewCluster?.({ committedRevision: state.mvcc.revision() });
  const unappliedEntries = plan.entries.filter((entry) => !isCommitted(entry));
  const source: IncarnationSource = { kind: "survivor", id: config.id, state, unappliedEntries, termAndVote: plan.hardState };
  const { base, hardState } = await beginIncarnation(source, {
    backend: store,
    beginLog: (start, initialHardState) => wal.reset(start, initialHardState),
  });
  // The member is now alone, so clear its records of lost entries (`floor`), of peers, and of a peer's finding that this
  // directory is a stale copy (`isRetired`) or was wiped (`wasEmptied`).
  await hardStateFile.update({ floor: undefined, hasPeers: false, isRetired: false, wasEmptied: false, peers: new Map() });
  deps.onRule?.("forced");
  return { base, hardState, lineage };
}
