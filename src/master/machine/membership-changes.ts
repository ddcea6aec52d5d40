import { setTimeout as sleep } from "node:timers/promises";
import type { ClusterId } from "../../lib/base/index.js";
import { type CallContext, type EtcdApi, type EtcdCode, EtcdError, isUnavailable, type Member } from "../../store/etcd/api/index.js";
import { decideJoin, type JoinCandidate } from "./join/admission.js";
import { MEMBERSHIP_CHANGE_MS_MAX, MEMBERSHIP_CHANGE_RETRY_MS } from "./limits.js";

// These functions change the store's Raft membership when a master joins or rejoins the cluster.

/**
 * Errors after which a change is retried. Two of them need an explanation:
 * - `memberNotFound` is also returned when a new member gets the ID of a removed one. That can happen because the ID is derived from
 *   the peer URLs and the current second.
 * - `peerUrlExists` is returned if a member with that URL was added after the member list was read, for example by an earlier attempt.
 */
const TRANSIENT_CODES: ReadonlySet<EtcdCode> = new Set([
  "unhealthy",
  "learnerNotReady",
  "notForLearner",
  "memberNotFound",
  "peerUrlExists",
]);

/**
 * Retries a membership change until it is accepted. `change` must reread the member list each time, because an attempt that timed out may have
 * been applied.
 */
export async function retryStoreRequest<T>(
  change: (context: CallContext) => Promise<T>,
  attemptMs = MEMBERSHIP_CHANGE_MS_MAX / 2,
): Promise<T> {
  for (const deadlineMs = performance.now() + MEMBERSHIP_CHANGE_MS_MAX; ; await sleep(MEMBERSHIP_CHANGE_RETRY_MS)) {
    try {
      return await change({ deadlineMonotonicMs: performance.now() + attemptMs });
    } catch (error) {
      const isTransient = isUnavailable(error) || (error instanceof EtcdError && TRANSIENT_CODES.has(error.code));
      if (!isTransient || performance.now() > deadlineMs) throw error;
    }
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
  readonly replaced: Member | undefined;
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
  let replacedSameName: Member | undefined;
  return retryStoreRequest(async (context) => {
    const { header, members } = await etcd.memberList(context, { linearizable: true });
    const decision = decideJoin(candidate, members, isDisconnected);
    if (decision.kind === "refuse") throw new JoinRejectedError(decision.why);
    // `decision.replaced` lists all members that must be removed first, because they have the candidate's name or peer URL.
    if (decision.kind === "add") replacedSameName ??= decision.replaced.find((m) => m.name === name);
    await approve?.(decision.kind === "add" && replacedSameName === undefined);
    const cluster = { clusterId: header.clusterId, members, replaced: replacedSameName };
    const isAlreadyMember = decision.kind === "member";
    if (isAlreadyMember) return { ...cluster, id: decision.member.id };
    for (const { id } of decision.replaced) await etcd.memberRemove(context, id);
    const { member } = await etcd.memberAdd(context, { peerUrls, isLearner: true }).catch((error: unknown) => {
      // If the learner limit is reached, add a voter instead. The limit must not prevent the replacement of a lost
      // voter.
      if (!(error instanceof EtcdError && error.code === "tooManyLearners")) throw error;
      return etcd.memberAdd(context, { peerUrls, isLearner: false });
    });
    return { ...cluster, id: member.id };
  }, attemptMs);
}
