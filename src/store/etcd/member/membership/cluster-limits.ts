import type { ClusterLimits } from "../../../mvcc/types.ts";
import type { MemberConfig } from "../options.ts";
import type { DecidePort } from "../ports.ts";
import { REPLICATED_LIMITS_VERSION } from "../versions.ts";
import { listOtherMembers, type OtherMember, type VersionDeps } from "./peer-versions.ts";

// All members must use the same storage quota and minimum lease TTL, because applying an entry must not depend on local settings. Members
// exchange their settings when they connect, and the leader replicates the strictest through the Raft log.

/** Returns the limits that follow from a member's own settings. The minimum TTL is chosen so that a lease survives a leader election. */
export const localLimits = (config: Pick<MemberConfig, "quotaBytes" | "electionMs" | "compactsNearQuota">): ClusterLimits => ({
  // An embedded store checks its quota before it proposes a write (`QuotaGate`).
  quotaBytes: config.compactsNearQuota ? 0 : Math.max(0, config.quotaBytes),
  leaseTtlMinSeconds: Math.ceil((1.5 * config.electionMs) / 1_000),
});

/** Picks the smallest quota (0 means unlimited) and the largest minimum lease TTL. */
function strictestLimits(all: readonly ClusterLimits[]): ClusterLimits {
  const quotas = all.map((limits) => limits.quotaBytes).filter((bytes) => bytes > 0);
  return {
    quotaBytes: quotas.length === 0 ? 0 : Math.min(...quotas),
    leaseTtlMinSeconds: Math.max(...all.map((limits) => limits.leaseTtlMinSeconds)),
  };
}

export const computeClusterLimits = (member: VersionDeps, others: readonly OtherMember[]): ClusterLimits =>
  strictestLimits([localLimits(member.parts.config), ...others.flatMap(({ view }) => view?.limits ?? [])]);

export class LimitsReplicator {
  readonly #member: VersionDeps & DecidePort;
  #isProposing = false;
  /** The term in which this member last had the limits committed. */
  #replicatedTerm: number | undefined;
  #lastCheckedQuotaBytes: number | undefined;

  constructor(member: VersionDeps & DecidePort) {
    this.#member = member;
  }

  /** Called after an election (before any request can reach the new leader's log), when a peer connects, and periodically. */
  check(): void {
    const member = this.#member;
    if (!member.isLeader || this.#isProposing) return;

    const { version, limits: effective } = member.state.members;
    const others = listOtherMembers(member);
    const limits = computeClusterLimits(member, others);
    const areInEffect = limits.quotaBytes === effective?.quotaBytes && limits.leaseTtlMinSeconds === effective.leaseTtlMinSeconds;
    // In data of cluster version 1, a member that release 0.3.0 has opened may lack the limits that the others have stored.
    const peerMayLackLimits = version < REPLICATED_LIMITS_VERSION && others.length > 0 && this.#replicatedTerm !== member.status.term;
    if (!areInEffect || peerMayLackLimits) this.#propose(version, limits);
  }

  #propose(version: number, limits: ClusterLimits): void {
    const { term } = this.#member.status;
    this.#isProposing = true;
    // The limits are a field of the entry that sets the cluster version. The version itself stays the same.
    this.#member.proposeAsLeader({ kind: "clusterVersion", version, limits }).then(
      () => {
        this.#isProposing = false;
        this.#replicatedTerm = term;
      },
      () => {
        this.#isProposing = false;
      },
    );
  }

  /** Logs a warning if the cluster's quota overrides this member's own. */
  warnIfOverridden(): void {
    const { parts, state } = this.#member;
    const effective = state.members.limits?.quotaBytes;
    const own = Math.max(0, parts.config.quotaBytes);
    if (effective === undefined || effective === this.#lastCheckedQuotaBytes) return;
    this.#lastCheckedQuotaBytes = effective;
    if (effective === own || effective === localLimits(parts.config).quotaBytes) return;
    parts.host.log.warn("the cluster's quota overrides this member's quota until no member has a smaller quota", {
      cluster: effective,
      member: own,
    });
  }
}
