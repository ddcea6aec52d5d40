import type { ClusterMember, MasterStatus } from "../control/index.ts";
import { clusterMembers, computeQuorum, isSameMember, isUnreachableRemote } from "./quorum.ts";
import type { ClusterView, MemberView } from "./view.ts";

// Adds the status of store members on other machines to a `ClusterView`, like `etcdctl endpoint status --cluster`.
//
// Two lists of members are involved:
// - The views (`MemberView`) hold what this machine knows about each member. At first there is one for each member in cluster.json,
//   and only the local members have a status, which was read from their control sockets.
// - The member list is the cluster's actual Raft membership, which may be newer than cluster.json. Each status includes a copy of it,
//   and `clusterMembers` picks the most recent copy.

/** Requests a member's status at its client port. It resolves with undefined if there is no response, and never rejects. */
export type FetchMemberStatus = (clientUrl: string) => Promise<MasterStatus | undefined>;

/** Each round may discover further members in the member lists of those that responded. */
const ROUNDS_MAX = 3;

/** A member on another machine has the state "connected" if it is up, whereas a local member has the state "running". */
const isRemote = (view: MemberView): boolean => view.state === "connected" || isUnreachableRemote(view);

/** Queries each remote member once, and returns the cluster view with their statuses and the resulting quorum. */
export async function addRemoteStatuses(cluster: ClusterView, fetchStatus: FetchMemberStatus): Promise<ClusterView> {
  const queriedUrls = new Set<string>();
  const withStatus = async (view: MemberView): Promise<MemberView> => {
    if (!isRemote(view) || view.clientUrl === "" || queriedUrls.has(view.clientUrl)) return view;
    queriedUrls.add(view.clientUrl);
    const status = await fetchStatus(view.clientUrl);
    // Check the name, because a URL such as localhost may reach a different member from this machine.
    return status?.name === view.name ? { ...view, state: "connected", status, rssBytes: status.rssBytes } : view;
  };

  let views = alignWithMemberList(cluster.members);
  for (let round = 0; round < ROUNDS_MAX; round++) {
    const viewsWithStatus = await Promise.all(views.map(withStatus));
    views = alignWithMemberList(viewsWithStatus);
  }
  return { ...cluster, members: views, quorum: computeQuorum(views) };
}

const findEntriesWithoutView = (memberList: readonly ClusterMember[], views: readonly MemberView[]): readonly ClusterMember[] =>
  memberList.filter((entry) => !views.some((view) => isSameMember(view, entry)));

/** Adds a view for each new member in the member list, and marks the views of members that have left the list as removed. */
function alignWithMemberList(views: readonly MemberView[]): readonly MemberView[] {
  const memberList = clusterMembers(views);
  if (memberList === undefined) return views;
  const newViews = findEntriesWithoutView(memberList, views).map(toMemberView);
  return [...views, ...newViews].map((view): MemberView => {
    const listEntry = memberList.find((entry) => isSameMember(view, entry));
    if (listEntry === undefined) return { ...view, state: "removed" };
    if (!isRemote(view) || view.status !== undefined) return view;

    // This remote member has not responded so far. It still counts as connected if another member reports a connection to it.
    const state = views.some((other) => hasLiveConnection(other, view.name)) ? "connected" : "unreachable";
    return { ...view, clientUrl: listEntry.clientUrls[0] ?? view.clientUrl, state };
  });
}

const hasLiveConnection = ({ status }: MemberView, peerName: string): boolean =>
  status?.peers.some((peer) => peer.name === peerName && peer.up && !peer.isSilent) === true;

function toMemberView({ name, peerUrls: [peerUrl = ""] }: ClusterMember): MemberView {
  return { name: name || peerUrl, process: undefined, state: "unreachable", status: undefined, clientUrl: "", peerUrl, rssBytes: 0 };
}
