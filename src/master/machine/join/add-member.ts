import { addLearner, NoRoomForLearner, remove, retryStoreRequest } from "../../../cluster/membership/index.ts";
import type { ClusterId } from "../../../lib/base/index.ts";
import type { EtcdApi, Member } from "../../../store/etcd/api/index.ts";
import { decideJoin, type JoinCandidate } from "./admission.ts";

/** Thrown if a machine may not join as a master. The message gives the reason. */
export class JoinRejectedError extends Error {}

interface AddMemberOptions {
  readonly etcd: Pick<EtcdApi, "memberList" | "memberAdd" | "memberRemove">;
  /** Returns true if there is no connection to the master of that name. */
  readonly isDisconnected: (name: string) => boolean;
  /**
   * Called in each attempt before anything is changed. It may throw to reject the join.
   * `isNewName` is true if the candidate is to be added and replaces no member of the same name.
   */
  readonly approve?: (isNewName: boolean) => Promise<void>;
  readonly attemptMs?: number;
}
interface AddedMember {
  readonly id: Member["id"];
  readonly clusterId: ClusterId;
  /** The member list before the change. */
  readonly members: readonly Member[];
  /** The removed member that had the candidate's name, if there was one. */
  readonly replacedMember: Member | undefined;
}

/**
 * Adds a member for `trimast join` and `trimast rejoin`, after removing any member that it replaces. It is added as a
 * learner, so that the quorum is unaffected if it never starts. Rejects with JoinRejectedError.
 */
export async function addJoiningMember(
  candidate: JoinCandidate,
  { etcd, isDisconnected, approve, attemptMs }: AddMemberOptions,
): Promise<AddedMember> {
  const { name, peerUrls } = candidate;
  // This is kept across attempts, because a retry no longer sees a member that an earlier attempt has removed.
  let replacedMember: Member | undefined;
  return retryStoreRequest(async (context) => {
    const { header, members } = await etcd.memberList(context, { linearizable: true });
    const decision = decideJoin(candidate, members, isDisconnected);
    if (decision.kind === "refuse") throw new JoinRejectedError(decision.why);
    const { clusterId } = header;
    if (decision.kind === "alreadyMember") {
      await approve?.(/* isNewName */ false);
      return { clusterId, members, replacedMember, id: decision.member.id };
    }

    replacedMember ??= decision.membersToRemove.find((m) => m.name === name);
    const isNewName = replacedMember === undefined;
    await approve?.(isNewName);

    for (const { id } of decision.membersToRemove) await remove(etcd, context, (member) => member.id === id);
    const isHealthy = (member: Member): boolean => member.name !== "" && !isDisconnected(member.name);
    const { id } = await addLearner(etcd, context, { peerUrls, isHealthy }).catch((error: unknown) => {
      throw error instanceof NoRoomForLearner ? new JoinRejectedError(error.message) : error;
    });
    return { clusterId, members, replacedMember, id };
  }, attemptMs);
}
