import { type ClusterMember, isHealthy } from "../../cluster/control/index.ts";
import { hasMemberData, masterDirectory } from "../../cluster/directory/index.ts";
import { type ClusterView, findLinkProblems, type MemberView } from "../../cluster/members/index.ts";
import { OperationError } from "../base/index.ts";
import { listMasterNames } from "./masters.ts";
import type { MasterFacts } from "./plan.ts";

/** Returns the view of a listed master, or a view without a process for a spare. */
export function findMasterView({ members, file }: ClusterView, name: string): MemberView | undefined {
  const listed = members.find((m) => m.name === name);
  const spare = file.spareMasters?.find((m) => m.name === name);
  if (listed !== undefined || spare === undefined) return listed;
  return { name, clientUrl: spare.clientUrl, peerUrl: spare.peerUrl, process: undefined, state: "down", status: undefined, rssBytes: 0 };
}

/** Combines cluster.json, the masters' reports and the store's member list. Throws if the store has a member that was added by hand. */
export function collectFacts(dataDir: string, view: ClusterView, members: readonly ClusterMember[], count: number): readonly MasterFacts[] {
  const masters = listMasterNames(view.file, count).map((name) => {
    const master = findMasterView(view, name);
    return { name, master, member: master && members.find(({ peerUrls }) => peerUrls.includes(master.peerUrl)) };
  });
  const foreign = members.find((member) => !masters.some((m) => m.member === member));
  if (foreign !== undefined)
    throw new OperationError("wrongMasterState", `the member at ${foreign.peerUrls.join()} is not one of the masters of ${dataDir}`, {
      fix: "trimast etcdctl member remove ID, then repeat the command",
    });
  return masters.map(({ name, master, member }) => ({
    name,
    isListed: view.file.spec.masters.some((m) => m.name === name),
    membership: member === undefined ? "none" : member.isLearner ? "learner" : "voter",
    isNew: member?.name === "",
    state: judgeState(view, master),
    hasData: hasMemberData(masterDirectory(dataDir, name)),
  }));
}

function judgeState({ members }: ClusterView, master: MemberView | undefined): MasterFacts["state"] {
  if (master?.process === undefined) return "down";
  const { name, status } = master;
  if (!isHealthy(status)) return "unhealthy";
  // Two masters without a link between them both work through a third one, which may be about to be removed.
  const cutPeers = [
    ...status.faults.flatMap(({ drop, peer }) => (drop ? [peer] : [])),
    ...findLinkProblems(members).flatMap(({ kind, from, to }) => (kind !== "slow" && from === name ? [to] : [])),
  ];
  if (members.some((other) => cutPeers.includes(other.name) && isHealthy(other.status))) return "unhealthy";
  return status.hasLeft ? "left" : "healthy";
}
