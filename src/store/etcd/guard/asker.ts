import { type Bytes, clusterId, memberId } from "../../../lib/base/index.js";
import { ClusterService, MemberListRequest, MemberListResponse } from "../../../lib/wire/gen/etcd-rpc.js";
import {
  type Answers,
  decodeStanding,
  encodeStanding,
  type MemberList,
  type Question,
  type Replies,
  STANDING_BYTES_MAX,
  type Standing,
  type Topic,
} from "../decision/index.js";
import type { PeerCall, PeerCalls } from "./ports.js";

export const MEMBER_LIST_PATH = ClusterService.memberList.path;

/**
 * The path at which members exchange status reports. Request and response are each a `Standing` as JSON, and the
 * request may be empty.
 */
export const STANDING_PATH = "/trimast.Master/Standing";

/** Allows for a TLS handshake on a busy machine. A closed port fails immediately, so only an unresponsive peer takes this long. */
const LIST_MS_MAX = 5_000;
export const STANDING_MS_MAX = 3_000;
const ETCD_MS_MAX = 400;
const LIST_BYTES_MAX = 1024 * 1024;

/**
 * Queries peers on their peer ports, for the checks that decide whether a member may start or keep running. A result is
 * undefined if there is no response or it cannot be decoded.
 */
export class Asker {
  /** The error of the last failed request to any address, for use in a refusal's message. */
  lastFailure: string | undefined;
  readonly #calls: PeerCalls;

  constructor(calls: PeerCalls) {
    this.#calls = calls;
  }

  /** Fetches the peer's member list. With "quorum" the read is linearizable, so only a peer with a leader responds. */
  async list(url: string, topic: "members" | "quorum", timeoutMs = LIST_MS_MAX): Promise<MemberList | undefined> {
    const request = MemberListRequest.bytes({ linearizable: topic === "quorum" });
    const bytes = await this.#call(url, { path: MEMBER_LIST_PATH, request, timeoutMs, answerBytesMax: LIST_BYTES_MAX });
    return bytes && decodeList(bytes);
  }

  /** Fetches the peer's status report. If `own` is given, it is sent to the peer with the request. */
  async standing(url: string, own?: Standing): Promise<Standing | undefined> {
    const call = { path: STANDING_PATH, request: encodeStanding(own), timeoutMs: STANDING_MS_MAX, answerBytesMax: STANDING_BYTES_MAX };
    const bytes = await this.#call(url, call);
    return bytes && decodeStanding(bytes);
  }

  /** Sends all questions concurrently, and returns `replies` with the new ones added. */
  async gather(replies: Replies, questions: readonly Question[], listMs?: number): Promise<Replies> {
    const add = async <T extends Topic>(topic: T, ask: (url: string) => Promise<Answers[T] | undefined>) => {
      const urls = new Set(questions.flatMap((question) => (question.topic === topic ? [question.url] : [])));
      const answers = await Promise.all([...urls].map(async (url) => [url, await ask(url)] as const));
      const existing: Replies[T] = replies[topic];
      return new Map([...existing, ...answers]);
    };
    const [members, quorum, standing, etcd] = await Promise.all([
      add("members", (url) => this.list(url, "members", listMs)),
      add("quorum", (url) => this.list(url, "quorum")),
      add("standing", (url) => this.standing(url)),
      add("etcd", (url) => this.#calls.askEtcdVersion(url, ETCD_MS_MAX)),
    ]);
    return { members, quorum, standing, etcd };
  }

  async #call(url: string, call: PeerCall): Promise<Bytes | undefined> {
    const answer = await this.#calls.ask(url, call);
    if (answer instanceof Uint8Array) return answer;
    this.lastFailure = `${url}: ${answer.why}`;
    return undefined;
  }
}

function decodeList(bytes: Bytes): MemberList | undefined {
  try {
    const { header, members } = MemberListResponse.from(bytes);
    const ids = header && { clusterId: clusterId(header.clusterId), memberId: memberId(header.memberId) };
    return ids && { ...ids, members: members.map((m) => ({ ...m, id: memberId(m.id) })) };
  } catch {
    // Another program is listening on the port.
    return undefined;
  }
}
