import type { ClusterMember, MasterStatus } from "../control/index.js";
import { clusterMembers, computeQuorum, isSameMember, isUnreachableRemote } from "./quorum.js";
import type { ClusterView, MemberView } from "./view.js";

// A `ClusterView` is first built from cluster.json and the local processes. This module adds the status of members on
// other machines, like `etcdctl endpoint status --cluster`.

/** Requests a member's status at its client port. It resolves with undefined if there is no response, and never rejects. */
export type FetchMemberStatus = (clientUrl: string) => Promise<MasterStatus | undefined>;

/** Each round may discover further members in the member lists of those that responded. */
const ROUNDS_MAX = 3;

/**
 * True if the member is on another machine. Only such a member can have the state "connected", which means that it has responded or that
 * a peer has a connection to it. The state "unreachable" also applies to local processes, which `isUnreachableRemote` excludes.
 */
const isRemote = (m: MemberView): boolean => m.state === "connected" || isUnreachableRemote(m);

/** Completes this machine's view by querying every other member in the cluster's member list. */
export async function addRemoteStatuses(view: ClusterView, fetchStatus: FetchMemberStatus): Promise<ClusterView> {
  const queriedUrls = new Set<string>();
  const withStatus = async (m: MemberView): Promise<MemberView> => {
    if (!isRemote(m) || m.clientUrl === "" || queriedUrls.has(m.clientUrl)) return m;
    queriedUrls.add(m.clientUrl);
    const status = await fetchStatus(m.clientUrl);
    // Check the name, because a URL such as localhost may reach a different member from this machine.
    return status?.name === m.name ? { ...m, state: "connected", status, rssBytes: status.rssBytes } : m;
  };

  let members = alignWithMemberList(await withClientUrls(view.members, fetchStatus));
  for (let round = 0; round < ROUNDS_MAX; round++) {
    const queriedMembers = await Promise.all(members.map(withStatus));
    members = alignWithMemberList(queriedMembers);
  }
  return { ...view, members, quorum: computeQuorum(members) };
}

/** Returns the entries of the cluster's member list that the view does not have yet. */
const findNewEntries = (memberList: readonly ClusterMember[], members: readonly MemberView[]): readonly ClusterMember[] =>
  memberList.filter((entry) => !members.some((m) => isSameMember(m, entry)));

/**
 * Each local member's status includes the member list, but versions before 0.4.0 leave out the client URLs, without which a new member
 * cannot be queried. This replaces such lists with the complete one from a local member's client port.
 */
async function withClientUrls(members: readonly MemberView[], fetchStatus: FetchMemberStatus): Promise<readonly MemberView[]> {
  const newEntries = findNewEntries(clusterMembers(members) ?? [], members);
  if (newEntries.every((entry) => entry.clientUrls !== undefined)) return members;

  const localMember = members.find((m) => m.state === "running");
  if (localMember === undefined) return members;
  const completeList = (await fetchStatus(localMember.clientUrl))?.members;
  if (completeList === undefined) return members;
  return members.map((m) => (m.status === undefined ? m : { ...m, status: { ...m.status, members: completeList } }));
}

/** Matches the view to the cluster's member list, which may be newer than cluster.json: adds new members, and marks removed ones. */
function alignWithMemberList(members: readonly MemberView[]): readonly MemberView[] {
  // This is the member list as reported by the member that has applied the most entries.
  const memberList = clusterMembers(members);
  if (memberList === undefined) return members;
  const added = findNewEntries(memberList, members).map(toMemberView);
  return [...members, ...added].map((m): MemberView => {
    const listEntry = memberList.find((entry) => isSameMember(m, entry));
    if (listEntry === undefined) return { ...m, state: "removed" };
    if (!isRemote(m) || m.status !== undefined) return m;

    // This remote member has not responded, so its state is inferred from what its peers report.
    const state = members.some((other) => hasLiveConnection(other, m.name)) ? "connected" : "unreachable";
    return { ...m, clientUrl: listEntry.clientUrls?.[0] ?? m.clientUrl, state };
  });
}

const hasLiveConnection = ({ status }: MemberView, peerName: string): boolean =>
  status?.peers.some((peer) => peer.name === peerName && peer.up && !peer.isSilent) === true;

function toMemberView({ name, peerUrls: [peerUrl = ""] }: ClusterMember): MemberView {
  return { name: name || peerUrl, process: undefined, state: "unreachable", status: undefined, clientUrl: "", peerUrl, rssBytes: 0 };
}
