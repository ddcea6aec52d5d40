import { DEFAULT_RAFT_LIMITS } from "../../../raft/index.ts";
import type { RaftConfig } from "../../../raft/types.ts";
import { JITTER_MS, LEADERLESS_RETRY_MS, PROPOSAL_BYTES_MAX, STAGGER_MS, TICK_MS } from "../limits.ts";
import { decodeChange } from "../membership/membership.ts";
import type { MemberDeps } from "../options.ts";

/** Converts a member's settings to those of its Raft instance, which measures time in ticks. */
export function buildRaftConfig({ config, host, onRule }: MemberDeps): RaftConfig {
  const { id, electionMs, heartbeatMs, leaseReads } = config;
  const ticks = (ms: number): number => Math.max(1, Math.round(ms / TICK_MS));
  return {
    id,
    random: host.random.fork("raft"),
    electionTicks: ticks(electionMs),
    heartbeatTicks: ticks(heartbeatMs),
    leaderlessRetryTicks: ticks(LEADERLESS_RETRY_MS),
    staggerTicks: ticks(STAGGER_MS),
    jitterTicks: ticks(JITTER_MS),
    leaseReads,
    decodeChange,
    syncsChanges: true,
    onRule,
    limits: { ...DEFAULT_RAFT_LIMITS, proposalBytesMax: PROPOSAL_BYTES_MAX },
  };
}
