import type { MemberId } from "../../../lib/base/index.ts";
import type { Member } from "../api/index.ts";
import type { Evidence, MemberList, MemberListTopic, PeerQuery, QueryTopic, RepliesByTopic } from "./evidence.ts";
import type { QueryPeers } from "./outcome.ts";
import { canElect, type DataLoss, decodeNextVoters, type PeerStatus } from "./peer-status.ts";

// Before a store member starts, several checks compare its data with what its peers report. This module has their shared helpers.
//
// The checks do no I/O. A check that needs information returns a list of queries. Its caller sends them, adds the results to `replies`,
// and runs the check again. A query consists of a peer's URL and a topic, such as "status" or "localMembers" (the peer's own copy of the
// member list). The map `replies[topic]` has, for each URL:
// - no entry, if the query has not been sent yet;
// - the value undefined, if the peer did not respond;
// - the peer's reply otherwise.

export type Peer = Pick<Member, "name" | "peerUrls">;

/** A peer's member list, with the address that returned it. */
export interface PeerMemberList extends MemberList {
  readonly name: string;
  readonly url: string;
}

export const NO_REPLIES: RepliesByTopic = {
  localMembers: new Map(),
  linearizableMembers: new Map(),
  status: new Map(),
  etcdVersion: new Map(),
};

export const collectPeerUrls = (peers: readonly Peer[]): readonly string[] => peers.flatMap(({ peerUrls }) => peerUrls);

export const queriesForUrls = (urls: readonly string[], topic: QueryTopic): readonly PeerQuery[] =>
  [...new Set(urls)].map((url) => ({ topic, url }));

/** Builds a query for each peer that has already returned its member list, addressed to the URL at which that peer responded. */
export const followUpQueries = (lists: readonly PeerMemberList[], topic: QueryTopic): readonly PeerQuery[] =>
  lists.map(({ url }) => ({ topic, url }));

/**
 * Returns a request that tells the caller to send the queries that have no entry in `replies` yet. Returns undefined if all of the
 * queries have already been sent.
 */
export function requestMissingReplies(replies: RepliesByTopic, ...queryLists: readonly (readonly PeerQuery[])[]): QueryPeers | undefined {
  const queries = queryLists.flat().filter(({ topic, url }) => !replies[topic].has(url));
  return queries.length === 0 ? undefined : { kind: "queryPeers", queries };
}

/** Returns one list for each peer that has responded. */
export function collectMemberLists(replies: RepliesByTopic, topic: MemberListTopic, peers: readonly Peer[]): readonly PeerMemberList[] {
  return peers.flatMap(({ name, peerUrls }) => {
    for (const url of peerUrls) {
      const list = replies[topic].get(url);
      if (list !== undefined) return [{ ...list, name, url }];
    }
    return [];
  });
}

/**
 * Returns all peers that appear in the stored member list, the command-line flags or any reply, because each of these sources may be
 * out of date. Each URL is listed once, and the local member's own URLs (`flags.peerUrls`) are left out.
 */
export function knownPeers({ flags, replies }: Pick<Evidence, "flags" | "replies">, stored: readonly Peer[] = []): readonly Peer[] {
  const reportedMembers = [...replies.localMembers.values()].flatMap((list) => list?.members ?? []);
  const seen = new Set(flags.peerUrls);
  return [...stored, ...flags.members, ...reportedMembers].flatMap(({ name, peerUrls }) => {
    const unseen = peerUrls.filter((url) => !seen.has(url));
    for (const url of unseen) seen.add(url);
    return unseen.length === 0 ? [] : [{ name, peerUrls: unseen }];
  });
}

export const includesMember = ({ members }: MemberList, id: MemberId): boolean => members.some((m) => m.id === id);
export const voterIds = (members: readonly Member[]): readonly MemberId[] => members.flatMap((m) => (m.isLearner ? [] : [m.id]));

/** A member publishes its client addresses once it runs and has a leader. */
export const hasStarted = (member: Pick<Member, "clientUrls"> | undefined): boolean => (member?.clientUrls.length ?? 0) > 0;

/** Returns whether a cluster with `voters` voting members still has a majority after it has lost `lost` of them. */
export const hasMajorityWithout = (voters: number, lost: number): boolean => voters - lost > voters / 2;

export const formatPeerNames = (lists: readonly PeerMemberList[]): string => lists.map(({ name, url }) => name || url).join(", ");

/** Describes how the local member would take part in an election. */
export interface LocalVoter {
  readonly id: MemberId;
  /**
   * Whether the member has lost log entries that it had acknowledged: "none", "possible" or "proven". It is undefined if the
   * member cannot vote, for example because its WAL is missing.
   */
  readonly loss: DataLoss | undefined;
  readonly hasUncommittedConfChange: boolean;
}

/**
 * Predicts whether the responding peers and the local member could elect a leader. That depends on data loss, because the vote of a
 * member that may have lost log entries counts only in a unanimous election. A peer whose status is missing is
 * assumed to have lost nothing.
 *
 * The voters are taken from the peers' member lists, which may be newer than the local one.
 */
export function canElectWith(replies: RepliesByTopic, lists: readonly PeerMemberList[], localVoter: LocalVoter): boolean {
  const losses = new Map(lists.map(({ memberId, url }) => [memberId, replies.status.get(url)?.loss ?? "none"]));
  if (localVoter.loss !== undefined) losses.set(localVoter.id, localVoter.loss);
  const next = decodeNextVoters(findNextVoters(replies, lists, localVoter));
  return lists.some(({ members }) => canElect({ voters: voterIds(members), next }, losses));
}

/**
 * Returns the voters after a pending membership change, or undefined if no change is pending. One member's report is enough, because the
 * others may have lost the change with the tail of their logs.
 */
function findNextVoters(replies: RepliesByTopic, lists: readonly PeerMemberList[], localVoter: LocalVoter): PeerStatus["nextVoters"] {
  const reportedVoters = lists.map(({ url }) => replies.status.get(url)?.nextVoters).find((voters) => voters !== undefined);
  if (reportedVoters !== undefined) return reportedVoters;
  return localVoter.hasUncommittedConfChange ? "unknown" : undefined;
}
