import type { Link } from "../../../src/lib/host/index.ts";
import { Frame, type Hello } from "../../../src/lib/wire/gen/trimast-peer.ts";
import { type Decision, decideStart, type Evidence } from "../../../src/store/etcd/decision/index.ts";
import type { MemberDeps } from "../../../src/store/etcd/member/index.ts";
import {
  HARD_STATE_FILES,
  HardStateFile,
  type HardStateRecord,
  readHardStateRecord,
} from "../../../src/store/etcd/member/start/hard-state-file.ts";
import { createRaft } from "../../../src/store/raft/index.ts";
import { type BugHooks, delegate } from "../bug-hooks.ts";
import { ignoreDirectoryTags } from "./directory-tags.ts";

/** Modifies the Hello frames that the member sends. */
export function rewritingHellos(parts: MemberDeps, change: Partial<Hello>): MemberDeps {
  const { net } = parts.host;
  const rewriting = (link: Link): Link =>
    delegate(link, {
      send: (bytes) => {
        const { hello } = Frame.from(bytes);
        return link.send(hello === undefined ? bytes : Frame.bytes({ hello: { ...hello, ...change } }));
      },
    });
  const dial: typeof net.dial = (url, handlers) => rewriting(net.dial(url, handlers));
  const listen: typeof net.listen = (url, accept) => net.listen(url, (link) => accept(rewriting(link)));
  return { ...parts, host: { ...parts.host, net: { ...net, dial, listen } } };
}

/** Modifies the hard state file before each start. */
const forgetting =
  (change: Partial<HardStateRecord>): NonNullable<BugHooks["guard"]> =>
  (parts) => {
    const { disk } = parts.host;
    let changed: Promise<void> | undefined;
    const rewrite = async (): Promise<void> => {
      const copies = await readHardStateRecord(disk);
      if (typeof copies.record === "string") return;
      const file = new HardStateFile(disk, copies, copies.record);
      await file.update(change);
      await file.close();
    };
    const readFile: typeof disk.readFile = async (path) => {
      if (HARD_STATE_FILES.some((name) => name === path)) changed ??= rewrite();
      await changed;
      return disk.readFile(path);
    };
    return { ...parts, host: { ...parts.host, disk: delegate(disk, { readFile }) } };
  };

const deciding =
  (decide: (evidence: Evidence) => Decision): NonNullable<BugHooks["guard"]> =>
  (parts) => ({ ...parts, decide });

const withDirectory = (change: Partial<Evidence["directory"]>) =>
  deciding((evidence) => decideStart({ ...evidence, directory: { ...evidence.directory, ...change } }));

/** Hides the member lists of the matching peers from the startup decision. */
const deafTo = (isLost: (url: string, evidence: Evidence) => boolean) =>
  deciding((evidence) => {
    const members = new Map([...evidence.replies.localMembers].map(([url, list]) => [url, isLost(url, evidence) ? undefined : list]));
    return decideStart({ ...evidence, replies: { ...evidence.replies, localMembers: members } });
  });

const TABLE = {
  emptyFounderIsNotTold: {
    says: "an empty founder that dials nobody never hears that its cluster exists",
    seed: 42,
    caughtAs: /takes writes as a second cluster/,
    parts: (parts) => rewritingHellos(parts, { denied: undefined }),
  },
  emptyFounderReturns: {
    says: "an empty founder that was stopped starts again while its peers are away",
    seed: 42,
    caughtAs: /takes writes as a second cluster/,
    guard: forgetting({ isRetired: false, wasWiped: false }),
  },
  anyWitnessRetires: {
    says: "a member is retired on the word of another founding",
    seed: 43,
    caughtAs: /the sound m\d is refused/,
    member: ({ handshakeRejections }) => void Object.assign(handshakeRejections, { compareBoot: () => "continues" }),
  },
  retirementNotStored: {
    says: "an old copy takes part as soon as its witness is away",
    seed: 17,
    caughtAs: /is part of a quorum|lacks committed entry/,
    guard: forgetting({ isRetired: false }),
  },
  refusedStartCounts: {
    says: "a restart loop carries an old copy beyond the starts that its peers can compare",
    seed: 4,
    caughtAs: /is part of a quorum|lacks committed entry/,
    guard: forgetting({ wasBootRejected: false }),
  },
  emptyDirectoryAges: {
    says: "an empty directory is believed once it has started more often than a hello can list",
    seed: 43,
    caughtAs: /has another history|the sound m\d is refused|is lost/,
    guard: forgetting({ hasOneTag: false }),
  },
  witnessNamesNoDirectory: {
    says: "an old copy takes a member that joined later for another founding",
    seed: 13,
    caughtAs: /though a member has refused it/,
    member: ignoreDirectoryTags,
  },
  joinNeedsQuorum: {
    says: "a new member joins only after a linearizable list of members",
    seed: 19,
    caughtAs: /though it completes a majority/,
    guard: deciding((evidence) => {
      const decision = decideStart(evidence);
      const { localMembers: members, linearizableMembers: quorum } = evidence.replies;
      const isOnlyOtherVoter = [...members.values()].some((list) => list?.members.filter(({ isLearner }) => !isLearner).length === 2);
      if (decision.kind !== "join" || isOnlyOtherVoter || [...quorum.values()].some(Boolean)) return decision;
      if (quorum.size === 0)
        return { kind: "queryPeers", queries: [...members.keys()].map((url) => ({ topic: "linearizableMembers", url })) };
      return { kind: "reject", rejection: { rule: "notAdded", listFreshness: "none" }, effects: [] };
    }),
  },
  joinAsksFlagsOnly: {
    says: "a joining member asks only the peers that its flags name",
    seed: 6,
    caughtAs: /joins a second time/,
    guard: deafTo((url, { flags }) => !flags.members.some(({ peerUrls }) => peerUrls.includes(url))),
  },
  promotedLearnerIsNotAsked: {
    says: "an election during a promotion goes without the learner's vote",
    seed: 7,
    caughtAs: /though only a minority has lost entries/,
    raft: ({ decodeChange: _, ...config }, start) => createRaft(config, start),
  },
  removalForgotten: {
    says: "a removed member starts again while its peers are away",
    seed: 8,
    caughtAs: /has forgotten its removal/,
    guard: withDirectory({ isRemoved: false }),
  },
  forceAsksNobody: {
    says: "force acts beside a quorum",
    seed: 9,
    caughtAs: /forced beside a quorum|two leaders|two different entries/,
    guard: deafTo((_, { flags, directory }) => flags.forceNewCluster && directory.hasWal),
  },
  forceHasItsOwnTally: {
    says: "force counts the votes as if no change of members were under way",
    seed: 10,
    caughtAs: /though no leader could be elected/,
    guard: deciding((evidence) => {
      const status = new Map([...evidence.replies.status].map(([url, one]) => [url, one && { ...one, nextVoters: undefined }]));
      const { scan } = evidence;
      const unchanging = scan?.kind === "used" ? { scan: { ...scan, hasUncommittedConfChange: false } } : {};
      return decideStart({ ...evidence, ...unchanging, replies: { ...evidence.replies, status } });
    }),
  },
  replacementForgotten: {
    says: "replaced members start again while the forced one is away",
    seed: 11,
    caughtAs: /while the forced one is away/,
    guard: withDirectory({ replacedBy: [] }),
  },
  drillStopsProduction: {
    says: "a cluster that has kept its quorum stops for its forced copy",
    seed: 12,
    caughtAs: /the sound m\d is refused/,
    member: ({ quorum }) => void Object.defineProperty(quorum, "ageMs", { value: 0 }),
  },
  anyClusterDisplaces: {
    says: "a member with data stops for a cluster that empty members have founded under other flags",
    seed: 15,
    caughtAs: /the sound m\d is refused/,
    guard: (parts) => {
      const ask: typeof parts.peerRequests.request = async (url, call) => {
        const answer = await parts.peerRequests.request(url, call);
        if (!(answer instanceof Uint8Array) || !call.path.endsWith("Standing")) return answer;
        return Buffer.from(Buffer.from(answer).toString().replace('"isRestored":false', '"isRestored":true'));
      };
      return { ...parts, peerRequests: { ...parts.peerRequests, request: ask } };
    },
  },
} as const satisfies Record<string, BugHooks>;

/** Each bug disables one startup rule, or reintroduces a bug of release 0.5.0. */
export const STARTS_BUGS = Object.fromEntries(Object.entries(TABLE).map(([name, bug]) => [name, { ...bug, scenario: "starts" }])) as {
  readonly [Name in keyof typeof TABLE]: BugHooks;
};
