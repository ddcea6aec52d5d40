export interface Target {
  /** The files to mutate, each with "all" or with the names of its top-level functions and private methods to mutate. */
  readonly sources: Readonly<Record<string, "all" | readonly string[]>>;
  /**
   * Patterns of the test files that must kill the mutants. They run once per mutant, so they must take milliseconds. Leave out property
   * tests: they are slow, and their random values would kill a mutant in one run and miss it in the next.
   */
  readonly tests: readonly string[];
}

export const TARGETS: Readonly<Record<string, Target>> = {
  raft: {
    sources: {
      "src/store/raft/election.ts": "all",
      "src/store/raft/floor.ts": "all",
      "src/store/raft/quorum.ts": "all",
      "src/store/raft/reads.ts": "all",
      "src/store/raft/lost-state.ts": "all",
      "src/store/raft/core.ts": ["onPersisted"],
      "src/store/raft/replication.ts": ["onAppendAccepted", "matchOf", "advanceCommit"],
      "src/store/raft/follower.ts": ["take", "commitVerified", "onHeartbeat"],
    },
    tests: ["test/store/raft/*.test.ts", "!test/store/raft/{any-events,log}.test.ts"],
  },
  watches: {
    sources: { "src/store/mvcc/watch/hub.ts": "all" },
    tests: ["test/store/mvcc/{watch,watch-hub}.test.ts"],
  },
  leases: {
    sources: { "src/store/etcd/member/lessor.ts": "all" },
    tests: ["test/store/etcd/member/lessor.test.ts"],
  },
  member: {
    sources: {
      "src/store/etcd/member/log-writer.ts": "all",
      "src/store/etcd/member/turn.ts": "all",
      "src/store/etcd/member/upkeep/upkeep.ts": "all",
    },
    tests: ["test/store/etcd/member/{log-writer,turn,upkeep}.test.ts"],
  },
  binding: {
    sources: { "src/control-plane/scheduler/scheduler.ts": ["#bind"] },
    tests: ["test/control-plane/scheduler/binding.test.ts"],
  },
  decision: {
    sources: {
      "src/store/etcd/decision/first-start.ts": "all",
      "src/store/etcd/decision/boots.ts": "all",
      "src/store/etcd/decision/force.ts": "all",
      "src/store/etcd/decision/identity.ts": "all",
      "src/store/etcd/decision/disconnected-voters.ts": "all",
      "src/store/etcd/decision/peers.ts": "all",
      "src/store/etcd/decision/peer-status.ts": "all",
      "src/store/etcd/decision/start.ts": "all",
      "src/store/etcd/decision/succession.ts": "all",
    },
    tests: ["test/store/etcd/decision/*.test.ts"],
  },
};
