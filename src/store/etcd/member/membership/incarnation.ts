import type { MemberId } from "../../../../lib/base/index.js";
import type { Lineage as HandshakeLineage, LineageInit } from "../../../../lib/wire/gen/trimast-peer.js";
import type { IncarnationChecker } from "../../peer/index.js";
import type { MemberDeps } from "../options.js";
import type { ClockPort, LeadershipPort, StatePort } from "../ports.js";
import type { MemberTimeouts } from "../timeouts.js";
import { incarnationsSince, type Lineage, writeLineage } from "./lineage.js";

// --force-new-cluster creates a new cluster from one member, the survivor, and removes all other members. This module prevents the removed
// members from communicating with the new cluster. The cluster ID cannot be used for that, because the flag does not change it.
//
// Each use of the flag therefore begins a new generation of the cluster, called an incarnation, with a random ID. The lineage is the
// list of a cluster's incarnations, oldest first, and is empty if the flag was never used. Members exchange their lineages in the peer
// handshake.

/** The parts of the local member that the tracker uses. */
export interface IncarnationDeps extends ClockPort, Pick<StatePort, "state">, Pick<LeadershipPort, "id"> {
  /**
   * The member's injected dependencies. `host` provides the disk, the clock and the logger. `onRule` lets tests observe the tracker's
   * decisions: it is called when a peer from an older or unrelated incarnation is rejected, and when a peer's lineage is copied.
   */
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

/**
 * Rejects peers that belong to another incarnation, and detects when a later incarnation has replaced this member's cluster. A member
 * that joins after --force-new-cluster has no lineage yet, so it copies the lineage from its first handshake.
 */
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
    // `answerMs` is the timeout for a handshake or a call to another member.
    const timeoutMs = this.#member.times.answerMs;
    return sinceLastSeenMs > timeoutMs ? undefined : { ...successor, ageMs: successor.ageMs + sinceLastSeenMs };
  }

  /**
   * Returns the lineage information to send in the handshake with member `id`. Its field `listsReceiver` tells that member whether it
   * is in the sender's member list.
   */
  describeTo(id: MemberId): LineageInit {
    const member = this.#member;
    // The handshake includes this member's wall clock time (`wallMs`), from which the peer subtracts an incarnation's start time
    // (`beganWallMs`) to get its age. Even if the clock was set back, that age must not be less than the time since this process
    // loaded the lineage.
    const minWallMs = Math.max(0, ...this.#lineage.map(({ beganWallMs }) => beganWallMs)) + member.nowMs() - this.#lineageLoadedAtMs;
    const wallMs = Math.floor(Math.max(member.parts.host.clock.wallMs(), minWallMs));
    return { incarnations: this.#lineage, wallMs, listsReceiver: this.#isListedMember(id) };
  }

  /**
   * Accepts a peer only if it is in the same incarnation. A member that has just joined also rejects the first connection,
   * but stores the peer's lineage, so that a later attempt succeeds.
   */
  admit(id: MemberId, peerLineage: HandshakeLineage | undefined): boolean {
    // These are the peer's incarnations that follow this member's latest one. The list is empty if both are in the same incarnation,
    // and undefined if the peer's lineage is older or unrelated.
    const newerIncarnations = incarnationsSince(peerLineage?.incarnations ?? [], this.#lineage);
    if (newerIncarnations?.length === 0) return true;
    if (peerLineage !== undefined && newerIncarnations !== undefined) this.#onNewerIncarnation(id, peerLineage, newerIncarnations);
    else this.#member.parts.onRule?.("otherIncarnationRefused");
    return false;
  }

  /** Resolves when no write of the lineage is pending. */
  async idle(): Promise<void> {
    await this.#pendingLineageWrite;
  }

  #onNewerIncarnation(from: MemberId, { incarnations, listsReceiver, wallMs }: HandshakeLineage, newerIncarnations: Lineage): void {
    const member = this.#member;
    const [first] = newerIncarnations;
    // --force-new-cluster removes every member except the survivor. So if this member was not the survivor but is in the peer's member
    // list, it must have been added afterwards. It then belongs to the new incarnation, and copies the lineage.
    if (listsReceiver && !wasSurvivor(newerIncarnations, member.id))
      this.#pendingLineageWrite ??= this.#copyLineage(incarnations).catch(this.#onFatalError);
    // Otherwise this member's cluster has been replaced. The exception is a member that is not in its own member list: it is still
    // joining and has no data, so the peer may simply not know about it yet.
    else if (first !== undefined && this.#isListedMember(member.id))
      this.#successor = { id: first.id, member: from, ageMs: Math.max(0, wallMs - first.beganWallMs), lastSeenMs: member.nowMs() };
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
