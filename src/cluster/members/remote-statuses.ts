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
 * True if the member is on another machine. Such a member has the state "connected" if it has responded or a peer has a
 * connection to it. Otherwise it is "unreachable", and has no local process.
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
  for (let round = 0; round < ROUNDS_MAX; round++) members = alignWithMemberList(await Promise.all(members.map(withStatus)));
  return { ...view, members, quorum: computeQuorum(members) };
}

/**
 * Before version 0.4.0, the member list from the control socket has no client URLs. In that case, fetch the list from
 * the client port.
 */
async function withClientUrls(members: readonly MemberView[], fetchStatus: FetchMemberStatus): Promise<readonly MemberView[]> {
  const lacksClientUrls = clusterMembers(members)?.some(
    (entry) => entry.clientUrls === undefined && !members.some((m) => isSameMember(m, entry)),
  );
  const localMember = lacksClientUrls ? members.find((m) => m.state === "running") : undefined;
  const memberList = localMember && (await fetchStatus(localMember.clientUrl))?.members;
  return members.map((m) =>
    memberList === undefined || m.status === undefined ? m : { ...m, status: { ...m.status, members: memberList } },
  );
}

/** Adds and removes members to match the cluster's member list, which may be newer than the local cluster.json. */
function alignWithMemberList(members: readonly MemberView[]): readonly MemberView[] {
  // This is the member list as reported by the member that has applied the most entries.
  const memberList = clusterMembers(members);
  if (memberList === undefined) return members;
  const added = memberList.filter((entry) => !members.some((m) => isSameMember(m, entry))).map(toMemberView);
  return [...members, ...added].map((m): MemberView => {
    const listEntry = memberList.find((entry) => isSameMember(m, entry));
    if (listEntry === undefined) return { ...m, state: "removed" };
    if (!isRemote(m) || m.status !== undefined) return m;
    // A connection does not count if nothing has arrived on it for two election timeouts (`isSilent`).
    const hasConnectedPeer = members.some((other) => other.status?.peers.some((p) => p.name === m.name && p.up && !p.isSilent));
    return { ...m, clientUrl: listEntry.clientUrls?.[0] ?? m.clientUrl, state: hasConnectedPeer ? "connected" : "unreachable" };
  });
}

function toMemberView({ name, peerUrls: [peerUrl = ""] }: ClusterMember): MemberView {
  return { name: name || peerUrl, process: undefined, state: "unreachable", status: undefined, clientUrl: "", peerUrl, rssBytes: 0 };
}
