import { type MemberId, majority } from "../../../../lib/base/index.ts";
import { CallKind } from "../../../../lib/wire/gen/trimast-peer.ts";
import type { Raft } from "../../../raft/types.ts";
import type { Peers } from "../../peer/index.ts";
import { ROUND_TRIPS_KEPT, TICK_MS } from "../limits.ts";
import type { Loop } from "../loop.ts";
import type { ClockPort, LeadershipPort } from "../ports.ts";

// Measures round-trip times between members. Raft uses them to adapt its timing to slow links. The leader also uses them to find a
// better-connected voter, to which it can transfer the leadership.

export interface RoundTripDeps extends ClockPort, Pick<LeadershipPort, "id"> {
  readonly raft: Pick<Raft, "membership">;
  readonly peers: Pick<Peers, "call">;
}

export interface Ping {
  readonly roundTripMs: number;
  /** The peer's wall clock at some moment during the round trip. */
  readonly wallMs: number;
}

/** Pings a peer with an empty call. Resolves with undefined if there is no response. */
export async function pingPeer(member: Pick<RoundTripDeps, "peers" | "nowMs">, to: MemberId): Promise<Ping | undefined> {
  const startMs = member.nowMs();
  const response = await member.peers.call(to, { kind: CallKind.NONE });
  return response === "unreachable" ? undefined : { roundTripMs: member.nowMs() - startMs, wallMs: response.wallMs };
}

/** Resolves with Infinity if there is no response. */
export async function roundTripMs(member: Pick<RoundTripDeps, "peers" | "nowMs">, peer: MemberId): Promise<number> {
  return (await pingPeer(member, peer))?.roundTripMs ?? Number.POSITIVE_INFINITY;
}

/** Measures how long this member would wait for a majority if it were the leader. */
export function majorityRoundTripMs(member: RoundTripDeps): Promise<number> {
  const { voters } = member.raft.membership();
  // This member is part of the majority itself.
  let responsesNeeded = majority(voters.length) - 1;
  if (responsesNeeded === 0) return Promise.resolve(0);
  return new Promise((resolve) => {
    const measure = async (id: MemberId): Promise<void> => {
      const ms = await roundTripMs(member, id);
      if (!Number.isFinite(ms)) return;
      responsesNeeded--;
      if (responsesNeeded === 0) resolve(ms);
    };
    void Promise.all(voters.filter((id) => id !== member.id).map(measure)).then(() => resolve(Number.POSITIVE_INFINITY));
  });
}

/**
 * Tells Raft, through the member's event queue (`loop`), how long a round trip to a majority takes. It uses the minimum
 * of recent samples, so that a load spike does not delay the next failover.
 */
export class RoundTripMonitor {
  readonly #member: RoundTripDeps;
  readonly #loop: Pick<Loop, "add">;
  #recentSamplesMs: readonly number[] = [];

  constructor(member: RoundTripDeps, loop: Pick<Loop, "add">) {
    this.#member = member;
    this.#loop = loop;
  }

  /** Called when a peer connects, and periodically. */
  async measure(): Promise<void> {
    const ms = await majorityRoundTripMs(this.#member);
    if (!Number.isFinite(ms)) return;
    this.#recentSamplesMs = [ms, ...this.#recentSamplesMs].slice(0, ROUND_TRIPS_KEPT);
    this.#loop.add({ kind: "roundTrip", ticks: Math.floor(Math.min(...this.#recentSamplesMs) / TICK_MS) });
  }
}
