import { type Bytes, type Index, type MemberId, majority, maxOf, minOf, NO_MEMBER, type Term } from "../../../../lib/base/index.ts";
import { resolvesWithin } from "../../../../lib/host/index.ts";
import { type AnswerInit, type Call, CallKind } from "../../../../lib/wire/gen/trimast-peer.ts";
import type { Effects, LogPosition, Raft } from "../../../raft/index.ts";
import type { TraceStep, WriteTrace, WriteWait } from "../../../raft/story/index.ts";
import { EtcdError } from "../../api/index.ts";
import type { Peers } from "../../peer/index.ts";
import type { Applied } from "../applier.ts";
import { decodeEnvelope, headOf, type LogCommand, sequenceBehind } from "../commands.ts";
import type { MemberDeps } from "../options.ts";
import type { ClockPort } from "../ports.ts";
import type { Waiter } from "./waiters.ts";

// Follows single writes through Raft, for `trimast kv put --trace`. A traced write takes the ordinary path, and is only observed: after
// each step of Raft, its effects are searched for the write's entry. Only a leader knows which members have synced it, so a follower asks
// its leader to observe the write too, and fetches those steps at the end.

const TRACES_MAX = 16;
/** A leader drops a trace that its follower has not fetched after this time. */
const UNFETCHED_MS_MAX = 60_000;
/** A leader that is frozen must not delay the trace's response for longer than this. */
export const TRACE_FETCH_MS_MAX = 750;
const STEPS_MAX = 100;

export interface WriteTracesPort extends ClockPort {
  readonly id: MemberId;
  readonly parts: Pick<MemberDeps, "host">;
  readonly raft: Pick<Raft, "status" | "termAt" | "progress" | "membership">;
  readonly peers: Pick<Peers, "call">;
  readonly history: { nameOf(id: MemberId): string };
}

type Unplaced<Step> = Step extends unknown ? Omit<Step, "member" | "ms"> : never;

/** These two numbers begin the data of a write's entry. */
interface WriteId {
  readonly origin: number;
  readonly sequence: number;
}

class Trace {
  /** The times are those of this member's monotonic clock. */
  readonly steps: TraceStep[] = [];
  /** The write was forwarded to these leaders. */
  readonly leaders = new Set<MemberId>();
  readonly #member: WriteTracesPort;
  /** This is undefined if another member has received the write. */
  readonly command: LogCommand | undefined;
  readonly beganMs: number;
  #write: (WriteId & { readonly head: Bytes }) | undefined;
  #entry: { readonly index: Index; readonly term: Term; readonly syncedBy: Set<MemberId>; isCommitted: boolean } | undefined;

  constructor(member: WriteTracesPort, command?: LogCommand) {
    this.#member = member;
    this.command = command;
    this.beganMs = member.nowMs();
  }

  get write(): WriteId | undefined {
    return this.#write;
  }

  identify({ origin, sequence }: WriteId): void {
    this.#write = { origin, sequence, head: headOf(origin, 1) };
  }

  add(step: Unplaced<TraceStep>): void {
    const member = this.#member;
    if (this.steps.length < STEPS_MAX) this.steps.push({ ...step, member: member.history.nameOf(member.id), ms: member.nowMs() });
  }

  observe(effects: Effects, batch: readonly Waiter<Applied>[]): void {
    const { history, peers } = this.#member;
    for (const decision of effects.decisions ?? []) {
      if (decision.kind === "leaderLost" || decision.kind === "steppedDown") this.add({ kind: "noLeader" });
      if (decision.kind === "leaderKnown") this.add({ kind: "leaderKnown", leader: history.nameOf(decision.leader) });
    }
    const waiter = batch.find(({ command }) => command === this.command);
    if (waiter !== undefined) this.identify(decodeEnvelope(waiter.data));
    const write = this.#write;
    if (write === undefined) return;
    const isTraced = ({ data }: { readonly data: Bytes }): boolean => sequenceBehind(write.head, data) === write.sequence;

    const forward = effects.sendNow.find((message) => message.kind === "propose" && message.entries.some(isTraced));
    if (forward !== undefined) {
      // This call is sent before the write, on the same link.
      void peers.call(forward.to, { kind: CallKind.TRACE_BEGIN, id: BigInt(write.origin), index: write.sequence });
      this.leaders.add(forward.to);
      this.add({ kind: "forwarded", leader: history.nameOf(forward.to) });
    }
    this.#followEntry();
    const entry = effects.persist?.entries.find(isTraced);
    if (entry === undefined) return;
    this.#entry = { index: entry.index, term: entry.term, syncedBy: new Set(), isCommitted: false };
    this.add({ kind: "appended", index: entry.index, term: entry.term });
    this.#followEntry();
  }

  synced(syncer: MemberId, { index, term }: LogPosition): void {
    const entry = this.#entry;
    if (entry === undefined || index < entry.index || term < entry.term || entry.syncedBy.has(syncer)) return;
    entry.syncedBy.add(syncer);
    this.add({ kind: "synced", by: this.#member.history.nameOf(syncer) });
  }

  #followEntry(): void {
    const { raft } = this.#member;
    const entry = this.#entry;
    if (entry === undefined) return;
    const { lastIndex, commit } = raft.status();
    if (lastIndex < entry.index || (raft.termAt(entry.index) ?? entry.term) !== entry.term) {
      this.#entry = undefined;
      return this.add({ kind: "discarded" });
    }
    for (const [peer, { match }] of raft.progress()) this.synced(peer, { index: match, term: entry.term });
    if (!entry.isCommitted && commit >= entry.index) this.add({ kind: "committed" });
    entry.isCommitted = commit >= entry.index;
  }
}

export class WriteTraces {
  readonly #member: WriteTracesPort;
  readonly #traces = new Set<Trace>();

  constructor(member: WriteTracesPort) {
    this.#member = member;
  }

  /** Call this after each step of Raft, before its messages are sent. */
  observe(effects: Effects, batch: readonly Waiter<Applied>[]): void {
    for (const trace of this.#traces) {
      if (trace.command === undefined && this.#member.nowMs() - trace.beganMs > UNFETCHED_MS_MAX) this.#traces.delete(trace);
      else trace.observe(effects, batch);
    }
  }

  /** Call this when the log is durable up to this entry. Raft learns of that only in its next step. */
  synced(last: LogPosition): void {
    for (const trace of this.#traces) trace.synced(this.#member.id, last);
  }

  get isTracing(): boolean {
    return this.#traces.size > 0;
  }

  /** Observes `command` while `submit` proposes that very object. */
  async follow<T>(command: LogCommand, submit: () => Promise<T>): Promise<{ outcome: PromiseSettledResult<T>; trace: WriteTrace }> {
    const trace = this.#begin(command);
    trace.add({ kind: "received" });
    if (this.#member.raft.status().leader === NO_MEMBER) trace.add({ kind: "noLeader" });
    const [outcome] = await Promise.allSettled([(async () => submit())()]);
    this.#traces.delete(trace);
    if (outcome.status === "fulfilled") trace.add({ kind: "applied" });
    const endMs = this.#member.nowMs();
    const leaders = [...trace.leaders];
    const fetched = await Promise.all(leaders.map((leader) => this.#fetchSteps(leader, trace)));
    const steps = [...trace.steps, ...fetched.flatMap((some) => some ?? []).filter(({ ms }) => ms <= endMs)]
      .sort((a, b) => a.ms - b.ms)
      .map((step) => ({ ...step, ms: Math.round((step.ms - trace.beganMs) * 100) / 100 }));
    const unknownAt = leaders.filter((_, i) => fetched[i] === undefined).map(this.#member.history.nameOf);
    return { outcome, trace: { steps, unknownAt, ...(outcome.status === "rejected" && { waitsFor: this.#findWait(steps, unknownAt) }) } };
  }

  /** Serves the two calls of a follower. The times in the response count back from now, because the follower has another clock. */
  answer({ kind, id, index }: Call): AnswerInit {
    const origin = Number(id);
    const trace = [...this.#traces].find(({ write, command }) => !command && write?.origin === origin && write.sequence === index);
    if (kind === CallKind.TRACE_BEGIN) {
      if (trace === undefined) this.#begin().identify({ origin, sequence: index });
      return {};
    }
    if (trace === undefined) return { error: "no such trace" };
    this.#traces.delete(trace);
    const nowMs = this.#member.nowMs();
    return { traceJson: JSON.stringify(trace.steps.map((step) => ({ ...step, ms: step.ms - nowMs }))) };
  }

  #begin(command?: LogCommand): Trace {
    if (this.#traces.size >= TRACES_MAX) throw new EtcdError("tooManyRequests");
    const trace = new Trace(this.#member, command);
    this.#traces.add(trace);
    return trace;
  }

  /** Returns a leader's steps on this member's clock, or undefined if they are unknown. They are exact to half of a round trip. */
  async #fetchSteps(leader: MemberId, { write, steps: ownSteps }: Trace): Promise<readonly TraceStep[] | undefined> {
    const member = this.#member;
    const sentMs = member.nowMs();
    const call = member.peers.call(leader, { kind: CallKind.TRACE_END, id: BigInt(write?.origin ?? 0), index: write?.sequence ?? 0 });
    const response = (await resolvesWithin(call, TRACE_FETCH_MS_MAX, member.parts.host.clock)) ? await call : "unreachable";
    if (response === "unreachable" || response.error !== "") return undefined;
    const steps = JSON.parse(response.traceJson) as readonly TraceStep[];
    // The estimate is corrected where it would put an effect before its cause, such as the leader's append before the forwarding.
    const name = member.history.nameOf(leader);
    const forwardedMs = ownSteps.find((step) => step.kind === "forwarded" && step.leader === name)?.ms ?? 0;
    const findMs = (among: readonly TraceStep[], kind: string): number => among.findLast((step) => step.kind === kind)?.ms ?? Number.NaN;
    const latest = ["appended", "committed"].map((kind) => findMs(ownSteps, kind) - findMs(steps, kind) - 0.001).filter(Number.isFinite);
    const learned = steps.filter((step) => step.kind === "synced" && step.by === member.history.nameOf(member.id));
    const earliest = [findMs(ownSteps, "synced") - findMs(learned, "synced") + 0.001].filter(Number.isFinite);
    const offsetMs = maxOf([forwardedMs - (steps[0]?.ms ?? 0), ...earliest, minOf([(sentMs + member.nowMs()) / 2, ...latest])]);
    return steps.map((step) => ({ ...step, ms: step.ms + offsetMs }));
  }

  #findWait(steps: readonly TraceStep[], unknownAt: readonly string[]): WriteWait {
    const { raft, history, id } = this.#member;
    const self = history.nameOf(id);
    if (steps.some(({ kind }) => kind === "committed")) return { kind: "apply", member: self };
    const attempt = steps.slice(
      Math.max(
        0,
        steps.findLastIndex(({ kind }) => kind === "forwarded" || kind === "discarded"),
      ),
    );
    const forwardedTo = attempt.flatMap((step) => (step.kind === "forwarded" ? step.leader : []))[0];
    const isAppended = attempt.some(({ kind, member }) => kind === "appended" && member === (forwardedTo ?? self));
    if (isAppended && !unknownAt.includes(forwardedTo ?? "")) {
      const synced = attempt.flatMap((step) => (step.kind === "synced" ? step.by : []));
      const voters = raft.membership().voters.map(history.nameOf);
      const from = voters.filter((name) => !synced.includes(name)).sort();
      const needed = majority(voters.length) - (voters.length - from.length);
      if (needed > 0) return { kind: "syncs", needed, from };
    }
    const { leader } = raft.status();
    return leader === NO_MEMBER ? { kind: "election" } : { kind: "leader", leader: history.nameOf(leader) };
  }
}
