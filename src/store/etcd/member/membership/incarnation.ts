import type { MemberId } from "../../../../lib/base/index.ts";
import type { Lineage as HandshakeLineage, LineageInit } from "../../../../lib/wire/gen/trimast-peer.ts";
import type { IncarnationChecker } from "../../peer/index.ts";
import type { MemberDeps } from "../options.ts";
import type { ClockPort, LeadershipPort, StatePort } from "../ports.ts";
import type { MemberTimeouts } from "../timeouts.ts";
import { compareLineages, type Lineage, writeLineage } from "./lineage.ts";

// --force-new-cluster creates a new cluster from one member, the survivor, and removes all other members. This module prevents the removed
// members from communicating with the new cluster. The cluster ID cannot be used for that, because the flag does not change it.
//
// Each use of the flag therefore begins a new generation of the cluster, called an incarnation, with a random ID. The lineage is the
// list of a cluster's incarnations, oldest first, and is empty if the flag was never used. Members exchange their lineages in the peer
// handshake, and connect only if the lineages are equal.
//
// For example, the cluster has m1, m2 and m3, and m1 is restarted with the flag. The lineage of m1 is now [A].
// - m2 still has the lineage [], and is no longer in m1's member list. It concludes that A has replaced its cluster.
// - m4 is added to m1's cluster later. It also has the lineage [], but is in m1's member list. It therefore copies [A] from m1.

/** The parts of the local member that the tracker uses. */
export interface IncarnationDeps extends ClockPort, Pick<StatePort, "state">, Pick<LeadershipPort, "id"> {
  /** `host` provides the clock, the disk and the log. `onRule` is a hook that tells tests which case has occurred. */
  readonly parts: Pick<MemberDeps, "host" | "onRule">;
  readonly times: MemberTimeouts;
}

/** A later incarnation that has replaced this member's cluster, and does not include this member. */
export interface Successor {
  readonly id: bigint;
  /** The member of that incarnation whose handshake revealed it. */
  readonly member: MemberId;
  /** The time since that incarnation began, measured by that member's clock. */
  readonly ageMs: number;
}

const wasSurvivor = (incarnations: Lineage, id: MemberId): boolean => incarnations.some(({ survivor }) => survivor === id);

/** Rejects peers that belong to another incarnation, and detects when a later incarnation has replaced this member's cluster. */
export class IncarnationTracker implements IncarnationChecker {
  readonly #member: IncarnationDeps;
  readonly #onFatalError: (error: unknown) => void;
  #lineage: Lineage;
  /** The monotonic time at which this process read the lineage from disk or copied it from a peer. */
  #lineageLoadedAtMs: number;
  #pendingLineageWrite: Promise<void> | undefined;
  #successor: (Successor & { readonly lastSeenMs: number }) | undefined;

  constructor(member: IncarnationDeps, lineage: Lineage, onFatalError: (error: unknown) => void) {
    this.#member = member;
    this.#lineage = lineage;
    this.#lineageLoadedAtMs = member.nowMs();
    this.#onFatalError = onFatalError;
  }

  /**
   * The incarnation that has replaced this member's cluster, if there was a recent handshake with one of its members. If the successor
   * is shut down, this becomes undefined again.
   */
  get successor(): Successor | undefined {
    if (this.#successor === undefined) return undefined;
    const { lastSeenMs, ...successor } = this.#successor;
    const sinceLastSeenMs = this.#member.nowMs() - lastSeenMs;
    const peerResponseTimeoutMs = this.#member.times.answerMs;
    if (sinceLastSeenMs > peerResponseTimeoutMs) return undefined;
    return { ...successor, ageMs: successor.ageMs + sinceLastSeenMs };
  }

  /** Returns the lineage information to send in the handshake with a peer. */
  describeTo(receiver: MemberId): LineageInit {
    return { incarnations: this.#lineage, wallMs: this.#handshakeWallMs(), listsReceiver: this.#isListedMember(receiver) };
  }

  /**
   * Returns the current time, from which the peer computes an incarnation's age. If the wall clock was set back, the time is corrected:
   * an incarnation that this process loaded an hour ago must appear at least an hour old.
   */
  #handshakeWallMs(): number {
    const member = this.#member;
    const latestStartWallMs = Math.max(0, ...this.#lineage.map(({ beganWallMs }) => beganWallMs));
    const minWallMs = latestStartWallMs + member.nowMs() - this.#lineageLoadedAtMs;
    return Math.floor(Math.max(member.parts.host.clock.wallMs(), minWallMs));
  }

  /**
   * Accepts a peer only if it is in the same incarnation. A member that has just joined also rejects the first connection,
   * but stores the peer's lineage, so that a later attempt succeeds.
   */
  admit(peer: MemberId, handshake: HandshakeLineage): boolean {
    const comparison = compareLineages(handshake.incarnations, this.#lineage);
    if (comparison.kind === "same") return true;

    if (comparison.kind === "newer") this.#onNewerLineage(peer, handshake, comparison.newerIncarnations);
    else this.#member.parts.onRule?.("otherIncarnationRefused");
    return false;
  }

  /** Resolves when no write of the lineage is pending. */
  async idle(): Promise<void> {
    await this.#pendingLineageWrite;
  }

  #onNewerLineage(peer: MemberId, handshake: HandshakeLineage, newerIncarnations: Lineage): void {
    const member = this.#member;
    // The peer knows of a use of --force-new-cluster that this member does not. That removed every member except the survivor. So if the
    // peer lists this member, and this member was not the survivor, it must have been added afterwards.
    const hasJoinedNewIncarnation = handshake.listsReceiver && !wasSurvivor(newerIncarnations, member.id);
    if (hasJoinedNewIncarnation) {
      this.#pendingLineageWrite ??= this.#copyLineage(handshake.incarnations).catch(this.#onFatalError);
      return;
    }

    // A member that is still joining has no data, so it is not even in its own member list. The peer may just not know about it yet.
    // Any other member was left behind in the old cluster.
    const isStillJoining = !this.#isListedMember(member.id);
    const [successor] = newerIncarnations;
    if (isStillJoining || successor === undefined) return;

    const ageMs = Math.max(0, handshake.wallMs - successor.beganWallMs);
    this.#successor = { id: successor.id, member: peer, ageMs, lastSeenMs: member.nowMs() };
  }

  async #copyLineage(lineage: Lineage): Promise<void> {
    const { host, onRule } = this.#member.parts;
    await writeLineage(host.disk, lineage);
    onRule?.("incarnationAdopted");
    host.log.info("joined a cluster that was once restarted with --force-new-cluster", {
      incarnation: lineage.at(-1)?.id.toString(16) ?? "",
    });
    this.#lineage = lineage;
    this.#lineageLoadedAtMs = this.#member.nowMs();
    this.#pendingLineageWrite = undefined;
  }

  #isListedMember(id: MemberId): boolean {
    return this.#member.state.members.get(id) !== undefined;
  }
}
