import type { MemberId } from "../../../lib/base/index.js";
import type { Member } from "../api/index.js";
import type { Evidence, MemberList, PeerQuery, QueryTopic, ResponsesByTopic } from "./evidence.js";
import type { QueryPeers } from "./outcome.js";
import { canElect, type DataLoss, decodeNextVoters } from "./standing.js";

// Helpers for the checks that decide whether a member may start. They build queries for peers and evaluate the replies, without
// doing I/O. Each query has one of these topics:
// - "members" asks for the peer's local member list.
// - "quorum" asks for the member list after a linearizable read, so the peer responds only if its cluster has a quorum.
// - "standing" asks for the peer's status report, which says among other things whether the peer has lost log entries.
// - "etcd" asks for the etcd version, and gets a response only if the peer is an etcd server instead of a Trimast member.
//
// `ResponsesByTopic` has one map for each topic, from a peer's URL to its response. The value is undefined if the peer did not respond.

export type Peer = Pick<Member, "name" | "peerUrls">;

/** A peer's member list, with the address that returned it. */
export interface PeerMemberList extends MemberList {
  readonly name: string;
  readonly url: string;
}

export const NO_REPLIES: ResponsesByTopic = { members: new Map(), quorum: new Map(), standing: new Map(), etcd: new Map() };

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
export function requestMissingReplies(replies: ResponsesByTopic, ...queryLists: readonly (readonly PeerQuery[])[]): QueryPeers | undefined {
  const queries = queryLists.flat().filter(({ topic, url }) => !replies[topic].has(url));
  return queries.length === 0 ? undefined : { kind: "ask", queries };
}

/** Returns one list for each peer that has responded. */
export function collectMemberLists(
  replies: ResponsesByTopic,
  topic: "members" | "quorum",
  peers: readonly Peer[],
): readonly PeerMemberList[] {
  return peers.flatMap(({ name, peerUrls }) =>
    peerUrls
      .flatMap((url) => {
        const list = replies[topic].get(url);
        return list === undefined ? [] : [{ ...list, name, url }];
      })
      .slice(0, 1),
  );
}

/**
 * Returns all peers that appear in the stored member list, the command-line flags or any reply, because each of these sources may be
 * out of date. Each URL is listed once, and the local member's own URLs (`flags.peerUrls`) are left out.
 */
export function knownPeers({ flags, replies }: Pick<Evidence, "flags" | "replies">, stored: readonly Peer[] = []): readonly Peer[] {
  const reportedMembers = [...replies.members.values()].flatMap((list) => list?.members ?? []);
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
 * Whether the responding peers and the local member could elect a leader. It uses the peers' member lists, which may be
 * newer than the local one. Peers that run older Trimast versions do not report data loss, and are assumed to vote normally.
 */
export function canElectWith(replies: ResponsesByTopic, lists: readonly PeerMemberList[], localVoter: LocalVoter): boolean {
  const losses = new Map(lists.map(({ memberId, url }) => [memberId, replies.standing.get(url)?.loss ?? "none"]));
  if (localVoter.loss !== undefined) losses.set(localVoter.id, localVoter.loss);
  // A member that lost the tail of its log may have lost a membership change with it, so take a pending change from any
  // member that reports one. `nextVoters` lists the voters after that change. "unknown" means that a change is pending, but that its
  // resulting voters are not known.
  const reportedNextVoters = lists.flatMap(({ url }) => [replies.standing.get(url)?.nextVoters]).find((voters) => voters !== undefined);
  const next = decodeNextVoters(reportedNextVoters ?? (localVoter.hasUncommittedConfChange ? "unknown" : undefined));
  return lists.some(({ members }) => canElect({ voters: voterIds(members), next }, losses));
}
