// Table tests of the startup decision, given the data directory, the flags and the peers' responses.
// Tier change: it is too slow for the quick tier.
import { describe, expect, test } from "vitest";
import type { Decision, DirectoryScan } from "../../../../src/store/etcd/decision/index.ts";
import { id, OTHER, OURS, type Peer, play, type Situation, started, unstarted } from "./situations.ts";

const ALL = [1, 2, 3].map((n) => started(n));
const NEW = [1, 2, 3].map((n) => unstarted(n));
const OWN = { id: id(1), clusterId: OURS };
const LATER = { id: id(7), clusterId: OURS };
const USED = { idsInRaftData: OWN, hasData: true, hasWal: true };
const WITHOUT_LOG = { ...USED, hasWal: false };
const RESTORED = { id: id(1), clusterId: OTHER, restoreFlagsClusterId: OURS };
const sibling = (clusterId: bigint) => ({ directory: "d/m2", clusterId, hasIdentityFile: false });
const found = (more: Partial<DirectoryScan> = {}): DirectoryScan => ({
  ...{ kind: "used", members: ALL, loss: "none", hasUncommittedConfChange: false, mayHaveLostEntries: false },
  ...more,
});
const sound = (more: Peer = {}): Peer => ({ members: ALL, status: {}, ...more });
const lossy = (loss: "possible" | "proven", more: Peer = {}): Peer => sound({ status: { loss }, ...more });

function summaryOf(decision: Decision): string {
  if (!("effects" in decision)) throw new Error("no decision");
  const effects = decision.effects.map(({ kind }) => `, ${kind}`).join("");
  if (decision.kind === "reject") {
    const { rule, evidenceSource, listFreshness, finding } = decision.rejection as Record<string, unknown>;
    return `reject ${[rule, evidenceSource ?? listFreshness ?? finding].filter(Boolean).join(" ")}${effects}`;
  }
  const { identity } = decision;
  const role = `${identity.isInitialMember ? " founder" : ""}${identity.isRestored ? " restored" : ""}`;
  return `${decision.kind} ${identity.id}/${identity.clusterId.toString(16)}${role}${effects}`;
}

function table(name: string, base: Situation, rows: readonly (readonly [string, Situation, string])[]): void {
  describe(name, () => {
    test.each(rows)("%s", (_, row, expected) => {
      const merged = { ...base, ...row, flags: { ...base.flags, ...row.flags }, directory: { ...base.directory, ...row.directory } };
      expect(summaryOf(play(merged).decision)).toBe(expected);
    });
  });
}

table("an empty directory with the state new", {}, [
  ["no peer answers", {}, "bootstrap 1/c1 founder"],
  ["the other founders wait for it", { peers: { 2: { members: NEW } } }, "bootstrap 1/c1 founder"],
  ["a peer has no state, and so lists nobody", { peers: { 2: { members: [] } } }, "bootstrap 1/c1 founder"],
  ["force has nothing to act on", { flags: { forceNewCluster: true } }, "bootstrap 1/c1 founder, warnForceHasNoEffect"],
  ["a first start was interrupted", { directory: { hasData: true }, scan: { kind: "blank" } }, "bootstrap 1/c1 founder"],
  ["a sibling has its cluster id", { siblings: [sibling(OURS)] }, "bootstrap 1/c1 founder"],
  ["the machine has a record of it", { record: {} }, "reject directoryWiped machineRecord"],
  ["only the promise record is left", { record: {}, directory: { idsInRaftData: OWN } }, "reject directoryWiped machineRecord"],
  [
    "the machine has a record, and files that mean nothing",
    { record: {}, directory: { hasData: true }, scan: { kind: "blank" } },
    "reject directoryWiped machineRecord",
  ],
  ["it was restored", { directory: { identityFile: RESTORED } }, "reject directoryWiped restore"],
  ["one peer lags, and one has seen it start", { peers: { 2: { members: NEW }, 3: { members: ALL } } }, "reject directoryWiped peer"],
  [
    "only a peer that the flags lack has seen it start",
    { peers: { 2: { members: [...NEW, started(4)] }, 4: { members: ALL } } },
    "reject directoryWiped peer",
  ],
  ["a peer belongs to another cluster", { peers: { 2: { members: ALL, clusterId: OTHER } } }, "reject otherClusterExists"],
  ["a peer goes on without it", { peers: { 2: { members: ALL.slice(1) } } }, "reject otherClusterExists"],
  ["a sibling belongs to another cluster", { siblings: [sibling(OURS), sibling(OTHER)] }, "reject otherClusterExists"],
  ["a peer is an etcd", { peers: { 3: { etcd: "3.7.1", members: NEW } } }, "reject etcdAmongMembers"],
  ["its identity file is damaged", { directory: { identityFile: "damaged" } }, "reject identityUnknown"],
  [
    "rejoin has stored a new id",
    { directory: { identityFile: LATER }, record: { id: "1" }, siblings: [sibling(OTHER)], peers: { 2: sound() } },
    "join 7/c1",
  ],
  [
    "the machine has a record of that id too",
    { directory: { identityFile: LATER }, record: { id: "7" } },
    "reject directoryWiped machineRecord",
  ],
]);

const added = (n: number, more = {}) => [unstarted(n, { peerUrls: ["u1"], ...more }), started(2), started(3)];
const JOINED = "join 7/c1, storeIdentity";
table("an empty directory with the state existing", { flags: { initialState: "existing" } }, [
  ["the only peer that answers has its entry, and no quorum", { peers: { 2: { members: added(7) } } }, JOINED],
  ["both peers have its entry", { peers: { 2: { members: added(7) }, 3: { members: added(7) } } }, JOINED],
  ["its entry has a second address", { peers: { 2: { members: added(7, { peerUrls: ["u0", "u1"] }) } } }, JOINED],
  ["a peer has not applied the addition", { peers: { 2: { members: ALL.slice(1), quorum: added(7) } } }, JOINED],
  ["a peer still lists its predecessor", { peers: { 2: { members: ALL }, 3: { members: added(7) } } }, JOINED],
  [
    "a peer lists an earlier addition, and one has a quorum",
    { peers: { 2: { members: added(6) }, 3: { members: added(7), quorum: true } } },
    JOINED,
  ],
  [
    "the peers list two additions, and have no quorum",
    { peers: { 2: { members: added(6) }, 3: { members: added(7) } } },
    "reject notAdded stale",
  ],
  [
    "a peer lags, and one has seen it start",
    { peers: { 2: { members: added(7) }, 3: { members: added(7, { clientUrls: ["c"] }) } } },
    "reject directoryWiped peer",
  ],
  ["only the current list has seen it start", { peers: { 2: { members: ALL.slice(1), quorum: ALL } } }, "reject directoryWiped peer"],
  [
    "the current list lacks it",
    { peers: { 2: { members: ALL.slice(1), quorum: true }, 3: { members: added(7) } } },
    "reject notAdded current",
  ],
  ["no list has it, and none is current", { peers: { 2: { members: ALL.slice(1) } } }, "reject notAdded stale"],
  ["no peer answers", {}, "reject notAdded none"],
  ["a peer is an etcd", { peers: { 2: { etcd: "3.4.0" } } }, "reject etcdAmongMembers"],
  ["the flags name no peer", { flags: { members: [unstarted(1)] } }, "join 1/c1"],
]);

const MARK = { id: "f0", reason: "", peerUrls: ["u2", "u3"] };
table("a directory with data", { directory: USED }, [
  ["nothing is in the way", {}, "restart 1/c1 founder"],
  ["the data names it, and the flags agree", { flags: { identityFromData: true } }, "restart 1/c1 founder"],
  ["the data names a member that joined", { flags: { initialState: "existing" }, directory: { idsInRaftData: LATER } }, "restart 7/c1"],
  ["the flags give another cluster id", { flags: { identityFromData: true, clusterId: OTHER } }, "restart 1/c1"],
  ["the flags decide, and the member compares them with the data", { directory: { idsInRaftData: LATER } }, "restart 1/c1 founder"],
  ["its identity file is damaged", { directory: { identityFile: "damaged", idsInRaftData: LATER } }, "restart 7/c1, storeIdentity"],
  ["it was restored with these flags", { directory: { identityFile: RESTORED } }, "restart 1/c2 restored"],
  [
    "it was restored with other founders",
    { directory: { identityFile: { ...RESTORED, restoreFlagsClusterId: OTHER } } },
    "reject flagsChangedSinceRestore",
  ],
  ["it was restored as another member", { directory: { identityFile: { ...RESTORED, id: id(2) } } }, "reject flagsChangedSinceRestore"],
  [
    "etcd's flags do not bind a restored one",
    { flags: { identityFromData: true }, directory: { idsInRaftData: undefined, identityFile: { ...RESTORED, id: id(2) } } },
    "restart 2/c2 restored",
  ],
  ["it was removed", { directory: { isRemoved: true } }, "reject removed"],
  [
    "it was removed, and force has acted",
    { flags: { forceNewCluster: true }, directory: { isRemoved: true, wasForceNewClusterApplied: true } },
    "reject removed",
  ],
  ["it was begun in the place of another", { directory: { wasWiped: true } }, "reject directoryWiped storedPeerReport"],
  [
    "it is older than a restored sibling",
    { record: { clusterId: "c2" }, siblings: [sibling(OURS), sibling(OTHER)] },
    "reject predatesRestore",
  ],
  ["nothing in it names its member", { record: { clusterId: "c2" }, directory: { idsInRaftData: undefined } }, "restart 1/c1 founder"],
  ["all directories were put back", { record: { clusterId: "c2" }, siblings: [sibling(OURS)] }, "restart 1/c1 founder"],
  ["the record is its own", { record: { clusterId: "c1" }, siblings: [sibling(OURS)] }, "restart 1/c1 founder"],
  [
    "its configuration is wrong",
    { record: { clusterId: "c2" }, siblings: [sibling(OTHER)], directory: { idsInRaftData: { ...OWN, clusterId: OTHER } } },
    "restart 1/c1 founder",
  ],
  ["it was replaced", { directory: { replacedBy: [MARK] }, peers: { 2: sound({ status: { overruled: ["f1"] } }) } }, "reject replaced"],
  [
    "a fellow has overruled that",
    { directory: { replacedBy: [MARK] }, peers: { 3: sound({ status: { overruled: ["f0"] } }) } },
    "restart 1/c1 founder, overruleSuccessor",
  ],
  [
    "a member that does not list it has",
    { directory: { replacedBy: [MARK] }, peers: { 3: sound({ status: { overruled: ["f0"], memberIds: ["3"] } }) } },
    "reject replaced",
  ],
  [
    "a member of another cluster has",
    { directory: { replacedBy: [MARK] }, peers: { 3: sound({ status: { overruled: ["f0"], clusterId: "c2" } }) } },
    "reject replaced",
  ],
]);

const ALONE = [started(1), started(2, { isLearner: true })];
table("a directory whose log is absent", { directory: WITHOUT_LOG, scan: found({ loss: "proven", mayHaveLostEntries: true }) }, [
  ["the others can elect a leader", { peers: { 2: sound(), 3: { members: ALL } } }, "restart 1/c1 founder"],
  ["they can with this member's vote", { peers: { 2: sound(), 3: lossy("possible") } }, "restart 1/c1 founder"],
  ["the only other voter can with this member's vote", { peers: { 2: sound({ members: ALL.slice(0, 2) }) } }, "restart 1/c1 founder"],
  ["a voter is down beside a learner", { scan: found({ members: [...ALONE, started(3)] }) }, "reject logAbsent"],
  ["they have a leader already", { peers: { 2: sound({ quorum: true }) } }, "restart 1/c1 founder"],
  ["one of them has lost entries too", { peers: { 2: sound(), 3: lossy("proven") } }, "reject logAbsent"],
  ["one of them is down", { peers: { 2: sound() } }, "reject logAbsent"],
  [
    "they are another cluster",
    { peers: { 2: sound({ clusterId: OTHER, quorum: true }), 3: sound({ clusterId: OTHER }) } },
    "reject logAbsent",
  ],
  ["the log has a disk of its own", { directory: { hasSeparateWalDisk: true }, peers: { 2: sound(), 3: sound() } }, "reject logAbsent"],
  [
    "it is the only voter, and lacks entries",
    { scan: found({ members: ALONE, mayHaveLostEntries: true }), peers: { 2: sound({ quorum: true }) } },
    "reject logAbsent",
  ],
  ["it is the only voter, and had stopped cleanly", { scan: found({ members: ALONE }) }, "restart 1/c1 founder"],
  [
    "its state is gone too, so the flags name the peers",
    { directory: { hasData: false }, scan: found({ members: undefined }) },
    "reject logAbsent",
  ],
  ["the member will refuse to open, and say why", { scan: found({ loss: undefined }) }, "restart 1/c1 founder"],
]);

const TWO = [started(1), started(2), started(3, { isLearner: true })];
const CAN_ELECT = "reject quorumNotLost canElect";
const FORCED = "force 1/c1 founder, warnOfLoss";
table("force", { flags: { forceNewCluster: true }, directory: USED, scan: found() }, [
  ["no peer answers", {}, FORCED],
  ["its state is damaged, so it names no members", { scan: found({ members: undefined }) }, "force 1/c1 founder"],
  ["a copy of itself answers at a peer's address", { peers: { 2: sound({ answersAs: 1, quorum: true }) } }, FORCED],
  [
    "it has acted, and the log is on a disk of its own",
    {
      flags: { rejectsRepeatedForce: true },
      directory: { wasForceNewClusterApplied: true, hasSeparateWalDisk: true },
      scan: found({ members: [started(1)] }),
    },
    "restart 1/c1 founder",
  ],
  ["it is alone already", { scan: found({ members: [started(1)] }) }, "force 1/c1 founder"],
  ["it was removed, replaced and emptied", { directory: { isRemoved: true, replacedBy: [MARK], wasWiped: true } }, FORCED],
  ["its removal is in its state", { directory: { isRemoved: true }, scan: found({ members: ALL.slice(1) }) }, "reject removed"],
  ["its removal is in its log", { directory: { isRemoved: true }, scan: found({ removedMemberIds: [id(1)] }) }, "reject removed"],
  [
    "it was removed while away, and has lost its state",
    { directory: { isRemoved: true }, scan: found({ members: undefined, unappliedMembers: ALL }) },
    FORCED,
  ],
  ["the operator has deleted the marker of its removal", { scan: found({ members: ALL.slice(1) }) }, FORCED],
  ["the peers are another cluster", { peers: { 2: sound({ clusterId: OTHER, quorum: true }) } }, FORCED],
  ["one peer makes a majority with it", { peers: { 2: sound() } }, CAN_ELECT],
  ["that peer is of an earlier release", { peers: { 2: { members: ALL } } }, CAN_ELECT],
  ["that peer is known only to the state", { flags: { members: [unstarted(1)] }, peers: { 2: sound() } }, CAN_ELECT],
  [
    "that peer is known only to the log",
    { flags: { members: [unstarted(1)] }, scan: found({ members: [started(1)], unappliedMembers: [unstarted(2)] }), peers: { 2: sound() } },
    CAN_ELECT,
  ],
  [
    "its only other member has been removed",
    { scan: found({ members: ALL.slice(0, 2), removedMemberIds: [id(2)] }) },
    "force 1/c1 founder",
  ],
  ["its log names only itself", { scan: found({ members: [started(1)], unappliedMembers: [unstarted(1)] }) }, "force 1/c1 founder"],
  ["that peer has a torn write", { peers: { 2: lossy("possible") } }, FORCED],
  ["all have a torn write", { scan: found({ loss: "possible" }), peers: { 2: lossy("possible"), 3: lossy("possible") } }, CAN_ELECT],
  ["all answer, and two have lost entries", { peers: { 2: lossy("proven"), 3: lossy("proven") } }, FORCED],
  ["this member would not open", { scan: found({ loss: undefined }), peers: { 2: sound() } }, FORCED],
  ["its own log is absent", { directory: WITHOUT_LOG, peers: { 2: sound() } }, FORCED],
  ["a peer has a leader all the same", { peers: { 2: lossy("possible", { quorum: true }) } }, "reject quorumNotLost hasLeader"],
  [
    "another member was forced first",
    { peers: { 2: { members: [started(2)], quorum: true } } },
    "reject quorumNotLost runsWithoutThisMember, markForceUsed",
  ],
  ["a peer lacks it, and has no quorum", { peers: { 2: { members: ALL.slice(1) } } }, FORCED],
  ["one of two voters has lost entries", { peers: { 2: lossy("proven", { members: TWO }) } }, CAN_ELECT],
  [
    "the same during a change that only this member knows",
    { scan: found({ hasUncommittedConfChange: true }), peers: { 2: lossy("proven", { members: TWO }) } },
    FORCED,
  ],
  [
    "the same while a learner that answers is promoted",
    { peers: { 2: lossy("proven", { members: TWO }), 3: { members: TWO, status: { nextVoters: ["1", "2", "3"] } } } },
    CAN_ELECT,
  ],
  [
    "the same while a voter is added",
    { peers: { 2: lossy("proven", { members: TWO }), 3: { members: TWO, status: { nextVoters: ["1", "2", "4"] } } } },
    FORCED,
  ],
  ["the same during several changes", { peers: { 2: { members: TWO, status: { loss: "proven", nextVoters: "unknown" } } } }, FORCED],
  ["it has acted, with etcd's flags", { directory: { wasForceNewClusterApplied: true } }, "restart 1/c1 founder"],
  [
    "it has acted, and there are others again",
    { flags: { rejectsRepeatedForce: true }, directory: { wasForceNewClusterApplied: true } },
    "reject forceAlreadyUsed",
  ],
  [
    "it has acted, and the member is still alone",
    { flags: { rejectsRepeatedForce: true }, directory: { wasForceNewClusterApplied: true }, scan: found({ members: [started(1)] }) },
    "restart 1/c1 founder",
  ],
  [
    "it has acted, and the log names a member that may have left again",
    {
      flags: { rejectsRepeatedForce: true },
      directory: { wasForceNewClusterApplied: true },
      scan: found({ members: [started(1)], unappliedMembers: [unstarted(2)] }),
    },
    "restart 1/c1 founder",
  ],
]);

describe("what a start waits for", () => {
  test.each<[string, Situation, readonly string[]]>([
    [
      "a restart asks nobody, and reads nothing twice",
      { directory: USED, flags: { rejectsRepeatedForce: true }, record: { clusterId: "c1" } },
      [],
    ],
    ["a single founder asks nobody", { flags: { members: [unstarted(1)] } }, ["readSiblings"]],
    ["founders ask once", { peers: { 2: { members: NEW } } }, ["readSiblings", "localMembers", "etcdVersion"]],
    [
      "a new member needs no quorum",
      { flags: { initialState: "existing" }, peers: { 2: { members: added(7) } } },
      ["localMembers", "etcdVersion"],
    ],
    [
      "unless one peer has seen its entry start",
      { flags: { initialState: "existing" }, peers: { 2: { members: added(7) }, 3: { members: added(7, { clientUrls: ["c"] }) } } },
      ["localMembers", "etcdVersion", "linearizableMembers"],
    ],
    [
      "force needs no read round to be refused",
      { flags: { forceNewCluster: true }, directory: USED, scan: found(), peers: { 2: sound() } },
      ["scanDirectory", "localMembers", "status"],
    ],
    [
      "it waits for peers that are down",
      { flags: { initialState: "existing" } },
      ["localMembers", "etcdVersion", "wait for notAdded", "localMembers", "etcdVersion"],
    ],
    [
      "so does a member without its log",
      { directory: WITHOUT_LOG, scan: found() },
      ["scanDirectory", "localMembers", "wait for logAbsent", "localMembers"],
    ],
  ])("%s", (_, situation, steps) => expect(play(situation).steps).toEqual(steps));
});

test("a member that joined finds its own id among the members that its flags name", () => {
  const { decision } = play({ directory: { ...USED, identityFile: LATER } });
  expect(decision).toMatchObject({ identity: { members: [{ id: 7n }, { id: 2n }, { id: 3n }] } });
});

test("force names the members whose writes may be lost, and those of them that are silent", () => {
  const { decision } = play({ flags: { forceNewCluster: true }, directory: USED, scan: found(), peers: { 2: lossy("proven") } });
  expect(decision).toMatchObject({ effects: [{ removed: [{ name: "m2" }, { name: "m3" }], unreachable: [{ name: "m3" }] }] });
  const peers = { 2: lossy("proven"), 3: lossy("proven") };
  expect(play({ flags: { forceNewCluster: true }, directory: USED, scan: found(), peers }).decision).toMatchObject({
    effects: [{ unreachable: [] }],
  });
});

test("force also names the members that only its log knows, and each member once", () => {
  const scan = found({ members: ALL.slice(0, 2), unappliedMembers: [unstarted(2), unstarted(3), unstarted(3)] });
  const { decision } = play({ flags: { forceNewCluster: true }, directory: USED, scan });
  expect(decision).toMatchObject({ effects: [{ removed: [{ name: "m2" }, { name: "m3" }] }] });
});

test("a refusal names each peer that it rests on once, or its address if it has no name", () => {
  const refusalOf = (situation: Situation) => (play(situation).decision as { rejection?: object }).rejection;
  const foundAt = { name: "m2", url: "u2" };
  expect(refusalOf({ peers: { 2: { etcd: "3.7.1" } } })).toMatchObject({ foundAt, version: "3.7.1" });
  expect(refusalOf({ peers: { 2: { members: ALL, clusterId: OTHER } } })).toMatchObject({ foundAt, clusterId: OTHER });
  const scan = found({ members: [started(1), started(2, { peerUrls: ["u2", "u02"] }), started(3, { name: "" })] });
  const peers = { 2: sound(), 3: sound() };
  expect(refusalOf({ flags: { forceNewCluster: true }, directory: USED, scan, peers })).toMatchObject({ peerNames: "m2, u3" });
});
