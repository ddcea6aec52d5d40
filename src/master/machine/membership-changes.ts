import { setTimeout as sleep } from "node:timers/promises";
import type { ClusterId } from "../../lib/base/index.js";
import { type CallContext, type EtcdApi, type EtcdCode, EtcdError, isUnavailable, type Member } from "../../store/etcd/api/index.js";
import { decideJoin, type JoinCandidate } from "./join/admission.js";
import { MEMBERSHIP_CHANGE_MS_MAX, MEMBERSHIP_CHANGE_RETRY_MS } from "./limits.js";

// These functions change the store's Raft membership when a master joins or rejoins the cluster.

/** Errors after which a change is retried. */
const TRANSIENT_CODES: ReadonlySet<EtcdCode> = new Set([
  "unhealthy",
  "learnerNotReady",
  "notForLearner",
  // Adding a member fails with this error if a removed member had the same ID. The ID is derived from the peer URLs and the current
  // time in seconds, so a later attempt gets a different one.
  "memberNotFound",
  // A member with that URL was added after the member list was read, for example by an earlier attempt.
  "peerUrlExists",
]);

/**
 * Retries a store request after transient errors. It must be safe to repeat, because an attempt that timed out may have been applied.
 * A membership change must therefore reread the member list each time.
 */
export async function retryStoreRequest<T>(
  request: (context: CallContext) => Promise<T>,
  attemptMs = MEMBERSHIP_CHANGE_MS_MAX / 2,
): Promise<T> {
  const deadlineMs = performance.now() + MEMBERSHIP_CHANGE_MS_MAX;
  for (;;) {
    try {
      return await request({ deadlineMonotonicMs: performance.now() + attemptMs });
    } catch (error) {
      const isTransient = isUnavailable(error) || (error instanceof EtcdError && TRANSIENT_CODES.has(error.code));
      if (!isTransient || performance.now() > deadlineMs) throw error;
    }
    await sleep(MEMBERSHIP_CHANGE_RETRY_MS);
  }
}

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

    for (const { id } of decision.membersToRemove) await etcd.memberRemove(context, id);
    const { member } = await addLearnerOrVoter(etcd, context, peerUrls);
    return { clusterId, members, replacedMember, id: member.id };
  }, attemptMs);
}

/** Adds a voter if the learner limit is reached, because that limit must not prevent the replacement of a lost voter. */
function addLearnerOrVoter(etcd: Pick<EtcdApi, "memberAdd">, context: CallContext, peerUrls: readonly string[]) {
  return etcd.memberAdd(context, { peerUrls, isLearner: true }).catch((error: unknown) => {
    if (error instanceof EtcdError && error.code === "tooManyLearners") return etcd.memberAdd(context, { peerUrls, isLearner: false });
    throw error;
  });
}
