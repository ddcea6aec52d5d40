import type { LeaseId } from "../../../../lib/base/index.ts";
import { type CallContext, EtcdError, Later, type Listener } from "../../api/index.ts";
import type { Lessor } from "../lessor.ts";
import type { ClockPort, DecidePort, LeadershipPort, ReadPort, StatePort } from "../ports.ts";
import type { MemberTimeouts } from "../timeouts.ts";
import type { Gate } from "./gate.ts";
import type { Reads } from "./reads.ts";

export interface RenewalPort extends ClockPort, ReadPort, DecidePort, Pick<LeadershipPort, "isLeader">, Pick<StatePort, "mvcc"> {
  readonly lessor: Pick<Lessor, "renew" | "remaining" | "isCheckpointed" | "withdrawCheckpoint">;
  readonly gate: Pick<Gate, "on">;
  readonly reads: Pick<Reads, "confirmedMs">;
  readonly times: MemberTimeouts;
  /** A majority confirmed moments ago that this member leads. */
  readonly surelyLeads: boolean;
  observe(run: () => void): { stop(): void };
}

/**
 * Waits for `work`, but fails with `notLeader` as soon as this member does not lead, so that the request goes to its successor. A leader
 * that was replaced because its disk hangs finishes neither reads nor proposals.
 */
export function whileLeading(member: Pick<RenewalPort, "isLeader" | "observe">, work: Promise<unknown>): Later<void> {
  const outcome = new Later<void>();
  let isSettled = false;
  const settle = (finish: () => void): void => {
    if (isSettled) return;
    isSettled = true;
    observer.stop();
    finish();
  };
  const failed = (error: unknown): void => settle(() => outcome.reject(error));
  const done = (): void => settle(() => outcome.resolve());
  const checkRole = (): void => void (member.isLeader || failed(new EtcdError("notLeader")));
  const observer = member.observe(checkRole);
  if (work instanceof Later) work.tell({ done, failed });
  else work.then(done, failed);
  checkRole();
  return outcome;
}

/**
 * Only a leader renews leases, and only while a majority confirmed it moments ago or confirms it now: a leader that was replaced soon grants
 * nothing any more. All renewals that come while a round of reads is in flight share the next one.
 */
export async function renewHere(member: RenewalPort, id: LeaseId): Promise<number> {
  if (!member.surelyLeads) await whileLeading(member, member.readable({}));
  if (!member.isLeader) throw new EtcdError("notLeader");
  // The next leader knows no renewals: the remaining time that the log has would end the lease early there.
  const lease = member.mvcc.lease(id);
  if (lease !== undefined && member.lessor.isCheckpointed(lease)) {
    const withdraw = () => member.proposeAsLeader({ kind: "leaseCheckpoint", leases: [{ id, remainingTtl: 0 }] });
    await whileLeading(member, member.lessor.withdrawCheckpoint(id, withdraw));
  }
  const ttl = renewNow(member, id);
  if (ttl === undefined) throw new EtcdError("notLeader");
  return ttl;
}

/** Seconds; undefined if a round of reads was not enough, or another one is needed. */
function renewNow(member: RenewalPort, id: LeaseId): number | undefined {
  // After a pause of the process, answers from before it wait in its sockets: they confirm a leader that may have been replaced since.
  if (!member.isLeader || member.nowMs() - member.reads.confirmedMs > member.times.leaseWordMs) return undefined;
  const lease = member.mvcc.lease(id);
  if (lease === undefined) return 0;
  return member.lessor.isCheckpointed(lease) ? undefined : member.lessor.renew(lease);
}

/** The same without promises if a round of reads is enough; `otherwise` if not. */
export function renewSoon(member: RenewalPort, id: LeaseId, context: CallContext, otherwise: () => Promise<number>): Later<number> {
  const renewal = new Renewal(member, id, otherwise);
  if (member.surelyLeads) {
    renewal.done();
    return renewal;
  }
  whileLeading(member, member.readable(context)).tell(renewal);
  return renewal;
}

class Renewal extends Later<number> implements Listener<void> {
  readonly #member: RenewalPort;
  readonly #id: LeaseId;
  readonly #otherwise: () => Promise<number>;

  constructor(member: RenewalPort, id: LeaseId, otherwise: () => Promise<number>) {
    super();
    this.#member = member;
    this.#id = id;
    this.#otherwise = otherwise;
  }
  done(): void {
    // Authentication may have been switched on while this waited: then the client's credentials have to be checked.
    const ttl = this.#member.gate.on ? undefined : renewNow(this.#member, this.#id);
    if (ttl !== undefined) return this.resolve(ttl);
    this.#renewOtherwise();
  }
  failed(error: unknown): void {
    if (error instanceof EtcdError && error.code === "notLeader") this.#renewOtherwise();
    else this.reject(error);
  }
  #renewOtherwise(): void {
    this.#otherwise().then(
      (seconds) => this.resolve(seconds),
      (error: unknown) => this.reject(error),
    );
  }
}
