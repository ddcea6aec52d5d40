import { existsSync } from "node:fs";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import type { StoreMember } from "../../../store/etcd/member/index.js";
import { REMOVED_FILE, readStartRecord, replaceFile, writeStartRecord } from "../../cluster/index.js";
import { askPeers, hasMajorityWithout, listsMember, type PeerAnswer } from "./peer-answers.js";
import { rejoinFix, type StartContext, type StartPlace } from "./start-context.js";
import type { Succession } from "./succession.js";

/** A data directory whose member is none any more. */
export class MemberRemoved extends Error {
  override readonly name = "MemberRemoved";
}

/** The others tell a removed member so, but they may be away at its next start. */
export function markRemoved(memberDirectory: string): void {
  if (existsSync(memberDirectory)) replaceFile(join(memberDirectory, REMOVED_FILE), "removed from its cluster\n");
  const record = readStartRecord(memberDirectory);
  if (record !== undefined) writeStartRecord(memberDirectory, { ...record, removed: true });
}

export async function refuseRemoved(place: StartPlace): Promise<void> {
  if ((await place.disk.readFile(REMOVED_FILE)) === undefined) return;
  throw new MemberRemoved(`${place.spec.name} has been permanently removed from the cluster. To bring it back: ${rejoinFix(place)}`);
}

const CHECK_EVERY_MS = 1_000;
/** Checks in a row without a leader before the member stops: one election must not end it. */
const LEADERLESS_CHECKS_MAX = 5;

export const votersOf = (member: StoreMember) => member.state.members.list().filter((m) => !m.isLearner);

/** Answers of this cluster's members that no longer count this one. */
export const denialsIn = (answers: readonly PeerAnswer[], { identity }: StartContext): readonly PeerAnswer[] =>
  answers.filter((answer) => answer.clusterId === identity.clusterId && !listsMember(answer, identity.id));

/**
 * Resolves when a member that was told of its removal should stop. The report may come from one peer that was started with
 * --force-new-cluster while the others kept their majority. So the removal is permanent only if the member's own log has it, or so many
 * voters confirm it that the rest is no majority. What follows from a force is for `succession` to decide.
 */
export async function awaitRemoval(start: StartContext, member: StoreMember, succession: Succession): Promise<void> {
  const { log, spec } = start;
  let isReported = false;
  for (let leaderless = 0; leaderless < LEADERLESS_CHECKS_MAX; await sleep(CHECK_EVERY_MS, undefined, { ref: false })) {
    const isForced = succession.pollForce();
    const isConfirmed = await isRemovalConfirmed(start, member);
    if (member.stopped) return;
    if (isConfirmed) return markRemoved(start.dataDir);
    if (isForced) continue;
    leaderless = member.status.leader === 0n ? leaderless + 1 : 0;
    if (leaderless > 0 || isReported) continue;
    isReported = true;
    log.error("a peer has removed this member, but the other members have not: the cluster may be split, keep this data directory", {
      fix: "stop the master that was started with --force-new-cluster, and add it to this cluster again",
    });
  }
  log.warn(`stopping: a peer has removed ${spec.name}, and there is no leader. No majority confirms it, so the next start asks again`, {});
}

async function isRemovalConfirmed(start: StartContext, member: StoreMember): Promise<boolean> {
  if (member.state.members.wasRemoved(member.id)) return true;
  const voters = votersOf(member);
  const others = voters.filter((m) => m.id !== member.id);
  const answers = await askPeers(others, { security: start.security.peer });
  return !hasMajorityWithout(voters.length, denialsIn(answers, start).length);
}
