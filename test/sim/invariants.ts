import type { LeaseId } from "../../src/lib/base/index.ts";
import { Violation } from "./record.ts";
import type { Stage } from "./stage.ts";
import type { Node } from "./world.ts";

/* These invariants must hold at all times. Raft's own safety properties are checked in record.ts. */

export function checkStart({ name, member, store, faults }: Node): void {
  const isSound = store.meta !== undefined && !faults.isDamaged;
  if (member?.repairing === "state" && isSound) throw new Violation(`${name} gave up a state that is sound`);
}

export function checkMember({ name, member, faults }: Node): void {
  if (member === undefined) return;
  const corrupt = member.mvcc.alarms().find(({ alarm }) => alarm === "corrupt");
  if (corrupt !== undefined) throw new Violation(`the alarm CORRUPT is raised for member ${corrupt.memberId}`);
  if (faults.wasNoticed && member.hasState && !member.stopped)
    throw new Violation(`${name} has read damaged data, and goes on with its state`);
}

/** The newest leader must not plan to end a lease before the time that was promised. */
export function checkLeases({ leader, world }: Stage, promisedMs: ReadonlyMap<LeaseId, number>): void {
  const member = leader?.member;
  if (member === undefined || !member.hasState || member.state.appliedTerm !== world.record.newestLeaderTerm) return;
  for (const { id } of member.mvcc.leases()) {
    const seconds = member.lessor.remaining(member.mvcc, id);
    const endsBeforeMs = world.nowMs + ((seconds + 1) * 1_000) / (1 - world.weather.clockDrift);
    const promised = promisedMs.get(id) ?? 0;
    if (member.status.term === member.state.appliedTerm && seconds >= 0 && endsBeforeMs < promised)
      throw new Violation(`lease ${id} will end before ${endsBeforeMs} ms, though it was promised until ${promised}`);
  }
}

/** Checks an expiry when the newest leader proposes it, because a lost proposal would hide it. */
export function watchExpiries({ member }: Node, { world }: Stage, promisedMs: ReadonlyMap<LeaseId, number>): void {
  if (member === undefined) return;
  const propose = member.proposeAsLeader.bind(member);
  member.proposeAsLeader = (command) => {
    const isNewest = member.status.term === world.record.newestLeaderTerm;
    if (command.kind === "leaseRevoke" && isNewest && world.nowMs < (promisedMs.get(command.id) ?? 0))
      world.fail(
        new Violation(`lease ${command.id} expires at ${world.nowMs} ms, though it was promised until ${promisedMs.get(command.id)}`),
      );
    return propose(command);
  };
}
