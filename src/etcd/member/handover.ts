import { hexId, type MemberId } from "../../base/index.js";
import type { Raft } from "../../raft/types.js";
import { CallKind } from "../../wire/gen/trimast-peer.js";
import type { Peers } from "../peer/index.js";
import type { Health } from "./health.js";
import { NEARER_FACTOR, NEARER_SEARCH_ELECTIONS, SLOW_CHECKS_MIN } from "./limits.js";
import type { Loop } from "./loop.js";
import type { MemberParts } from "./options.js";
import type { ClockPort, LeadershipPort, StatePort } from "./ports.js";

export interface RoundTripPort extends ClockPort, Pick<LeadershipPort, "id"> {
  readonly raft: Pick<Raft, "membership">;
  readonly peers: Pick<Peers, "call">;
}

/** A call that asks for nothing: every member answers it, with an error. Infinity without an answer. */
export async function roundTripMs(member: Pick<RoundTripPort, "peers" | "nowMs">, to: MemberId): Promise<number> {
  const beganMs = member.nowMs();
  return (await member.peers.call(to, { kind: CallKind.NONE })) === "unreachable" ? Number.POSITIVE_INFINITY : member.nowMs() - beganMs;
}

/** How long this member would wait for a majority if it led. */
export function majorityRoundTripMs(member: RoundTripPort): Promise<number> {
  const { voters } = member.raft.membership();
  let missing = Math.floor(voters.length / 2);
  if (missing === 0) return Promise.resolve(0);
  return new Promise((resolve) => {
    const measure = async (id: MemberId): Promise<void> => {
      const ms = await roundTripMs(member, id);
      if (Number.isFinite(ms) && --missing === 0) resolve(ms);
    };
    void Promise.all(voters.filter((id) => id !== member.id).map(measure)).then(() => resolve(Number.POSITIVE_INFINITY));
  });
}

export interface HandoverPort extends RoundTripPort, LeadershipPort, Pick<StatePort, "state"> {
  readonly parts: Pick<MemberParts, "host" | "config">;
  readonly raft: Pick<Raft, "membership" | "progress" | "status">;
  transferLeadership(to: MemberId, how?: { readonly isEager: boolean }): void;
}

/** A leader whose disk hangs, or whose links are slow, still sends heartbeats, so no follower replaces it. It has to leave by itself. */
export class Handover {
  readonly #member: HandoverPort;
  readonly #health: Pick<Health, "isDiskStalled" | "slowProbeMs">;
  readonly #loop: Pick<Loop, "enqueue">;
  #isDiskStalled = false;
  #slowChecks = 0;
  #searchAtMs = 0;

  constructor(member: HandoverPort, health: Pick<Health, "isDiskStalled" | "slowProbeMs">, loop: Pick<Loop, "enqueue">) {
    this.#member = member;
    this.#health = health;
    this.#loop = loop;
  }

  /** The voter with the most complete log among those that keep up. */
  heir(): MemberId | undefined {
    const { raft } = this.#member;
    const { voters } = raft.membership();
    const fit = [...raft.progress()].filter(([id, p]) => voters.includes(id) && p.recentlyActive && p.kind === "replicate");
    return fit.sort(([, a], [, b]) => b.match - a.match)[0]?.[0];
  }

  /** Called periodically. */
  check(): void {
    const member = this.#member;
    const isStalled = this.#health.isDiskStalled;
    if (isStalled !== this.#isDiskStalled) this.#loop.enqueue({ kind: "diskStalled", isStalled });
    this.#isDiskStalled = isStalled;
    const isSlow = member.isLeader && !isStalled && this.#health.slowProbeMs > member.parts.config.electionMs / 2;
    this.#slowChecks = isSlow ? this.#slowChecks + 1 : 0;
    if (this.#slowChecks >= SLOW_CHECKS_MIN && member.nowMs() >= this.#searchAtMs) void this.#searchNearer();
    // Entries were committed without this member, so other disks work.
    if (member.isLeader && isStalled && member.raft.status().commit > member.state.appliedIndex)
      this.#leave(this.heir(), "the disk stalls");
  }

  /** Where all links are slow nobody is nearer, and the leader stays. */
  async #searchNearer(): Promise<void> {
    const member = this.#member;
    const { term } = member.status;
    this.#searchAtMs = member.nowMs() + NEARER_SEARCH_ELECTIONS * member.parts.config.electionMs;
    const ownMs = majorityRoundTripMs(member);
    const ask = async (id: MemberId): Promise<void> => {
      const [answer, own] = await Promise.all([member.peers.call(id, { kind: CallKind.MAJORITY_ROUND_TRIP }), ownMs]);
      if (answer === "unreachable" || answer.error !== "" || own <= member.parts.config.electionMs / 2) return;
      const isCurrent = member.isLeader && member.status.term === term && !isChosen;
      if (!isCurrent || answer.roundTripMs * NEARER_FACTOR > own) return;
      isChosen = true;
      this.#leave(id, "the links are slow");
    };
    let isChosen = false;
    await Promise.all(member.raft.membership().voters.flatMap((id) => (id === member.id ? [] : [ask(id)])));
  }

  #leave(heir: MemberId | undefined, why: string): void {
    if (heir === undefined) return;
    this.#member.parts.host.log.warn("handing over the leadership", { to: hexId(heir), why });
    this.#member.transferLeadership(heir, { isEager: true });
  }
}
