import type { ClusterLimits } from "../../../mvcc/types.js";
import { EtcdError, type Member } from "../../api/index.js";
import type { Peers, PeerView } from "../../peer/index.js";
import type { MemberConfig, MemberParts } from "../options.js";
import type { DecidePort, LeadershipPort, ProposePort, ReadPort, StatePort } from "../ports.js";
import { type ComparePort, compareAll } from "../upkeep/corruption.js";
import { REPLICATED_LIMITS_VERSION, SUPPORTED_CLUSTER_VERSION } from "../versions.js";

// Manages the settings that all members must share during a rolling upgrade: the cluster version, and the limits
// (storage quota and minimum lease TTL). Both are replicated through the Raft log.

/** Returns the limits that a member's own settings imply. A lease must outlive an election. */
export const ownLimits = ({ quotaBytes, electionMs }: Pick<MemberConfig, "quotaBytes" | "electionMs">): ClusterLimits => ({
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

export interface VersionPort extends StatePort, LeadershipPort {
  readonly parts: Pick<MemberParts, "host" | "config">;
  readonly peers: Pick<Peers, "views">;
}

interface OtherMember {
  readonly member: Member;
  readonly view: PeerView | undefined;
}
function listOtherMembers({ state, peers, id }: VersionPort): readonly OtherMember[] {
  const views = peers.views();
  return state.members.list().flatMap((member) => (member.id === id ? [] : [{ member, view: views.find((v) => v.id === member.id) }]));
}
/** Whether the peer is connected and supports the newest cluster version. `view.speaks` is the newest one that it supports. */
const runsThisRelease = ({ view }: OtherMember): boolean => view?.up === true && view.speaks >= SUPPORTED_CLUSTER_VERSION;
const computeClusterLimits = (member: VersionPort, others: readonly OtherMember[]): ClusterLimits =>
  strictestLimits([ownLimits(member.parts.config), ...others.flatMap(({ view }) => view?.limits ?? [])]);

/**
 * Replicates the limits, because applying an entry must not depend on local settings. Members exchange their settings
 * when they connect, and the leader proposes the strictest.
 */
export class LimitsReplicator {
  readonly #member: VersionPort & DecidePort;
  #isProposing = false;
  /** Identifies the term and the set of peer connections at the time of the last proposal. */
  #proposedWith = "";
  #lastCheckedQuotaBytes: number | undefined;

  constructor(member: VersionPort & DecidePort) {
    this.#member = member;
  }

  /** Called after an election (before any request can reach the new leader's log), when a peer connects, and periodically. */
  check(): void {
    const member = this.#member;
    if (!member.isLeader || this.#isProposing) return;
    const { version, limits: effective } = member.state.members;
    const others = listOtherMembers(member);
    const allowsEarlierReleases = version < REPLICATED_LIMITS_VERSION;
    // Older versions ignore replicated limits and use their own flags, so the limits must not change while one could be running.
    if (allowsEarlierReleases && !others.every(runsThisRelease)) return;
    const limits = computeClusterLimits(member, others);
    const links = `${member.status.term} ${others.map(({ view }) => view?.upSinceMs).join()}`;
    // A member that has just been upgraded may have ignored the last limits entry, so propose it again after every reconnection.
    const mayHaveMissed = allowsEarlierReleases && others.length > 0 && links !== this.#proposedWith;
    if (!mayHaveMissed && limits.quotaBytes === effective?.quotaBytes && limits.leaseTtlMinSeconds === effective.leaseTtlMinSeconds) return;
    this.#isProposing = true;
    const finishProposal = (proposedWith: string): void => {
      this.#isProposing = false;
      this.#proposedWith = proposedWith;
    };
    member.proposeAsLeader({ kind: "clusterVersion", version, limits }).then(
      () => finishProposal(links),
      () => finishProposal(""),
    );
  }

  /** Logs a warning if a local setting is overridden by the cluster's limits. */
  warnIfOverridden(): void {
    const { parts, state } = this.#member;
    const effective = state.members.limits?.quotaBytes;
    const own = ownLimits(parts.config).quotaBytes;
    if (effective === undefined || effective === this.#lastCheckedQuotaBytes) return;
    this.#lastCheckedQuotaBytes = effective;
    if (effective === own) return;
    const allowsEarlierReleases = state.members.version < REPLICATED_LIMITS_VERSION;
    const until = allowsEarlierReleases ? "all members run this release with that quota" : "no member has a smaller one";
    parts.host.log.warn(`the cluster's quota is in force instead of this member's, until ${until}`, { cluster: effective, member: own });
  }
}

/** Thrown if the cluster's version cannot be raised now. The message gives the reason. */
export class UpgradeRefused extends Error {
  override readonly name = "UpgradeRefused";
}

const displayName = ({ name, peerUrls }: Member): string => name || peerUrls.join();

/** Returns the names of the members that run an older version or are not connected to this member. */
export const upgradeBlockers = (member: VersionPort): readonly string[] =>
  listOtherMembers(member).flatMap((other) => (runsThisRelease(other) ? [] : [displayName(other.member)]));

/**
 * Raises the cluster version to the newest supported one, which locks out older binaries. Resolves with false if it is
 * already that version.
 */
export async function finishUpgrade(member: VersionPort & ComparePort & ProposePort & ReadPort): Promise<boolean> {
  // Wait for a linearizable read, so that the version is current.
  await member.readable({});
  if (member.state.members.version >= SUPPORTED_CLUSTER_VERSION) return false;
  const assertNoBlockers = (): void => {
    const blockers = upgradeBlockers(member);
    if (blockers.length > 0) throw new UpgradeRefused(`not running this release, or not reachable: ${blockers.join(", ")}`);
  };
  assertNoBlockers();
  const comparisons = await compareAll(member);
  for (const { member: other } of listOtherMembers(member)) {
    const comparison = comparisons.get(other.id);
    if (comparison === "different")
      throw new UpgradeRefused(`the data of ${displayName(other)} differs from that of ${member.parts.config.name}`);
    if (comparison !== "same") throw new UpgradeRefused(`the data of ${displayName(other)} could not be compared: try again`);
  }
  assertNoBlockers();
  const applied = await member.propose(
    { kind: "clusterVersion", version: SUPPORTED_CLUSTER_VERSION, limits: computeClusterLimits(member, listOtherMembers(member)) },
    {},
  );
  if (applied.kind === "refused") throw new EtcdError(applied.code);
  return true;
}
