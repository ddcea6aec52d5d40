import type { LinkState } from "../../cluster/control/index.ts";
import * as CLUSTER_LIMITS from "../../cluster/limits/index.ts";
import { hexId, type MemberId, omitUndefined } from "../../lib/base/index.ts";
import type { Timer } from "../../lib/host/index.ts";
import { type Ping, pingPeer, type StoreMember } from "../../store/etcd/member/index.ts";

// Monitors a member's links (its connections to its peers), like etcd's prober, for the log and for `trimast status`. In each round it
// pings every peer, because followers send each other nothing until they need to vote. Both ends ping, so the direction of a broken
// link can be shown. Time is counted in rounds, so that a stall of this process is not mistaken for a silent peer.
//
// The pings also measure the round-trip time, and the drift of the peer's clock.

/**
 * A link counts as broken after this many probe rounds without a frame or without a connection. A round lasts half an
 * election timeout.
 */
const BROKEN_ROUNDS = 4;
/** A link counts as slow after this many consecutive slow round trips, because a single one may have waited for a busy process. */
const SLOW_PING_COUNT = 3;

interface LinkStats {
  /** The total number of frames that had been received from the peer at the previous round. */
  previousHeardFrames: number;
  silentRounds: number;
  downRounds: number;
  roundTripsMs: readonly number[];
  /** The problem that was last logged for this link. */
  loggedProblem: string | undefined;
  /** It is set only while the peer's clock drift exceeds the limit. */
  clockAheadMs?: number | undefined;
}

const newLinkStats = (): LinkStats => ({
  previousHeardFrames: 0,
  silentRounds: 0,
  downRounds: 0,
  roundTripsMs: [],
  loggedProblem: undefined,
});

function describeProblem({ cannotConnect, isSilent, isSlow }: LinkState): string | undefined {
  if (cannotConnect) return "no connection";
  if (isSilent) return "silent";
  return isSlow ? "slow" : undefined;
}

/**
 * Returns how far a peer's clock is ahead (negative if it is behind), or undefined if the drift is within the limit. If the drift is so
 * close to the limit that this ping cannot tell, the previous result, `previousMs`, stays in effect.
 */
export function estimateClockDrift({ roundTripMs, wallMs }: Ping, ownWallMs: number, previousMs: number | undefined): number | undefined {
  // The peer read its clock at some point during the round trip. The midpoint is assumed, so the error is at most half of the trip.
  const halfTripMs = roundTripMs / 2;
  const aheadMs = Math.round(wallMs + halfTripMs - ownWallMs);
  const excessMs = Math.abs(aheadMs) - CLUSTER_LIMITS.CLOCK_DRIFT_MS_MAX;
  const isWithinMeasurementError = Math.abs(excessMs) <= halfTripMs;
  if (isWithinMeasurementError) return previousMs;
  return excessMs > 0 ? aheadMs : undefined;
}

export class PeerProber {
  readonly #member: StoreMember;
  readonly #links = new Map<MemberId, LinkStats>();
  readonly #roundMs: number;
  #timer: Timer | undefined;
  #rounds = 0;

  constructor(member: StoreMember) {
    this.#member = member;
    this.#roundMs = member.parts.config.electionMs / 2;
    this.#timer = member.parts.host.clock.after(this.#roundMs, () => this.#runRound());
  }

  /** False during the first few rounds after startup, when peers may not have reconnected yet. */
  get isSettled(): boolean {
    return this.#rounds >= BROKEN_ROUNDS;
  }

  /** Returns the state of the link to a peer. `heardFrames` is the total number of frames received from that peer so far. */
  stateOf({ id, up, heardFrames }: { readonly id: MemberId; readonly up: boolean; readonly heardFrames: number }): LinkState {
    const link = this.#links.get(id);
    if (link === undefined) return { isSilent: false, cannotConnect: false };

    const hasEnoughPings = link.roundTripsMs.length === SLOW_PING_COUNT;
    const fastestTripMs = Math.round(Math.min(...link.roundTripsMs));
    // `trimast status` also calls this between rounds, and should see a link's recovery without waiting for the next round.
    const hasNewFrames = heardFrames !== link.previousHeardFrames;
    return {
      isSilent: link.silentRounds >= BROKEN_ROUNDS && !hasNewFrames,
      cannotConnect: link.downRounds >= BROKEN_ROUNDS && !up,
      ...(hasEnoughPings && { roundTripMs: fastestTripMs, isSlow: fastestTripMs > this.#roundMs }),
      ...omitUndefined({ clockAheadMs: link.clockAheadMs }),
    };
  }

  /** Discards all measurements. Those taken under injected faults are meaningless once the faults have ended. */
  forget(): void {
    this.#links.clear();
  }
  stop(): void {
    this.#timer?.cancel();
  }

  #runRound(): void {
    const member = this.#member;
    if (member.stopped) return;
    this.#rounds++;

    const peers = member.peers.views();
    for (const id of this.#links.keys()) if (!peers.some((peer) => peer.id === id)) this.#links.delete(id);
    for (const peer of peers) {
      const link = this.#links.get(peer.id) ?? newLinkStats();
      this.#links.set(peer.id, link);
      link.silentRounds = peer.heardFrames === link.previousHeardFrames ? link.silentRounds + 1 : 0;
      link.downRounds = peer.up ? 0 : link.downRounds + 1;
      link.previousHeardFrames = peer.heardFrames;
      this.#logChange(peer.id, link, this.stateOf(peer));
      void pingPeer(member, peer.id).then((ping) => this.#recordPing(peer.id, link, ping));
    }
    this.#timer = member.parts.host.clock.after(this.#roundMs, () => this.#runRound());
  }

  #recordPing(id: MemberId, link: LinkStats, ping: Ping | undefined): void {
    const { clock, log } = this.#member.parts.host;
    if (ping === undefined) {
      // The peer did not respond, so the earlier measurements no longer apply.
      link.roundTripsMs = [];
      link.clockAheadMs = undefined;
      return;
    }
    link.roundTripsMs = [...link.roundTripsMs, ping.roundTripMs].slice(-SLOW_PING_COUNT);

    const hadDrift = link.clockAheadMs !== undefined;
    link.clockAheadMs = estimateClockDrift(ping, clock.wallMs(), link.clockAheadMs);
    const hasDrift = link.clockAheadMs !== undefined;
    if (hadDrift === hasDrift) return;
    if (link.clockAheadMs === undefined) log.info("clock drift has ended", { peer: hexId(id) });
    else log.warn("prober found high clock drift", { peer: hexId(id), peerAheadMs: link.clockAheadMs });
  }

  #logChange(id: MemberId, link: LinkStats, state: LinkState): void {
    const problem = describeProblem(state);
    if (problem === link.loggedProblem) return;
    link.loggedProblem = problem;
    const { log } = this.#member.parts.host;
    const peer = hexId(id);
    // The messages start like etcd's, because operators search for those.
    if (problem === undefined) log.info("peer became active", { peer });
    else if (problem === "slow")
      log.warn("prober found high round-trip time", { peer, roundTripMs: state.roundTripMs, expectedMs: this.#roundMs });
    else log.warn("peer became inactive", { peer, why: problem });
  }
}
