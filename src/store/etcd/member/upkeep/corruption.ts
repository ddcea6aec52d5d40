import { hexId, type MemberId, memberId } from "../../../../lib/base/index.ts";
import { pause } from "../../../../lib/host/index.ts";
import { type Answer, type CallInit, CallKind } from "../../../../lib/wire/gen/trimast-peer.ts";
import { EtcdError, type HashKvResult } from "../../api/index.ts";
import type { Peers } from "../../peer/index.ts";
import { HASH_ASK_MS } from "../limits.ts";
import type { MemberDeps } from "../options.ts";
import { type HashPort, hashHere } from "../peer-calls.ts";
import type { ClockPort, LeadershipPort, ProposePort, StatePort } from "../ports.ts";
import type { MemberTimeouts } from "../timeouts.ts";

export interface ComparePort extends HashPort, StatePort, ClockPort, Pick<LeadershipPort, "id"> {
  readonly peers: Pick<Peers, "call">;
  readonly parts: Pick<MemberDeps, "host" | "config">;
  readonly times: MemberTimeouts;
  readonly stopped: boolean;
}
export type CorruptionPort = ComparePort & ProposePort & Pick<LeadershipPort, "isLeader">;

/** This member's data are not those of the others. */
export class DataDiffers extends Error {
  override readonly name = "DataDiffers";
}

export const otherHistory = (at: number): DataDiffers =>
  new DataDiffers(
    `the leader has another entry at index ${at}, which is committed here: the cluster was restored or forced to go on without this member. Remove this member, move its directory away and add it again`,
  );

interface Hashed extends Pick<HashKvResult, "hash" | "compactRevision"> {
  readonly id: MemberId;
}
interface Compared {
  readonly own: Hashed;
  /** Those whose history begins where ours does: the hash covers it. */
  readonly others: readonly Hashed[];
}

/** Hashes of all members that answer, at the revision that this one has. */
async function compare(member: ComparePort): Promise<Compared> {
  const { hash, compactRevision, hashRevision } = await hashHere(member, 0);
  const ids = member.state.members
    .list()
    .map((m) => m.id)
    .filter((id) => id !== member.id);
  const call = { kind: CallKind.HASH_KV, revision: hashRevision };
  const patience = { waitIfUnreachableMs: member.parts.config.electionMs, waitIfLaggingMs: member.times.requestMs };
  const heard = await Promise.all(
    ids.map((id) => callUntilCaughtUp(member, id, call, patience).then((answer) => answer && { ...answer, id })),
  );
  const others = heard.flatMap((answer) => (answer?.compactRevision === compactRevision ? [answer] : []));
  return { own: { id: member.id, hash, compactRevision }, others };
}

export type ComparisonResult = "same" | "different" | "unknown";

/** Compares all of this member's data with that of each other member. */
export async function compareAllData(member: ComparePort): Promise<ReadonlyMap<MemberId, ComparisonResult>> {
  const { own, others } = await compare(member);
  const verdictOf = (id: MemberId): ComparisonResult => {
    const other = others.find((each) => each.id === id);
    if (other === undefined) return "unknown";
    return other.hash === own.hash ? "same" : "different";
  };
  return new Map(member.state.members.list().flatMap(({ id }) => (id === member.id ? [] : [[id, verdictOf(id)]])));
}

/**
 * Resolves with undefined for a member that is unreachable, has compacted the revision, or is repairing itself. A lagging member is polled
 * until it has caught up.
 */
export async function callUntilCaughtUp(
  member: ComparePort,
  id: MemberId,
  call: CallInit,
  patience: { readonly waitIfUnreachableMs: number; readonly waitIfLaggingMs: number },
): Promise<Answer | undefined> {
  const began = member.nowMs();
  while (!member.stopped) {
    const answer = await member.peers.call(id, call);
    const waited = member.nowMs() - began;
    if (answer === "unreachable") {
      if (waited >= patience.waitIfUnreachableMs) return undefined;
    } else if (answer.error === "") return answer;
    else if (answer.error !== new EtcdError("futureRevision").message || waited > patience.waitIfLaggingMs) return undefined;
    await pause(member.parts.host.clock, HASH_ASK_MS);
  }
  return undefined;
}

/** Before a member serves: rejects with DataDiffers if another one has other data at the same revision. */
export async function refuseOtherData(member: ComparePort): Promise<void> {
  const { log } = member.parts.host;
  log.info("starting initial corruption check", { id: hexId(member.id) });
  const { own, others } = await compare(member);
  const other = others.find((o) => o.hash !== own.hash);
  if (other !== undefined) {
    throw new DataDiffers(
      `${hexId(own.id)} found data inconsistency with peers: ${hexId(other.id)} has another hash at revision ${member.mvcc.revision()}. If the others agree, remove this member, move its directory away and add it again`,
    );
  }
  log.info("initial corruption checking passed; no corruption", { compared: others.length });
}

/** The whole cluster, where no majority agrees. As etcd. */
export const ALL_MEMBERS = memberId(0n);

/** The leader asks all members, and raises the alarm for those that differ from the majority: nothing is written any more until it is cleared. */
export async function findOtherData(member: CorruptionPort): Promise<void> {
  if (!member.isLeader) return;
  const { own, others } = await compare(member);
  if (others.every((o) => o.hash === own.hash)) return;
  const all = [own, ...others];
  const isMajority = (hash: number): boolean => all.filter((o) => o.hash === hash).length * 2 > member.state.members.list().length;
  const good = all.find((o) => isMajority(o.hash));
  const bad = good === undefined ? [ALL_MEMBERS] : all.filter((o) => o.hash !== good.hash).map((o) => o.id);
  const hashes = all.map((o) => `${hexId(o.id)}=${o.hash}`).join();
  member.parts.host.log.error("members' data differ", { hashes, corrupt: bad.map(hexId).join() });
  await Promise.all(bad.map((id) => member.propose({ kind: "alarm", action: "activate", memberId: id, alarm: "corrupt" }, {})));
}
