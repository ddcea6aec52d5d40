import { utf8 } from "../../../../lib/base/index.js";
import type { Disk } from "../../../../lib/host/index.js";
import { listSetAside, removeScratch } from "../../../disposal/index.js";
import type { HardState, LogPosition } from "../../../raft/types.js";
import type { Wal } from "../../../wal/types.js";
import type { State } from "../applier.js";
import type { MemberParts } from "../options.js";
import type { ResumePlan } from "../start/open.js";
import type { PromiseFile } from "../start/promise.js";
import type { StateStore } from "../state-store.js";
import { appendIncarnation, type Lineage, writeLineage } from "./lineage.js";
import { beginIncarnation } from "./new-incarnation.js";

// Implements --force-new-cluster, which makes one surviving member a single-member cluster. Each use begins a new
// incarnation (generation) of the cluster. The lineage is the list of incarnations, by which former members are
// recognized and rejected.

/** This file exists in a member's directory from a start with --force-new-cluster until the first start without the flag. */
export const FORCED_FILE = "forced";

/**
 * Whether the flag has already been used. A flag that was left in a systemd unit must not remove the members that were
 * added since.
 */
export const hasForceTakenEffect = async (disk: Disk): Promise<boolean> => (await disk.readFile(FORCED_FILE)) !== undefined;

/** Records that force has taken effect. A start without the flag clears the record, because the next use is then deliberate. */
export async function recordForce(
  disk: Disk,
  { isAsked, hasActed }: { readonly isAsked: boolean; readonly hasActed: boolean },
): Promise<void> {
  if (isAsked === hasActed) return;
  if (isAsked) return disk.replaceFile(FORCED_FILE, utf8("--force-new-cluster has acted\n"));
  await removeScratch(disk, FORCED_FILE);
  await disk.syncDirectory(".");
}

/** The open storage of the member that remains. `promise` is the file with its Raft term and vote. */
export interface Survivor {
  readonly wal: Wal;
  readonly store: StateStore;
  readonly promise: PromiseFile;
  readonly state: State;
  readonly lineage: Lineage;
}

export interface ForcedStart {
  readonly base: LogPosition;
  readonly hardState: HardState;
  readonly lineage: Lineage;
}

/** Makes the survivor the cluster's only member. It is safe to repeat an interrupted call. */
export async function forceNewCluster(parts: MemberParts, survivor: Survivor, plan: ResumePlan): Promise<ForcedStart> {
  const { host, config, walDirectory } = parts;
  const { wal, store, promise, state } = survivor;
  // No repair will replace files that were set aside as damaged, so rename them to protect them from clean-up.
  for (const directory of [".", walDirectory]) {
    for (const path of await listSetAside(host.disk, directory)) await host.disk.rename(path, `${path}.kept-${host.clock.wallMs()}`);
    await host.disk.syncDirectory(directory);
  }
  // Write the lineage before the membership. After a crash in between, the survivor still lists the others, and they adopt the new
  // incarnation.
  const lineage = appendIncarnation(survivor.lineage, config.id, host);
  await writeLineage(host.disk, lineage);
  const source = { kind: "survivor", id: config.id, state, tail: plan.entries, promised: plan.hardState } as const;
  const { base, hardState } = await beginIncarnation(source, { backend: store, beginLog: (start, hard) => wal.reset(start, hard) });
  await promise.update({ floor: undefined, hasPeers: false, isRetired: false, wasEmptied: false, peers: new Map() });
  parts.onRule?.("forced");
  return { base, hardState, lineage };
}
