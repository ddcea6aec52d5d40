import { majority } from "../../lib/base/index.ts";
import { type ClusterMember, isHealthy as isHealthyMaster } from "../control/index.ts";
import { keepsQuorum, type MemberHealth } from "../membership/index.ts";
import { diagnoseLink } from "./link-problems.ts";
import type { ClusterView, MemberView, Quorum } from "./view.ts";

export const hasQuorum = (q: Quorum): boolean => q.up >= majority(q.members);

/** The member is on another machine, and neither it nor a member that is connected to it has responded. It may still be running. */
export const isUnreachableRemote = ({ state, process }: MemberView): boolean => state === "unreachable" && process === undefined;

/**
 * Returns whether every responding member has waited for a leader longer than an election takes. A connected majority does not rule that
 * out: the only member that reaches a majority may have too old a log to win.
 */
export const isElectionOverdue = ({ quorum, members }: Pick<ClusterView, "quorum" | "members">): boolean =>
  hasQuorum(quorum) &&
  quorum.leader === null &&
  members.filter(isUp).every(({ status }) => status?.sickness !== undefined || status?.deadlock !== undefined);

/** The verdict is `unknown` if the members of unknown state could complete a majority, and `stopped` if all are on this machine and none runs. */
export function verdictOf({ quorum, members }: { readonly quorum: Quorum; readonly members: readonly MemberView[] }): Verdict {
  if (hasQuorum(quorum)) return isElectionOverdue({ quorum, members }) ? "noQuorum" : "quorum";
  if (members.every((m) => m.state === "down" || m.state === "removed")) return "stopped";
  return quorum.up + members.filter(isUnreachableRemote).length >= majority(quorum.members) ? "unknown" : "noQuorum";
}
export type Verdict = "quorum" | "noQuorum" | "unknown" | "stopped";

/** Up to this number of voters, every combination of losses is tried. With more that would take too long. */
const VOTERS_EXACT_MAX = 12;

interface Voter {
  readonly name: string;
  readonly view: MemberView | undefined;
  readonly isUp: boolean;
}

export function computeQuorum(members: readonly MemberView[]): Quorum {
  const reported = clusterMembers(members);
  const voters = votersOf(members, reported);
  const up = voters.filter((v) => v.isUp);
  const needed = majority(voters.length);
  const statuses = members.flatMap((m) => (isUp(m) && m.status !== undefined ? [m.status] : []));
  // A leader without a quorum may still report itself as leader.
  const leading = up
    .filter((v) => v.view?.status?.role === "leader" && groupOf(v, up) >= needed)
    .sort((a, b) => (b.view?.status?.term ?? 0) - (a.view?.status?.term ?? 0))[0];
  // A leader on another machine that was not queried is visible only in the reports of the others.
  const elsewhere = up.find(
    (v) => v.view?.state === "connected" && v.view.status === undefined && statuses.some((s) => s.leader === v.name),
  );
  return {
    members: voters.length,
    up: largest(up),
    canLose: margin(up.filter(isWhole), (left) => largest(left) >= needed),
    leader: (leading ?? elsewhere)?.name ?? null,
    term: Math.max(0, ...statuses.map((s) => s.term)),
  };
}

/** Counts the voters that can store a write together with this one, which needs a working disk itself. */
const groupOf = (one: Voter, among: readonly Voter[]): number =>
  hasNoDisk(one) ? 0 : among.filter((other) => other === one || reaches(one, other)).length;
const largest = (among: readonly Voter[]): number => Math.max(0, ...among.map((one) => groupOf(one, among)));

/**
 * Judges the effect on the quorum of stopping this master. `notYet` means that enough others may run, but are not known to be healthy and
 * connected.
 */
export function checkSafeToStop(members: readonly MemberView[], name: string): "safe" | "onlyVoter" | "notYet" | "losesQuorum" {
  const voters = votersOf(members, clusterMembers(members));
  const mayRun = ({ view }: Voter): boolean => view?.state !== "down" && view?.state !== "paused";
  if (!voters.some((voter) => voter.name === name && mayRun(voter))) return "safe";
  if (voters.length === 1) return "onlyVoter";
  const survivesStop = (isCounted: (voter: Voter) => boolean): boolean =>
    keepsQuorum(
      voters.map((voter) => ({ name: voter.name, isLearner: false, isHealthy: isCounted(voter) })),
      { kind: "stop", name },
    );
  if (!survivesStop(mayRun)) return "losesQuorum";
  // Only voters that are connected to the same candidate can elect it.
  const ready = voters.filter((voter) => voter.name !== name && voter.isUp && isWhole(voter));
  const canLead = (candidate: Voter): boolean =>
    survivesStop((voter) => ready.includes(voter) && (voter === candidate || reaches(candidate, voter)));
  return ready.some(canLead) ? "safe" : "notYet";
}

/** Combines the store's member list, which alone says who votes, with each master's health. It is empty while no member answers. */
export function listMemberHealth(members: readonly MemberView[]): readonly MemberHealth[] {
  return (clusterMembers(members) ?? []).map((member) => {
    const view = members.find((m) => isSameMember(m, member));
    return {
      name: view?.name ?? (member.name || member.peerUrls.join()),
      isLearner: member.isLearner,
      isHealthy: isHealthyMaster(view?.status),
    };
  });
}

/** The cluster's members, from the master that has applied the most entries; undefined while none answers. */
export function clusterMembers(members: readonly MemberView[]): readonly ClusterMember[] | undefined {
  const answering = members.filter((m) => isUp(m) && (m.status?.members?.length ?? 0) > 0);
  return answering.sort((a, b) => (b.status?.appliedIndex ?? 0) - (a.status?.appliedIndex ?? 0))[0]?.status?.members;
}

export const isSameMember = (m: MemberView, member: ClusterMember): boolean =>
  m.name === member.name || member.peerUrls.includes(m.peerUrl);

const isWhole = ({ view }: Voter): boolean =>
  view?.status?.repairing === undefined && view?.status?.outOfService === undefined && view?.status?.sickness === undefined;
/** A member with a stalled disk acknowledges no entry, so it does not count towards a majority. */
const hasNoDisk = ({ view }: Voter): boolean => view?.status?.sickness === "diskStalled" || view?.status?.ownFaults?.disk?.kind === "hang";

/** A master that runs may still not count in `quorum.up`, for example if its disk hangs. */
export const isAnyMasterUp = ({ members }: Pick<ClusterView, "members">): boolean => members.some(isUp);

const isUp = ({ state }: MemberView): boolean => state === "running" || state === "connected";

export function votersOf(members: readonly MemberView[], reported: readonly ClusterMember[] | undefined): readonly Voter[] {
  if (reported === undefined)
    return members.filter((m) => m.state !== "removed").map((view) => ({ name: view.name, view, isUp: isUp(view) }));
  return reported
    .filter((member) => !member.isLearner)
    .map((member) => {
      const view = members.find((m) => isSameMember(m, member));
      // A member that was added by hand has no process in cluster.json: use its peers' connections.
      const isSeen = members.some((m) => m.state === "running" && m.status?.peers.some((p) => p.name === member.name && p.up));
      return { name: view?.name ?? member.name, view, isUp: view === undefined ? isSeen : isUp(view) };
    });
}

function reaches(one: Voter, other: Voter): boolean {
  const cuts = ({ view }: Voter, to: Voter): boolean =>
    view !== undefined &&
    (view.status?.faults.some((f) => f.drop && f.peer === to.name) === true ||
      (to.view !== undefined && diagnoseLink(view, to.view) !== undefined));
  return !cuts(one, other) && !cuts(other, one) && !hasNoDisk(one) && !hasNoDisk(other);
}

/** How many may be lost, whichever they are, while `holds` stays true. */
function margin(up: readonly Voter[], holds: (left: readonly Voter[]) => boolean): number {
  if (up.length > VOTERS_EXACT_MAX || !holds(up)) return 0;
  let worst = up.length;
  for (let lost = 1; lost < 1 << up.length; lost++) {
    const left = up.filter((_, i) => (lost & (1 << i)) === 0);
    if (!holds(left)) worst = Math.min(worst, up.length - left.length);
  }
  return worst - 1;
}

/** Returns the active alarms, such as `m1:nospace`. While there is one, the store refuses writes although it has a quorum. */
export const listAlarms = ({ members }: Pick<ClusterView, "members">): readonly string[] => [
  ...new Set(members.flatMap(({ status }) => status?.alarms ?? [])),
];

/** Returns whether there is a leader and no alarm, and every voter runs, is not sick, and reaches all others. */
export function isHealthy({ quorum, members }: { readonly quorum: Quorum; readonly members: readonly MemberView[] }): boolean {
  const voters = votersOf(members, clusterMembers(members));
  return (
    quorum.leader !== null &&
    listAlarms({ members }).length === 0 &&
    voters.every((voter) => voter.isUp && isWhole(voter) && groupOf(voter, voters) === voters.length)
  );
}
