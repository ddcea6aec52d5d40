import { clusterId, memberId } from "../../../../src/lib/base/index.ts";
import type { Member } from "../../../../src/store/etcd/api/index.ts";
import {
  type Decision,
  decideStart,
  type Evidence,
  type MachineRecord,
  type MemberList,
  NO_REPLIES,
  type PeerQuery,
  type PeerReplies,
  type PeerStatus,
  type RepliesByTopic,
} from "../../../../src/store/etcd/decision/index.ts";

/* Builds the inputs for table tests of startup decisions. The deciding member is m1, and mN listens at "uN". */

export const [OURS, OTHER] = [clusterId(0xc1n), clusterId(0xc2n)];
export const id = (n: number) => memberId(BigInt(n));
export const unstarted = (n: number, more: Partial<Member> = {}): Member => ({
  ...{ id: id(n), name: `m${n}`, peerUrls: [`u${n}`], clientUrls: [], isLearner: false },
  ...more,
});
export const started = (n: number, more: Partial<Member> = {}): Member => unstarted(n, { clientUrls: [`c${n}`], ...more });

export interface Peer {
  readonly members?: readonly Member[];
  readonly clusterId?: MemberList["clusterId"];
  /** The member ID in the peer's responses. It defaults to the number in its address. */
  readonly answersAs?: number;
  /** The linearizable member list, if the peer's cluster has a quorum. `true` means that it equals `members`. */
  readonly quorum?: true | readonly Member[];
  /** Absent if the peer does not send it. */
  readonly status?: Partial<PeerStatus>;
  readonly etcd?: string;
}
export type Peers = Readonly<Record<number, Peer>>;

function answerOf(peers: Peers, { topic, url }: PeerQuery): PeerReplies[keyof PeerReplies] | undefined {
  const n = Number(url.slice(1));
  const peer = peers[n];
  const list = (members: readonly Member[] | undefined) =>
    members && { clusterId: peer?.clusterId ?? OURS, memberId: id(peer?.answersAs ?? n), members };
  const usual = {
    name: `m${n}`,
    clusterId: "c1",
    memberIds: ["1", "2", "3"],
    quorumAgeMs: 0,
    loss: "none",
    isRestored: false,
    overruled: [],
  } as const;
  if (topic === "status") return peer?.status && { ...usual, ...peer.status };
  if (topic === "etcdVersion") return peer?.etcd;
  return list(topic === "localMembers" || peer?.quorum === true ? peer?.members : peer?.quorum);
}

export function withAnswers(replies: RepliesByTopic, peers: Peers, questions: readonly PeerQuery[]): RepliesByTopic {
  const add = (all: RepliesByTopic, one: PeerQuery) => ({
    ...all,
    [one.topic]: new Map<string, unknown>(all[one.topic]).set(one.url, answerOf(peers, one)),
  });
  return questions.reduce(add, replies);
}

export interface Situation extends Partial<Pick<Evidence, "scan" | "siblings">> {
  readonly record?: MachineRecord | undefined;
  readonly flags?: Partial<Evidence["flags"]>;
  readonly directory?: Partial<Evidence["directory"]>;
  readonly peers?: Peers;
}

const ROUNDS_MAX = 20;

/** Calls `decideStart` as the guard does, supplying what it asks for until it decides. `steps` lists those requests. */
export function play({ peers = {}, scan, siblings = [], record, ...given }: Situation): { steps: string[]; decision: Decision } {
  const steps: string[] = [];
  let evidence: Evidence = {
    flags: {
      ...{ id: id(1), clusterId: OURS, members: [1, 2, 3].map((n) => unstarted(n)), peerUrls: ["u1"], initialState: "new" },
      ...{ identityFromData: false, forceNewCluster: false, rejectsRepeatedForce: false, ...given.flags },
    },
    directory: {
      ...{ idsInRaftData: undefined, identityFile: "absent", hasData: false, hasWal: false, hasSeparateWalDisk: false, isRemoved: false },
      ...{ wasWiped: false, wasForceNewClusterApplied: false, replacedBy: [], ...given.directory },
    },
    ...{ machineRecord: record, replies: NO_REPLIES, mayWaitForPeers: true },
  };
  while (steps.length < ROUNDS_MAX) {
    const decision = decideStart(evidence);
    if ("effects" in decision) return { steps, decision };
    if (decision.kind === "queryPeers") {
      steps.push(...new Set(decision.queries.map(({ topic }) => topic)));
      evidence = { ...evidence, replies: withAnswers(evidence.replies, peers, decision.queries) };
      continue;
    }
    steps.push(decision.kind === "wait" ? `wait for ${decision.rule}` : decision.kind);
    if (decision.kind === "scanDirectory" && scan === undefined) throw new Error("the directory is surveyed without need");
    const more = { scanDirectory: { scan }, readSiblings: { siblings }, wait: { replies: NO_REPLIES, mayWaitForPeers: false } }[
      decision.kind
    ];
    evidence = { ...evidence, ...more } as Evidence;
  }
  throw new Error(`no decision after ${steps}`);
}
