import type { Mvcc } from "../../../mvcc/types.ts";
import { MEMORY_RECORD_BYTES } from "../limits.ts";
import type { MemberConfig } from "../options.ts";
import type { StatePort } from "../ports.ts";

export interface QuotaUsagePort extends StatePort {
  readonly parts: { readonly config: Pick<MemberConfig, "quotaBytes" | "isInMemory"> };
}

/** Holds the size of a store, in the bytes that its quota counts. */
export interface QuotaUsage {
  /** The current values and leases. */
  readonly liveBytes: number;
  /** A compaction at the current revision would free this much. */
  readonly historyBytes: number;
}

/** Returns the cost of each record and lease beyond the replicated size, which leaves out a backend's objects. */
export const extraRecordBytes = ({ parts }: QuotaUsagePort): number => (parts.config.isInMemory ? MEMORY_RECORD_BYTES : 0);

export function measureUsage(member: QuotaUsagePort): QuotaUsage {
  const { mvcc } = member;
  const extraBytes = extraRecordBytes(member);
  const inUseBytes = mvcc.sizeInUseBytes();
  return {
    liveBytes: inUseBytes + (mvcc.keyCount() + mvcc.leaseCount()) * extraBytes,
    historyBytes: mvcc.sizeBytes() - inUseBytes + (mvcc.recordCount() - mvcc.keyCount()) * extraBytes,
  };
}

type Alarm = ReturnType<Mvcc["alarms"]>[number];

/** Lists the NOSPACE alarms that no full disk has caused. Those of a full disk are cleared by `DiskSpaceMonitor`. */
export const listQuotaAlarms = ({ mvcc, state }: StatePort): readonly Alarm[] =>
  mvcc.alarms().filter(({ alarm, memberId }) => alarm === "nospace" && !state.members.shortOfRoom.has(memberId));
