import { Bug, type Bytes } from "../../src/lib/base/index.ts";
import { BackendDamaged } from "../../src/store/backend/index.ts";
import { decideStart } from "../../src/store/etcd/decision/index.ts";
import type { MemberDeps } from "../../src/store/etcd/member/index.ts";
import { localLimits } from "../../src/store/etcd/member/membership/cluster-limits.ts";
import { createCore } from "../../src/store/raft/core.ts";
import { createRaft, type Raft, type RaftEvent } from "../../src/store/raft/index.ts";
import { FLOOR_CONTEXT_MIN } from "../../src/store/raft/limits.ts";
import { type BugHooks, delegate } from "./bug-hooks.ts";
import { rewritingHellos } from "./starts/bugs.ts";
import type { Node } from "./world.ts";

const LOST_WRITES = /lacks committed entry|two different entries|is lost|has another entry/;
const NOT_WHOLE = /did not settle|does not serve|no service/;
const DIVERGED = /states differ|CORRUPT|the log says|is lost|where the log has/;

/** Makes the matching files appear absent to the member. */
function hiding(parts: MemberDeps, isHidden: (path: string) => boolean): MemberDeps {
  const { disk } = parts.host;
  return {
    ...parts,
    host: { ...parts.host, disk: delegate(disk, { readFile: async (path) => (isHidden(path) ? undefined : disk.readFile(path)) }) },
  };
}

const ignoring = (raft: Required<Raft>, isIgnored: (event: RaftEvent) => boolean): Required<Raft> => ({
  ...raft,
  stepAll: (events) => raft.stepAll(events.filter((event) => !isIgnored(event))),
});

const hasLog = ({ disk }: Node): boolean => disk.paths().some((path) => path.endsWith(".wal"));
const unfinishedStarts = new WeakMap<Node, number>();
const hadFloor = new WeakSet<Node>();

/** Injects bugs in corruption recovery, startup and configuration that earlier releases had, or could have had. */
export const RECOVERY_BUGS = {
  poisonEntry: {
    says: "an entry passes the checks and cannot be stored",
    seed: 153,
    caughtAs: /key of \d+ bytes/,
    backend: (backend) => {
      const put = backend.put.bind(backend);
      backend.put = (key, value) => {
        if (key.length > 1_000) throw new Bug(`key of ${key.length} bytes`);
        put(key, value);
      };
      return backend;
    },
  },
  birthOverState: {
    says: "a state without a log is taken for a new member's, and the history is applied again",
    seed: 2,
    caughtAs:
      /states differ|CORRUPT|the log says|is lost|where the log has|later start|run with newer data|takes part|Contradiction|gave up a state/,
    parts: (parts, node) => {
      if (hasLog(node) || node.store.meta === undefined) return parts;
      node.store.meta = undefined;
      return hiding(parts, (path) => path.startsWith("promise"));
    },
  },
  errorIsDamage: {
    says: "a file that cannot be read is taken for a damaged one",
    seed: 37,
    caughtAs: /gave up a state that is sound/,
    parts: (parts) => ({
      ...parts,
      openBackend: () => parts.openBackend().catch((error) => Promise.reject(new BackendDamaged(error.message))),
    }),
  },
  unfinishedStartsAreDamage: {
    says: "starts that were interrupted are taken for damage",
    seed: 8,
    caughtAs: /gave up a state that is sound/,
    parts: (parts, node) => {
      const before = unfinishedStarts.get(node) ?? 0;
      unfinishedStarts.set(node, before + 1);
      const isGuessing = { now: before >= 2 && node.store.meta !== undefined };
      return {
        ...parts,
        openBackend: () => (isGuessing.now ? Promise.reject(new BackendDamaged("starts died")) : parts.openBackend()),
        discardBackend: () => parts.discardBackend().then(() => void Object.assign(isGuessing, { now: false })),
        createRaft: (config, start) => {
          unfinishedStarts.delete(node);
          return parts.createRaft(config, start);
        },
      };
    },
  },
  votesAfterLoss: {
    says: "a member that lost the end of its log votes as if it had not",
    seed: 6,
    caughtAs: LOST_WRITES,
    raft: (config, start) => createRaft(config, { ...start, floor: undefined }),
  },
  damageIsTorn: {
    says: "a damaged last batch is taken for one that was never acknowledged",
    seed: 107,
    caughtAs: LOST_WRITES,
    contents: (contents) => ({ ...contents, isTailInDoubt: false }),
  },
  campaignsAfterLoss: {
    says: "a member that lost the end of its log refuses others its vote, and votes for itself",
    seed: 6,
    caughtAs: LOST_WRITES,
    raft: (config, start) => createCore(config, start, { ownVoteIgnoresFloor: true }),
  },
  secondDamageEndsTheBan: {
    says: "a member that is started again during its repair forgets that it lost entries",
    seed: 18,
    caughtAs: LOST_WRITES,
    parts: (parts, node) => ({
      ...parts,
      createRaft: (config, start) => {
        const floor = hadFloor.has(node) ? undefined : start.floor;
        if (start.floor === undefined) hadFloor.delete(node);
        else hadFloor.add(node);
        return parts.createRaft(config, { ...start, floor });
      },
    }),
  },
  neverVotesAgain: {
    says: "a member that was repaired never votes again",
    seed: 2,
    caughtAs: NOT_WHOLE,
    raft: (config, start) => {
      const isBanned = start.floor !== undefined || start.isStateLost === true;
      return ignoring(createRaft(config, start), (event) => isBanned && event.kind === "receive" && event.message.kind === "vote");
    },
  },
  indexWithoutTerm: {
    says: "after a crash in an installation the old log is kept, because it has an entry at the snapshot's index",
    seed: 777,
    caughtAs: /the log on disk falls from term/,
    contents: (contents, { store: { meta } }) => ({
      ...contents,
      entries: contents.entries.map((entry) => (entry.index === meta?.appliedIndex ? { ...entry, term: meta.appliedTerm } : entry)),
    }),
  },
  damagedLeaderStays: {
    says: "a leader that finds damage while it sends a snapshot only logs it",
    seed: 70,
    caughtAs: /has read damaged data, and goes on/,
    backend: (backend) => {
      const snapshot = backend.snapshot.bind(backend);
      backend.snapshot = async () => {
        const pinned = await snapshot();
        async function* pairs() {
          try {
            yield* pinned.pairs();
          } catch (error) {
            throw new Error(String(error));
          }
        }
        return { ...pinned, pairs };
      };
      return backend;
    },
  },
  replacementStuck: {
    says: "after one snapshot that could not be written, all later ones are refused",
    seed: 6,
    caughtAs: NOT_WHOLE,
    backend: (backend) => {
      const begin = backend.beginReplace.bind(backend);
      let failure: Promise<never> | undefined;
      backend.beginReplace = () =>
        failure ??
        begin().catch((error) => {
          failure = Promise.reject(error);
          return failure;
        });
      return backend;
    },
  },
  readsAcrossInstallation: {
    says: "the old index reads the new backend while a snapshot is installed",
    seed: 16,
    caughtAs: /is in the index and not in the backend/,
    parts: (parts, node) => {
      const late: { backend?: Awaited<ReturnType<typeof parts.openBackend>> } = {};
      return {
        ...parts,
        openBackend: async () => Object.assign(late, { backend: await parts.openBackend() }).backend,
        beginLoad: (options) => {
          const get = (key: string): Bytes | undefined => (node.faults.isDamaged ? options.space.get(key) : late.backend?.get(key));
          return parts.beginLoad({ ...options, space: { ...options.space, get } });
        },
      };
    },
    member: (member) => void Object.defineProperty(member, "hasState", { get: () => member.repairing !== "state" }),
  },
  renewalForgotten: {
    says: "a new leader goes by a lease's remaining time before it has applied its predecessor's entries",
    seed: 5,
    caughtAs: /though it was promised until/,
    member: ({ lessor }) => {
      const follow = lessor.follow.bind(lessor);
      lessor.follow = (mvcc) => follow(mvcc, false);
    },
  },
  renewalBesideCheckpoint: {
    says: "a renewal does not withdraw the remaining time that the log has",
    seed: 12,
    caughtAs: /though it was promised until/,
    member: ({ lessor }) => {
      lessor.isCheckpointed = () => false;
    },
  },
  foundersFromFlags: {
    says: "a replay from the cluster's birth begins with the members that today's flags name",
    seed: 3,
    caughtAs: /states differ|CORRUPT|two leaders|two different entries|lacks committed entry|has another entry|no service/,
    parts: (parts, node, world) => {
      if (parts.config.initialMembers.length > 0 || node.joined) return parts;
      const initialMembers = world.founders.filter((m) => m.id !== world.founders.find((other) => other.id !== node.id)?.id);
      return hiding({ ...parts, config: { ...parts.config, initialMembers } }, (path) => path === "wal/founders");
    },
  },
  forceDropsEntries: {
    says: "a member that is forced to go on alone drops the entries beyond its commit index",
    seed: 2,
    caughtAs: /went on alone without revision|lacks committed entry/,
    parts: (parts, node) => ({
      ...parts,
      openWal: async (options) => {
        const opened = await parts.openWal(options);
        if (opened === "absent" || !node.isForced) return opened;
        const { contents } = opened;
        return { ...opened, contents: { ...contents, entries: contents.entries.filter((e) => e.index <= contents.hardState.commit) } };
      },
    }),
  },
  quotaByFlag: {
    says: "whether a write fits is decided by each member's own quota",
    seed: 3,
    caughtAs: DIVERGED,
    parts: (parts) => ({
      ...parts,
      beginLoad: (options) => {
        const loader = parts.beginLoad({ ...options, quotaBytes: parts.config.quotaBytes });
        const finish = () => {
          const mvcc = loader.finish();
          const setLimits = mvcc.setLimits.bind(mvcc);
          return Object.assign(mvcc, { setLimits: () => setLimits(localLimits(parts.config)) });
        };
        return { ...loader, finish };
      },
    }),
  },
  wipedMemberAdmitted: {
    says: "a member whose directory was emptied or put back from a copy is admitted under its old id",
    seed: 12,
    caughtAs: /takes part, though its directory was replaced/,
    guard: (parts) => ({
      ...parts,
      peerRequests: {
        ...parts.peerRequests,
        request: (url, call) => parts.peerRequests.request(parts.flags.initialState === "new" ? "" : url, call),
      },
    }),
    parts: (parts) => rewritingHellos(parts, { start: { count: 1, nonce: 1, earlierNonces: [], hasOneTag: false }, denied: undefined }),
  },
  lossesUnlimited: {
    says: "the votes of all voters win, however many of them have lost entries",
    seed: 6,
    caughtAs: LOST_WRITES,
    raft: (config, start) => createCore(config, start, { lossesUnlimited: true }),
  },
  objectionKeepsVote: {
    says: "a vote with an objection is not used up",
    seed: 94,
    caughtAs: /votes twice/,
    skipsSyncCheck: true,
    raft: (config, start) => createCore(config, start, { objectionKeepsVote: true }),
  },
  objectionBeforeSync: {
    says: "a vote with an objection is sent although it is not durable",
    seed: 85,
    caughtAs: /sends voteAnswer .* before its sync/,
    raft: (config, start) => createCore(config, start, { objectionKeepsVote: true }),
  },
  revealedLossIgnored: {
    says: "a follower ignores the leader's report that it has lost entries",
    seed: 27,
    caughtAs: LOST_WRITES,
    raft: (config, start) => createCore(config, start, { revealedLossIgnored: true }),
  },
  floorKeepsNoIndex: {
    says: "a floor whose index is unknown waits for another term",
    seed: 32,
    caughtAs: NOT_WHOLE,
    raft: (config, start) =>
      ignoring(
        createRaft(config, start),
        (event) => event.kind === "receive" && event.message.kind === "readIndexAnswer" && event.message.context >= FLOOR_CONTEXT_MIN,
      ),
  },
  anyCandidateHasWholeTerm: {
    says: "a candidate that did not lead its last term is trusted to have all of it",
    seed: 6,
    caughtAs: LOST_WRITES,
    raft: (config, start) => createCore(config, start, { anyCandidateHasWholeTerm: true }),
  },
  formerLeaderDoubted: {
    says: "a follower with a torn write objects to the leader that sent it",
    seed: 9,
    caughtAs: /though the former leader runs/,
    raft: (config, start) => {
      const raft = createRaft(config, start);
      const plain = (event: RaftEvent): RaftEvent =>
        event.kind === "receive" && event.message.kind === "vote"
          ? { ...event, message: { ...event.message, hasWholeTerm: false } }
          : event;
      return { ...raft, stepAll: (events) => raft.stepAll(events.map(plain)) };
    },
  },
  absentLogReplaced: {
    says: "a log whose disk is not mounted is begun again",
    seed: 46,
    caughtAs: /did not settle after the accident/,
    guard: (parts) => ({
      ...parts,
      decide: (evidence) => decideStart({ ...evidence, directory: { ...evidence.directory, hasWal: evidence.directory.hasData } }),
    }),
  },
  alarmWaitsForItsMember: {
    says: "only the member that raised an alarm for disk room ends it",
    seed: 8,
    caughtAs: /though a majority has room again/,
    member: ({ state }) => void Object.defineProperty(state.members.shortOfRoom, "add", { value: () => {} }),
  },
  forcedAtEachStart: {
    says: "--force-new-cluster acts at each start",
    seed: 3,
    caughtAs: /forced a second time|two leaders|two different entries|lacks committed entry|no other member to rebuild/,
    parts: (parts) => hiding(parts, (path) => path === "forced"),
  },
  incarnationForgotten: {
    says: "a forced member that lost its state takes the old cluster for its own",
    seed: 3,
    caughtAs: /is linked to the forced one|does not know that it was replaced/,
    parts: (parts) => hiding(parts, (path) => path.startsWith("lineage")),
  },
} as const satisfies Record<string, BugHooks>;
