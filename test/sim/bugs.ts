import { Later } from "../../src/store/etcd/api/index.ts";
import { createCore } from "../../src/store/raft/core.ts";
import { type BugHooks, delegate } from "./bug-hooks.ts";
import { CACHES_BUGS } from "./caches/bugs.ts";
import { LIVENESS_BUGS } from "./liveness-bugs.ts";
import { LOOPS_BUGS } from "./loops/bugs.ts";
import { GUARANTEE_BUGS } from "./loops/guarantee-bugs.ts";
import { RECOVERY_BUGS } from "./recovery-bugs.ts";
import { STARTS_BUGS } from "./starts/bugs.ts";
import { WRITES_BUGS } from "./writes/bugs.ts";

const TABLE = {
  none: { says: "nothing is wrong", seed: 1 },
  ackBeforeSync: {
    says: "an entry is acknowledged before it is durable",
    caughtAs: /before its sync/,
    seed: 2,
    wal: (wal) => {
      let last: Promise<void> = Promise.resolve();
      return delegate(wal, {
        append: (batch) => {
          last = last.then(() => wal.append(batch)).catch(() => {});
          return Promise.resolve();
        },
      });
    },
  },
  changeAppliedBeforeSync: {
    says: "a change of members is applied before its commit is on the disk",
    scenario: "resize",
    caughtAs: /the resize to 1 does not end/,
    seed: 42,
    raft: (config, start) => createCore({ ...config, syncsChanges: false }, start, {}),
  },
  removalStoredUnconfirmed: {
    says: "a member retires for good as soon as its own log has its removal",
    scenario: "resize",
    caughtAs: /the resize to 1 does not end/,
    seed: 9,
    member: (member) => {
      const views = member.peers.views.bind(member.peers);
      member.peers.views = () =>
        views().map((view) => (member.state.members.wasRemoved(member.id) ? { ...view, saysRemoved: true } : view));
    },
  },
  ownCopyBeforeSync: {
    says: "a leader counts its own copy of an entry before it is durable",
    caughtAs: /counts its own copy/,
    seed: 1,
    raft: (config, start) => {
      const raft = createCore(config, start, {});
      const stepAll: typeof raft.stepAll = (events) => {
        const { role, lastIndex, term } = raft.status();
        return raft.stepAll(role === "leader" ? [{ kind: "persisted", index: lastIndex, term }, ...events] : events);
      };
      return { ...raft, stepAll };
    },
  },
  tornTailBelieved: {
    says: "an acknowledged last batch is taken for a torn tail and dropped",
    seed: 2,
    contents: (contents) => ({ ...contents, entries: contents.entries.slice(0, -2) }),
  },
  checkpointReordered: {
    says: "a checkpoint names a later index than its data has",
    seed: 1,
    backend: (backend) =>
      delegate(backend, {
        checkpoint: (meta) => backend.checkpoint({ ...meta, appliedIndex: (meta.appliedIndex + 2) as typeof meta.appliedIndex }),
      }),
  },
  snapshotMixed: {
    says: "a snapshot carries the index of one state and the data of another",
    seed: 2,
    backend: (backend) =>
      delegate(backend, {
        snapshot: async () => {
          const snapshot = await backend.snapshot();
          return {
            ...snapshot,
            meta: snapshot.meta,
            release: () => snapshot.release(),
            pairs: async function* () {
              for await (const pairs of snapshot.pairs())
                yield pairs.filter(([key]) => key.length % 7 !== 3 && pairs.indexOf(pairs[0] as never) >= 0).slice(0, -1);
            },
          };
        },
      }),
  },
  leaseClockFast: {
    says: "a lease ends early, because a clock runs fast",
    seed: 1,
    clockRate: () => 3,
  },
  leaseRoundedDown: {
    says: "a lease ends in its last second",
    caughtAs: /expires at/,
    seed: 1,
    member: (member) => {
      const { lessor } = member;
      const expired = lessor.expired.bind(lessor);
      const inLastSecond = () => member.mvcc.leases().filter(({ id }) => lessor.remaining(member.mvcc, id) === 0);
      lessor.expired = () => [...expired(), ...inLastSecond().map(({ id }) => id)];
    },
  },
  readBeforeOwnCommit: {
    says: "a new leader answers a read before it knows what is committed",
    caughtAs: /was committed before it began/,
    seed: 3,
    raft: (config, start) => createCore(config, start, { readBeforeOwnCommit: true }),
  },
  staleRead: {
    says: "a read is served without asking whether this member is up to date",
    seed: 2,
    member: (member) => {
      Object.defineProperty(member, "readable", { value: () => Later.of(undefined) });
    },
  },
  readJoinsSentRound: {
    says: "a read is confirmed by heartbeats that were sent before it began",
    caughtAs: /no majority of voters has confirmed/,
    seed: 1,
    raft: (config, start) => createCore(config, start, { readJoinsSentRound: true }),
  },
  watchSkips: {
    says: "a watcher misses an event now and then",
    seed: 1,
    member: (member, random) => {
      const open = member.openWatch.bind(member);
      Object.defineProperty(member, "openWatch", {
        value: (sink: Parameters<typeof open>[0], context: Parameters<typeof open>[1]) =>
          open(
            {
              closed: (error) => sink.closed(error),
              deliver: (r) => sink.deliver(r.events.length > 0 && random.chance(1, 20) ? { ...r, events: r.events.slice(1) } : r),
            },
            context,
          ),
      });
    },
  },
  proposedTwice: {
    says: "a proposal whose outcome is unknown is repeated",
    seed: 1,
    member: (member) => {
      const lost = member.waiters.lostBefore.bind(member.waiters);
      Object.defineProperty(member.waiters, "lostBefore", { value: (term: Parameters<typeof lost>[0]) => lost((term + 1) as typeof term) });
    },
  },
  ackAtProposal: {
    says: "a write is acknowledged when it is proposed, not when it is applied",
    seed: 1,
    member: (member) => {
      const propose = member.propose.bind(member);
      Object.defineProperty(member, "propose", {
        value: (command: Parameters<typeof propose>[0], context: Parameters<typeof propose>[1]) => {
          const real = propose(command, context);
          if (command.kind !== "put") return real;
          real.catch(() => {});
          const revision = (member.mvcc.revision() + 1) as ReturnType<typeof member.mvcc.revision>;
          return Later.of({ kind: "ok", revision, result: { kind: "put", prevKv: undefined } });
        },
      });
    },
  },
  ...RECOVERY_BUGS,
  ...STARTS_BUGS,
  ...LIVENESS_BUGS,
  ...WRITES_BUGS,
  ...CACHES_BUGS,
  ...LOOPS_BUGS,
  ...GUARANTEE_BUGS,
} as const satisfies Record<string, BugHooks>;

export type Bug = keyof typeof TABLE;
export const BUGS: Readonly<Record<Bug, BugHooks>> = TABLE;
