import { type ClusterId, clusterId, type MemberId, memberId } from "../../../lib/base/index.js";
import { askPeerPort, type PeerSecurity } from "../../../lib/host/node/index.js";
import { ClusterService, MemberListRequest, MemberListResponse } from "../../../lib/wire/gen/etcd-rpc.js";

export interface Peer {
  readonly name: string;
  readonly peerUrls: readonly string[];
}

/** What answers at a peer's address, and the members that it knows. All releases answer this on their peer ports. */
export interface PeerAnswer {
  readonly peer: Peer;
  readonly url: string;
  readonly clusterId: ClusterId;
  readonly memberId: MemberId;
  readonly members: MemberListResponse["members"];
}

export interface PeerQuery {
  readonly security: PeerSecurity | undefined;
  /** True: only a peer whose cluster has a leader and a quorum answers, and its list is current. */
  readonly linearizable?: boolean;
  readonly timeoutMs?: number;
}

/** Covers a TLS handshake on a busy machine. A closed port answers immediately, so only a silent peer costs this time. */
const ANSWER_MS_MAX = 5_000;
const ANSWER_BYTES_MAX = 1024 * 1024;

/** One answer for each peer that gives one. */
export async function askPeers(peers: readonly Peer[], query: PeerQuery): Promise<readonly PeerAnswer[]> {
  const answers = await Promise.all(peers.map((peer) => Promise.all(peer.peerUrls.map((url) => ask(peer, url, query)))));
  return answers.flatMap((ofPeer) => ofPeer.find((answer) => answer !== undefined) ?? []);
}

/** Asks the same peers again, linearizably. */
export const askForQuorum = (answers: readonly PeerAnswer[], security: PeerSecurity | undefined): Promise<readonly PeerAnswer[]> =>
  askPeers(
    answers.map(({ peer, url }) => ({ ...peer, peerUrls: [url] })),
    { security, linearizable: true },
  );

async function ask(peer: Peer, url: string, query: PeerQuery): Promise<PeerAnswer | undefined> {
  const { security, linearizable = false, timeoutMs = ANSWER_MS_MAX } = query;
  const request = MemberListRequest.bytes({ linearizable });
  const bytes = await askPeerPort(url, {
    path: ClusterService.memberList.path,
    request,
    timeoutMs,
    answerBytesMax: ANSWER_BYTES_MAX,
    security,
  });
  const list = bytes && decode(bytes);
  if (list?.header === undefined) return undefined;
  return { peer, url, clusterId: clusterId(list.header.clusterId), memberId: memberId(list.header.memberId), members: list.members };
}

function decode(bytes: Uint8Array): MemberListResponse | undefined {
  try {
    return MemberListResponse.from(bytes);
  } catch {
    // Another program has the port.
    return undefined;
  }
}

export const listsMember = ({ members }: PeerAnswer, id: MemberId): boolean => members.some((m) => m.id === id);

/** A member publishes its client addresses once it runs and has a leader. */
export const hasStarted = (member: { readonly clientUrls: readonly string[] } | undefined): boolean => (member?.clientUrls.length ?? 0) > 0;

/** Whether a cluster with these voters has a majority left without `lost` of them. */
export const hasMajorityWithout = (voters: number, lost: number): boolean => voters - lost > voters / 2;

export const namesOf = (answers: readonly PeerAnswer[]): string => answers.map(({ peer, url }) => peer.name || url).join(", ");
