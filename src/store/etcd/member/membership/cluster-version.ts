import type { ClusterLimits } from "../../../mvcc/types.js";
import { EtcdError, type Member } from "../../api/index.js";
import type { Peers, PeerView } from "../../peer/index.js";
import type { MemberConfig, MemberDeps } from "../options.js";
import type { DecidePort, LeadershipPort, ProposePort, ReadPort, StatePort } from "../ports.js";
import { type ComparePort, compareAllData } from "../upkeep/corruption.js";
import { REPLICATED_LIMITS_VERSION, SUPPORTED_CLUSTER_VERSION } from "../versions.js";

// Manages the settings that all members must share during a rolling upgrade: the cluster version, and the limits
// (storage quota and minimum lease TTL). Both are replicated through the Raft log, and the values in effect are stored with the member
// list, as `state.members.version` and `state.members.limits`. The cluster version is an integer that determines which Trimast releases
// may take part in the cluster. Replicated limits are mandatory from cluster version REPLICATED_LIMITS_VERSION on.

/** Returns the limits that follow from a member's own settings. The minimum TTL is chosen so that a lease survives a leader election. */
export const localLimits = ({ quotaBytes, electionMs }: Pick<MemberConfig, "quotaBytes" | "electionMs">): ClusterLimits => ({
  quotaBytes: Math.max(0, quotaBytes),
  leaseTtlMinSeconds: Math.ceil((1.5 * electionMs) / 1_000),
});

/** Picks the smallest quota (0 means unlimited) and the largest minimum lease TTL. */
function strictestLimits(all: readonly ClusterLimits[]): ClusterLimits {
  const quotas = all.map((limits) => limits.quotaBytes).filter((bytes) => bytes > 0);
  return {
    quotaBytes: quotas.length === 0 ? 0 : Math.min(...quotas),
    leaseTtlMinSeconds: Math.max(...all.map((limits) => limits.leaseTtlMinSeconds)),
  };
}

/** The subset of a store member that this module uses. Each `…Port` type describes one group of the member's methods and fields. */
export interface VersionDeps extends StatePort, LeadershipPort {
  /** The parts from which the member was built: its configuration, and the host environment, which provides the logger. */
  readonly parts: Pick<MemberDeps, "host" | "config">;
  readonly peers: Pick<Peers, "views">;
}

interface OtherMember {
  readonly member: Member;
  /** The state of the connection to that member, and what it has announced about itself. */
  readonly view: PeerView | undefined;
}
function listOtherMembers({ state, peers, id }: VersionDeps): readonly OtherMember[] {
  const views = peers.views();
  return state.members.list().flatMap((member) => (member.id === id ? [] : [{ member, view: views.find((v) => v.id === member.id) }]));
}
/** Whether the peer is connected and supports the newest cluster version that this member supports. */
function runsCurrentVersion({ view }: OtherMember): boolean {
  if (view?.up !== true) return false;
  // `speaks` is the handshake field in which a peer announces the newest cluster version that it supports.
  return view.speaks >= SUPPORTED_CLUSTER_VERSION;
}
const computeClusterLimits = (member: VersionDeps, others: readonly OtherMember[]): ClusterLimits =>
  strictestLimits([localLimits(member.parts.config), ...others.flatMap(({ view }) => view?.limits ?? [])]);

/**
 * Replicates the limits, because applying an entry must not depend on local settings. Members exchange their settings
 * when they connect, and the leader proposes the strictest.
 */
export class LimitsReplicator {
  /** `DecidePort` provides `proposeAsLeader`, whose proposals are never forwarded to another leader. */
  readonly #member: VersionDeps & DecidePort;
  #isProposing = false;
  /** Identifies the term and the set of peer connections at the time of the last proposal. */
  #lastConnectionsKey = "";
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
    const allowsOlderVersions = version < REPLICATED_LIMITS_VERSION;
    // Older Trimast releases ignore replicated limits and use their own flags, so the limits must not change while any member could be
    // running such a release.
    if (allowsOlderVersions && !others.every(runsCurrentVersion)) return;
    const limits = computeClusterLimits(member, others);
    const connectionsKey = `${member.status.term} ${others.map(({ view }) => view?.upSinceMs).join()}`;
    // A member that has just been upgraded may have ignored the last limits entry, so propose it again after every reconnection.
    const peerMayHaveMissedLimits = allowsOlderVersions && others.length > 0 && connectionsKey !== this.#lastConnectionsKey;
    if (
      !peerMayHaveMissedLimits &&
      limits.quotaBytes === effective?.quotaBytes &&
      limits.leaseTtlMinSeconds === effective.leaseTtlMinSeconds
    )
      return;
    this.#isProposing = true;
    // A failed proposal passes an empty key, which matches no set of connections, so that the next check can propose again.
    const finishProposal = (key: string): void => {
      this.#isProposing = false;
      this.#lastConnectionsKey = key;
    };
    member.proposeAsLeader({ kind: "clusterVersion", version, limits }).then(
      () => finishProposal(connectionsKey),
      () => finishProposal(""),
    );
  }

  /** Logs a warning if the cluster's quota overrides this member's own. */
  warnIfOverridden(): void {
    const { parts, state } = this.#member;
    const effective = state.members.limits?.quotaBytes;
    const own = localLimits(parts.config).quotaBytes;
    if (effective === undefined || effective === this.#lastCheckedQuotaBytes) return;
    this.#lastCheckedQuotaBytes = effective;
    if (effective === own) return;
    const allowsOlderVersions = state.members.version < REPLICATED_LIMITS_VERSION;
    const until = allowsOlderVersions
      ? "all members run this release and are configured with the same quota"
      : "no member has a smaller quota";
    parts.host.log.warn(`the cluster's quota overrides this member's quota until ${until}`, { cluster: effective, member: own });
  }
}

/** Thrown if the cluster's version cannot be raised now. The message gives the reason. */
export class UpgradeRefused extends Error {
  override readonly name = "UpgradeRefused";
}

const displayName = ({ name, peerUrls }: Member): string => name || peerUrls.join();

/** Returns the names of the members that run an older version or are not connected to this member. */
export const upgradeBlockers = (member: VersionDeps): readonly string[] =>
  listOtherMembers(member).flatMap((other) => (runsCurrentVersion(other) ? [] : [displayName(other.member)]));

/**
 * Raises the cluster version to the newest supported one, which locks out older binaries. Resolves with false if it is
 * already that version.
 */
export async function finishUpgrade(member: VersionDeps & ComparePort & ProposePort & ReadPort): Promise<boolean> {
  const contextWithoutDeadline = {};
  // `readable` is the barrier of a linearizable read: it waits until this member has caught up, so that the version below is current.
  await member.readable(contextWithoutDeadline);
  if (member.state.members.version >= SUPPORTED_CLUSTER_VERSION) return false;
  const assertNoBlockers = (): void => {
    const blockers = upgradeBlockers(member);
    if (blockers.length > 0) throw new UpgradeRefused(`not running this release, or not reachable: ${blockers.join(", ")}`);
  };
  assertNoBlockers();
  const comparisons = await compareAllData(member);
  for (const { member: other } of listOtherMembers(member)) {
    const comparison = comparisons.get(other.id);
    if (comparison === "different")
      throw new UpgradeRefused(`the data of ${displayName(other)} differs from that of ${member.parts.config.name}`);
    if (comparison !== "same") throw new UpgradeRefused(`the data of ${displayName(other)} could not be compared: try again`);
  }
  // Check again, because a member may have disconnected or been downgraded during the comparison.
  assertNoBlockers();
  const applied = await member.propose(
    { kind: "clusterVersion", version: SUPPORTED_CLUSTER_VERSION, limits: computeClusterLimits(member, listOtherMembers(member)) },
    contextWithoutDeadline,
  );
  if (applied.kind === "refused") throw new EtcdError(applied.code);
  return true;
}
