import { pluralize } from "../../lib/base/words/index.ts";
import { isRemovedMaster } from "../directory/index.ts";
import { advise, type ClusterKind } from "../settings/index.ts";
import { clusterMembers, isSameMember } from "./quorum.ts";
import type { ClusterProblem, ClusterView, MemberView } from "./view.ts";

// These functions name the states that an interrupted change of members can leave, each with the way out.

/**
 * Returns the master that has retired although the only other voter still needs its vote. Up to release 0.9.0, a removed master retired
 * without waiting until the other had the commit of the removal on its disk.
 */
export function findRetiredTooEarly({ dataDir, members, quorum }: ClusterView): MemberView | undefined {
  const voters = (clusterMembers(members) ?? []).filter(({ isLearner }) => !isLearner);
  if (dataDir === undefined || quorum.leader !== null || voters.length !== 2) return undefined;
  const masters = members.filter((master) => voters.some((voter) => isSameMember(master, voter)));
  const hasUncommittedEntries = ({ status }: MemberView): boolean => status !== undefined && status.raftIndex > status.commitIndex;
  // --force-new-cluster on a third master retires both.
  const isWaitedFor = masters.some((master) => hasUncommittedEntries(master) && !isRemovedMaster(dataDir, master.name));
  return isWaitedFor ? masters.find(({ name, state }) => state === "down" && isRemovedMaster(dataDir, name)) : undefined;
}

/** Returns the problem of a master that is down, if an interrupted change is the reason. */
export function diagnoseUnfinishedChange(view: ClusterView, kind: ClusterKind, master: MemberView): ClusterProblem | undefined {
  const { name } = master;
  if (findRetiredTooEarly(view) === master)
    return { what: `${name} was removed, but the other master needs its vote once more to learn that`, fix: advise("down", kind, master) };
  const member = clusterMembers(view.members)?.find((each) => isSameMember(master, each));
  if (member?.name !== "" || !member.isLearner || kind !== "up") return undefined;
  const { resizingTo } = view.file;
  const fix = resizingTo === undefined ? advise("memberLost", kind, master) : `trimast resize ${resizingTo}`;
  return { what: `${name} was added as a learner, but has never started`, fix };
}

/** If `resize` has already set the retired master's data aside, it cannot vote again. The other has every write, since each needed both. */
export function findRetiredVoterProblems({ file, members, quorum }: ClusterView, kind: ClusterKind): readonly ClusterProblem[] {
  const voters = (clusterMembers(members) ?? []).filter(({ isLearner }) => !isLearner);
  const retired = file.spareMasters?.find(({ peerUrl }) => voters.some(({ peerUrls }) => peerUrls.includes(peerUrl)));
  const [survivor, ...others] = members;
  if (quorum.leader !== null || voters.length !== 2 || retired === undefined || survivor === undefined || others.length > 0) return [];
  const what = `${retired.name} was removed, but ${survivor.name} has forgotten that and waits for its vote`;
  return [{ what, fix: `continue with ${survivor.name} alone, which loses no write: ${advise("majorityLost", kind, survivor)}` }];
}

export function findResizeProblems({ file: { resizingTo }, members }: ClusterView): readonly ClusterProblem[] {
  if (resizingTo === undefined) return [];
  const listed = clusterMembers(members) ?? [];
  const learners = listed.filter(({ isLearner }) => isLearner).length;
  const voters = listed.length - learners;
  const progress = listed.length === 0 ? "" : `: the store has ${pluralize(voters, "voter")} and ${pluralize(learners, "learner")}`;
  const fix = `trimast resize ${resizingTo}; to go back, give it the earlier size`;
  return [{ what: `a resize to ${resizingTo} is unfinished, or still running${progress}`, fix }];
}
