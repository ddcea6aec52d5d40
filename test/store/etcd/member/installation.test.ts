import { expect, test } from "vitest";
import { clusterId, memberId, term, utf8 } from "../../../../src/lib/base/index.ts";
import { SILENT } from "../../../../src/lib/host/index.ts";
import { Schedule, SimClock } from "../../../../src/lib/host/sim/index.ts";
import { outcomeOf, putRequest } from "../../../../src/store/etcd/api/index.ts";
import { ClusterMembers } from "../../../../src/store/etcd/member/membership/membership.ts";
import { Proposals } from "../../../../src/store/etcd/member/requests/proposals.ts";
import { Installation } from "../../../../src/store/etcd/member/snapshots/installation.ts";
import { beginLoad } from "../../../../src/store/mvcc/index.ts";
import type { RaftStatus } from "../../../../src/store/raft/index.ts";
import { violation } from "../../../kit/violation.ts";
import { fresh } from "../../mvcc/kit.ts";

const SNAPSHOT = { index: 50, term: 3 };
const STATUS = { leader: memberId(2n), term: term(4) } as RaftStatus;
const ignore = (): void => {};
const rethrow = (error: unknown): never => {
  throw error;
};

/** Builds a follower in term 4 that has applied entries of term 2. `offer` hands it a snapshot that ends in term 3. */
function createFollower({ keepsLog = false, isNeeded = true } = {}) {
  const steps: string[] = [];
  /** Each write takes a turn of the event loop, so the steps show whether the next one has waited for it. */
  const write = (name: string) => async () => {
    steps.push(`begin ${name}`);
    await new Promise(setImmediate);
    steps.push(`end ${name}`);
  };
  const clock = new SimClock(new Schedule());
  const loop = {
    isStopped: false,
    isPaused: false,
    pause: (): void => void Object.assign(loop, { isPaused: true }),
    resume: (): void => void Object.assign(loop, { isPaused: false }),
    add: ({ kind }: { kind: string }) => steps.push(kind),
    wake: ignore,
    runNow: ignore,
  };
  const proposals = new Proposals({ origin: 1, version: () => 1, requestBytesMax: 1024, clock, loop, reaches: () => true });
  const { mvcc, space } = fresh();
  const members = new ClusterMembers(clusterId(1n), []);
  members.limits = { quotaBytes: 0, leaseTtlMinSeconds: 1 };
  const store = { isDamaged: false, setCondition: ignore, recordSpace: () => space, scan: () => [] };
  const checkpoints = { idle: async () => {}, stateReplaced: ignore };
  const effects = { installSnapshot: isNeeded ? SNAPSHOT : null, keepsLog };
  const installation = new Installation({
    parts: { host: { clock, log: SILENT }, config: { id: memberId(1n), requestBytesMax: 1024, txnOpsMax: 128 }, beginLoad },
    state: { mvcc, members, appliedIndex: 10, appliedTerm: 2 },
    raft: { status: () => STATUS, stepAll: () => effects, firstIndex: () => 1, floor: () => ({}) },
    promise: { update: write("marker") },
    wal: { reset: write("log") },
    leadership: { status: STATUS },
    writer: { idle: async () => {} },
    turn: { perform: ignore },
    waiters: proposals.waiters,
    counters: { snapshotsInstalled: 0 },
    store,
    loop,
    checkpoints,
    stateReplaced: ignore,
    failed: rethrow,
    fatal: rethrow,
  } as never);
  const offer = () => installation.offer({ meta: SNAPSHOT, state: members.encode(), replacement: { commit: write("state") } } as never);
  return { offer, proposals, steps, loop, store, checkpoints };
}

/** Returns the outcome of a write that waits during the snapshot, and how often it is proposed after the next election. */
async function followWrite({ offer, proposals }: ReturnType<typeof createFollower>, sentIn: number | undefined) {
  let outcome = "pending";
  void proposals.submit(putRequest({ key: utf8("k"), value: utf8("v") }), {}, 7_000).catch((error: unknown) => {
    outcome = outcomeOf(error);
  });
  if (sentIn !== undefined) proposals.settle(proposals.addBatch([], STATUS), { refused: [] } as never, term(sentIn));
  await offer();
  proposals.retryLost(term(5));
  return { outcome, proposed: proposals.addBatch([], STATUS).length };
}

test.each([
  { sentIn: 2, keepsLog: false },
  { sentIn: 3, keepsLog: false },
  { sentIn: 3, keepsLog: true },
])("a write that the snapshot may contain is never proposed again: %j", async ({ sentIn, keepsLog }) => {
  const write = await followWrite(createFollower({ keepsLog }), sentIn);
  expect(write, violation("a write may be applied twice")).toEqual({ outcome: "unknown", proposed: 0 });
});

test.each([
  ["it was forwarded after the snapshot's term", 4, true],
  ["it has not been forwarded", undefined, true],
  ["the snapshot is not installed", 3, false],
])("a write outlasts a snapshot if %s", async (_, sentIn, isNeeded) => {
  expect(await followWrite(createFollower({ isNeeded }), sentIn)).toEqual({ outcome: "pending", proposed: 1 });
});

test.each([
  [false, ["marker", "state", "log"]],
  [true, ["state"]],
])("with keepsLog %s, the writes %j complete in order before Raft is notified", async (keepsLog, writes) => {
  const { offer, steps } = createFollower({ keepsLog });
  await offer();
  expect(steps).toEqual([...writes.flatMap((name) => [`begin ${name}`, `end ${name}`]), "snapshotInstalled"]);
});

test.each(["stops", "finds damage"])("nothing is installed if the member %s while the snapshot waits for a checkpoint", async (event) => {
  const { offer, steps, loop, store, checkpoints } = createFollower();
  checkpoints.idle = async () => {
    await new Promise(setImmediate);
    if (event === "stops") loop.isStopped = true;
    else store.isDamaged = true;
  };
  expect([await offer(), steps, loop.isPaused]).toEqual([false, [], false]);
});

test("a second snapshot is declined, and the loop stays paused until the first is installed", async () => {
  const { offer, loop } = createFollower();
  const first = offer();
  expect([await offer(), loop.isPaused]).toEqual([false, true]);
  expect([await first, loop.isPaused]).toEqual([true, false]);
});
