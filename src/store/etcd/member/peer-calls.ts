import { leaseId, type MemberId, majority, memberId, NO_BYTES, NO_MEMBER } from "../../../lib/base/index.ts";
import { pause } from "../../../lib/host/index.ts";
import { Answer, type AnswerInit, type Call, type CallInit, CallKind } from "../../../lib/wire/gen/trimast-peer.ts";
import { type CallContext, type EtcdCode, EtcdError, etcdCodeOf, type HashKvResult, hasEnded } from "../api/index.ts";
import type { CallOutcome, Peers } from "../peer/index.ts";
import { HASH_RECORDS } from "./limits.ts";
import type { MemberDeps } from "./options.ts";
import type { ClockPort, LeadershipPort, StatePort } from "./ports.ts";
import { type RenewalPort, renewHere, whileLeading } from "./requests/renewals.ts";
import { toClientError } from "./state-store.ts";
import type { Health } from "./upkeep/health.ts";
import { majorityRoundTripMs, type RoundTripDeps } from "./upkeep/round-trips.ts";

/* Questions that only the leader, or only one member, can answer; asked over the peer link. */

export interface HashPort extends Pick<StatePort, "mvcc"> {
  /** False while the state is lost or being replaced. */
  readonly hasState: boolean;
  readonly parts: Pick<MemberDeps, "host">;
}
export interface AnswerPort extends RenewalPort, HashPort, RoundTripDeps {
  readonly health: Pick<Health, "sickness" | "hasSlowDisk">;
  readonly peers: Pick<Peers, "call" | "isUp">;
  readonly quorum: { readonly ageMs: number };
  readonly repairing: string | undefined;
  readonly traces: { answer(call: Call): AnswerInit };
  promoteHere(id: MemberId): Promise<void>;
  spotCheckHere(call: Call): AnswerInit;
}

export async function answerCall(member: AnswerPort, call: Call): Promise<AnswerInit> {
  try {
    return await answer(member, call);
  } catch (error) {
    return { error: error instanceof EtcdError ? error.message : `internal: ${String(error)}` };
  }
}

async function answer(member: AnswerPort, call: Call): Promise<AnswerInit> {
  switch (call.kind) {
    case CallKind.NONE:
      return { wallMs: Math.floor(member.parts.host.clock.wallMs()) };
    case CallKind.LEASE_RENEW:
      return { ttl: await renewHere(member, leaseId(call.id)) };
    case CallKind.LEASE_TIME_TO_LIVE:
      return { ttl: await remainingHere(member, call.id) };
    case CallKind.HASH_KV: {
      const h = await hashHere(member, call.revision);
      return { hash: h.hash, compactRevision: h.compactRevision, revision: h.hashRevision };
    }
    case CallKind.SPOT_CHECK:
      return member.spotCheckHere(call);
    case CallKind.TRACE_BEGIN:
    case CallKind.TRACE_END:
      return member.traces.answer(call);
    case CallKind.PROMOTE:
      await member.promoteHere(memberId(call.id));
      return {};
    case CallKind.FREE_DISK:
      return { freeDiskBytes: await member.parts.host.disk.freeBytes() };
    case CallKind.QUORUM:
      return { quorumAgeMs: Math.floor(member.quorum.ageMs), isRepairing: member.repairing !== undefined };
    case CallKind.CONFIRM_ABSENT:
      if (!member.isLeader) throw new EtcdError("notLeader");
      return call.id === member.id || member.peers.isUp(memberId(call.id)) ? { error: "the member is connected" } : {};
    case CallKind.CONFIRM_FAST_DISK:
      return member.health.hasSlowDisk ? { error: "the disk is slow" } : {};
    case CallKind.CONFIRM_FAST_MAJORITY:
      return !member.health.hasSlowDisk && (await reachesFastMajority(member)) ? {} : { error: "no majority has fast disks" };
    case CallKind.MAJORITY_ROUND_TRIP: {
      const ms = await majorityRoundTripMs(member);
      // "behind" does not disqualify this member, because the caller's links may be the cause.
      const isFit = Number.isFinite(ms) && (member.health.sickness ?? "behind") === "behind" && !member.health.hasSlowDisk;
      return isFit ? { roundTripMs: Math.ceil(ms) } : { error: new EtcdError("unhealthy").message };
    }
    default:
      return { error: "unknown call" };
  }
}

/** Resolves as soon as a majority has confirmed, because a paused voter would delay the response beyond the caller's limit. */
function reachesFastMajority(member: RoundTripDeps): Promise<boolean> {
  const { voters } = member.raft.membership();
  let missing = majority(voters.length) - 1;
  return new Promise((resolve) => {
    const ask = async (id: MemberId): Promise<void> => {
      const response = await member.peers.call(id, { kind: CallKind.CONFIRM_FAST_DISK });
      if (response !== "unreachable" && response.error === "" && --missing === 0) resolve(true);
    };
    void Promise.all(voters.filter((id) => id !== member.id).map(ask)).then(() => resolve(false));
  });
}

export async function remainingHere(member: RenewalPort, id: bigint): Promise<number> {
  await whileLeading(member, member.readable({}));
  if (!member.isLeader) throw new EtcdError("notLeader");
  return member.lessor.remaining(member.mvcc, leaseId(id));
}

/** In steps between which the loop runs. */
export async function hashHere(member: HashPort, revision: number): Promise<HashKvResult> {
  if (!member.hasState) throw new EtcdError("unhealthy");
  const run = member.mvcc.beginHash(revision);
  try {
    for (;;) {
      const result = run.step(HASH_RECORDS);
      if (result) return result;
      await new Promise<void>((resolve) => member.parts.host.clock.soon(resolve));
    }
  } catch (error) {
    throw toClientError(error);
  }
}

export interface AskLeaderPort extends LeadershipPort, ClockPort {
  readonly parts: Pick<MemberDeps, "host">;
  readonly peers: Pick<Peers, "call">;
  readonly stopped: boolean;
  observe(run: () => void): { stop(): void };
}

/** Abandons the call when the leader changes, because a deposed leader may never respond. */
function callWhileLeading(member: AskLeaderPort, leader: MemberId, call: CallInit): Promise<CallOutcome> {
  return new Promise((resolve) => {
    const settle = (outcome: CallOutcome): void => {
      watch.stop();
      resolve(outcome);
    };
    const watch = member.observe(() => {
      if (member.status.leader !== leader && member.status.leader !== NO_MEMBER) settle("unreachable");
    });
    void member.peers.call(leader, call).then(settle);
  });
}

export interface LeaderQuestion<T> {
  readonly context: CallContext;
  readonly deadlineMs: number;
  readonly here: () => Promise<T>;
  readonly read: (answer: Answer) => T;
  /** Recognizes the error that a retry gets if the earlier attempt took effect but its response was lost. */
  readonly isDone?: (code: EtcdCode) => boolean;
}

/** Calls the current leader, and retries until the request ends. The call must be safe to repeat. */
export async function askLeader<T>(member: AskLeaderPort, call: CallInit, options: LeaderQuestion<T>): Promise<T> {
  for (let isRepeated = false; ;) {
    if (hasEnded(options.context)) throw new EtcdError("requestCanceled");
    const leader = member.status.leader;
    try {
      if (leader === member.id) return await options.here();
      if (leader !== 0n) {
        const outcome = await callWhileLeading(member, leader, call);
        if (outcome !== "unreachable") return read(outcome, options.read);
        isRepeated = true;
      }
    } catch (error) {
      if (isRepeated && error instanceof EtcdError && options.isDone?.(error.code)) return options.read(Answer.from(NO_BYTES));
      if (!(error instanceof EtcdError && error.code === "notLeader")) throw error;
    }
    if (member.stopped) throw new EtcdError("stopped");
    if (member.nowMs() >= options.deadlineMs) throw new EtcdError(member.status.leader === 0n ? "timeoutLeaderFail" : "timeout");
    await pause(member.parts.host.clock, ASK_AGAIN_MS);
  }
}
const ASK_AGAIN_MS = 25;

function read<T>(answer: Answer, map: (answer: Answer) => T): T {
  if (answer.error === "") return map(answer);
  const code: EtcdCode | undefined = etcdCodeOf(answer.error);
  throw code === undefined ? new Error(answer.error) : new EtcdError(code);
}
