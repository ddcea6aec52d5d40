import type { MemberCounters } from "../counters.ts";
import type { Lessor } from "../lessor.ts";
import { CLUSTER_VERSION_CHECK_MS, FREE_DISK_CHECK_MS, LEASE_SCAN_MS, REPAIR_CHECK_MS, ROUND_TRIP_EVERY_MS, TUNING } from "../limits.ts";
import type { LimitsReplicator } from "../membership/cluster-limits.ts";
import type { MemberDeps } from "../options.ts";
import type { DecidePort, LeadershipPort, ProposePort, ReadPort, StatePort } from "../ports.ts";
import type { HardStateFile } from "../start/hard-state-file.ts";
import type { Repair } from "../start/repair.ts";
import { AutoCompaction, type AutoCompactionPort } from "./auto-compaction.ts";
import type { Chores } from "./chores.ts";
import { type CorruptionPort, findOtherData } from "./corruption.ts";
import { DiskSpaceMonitor } from "./disk-space.ts";
import type { Health } from "./health.ts";
import { roundTripMs } from "./round-trips.ts";
import type { SpotCheck } from "./spot-check.ts";

export interface UpkeepPort extends AutoCompactionPort, CorruptionPort, StatePort, LeadershipPort, ProposePort, ReadPort, DecidePort {
  readonly parts: Pick<MemberDeps, "host" | "config" | "roundTrip" | "walDirectory" | "tuning" | "onRule">;
  readonly lessor: Lessor;
  readonly health: Pick<Health, "isLeftBehind">;
  readonly counters: MemberCounters;
  readonly stopped: boolean;
}

export interface Keepers {
  readonly limits: LimitsReplicator;
  readonly spotCheck: SpotCheck;
  readonly repair: Repair;
  readonly promise: HardStateFile;
}

/** What a member checks now and then and changes through the log. */
export function addUpkeep(chores: Chores, member: UpkeepPort, { limits, spotCheck, repair, promise }: Keepers): void {
  const compare = (run: () => Promise<void>): void =>
    void run().catch((error: unknown) => {
      if (!member.stopped) member.parts.host.log.warn("cannot compare this member's data with the others'", { why: String(error) });
    });
  const { progressNotifyMs, autoCompaction, corruptCheckMs = 0 } = member.parts.config;
  chores.every(CLUSTER_VERSION_CHECK_MS, () => {
    limits.check();
    limits.warnIfOverridden();
  });
  chores.every((member.parts.tuning ?? TUNING).spotCheckMs, () => compare(() => spotCheck.run()));
  chores.every(REPAIR_CHECK_MS, () => void repair.cleanUp());
  chores.every(LEASE_SCAN_MS, (lateMs) => scanLeases(member, lateMs));
  chores.every(progressNotifyMs, () => member.mvcc.watches.notifyProgress());
  const compaction = new AutoCompaction(autoCompaction, member);
  chores.every(compaction.periodMs, () => compaction.run());
  if (member.parts.roundTrip !== undefined) chores.every(ROUND_TRIP_EVERY_MS, () => void measureWays(member));
  if (corruptCheckMs > 0) chores.every(corruptCheckMs, () => compare(() => findOtherData(member)));
  const room = new DiskSpaceMonitor(member, promise);
  chores.every(FREE_DISK_CHECK_MS, () => void room.check());
}

async function measureWays(member: UpkeepPort): Promise<void> {
  for (const { id } of member.state.members.list()) {
    if (id === member.id) continue;
    const ms = await roundTripMs(member, id);
    if (Number.isFinite(ms)) member.parts.roundTrip?.(id, ms);
  }
}

function scanLeases(member: UpkeepPort, lateMs: number): void {
  if (!member.isLeader) return;
  // A leader in this state refuses the keep-alives that require a leader, and cannot confirm the others in time.
  if (member.health.isLeftBehind) member.lessor.postpone(member.mvcc, LEASE_SCAN_MS + lateMs);
  // After such a stall, the others would have elected a leader that extends all leases, had they had a quorum.
  else if (lateMs > member.parts.config.electionMs) member.lessor.postpone(member.mvcc, lateMs);
  // Until an entry of its own term is applied, a new leader may not have seen its predecessor's last renewals.
  if (member.state.appliedTerm < member.status.term) return;
  for (const id of member.lessor.expired())
    member.proposeAsLeader({ kind: "leaseRevoke", id }).then(
      () => member.counters.leasesExpired++,
      () => {},
    );
  const leases = member.lessor.checkpoint(member.mvcc);
  if (leases.length > 0) member.proposeAsLeader({ kind: "leaseCheckpoint", leases }).catch(() => {});
}
