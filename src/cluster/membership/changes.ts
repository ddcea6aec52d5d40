import { hexId } from "../../lib/base/index.ts";
import { type CallContext, type EtcdApi, EtcdError, type Member } from "../../store/etcd/api/index.ts";
import { keepsQuorum } from "./quorum.ts";

export type MembersApi = Pick<EtcdApi, "memberList" | "memberAdd" | "memberPromote" | "memberRemove">;

/** Picks a member from the store's list. */
type MemberSelector = (member: Member) => boolean;

export const hasPeerUrl = (member: Pick<Member, "peerUrls">, peerUrls: readonly string[]): boolean =>
  member.peerUrls.some((url) => peerUrls.includes(url));

/** The store allows no more learners, and the cluster would have no quorum until a new voter has started. */
export class NoRoomForLearner extends Error {
  override readonly name = "NoRoomForLearner";
  constructor(learners: readonly string[]) {
    const wait = learners.length === 0 ? "" : `start the learner ${learners.join(", ")} and let it catch up, or `;
    super(`the store allows no more learners, and adding a voter would lose the quorum: ${wait}raise store.maxLearners (--max-learners)`);
  }
}

async function listMembers(etcd: Pick<MembersApi, "memberList">, context: CallContext): Promise<readonly Member[]> {
  return (await etcd.memberList(context, { linearizable: true })).members;
}

const hasCode = (error: unknown, code: EtcdError["code"]): boolean => error instanceof EtcdError && error.code === code;

export interface NewMember {
  readonly peerUrls: readonly string[];
  /** Tells which of the present members can be counted on. */
  readonly isHealthy: MemberSelector;
}

/**
 * Adds a learner at these addresses, and resolves with the member that is there afterwards. The limit on learners must not prevent the
 * replacement of a lost voter, so at that limit the member is added as a voter if the others keep a quorum without it.
 */
export async function addLearner(
  etcd: Pick<MembersApi, "memberList" | "memberAdd">,
  context: CallContext,
  { peerUrls, isHealthy }: NewMember,
): Promise<Member> {
  const members = await listMembers(etcd, context);
  const existing = members.find((member) => hasPeerUrl(member, peerUrls));
  if (existing !== undefined) return existing;
  try {
    return (await etcd.memberAdd(context, { peerUrls, isLearner: true })).member;
  } catch (error) {
    if (!hasCode(error, "tooManyLearners")) throw error;
  }
  const health = members.map((member) => ({ name: hexId(member.id), isLearner: member.isLearner, isHealthy: isHealthy(member) }));
  if (!keepsQuorum(health, { kind: "addVoter", name: peerUrls.join() }))
    throw new NoRoomForLearner(health.filter(({ isLearner }) => isLearner).map(({ name }) => name));
  return (await etcd.memberAdd(context, { peerUrls, isLearner: false })).member;
}

/** Makes the member a voter, unless it is one already or is no longer listed. The store refuses until the learner has caught up. */
export async function promote(
  etcd: Pick<MembersApi, "memberList" | "memberPromote">,
  context: CallContext,
  isTarget: MemberSelector,
): Promise<void> {
  const target = (await listMembers(etcd, context)).find(isTarget);
  if (target?.isLearner !== true) return;
  await etcd.memberPromote(context, target.id).catch((error: unknown) => {
    // A master and the command that has added it both ask for its promotion.
    if (!hasCode(error, "notLearner")) throw error;
  });
}

/** Removes the member, unless it is no longer listed. Once this resolves, the member behind `etcd` has the removal on its disk. */
export async function remove(
  etcd: Pick<MembersApi, "memberList" | "memberRemove">,
  context: CallContext,
  isTarget: MemberSelector,
): Promise<void> {
  const target = (await listMembers(etcd, context)).find(isTarget);
  if (target !== undefined) await etcd.memberRemove(context, target.id);
}
