import type { MemberId } from "../../../../lib/base/index.js";
import type { Lineage as HandshakeLineage, LineageInit } from "../../../../lib/wire/gen/trimast-peer.js";
import type { IncarnationChecker } from "../../peer/index.js";
import type { MemberDeps } from "../options.js";
import type { ClockPort, LeadershipPort, StatePort } from "../ports.js";
import type { MemberTimeouts } from "../timeouts.js";
import { incarnationsSince, type Lineage, writeLineage } from "./lineage.js";

export interface IncarnationDeps extends ClockPort, Pick<StatePort, "state">, Pick<LeadershipPort, "id"> {
  readonly parts: Pick<MemberDeps, "host" | "onRule">;
  readonly times: MemberTimeouts;
}

/** A later incarnation of the cluster that does not include this member. */
export interface Successor {
  readonly id: bigint;
  /** The successor's member that responded. */
  readonly member: MemberId;
  /** The successor's age, measured by that member's clock. */
  readonly ageMs: number;
}

const wasSurvivor = (incarnations: Lineage, id: MemberId): boolean => incarnations.some(({ survivor }) => survivor === id);

/**
 * Rejects peers from the other side of a --force-new-cluster. That flag keeps the cluster ID but removes all members
 * except one, the survivor. Each use begins a new generation of the cluster, called an incarnation, and the lineage is
 * the list of incarnations. A member that joins afterwards copies the lineage from its first handshake.
 */
export class IncarnationTracker implements IncarnationChecker {
  readonly #member: IncarnationDeps;
  readonly #fatal: (error: unknown) => void;
  #lineage: Lineage;
  #knownSinceMs: number;
  #pendingLineageWrite: Promise<void> | undefined;
  #successor: (Successor & { readonly heardMs: number }) | undefined;

  constructor(member: IncarnationDeps, lineage: Lineage, fatal: (error: unknown) => void) {
    this.#member = member;
    this.#lineage = lineage;
    this.#knownSinceMs = member.nowMs();
    this.#fatal = fatal;
  }

  /**
   * The forced cluster that has replaced this one, if one of its members has responded recently. Once that cluster is
   * stopped, this one no longer counts as replaced.
   */
  get successor(): Successor | undefined {
    if (this.#successor === undefined) return undefined;
    const { heardMs: lastSeenMs, ...successor } = this.#successor;
    const sinceLastSeenMs = this.#member.nowMs() - lastSeenMs;
    const timeoutMs = this.#member.times.answerMs;
    return sinceLastSeenMs > timeoutMs ? undefined : { ...successor, ageMs: successor.ageMs + sinceLastSeenMs };
  }

  /** Returns the lineage for the handshake with member `id`. */
  describeTo(id: MemberId): LineageInit {
    const member = this.#member;
    // Peers compute an incarnation's age as `wallMs - beganWallMs`. Even if the clock was set back, that age must not be
    // less than the time for which this process has known the incarnation.
    const minWallMs = Math.max(0, ...this.#lineage.map(({ beganWallMs }) => beganWallMs)) + member.nowMs() - this.#knownSinceMs;
    const wallMs = Math.floor(Math.max(member.parts.host.clock.wallMs(), minWallMs));
    return { incarnations: this.#lineage, wallMs, listsReceiver: this.#isListedMember(id) };
  }

  /**
   * Accepts a peer only if it is in the same incarnation. A member that has just joined also rejects the first connection,
   * but stores the peer's lineage, so that a later attempt succeeds.
   */
  admit(id: MemberId, peerLineage: HandshakeLineage | undefined): boolean {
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
    // `listsReceiver` is true if the peer's member list includes this member. If it does although this member was not the
    // survivor, it must have joined since, and adopts the lineage.
    if (listsReceiver && !wasSurvivor(newerIncarnations, member.id))
      this.#pendingLineageWrite ??= this.#adopt(incarnations).catch(this.#fatal);
    // Otherwise this member's cluster has been replaced, unless the member has no data yet and is simply unknown to that peer.
    else if (first !== undefined && this.#isListedMember(member.id))
      this.#successor = { id: first.id, member: from, ageMs: Math.max(0, wallMs - first.beganWallMs), heardMs: member.nowMs() };
  }

  async #adopt(lineage: Lineage): Promise<void> {
    const { host, onRule } = this.#member.parts;
    await writeLineage(host.disk, lineage);
    onRule?.("incarnationAdopted");
    host.log.info("joined a cluster that was once restarted with --force-new-cluster", {
      incarnation: lineage.at(-1)?.id.toString(16) ?? "",
    });
    this.#lineage = lineage;
    this.#knownSinceMs = this.#member.nowMs();
    this.#pendingLineageWrite = undefined;
  }

  #isListedMember(id: MemberId): boolean {
    return this.#member.state.members.get(id) !== undefined;
  }
}
