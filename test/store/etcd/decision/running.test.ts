// Tests how a running member reacts to what its peers report.
import { describe, expect, test } from "vitest";
import {
  compareWithRecordedBoot,
  type DisconnectedVotersInput,
  decideAfterRejection,
  decideOnDisconnectedVoters,
  type Identity,
  isRemovalProven,
  NO_REPLIES,
  nextNonce,
  queriesForUrls,
} from "../../../../src/store/etcd/decision/index.ts";
import { id, OTHER, OURS, type Peers, started, withAnswers } from "./situations.ts";

test.each([
  ["the recorded start", { count: 5, nonce: 50, earlierNonces: [] }, "continues"],
  ["a later one", { count: 7, nonce: 70, earlierNonces: [60, 50] }, "continues"],
  ["another start with that number", { count: 5, nonce: 51, earlierNonces: [50] }, "contradicts"],
  ["an earlier one", { count: 4, nonce: 50, earlierNonces: [] }, "contradicts"],
  ["a later one with another past", { count: 7, nonce: 50, earlierNonces: [50, 51] }, "contradicts"],
  ["one whose past does not go back so far", { count: 7, nonce: 70, earlierNonces: [60] }, "unknown"],
])("a peer states %s", (_, stated, expected) => {
  expect([compareWithRecordedBoot({ count: 5, nonce: 50 }, stated), compareWithRecordedBoot(undefined, stated)]).toEqual([
    expected,
    "unknown",
  ]);
});

test.each([
  { witness: "continues", isListed: true, holdsNothing: false, verdict: "stop oldCopy true" },
  { witness: "continues", isListed: false, holdsNothing: false, verdict: "stop oldCopy true" },
  { witness: "unknown", isListed: true, holdsNothing: false, verdict: "stop oldCopy false" },
  { witness: "unknown", isListed: false, holdsNothing: false, verdict: "keepRunning secondBootstrap" },
  { witness: "contradicts", isListed: true, holdsNothing: false, verdict: "keepRunning secondBootstrap" },
  { witness: "unknown", isListed: false, holdsNothing: true, verdict: "stop directoryWiped true" },
  { witness: "contradicts", isListed: true, holdsNothing: true, verdict: "stop directoryWiped false" },
] as const)("a denial by a witness that $witness, listed $isListed, of a member that holds nothing $holdsNothing: $verdict", (row) => {
  const { witness, isListed, holdsNothing, verdict } = row;
  expect(
    Object.values(
      decideAfterRejection({
        peerContinuity: witness,
        isPeerAMember: isListed,
        hasNoClientWrites: holdsNothing,
        hasSeenThisDirectory: false,
      }),
    ).join(" "),
  ).toBe(verdict);
});

test("a witness that has seen this very directory proves an old copy, whoever it is", () => {
  const decision = decideAfterRejection({
    peerContinuity: "unknown",
    hasSeenThisDirectory: true,
    isPeerAMember: false,
    hasNoClientWrites: false,
  });
  expect(decision).toEqual({ kind: "stop", rule: "oldCopy", isPermanent: true });
});

test("a directory keeps its tag, and one that always had another is not believed at any count", () => {
  const first = nextNonce(undefined, 0xfedc_ba98);
  expect([first, nextNonce(first, 0x1234_5678)]).toEqual([0xfedc_ba98, 0xfedc_5678]);
  const descent = (nonce: number, hasOneTag: boolean) =>
    compareWithRecordedBoot({ count: 1, nonce: first }, { count: 99, nonce, earlierNonces: [], hasOneTag });
  expect([descent(0xfedc_0001, true), descent(0xfedd_ba98, true), descent(0xfedd_ba98, false)]).toEqual([
    "unknown",
    "contradicts",
    "unknown",
  ]);
});

describe("a member without links", () => {
  const voters = [1, 2, 3].map((n) => started(n));
  const foreign = (more = {}) => ({ members: voters, clusterId: OTHER, ...more });
  const [RESTORED, FOUNDED] = [{ status: { isRestored: true } }, { status: { isRestored: false } }];
  const WITHOUT = { members: voters.slice(1), quorum: true } as const;

  function judge(peers: Peers, more: Partial<DisconnectedVotersInput>): string {
    const identity: Identity = { id: id(1), clusterId: OURS, members: [], isInitialMember: true, isRestored: false };
    let replies = withAnswers(NO_REPLIES, peers, queriesForUrls(["u2", "u3"], "localMembers"));
    for (let round = 0; round < 3; round++) {
      const verdict = decideOnDisconnectedVoters({
        identity,
        voters,
        removedBy: [],
        hasNoUniqueData: false,
        checksUnprovenRemoval: true,
        replies,
        ...more,
      });
      if (verdict.kind === "keepRunning") return `keepRunning beside ${verdict.otherClusterVoters.length}`;
      if (verdict.kind === "stop") return verdict.rule;
      replies = withAnswers(replies, peers, verdict.queries);
    }
    return "no verdict";
  }

  test.each<[string, Peers, Partial<DisconnectedVotersInput>, string]>([
    ["its peers are down", {}, {}, "keepRunning beside 0"],
    ["a restored cluster works at both", { 2: foreign({ quorum: true, ...FOUNDED }), 3: foreign(RESTORED) }, {}, "missedRestore"],
    ["one denies a restore, and the other died", { 2: foreign({ quorum: true, ...FOUNDED }), 3: foreign() }, {}, "keepRunning beside 2"],
    ["neither sends its status", { 2: foreign({ quorum: true }), 3: foreign() }, {}, "keepRunning beside 2"],
    ["that cluster has no quorum", { 2: foreign(RESTORED), 3: foreign(RESTORED) }, {}, "keepRunning beside 2"],
    ["it works at one only", { 2: foreign({ quorum: true, ...RESTORED }) }, {}, "keepRunning beside 1"],
    ["it was founded empty", { 2: foreign({ quorum: true, ...FOUNDED }), 3: foreign(FOUNDED) }, {}, "keepRunning beside 2"],
    [
      "the same, and this member holds nothing",
      { 2: foreign({ quorum: true, ...FOUNDED }), 3: foreign(FOUNDED) },
      { hasNoUniqueData: true },
      "missedRestore",
    ],
    ["a peer with a quorum merely does not list it", { 2: WITHOUT }, {}, "keepRunning beside 0"],
    ["that peer has its removal on record", { 2: WITHOUT }, { removedBy: [id(2)] }, "removedByPeers"],
    ["the same without a quorum", { 2: { members: voters.slice(1) } }, { removedBy: [id(2)] }, "keepRunning beside 0"],
    ["the same while it serves", { 2: WITHOUT }, { removedBy: [id(2)], checksUnprovenRemoval: false }, "keepRunning beside 0"],
    [
      "both have it, so it stops as any removed member does",
      { 2: WITHOUT, 3: WITHOUT },
      { removedBy: [id(2), id(3)] },
      "keepRunning beside 0",
    ],
  ])("%s", (_, peers, more, expected) => expect(judge(peers, more)).toBe(expected));
});

test.each([
  { voters: [], removedBy: [], isProven: false },
  { voters: [1, 2], removedBy: [2], isProven: true },
  { voters: [1, 2, 3], removedBy: [2], isProven: false },
])("of the voters $voters, $removedBy have a member's removal on record: proven $isProven", ({ voters, removedBy, isProven }) => {
  expect(isRemovalProven({ voters: voters.map((n) => started(n)), removedBy: removedBy.map(id) })).toBe(isProven);
});
