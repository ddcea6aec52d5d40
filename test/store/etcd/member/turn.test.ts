import { expect, test } from "vitest";
import { Turn } from "../../../../src/store/etcd/member/turn.ts";
import { StoreContradiction } from "../../../../src/store/mvcc/index.ts";

const DAMAGE = new StoreContradiction("a key has no revision");
const NOW_MS = 5;
const HARD_STATE = { term: 1, vote: 0n, commit: 0 };
const NOTHING = {
  ...{ persist: null, status: null, installSnapshot: null },
  ...{ sendNow: [], sendAfterPersist: [], apply: [], reads: [], readsRefused: [], sendSnapshots: [] },
};

/** The parts record the calls that they get. Raft gives the same effects at each step, and an apply reaches index 9 of term 2. */
function openTurn(effects: object = {}) {
  const calls: string[] = [];
  const text = (value: unknown): string => (typeof value === "object" ? JSON.stringify(value) : String(value));
  const record =
    (name: string) =>
    (...args: unknown[]): void =>
      void calls.push([name, ...args.map(text)].join(" "));
  const state = { appliedIndex: 8, appliedTerm: 2, mvcc: "mvcc" };
  const raftStatus = { term: 2, commit: 9 };
  const parts = {
    state,
    raft: {
      status: () => raftStatus,
      stepAll: (events: unknown) => {
        record("step")(events);
        return { ...NOTHING, ...effects };
      },
    },
    writer: { write: record("write") },
    peers: { send: record("send") },
    applier: { apply: (_entries: unknown): unknown => Object.assign(state, { appliedIndex: 9, appliedTerm: 2 }) },
    store: { condition: "sound" },
    loop: { add: record("add"), wake: record("wake") },
    leadership: {
      status: raftStatus,
      update: ({ role }: { role: string }, _nowMs: number, changed: (isLeader: boolean) => void) => changed(role === "leader"),
    },
    proposals: {
      isWaiting: false,
      addBatch: () => [],
      takeDecisions: (): object[] => [],
      settle: (batch: unknown, _effects: unknown, term: number) => record("settle")(batch, term),
    },
    reads: {
      ...{ isAsking: false, nextRound: (): number | undefined => undefined },
      ...{ answered: record("answered"), refused: record("refused"), applied: record("readable") },
    },
    lessor: { promote: record("promote"), demote: record("demote"), follow: record("follow") },
    watches: { changed: record("changed"), catchUp: record("catchUp") },
    checkpoints: { applied: record("checkpoints"), startIfDue: record("startIfDue") },
    traces: { isTracing: false },
    counters: { turns: 0, proposalsApplied: 0, proposalsCommitted: 0 },
    sendSnapshot: record("snapshot"),
    contradicted: record("contradicted"),
  };
  const turn = new Turn(parts as never, HARD_STATE as never);
  return {
    parts,
    turn,
    run(...events: unknown[]) {
      turn.run(events as never, NOW_MS);
      return calls.splice(0);
    },
    perform(more: object) {
      turn.perform({ ...NOTHING, ...more } as never, [], NOW_MS);
      return calls.splice(0);
    },
  };
}
const WITHOUT_EFFECTS = ["settle [] 2", "write null []"];
const END_OF_TURN = ["catchUp", "startIfDue 5"];

test("Raft takes one step for all events and the next round of reads, and none without them", () => {
  const { parts, run } = openTurn();
  expect(run()).toEqual(END_OF_TURN);
  parts.reads.nextRound = () => 7;
  expect(run("tick")).toEqual(['step ["tick",{"kind":"readIndex","context":7}]', ...WITHOUT_EFFECTS, ...END_OF_TURN]);
  expect(parts.counters.turns).toBe(2);
});

test("a leader's decisions are proposed after the turn's messages, which may depose it", () => {
  const { parts, run } = openTurn();
  parts.proposals.takeDecisions = () => [{ data: "d" }];
  expect(run("message").slice(0, -END_OF_TURN.length)).toEqual([
    ...['step ["message"]', ...WITHOUT_EFFECTS],
    ...['step [{"kind":"propose","entries":[{"kind":"command","data":"d"}]}]', 'settle [{"data":"d"}] 2', "write null []"],
  ]);
});

test("a turn installs no snapshot", () => {
  expect(() => openTurn({ installSnapshot: {} }).run("message")).toThrow("by the installation alone");
});

test("messages that need a sync go through the log writer, and the others leave at once", () => {
  const { turn, perform } = openTurn();
  const effects = { persist: { hardState: null }, sendAfterPersist: ["ack"], sendNow: ["append"], sendSnapshots: [3] };
  expect(perform(effects)).toEqual(["settle [] 2", 'write {"hardState":null} ["ack"]', 'send ["append"]', "snapshot 3"]);
  expect(turn.hardState).toBe(HARD_STATE);
  perform({ persist: { hardState: { term: 2 } } });
  expect(turn.hardState).toEqual({ term: 2 });
});

test("after a contradiction, proposals are settled, but nothing is written, sent or applied", () => {
  expect(openTurn().perform({ contradicted: 4, sendNow: ["append"], apply: ["entry"] })).toEqual(["settle [] 2", "contradicted 4"]);
});

test("reads get their index after the apply, and those that came meanwhile start the next round", () => {
  const { parts, perform } = openTurn();
  const reads = [{ context: 7, index: 9 }];
  expect(perform({ reads, readsRefused: [6], apply: ["entry"] }).slice(-2)).toEqual(["answered 7 9 9", "refused 6 5"]);
  parts.reads.isAsking = true;
  expect([perform({ reads }), perform({})].map((calls) => calls.includes("wake"))).toEqual([true, false]);
});

test.each([
  ["leader", 1n, false, ["promote mvcc"]],
  ["follower", 2n, true, ["wake", "demote"]],
  ["follower", 0n, true, ["demote"]],
])("only a leader keeps leases, and waiting proposals go to a known leader: %s of %s", (role, leader, isWaiting, calls) => {
  const { parts, perform } = openTurn();
  parts.proposals.isWaiting = isWaiting;
  expect(perform({ status: { role, leader } })).toEqual([...WITHOUT_EFFECTS, ...calls]);
});

test("an apply is reported to leases, reads, checkpoints, Raft and watches", () => {
  const { parts, perform } = openTurn();
  expect(perform({ apply: ["entry"] })).toEqual([
    ...WITHOUT_EFFECTS,
    ...["follow mvcc false", "readable 9", 'checkpoints ["entry"] 5', 'add {"kind":"applied","index":9}', "changed"],
  ]);
  expect(parts.counters).toMatchObject({ proposalsApplied: 1, proposalsCommitted: 9 });
});

test("leases are inherited until the term's first entry has been applied, and a backlog gets another turn", () => {
  const { parts, perform } = openTurn();
  parts.state.appliedTerm = 1;
  parts.raft.status().commit = 10;
  expect(perform({ apply: ["entry"] })).toEqual(expect.arrayContaining(["follow mvcc true", "wake"]));
});

test("a damaged store applies nothing and serves no watcher", () => {
  const { parts, run } = openTurn({ apply: ["entry"] });
  parts.store.condition = "damaged";
  expect(run("message")).toEqual(['step ["message"]', ...WITHOUT_EFFECTS, "startIfDue 5"]);
});

test.each(["apply", "catchUp"])("the turn goes on after %s only if the store has reported the damage", (step) => {
  const failWith = (error: Error, condition: string) => () => {
    const { parts, run } = openTurn({ apply: ["entry"] });
    const fail = (): never => {
      parts.store.condition = condition;
      throw error;
    };
    if (step === "apply") parts.applier.apply = fail;
    else parts.watches.catchUp = fail;
    return run("message").at(-1);
  };
  expect(failWith(DAMAGE, "damaged")()).toBe("startIfDue 5");
  expect(failWith(DAMAGE, "sound")).toThrow(DAMAGE);
  expect(failWith(new Error("a bug"), "damaged")).toThrow("a bug");
});
