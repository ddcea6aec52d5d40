import { type Bytes, clusterId, memberId } from "../../../lib/base/index.ts";
import { ClusterService, MemberListRequest, MemberListResponse } from "../../../lib/wire/gen/etcd-rpc.ts";
import {
  decodePeerStatus,
  encodePeerStatus,
  type MemberList,
  type MemberListTopic,
  PEER_STATUS_BYTES_MAX,
  type PeerQuery,
  type PeerReplies,
  type PeerStatus,
  type QueryTopic,
  type RepliesByTopic,
} from "../decision/index.ts";
import type { PeerRequest, PeerRequestSender } from "./dependencies.ts";

export const MEMBER_LIST_PATH = ClusterService.memberList.path;

/** The path at which members exchange status reports. Request and response are each a `PeerStatus` as JSON. The request may be empty. */
export const PEER_STATUS_PATH = "/trimast.Master/Standing";

/** This timeout allows for a TLS handshake on a busy machine. Only an unresponsive peer takes this long: a closed port fails sooner. */
const MEMBER_LIST_TIMEOUT_MS = 5_000;
export const PEER_STATUS_TIMEOUT_MS = 3_000;
const ETCD_PROBE_TIMEOUT_MS = 400;
const MEMBER_LIST_BYTES_MAX = 1024 * 1024;

/**
 * Queries peers on their peer ports, for the checks that decide whether a member may start or keep running. A result is
 * undefined if there is no response or it cannot be decoded.
 */
export class PeerQueryClient {
  /** The error of the last failed request to any address, for the message that explains why the member may not start. */
  lastFailure: string | undefined;
  readonly #transport: PeerRequestSender;

  constructor(transport: PeerRequestSender) {
    this.#transport = transport;
  }

  /** The topic "localMembers" reads the peer's own copy of the list. "linearizableMembers" succeeds only if the peer has a leader. */
  async fetchMemberList(url: string, topic: MemberListTopic, timeoutMs = MEMBER_LIST_TIMEOUT_MS): Promise<MemberList | undefined> {
    const request = MemberListRequest.bytes({ linearizable: topic === "linearizableMembers" });
    const bytes = await this.#call(url, { path: MEMBER_LIST_PATH, request, timeoutMs, answerBytesMax: MEMBER_LIST_BYTES_MAX });
    return bytes && decodeMemberList(bytes);
  }

  /** Fetches the peer's status report. If `ownStatus` is given, it is sent to the peer with the request. */
  async fetchStatus(url: string, ownStatus?: PeerStatus): Promise<PeerStatus | undefined> {
    const call = {
      path: PEER_STATUS_PATH,
      request: encodePeerStatus(ownStatus),
      timeoutMs: PEER_STATUS_TIMEOUT_MS,
      answerBytesMax: PEER_STATUS_BYTES_MAX,
    };
    const bytes = await this.#call(url, call);
    return bytes && decodePeerStatus(bytes);
  }

  /** Sends all queries concurrently, and returns a copy of `earlierReplies` with the new replies added, by topic and peer URL. */
  async queryAll(earlierReplies: RepliesByTopic, queries: readonly PeerQuery[], localMembersTimeoutMs?: number): Promise<RepliesByTopic> {
    const queryTopic = async <T extends QueryTopic>(topic: T, fetchReply: (url: string) => Promise<PeerReplies[T] | undefined>) => {
      const urls = new Set(queries.filter((query) => query.topic === topic).map(({ url }) => url));
      const replies = await Promise.all([...urls].map(async (url) => [url, await fetchReply(url)] as const));
      const existing: RepliesByTopic[T] = earlierReplies[topic];
      return new Map([...existing, ...replies]);
    };

    const [localMembers, linearizableMembers, status, etcdVersion] = await Promise.all([
      queryTopic("localMembers", (url) => this.fetchMemberList(url, "localMembers", localMembersTimeoutMs)),
      queryTopic("linearizableMembers", (url) => this.fetchMemberList(url, "linearizableMembers")),
      queryTopic("status", (url) => this.fetchStatus(url)),
      queryTopic("etcdVersion", (url) => this.#transport.fetchEtcdVersion(url, ETCD_PROBE_TIMEOUT_MS)),
    ]);
    return { localMembers, linearizableMembers, status, etcdVersion };
  }

  async #call(url: string, call: PeerRequest): Promise<Bytes | undefined> {
    const response = await this.#transport.request(url, call);
    if (response instanceof Uint8Array) return response;
    this.lastFailure = `${url}: ${response.why}`;
    return undefined;
  }
}

function decodeMemberList(bytes: Bytes): MemberList | undefined {
  try {
    const { header, members } = MemberListResponse.from(bytes);
    const ids = header && { clusterId: clusterId(header.clusterId), memberId: memberId(header.memberId) };
    return ids && { ...ids, members: members.map((m) => ({ ...m, id: memberId(m.id) })) };
  } catch {
    // Another program is listening on the port.
    return undefined;
  }
}
