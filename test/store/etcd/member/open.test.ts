import { describe, expect, test } from "vitest";
import { index, memberId, NO_BYTES, NO_MEMBER, term } from "../../../../src/lib/base/index.ts";
import type { HardStateRecord } from "../../../../src/store/etcd/member/start/hard-state-file.ts";
import { type DiskContents, planStartup, type StateOnDisk, type WalOnDisk } from "../../../../src/store/etcd/member/start/startup-plan.ts";
import { UNKNOWN_INDEX } from "../../../../src/store/raft/index.ts";

// By default the member has entries 11 to 30 of term 2 in its WAL and a checkpoint at index 20, and was killed in term 2.
const at = (i: number, t = 2) => ({ index: index(i), term: term(t) });
const entries = (from: number, to: number, t = 2) =>
  Array.from({ length: to - from + 1 }, (_, n) => ({ ...at(from + n, t), kind: "command", data: NO_BYTES }) as const);
const hard = (t = 2, vote = 0n, commit = 25) => ({ term: term(t), vote, commit: index(commit) });
const POSITION = { segment: 3, batch: 50 };

const record = (more: Partial<HardStateRecord> = {}): HardStateRecord => ({
  ...{ identity: { clusterId: 1n, memberId: 1n }, term: term(2), vote: NO_MEMBER, bootCount: 4, nonces: [], peerBoots: new Map() },
  ...{ walPosition: { segment: 3, batch: 40 }, logEndAtShutdown: undefined, floor: undefined, installingSnapshot: undefined },
  ...{ hasPeers: true, isRetired: false, raisedNoSpace: false, ...more },
});
const CLEAN = record({ logEndAtShutdown: at(30), walPosition: POSITION });

function sound({ start = at(10), last = 30, hardState = hard(), position = POSITION, isTailInDoubt = false } = {}): WalOnDisk {
  const runs = [{ before: start, entries: entries(start.index + 1, last), hardState }];
  return { kind: "sound", start, runs, isEndKnown: true, isTailInDoubt, position };
}
/** The batches between these runs of entries cannot be read. */
function damaged(spans: readonly (readonly [number, number])[], isEndKnown: boolean): WalOnDisk {
  const runs = spans.map(([from, to]) => ({ before: from === 11 ? at(10) : undefined, entries: entries(from, to), hardState: hard() }));
  return {
    kind: "damaged",
    why: "a checksum fails",
    start: at(10),
    runs,
    isEndKnown,
    position: isEndKnown ? POSITION : { segment: 3, batch: 45 },
  };
}
const state = (checkpoint = at(20), hasPeers = true): StateOnDisk => ({ kind: "sound", checkpoint, hasPeers });

const NO_LOG = { kind: "absent" } as const;
const EMPTY = { kind: "empty" } as const;
const BROKEN = { kind: "damaged", why: "a checksum fails" } as const;
const ALONE = { hardStateRecord: record({ hasPeers: false }), state: state(at(20), false), hasConfiguredPeers: false };
const FROM_BIRTH = sound({ start: at(1, 1) });
const SHORT = { last: 24, position: { segment: 2, batch: 30 } };
const USUAL: DiskContents = {
  ...{ hardStateRecord: record(), log: sound(), state: state(), initialMembersSource: "stored" },
  ...{ legacyRebuildIndex: undefined, hasConfiguredPeers: true, isForced: false },
};

/** Summarizes the startup plan as "STATE LOG LAST-INDEX" plus any floor, or names the reason for a refusal. */
function outcome(found: Partial<DiskContents>): string {
  const plan = planStartup({ ...USUAL, ...found });
  if (plan.kind !== "resume") return plan.kind === "refuse" ? `refuse ${plan.refusal}` : plan.kind;
  const { floor, base } = plan;
  const place = `${floor?.term}/${floor?.index === UNKNOWN_INDEX ? "?" : floor?.index}`;
  return `${plan.state} ${plan.log} ${(plan.entries.at(-1) ?? base).index}${floor ? ` ${floor.isProven ? "lost" : "doubt"} ${place}` : ""}`;
}

const TABLE: Readonly<Record<string, readonly (readonly [string, Partial<DiskContents>, string])[]>> = {
  "without damage": [
    ["an empty directory", { hardStateRecord: "absent", log: NO_LOG, state: EMPTY }, "bootstrap"],
    ["after a kill", {}, "load keep 30"],
    ["after a clean stop", { hardStateRecord: CLEAN }, "load keep 30"],
    ["an earlier release wrote last", { hardStateRecord: "absent" }, "load keep 30"],
    ["an earlier release went on after a clean stop", { hardStateRecord: record({ logEndAtShutdown: at(35) }) }, "load keep 30"],
    ["a founder was killed before its first checkpoint", { log: FROM_BIRTH, state: EMPTY }, "replay keep 30"],
    ["a joiner has no snapshot yet", { log: sound({ start: at(0, 0), last: 0 }), state: EMPTY }, "snapshot keep 0"],
    ["killed in an installation", { hardStateRecord: record({ installingSnapshot: at(99) }), state: state(at(99)) }, "load reset 99"],
    [
      "the same with a longer tail of an older term",
      { hardStateRecord: record({ installingSnapshot: at(20, 3) }), state: state(at(20, 3)) },
      "load reset 20",
    ],
    ["the same under an earlier release", { hardStateRecord: "absent", state: state(at(20, 3)) }, "load reset 20"],
  ],
  "a log that is shorter than it was": [
    ["the newest segment is missing", { log: sound(SHORT) }, "load keep 24 lost 2/?"],
    ["the same after a clean stop", { hardStateRecord: CLEAN, log: sound(SHORT) }, "load keep 24 lost 2/30"],
    [
      "batches are missing after a clean stop",
      { hardStateRecord: CLEAN, log: sound({ last: 28, position: { segment: 3, batch: 48 } }) },
      "load keep 28 lost 2/30",
    ],
    ["the state is ahead of it", { state: state(at(35)) }, "load reset 35 lost 2/?"],
    [
      "the mark is of another installation",
      { hardStateRecord: record({ installingSnapshot: at(15) }), state: state(at(35)) },
      "load reset 35 lost 2/?",
    ],
    ["its last batch is incomplete", { log: sound({ isTailInDoubt: true }) }, "load keep 30 doubt 2/?"],
    ["the record has a newer term", { hardStateRecord: record({ term: term(7) }), log: sound(SHORT) }, "load keep 24 lost 7/?"],
    ["it is missing", { log: NO_LOG }, "load rewrite 20 lost 2/?"],
    ["it is missing, and the state has all of it", { hardStateRecord: CLEAN, log: NO_LOG, state: state(at(30)) }, "load rewrite 30"],
    ["it is missing, and so is the state", { log: NO_LOG, state: EMPTY }, "snapshot rewrite 0 lost 2/?"],
  ],
  "a damaged log": [
    [
      "only entries that the state has",
      {
        log: damaged(
          [
            [11, 13],
            [16, 30],
          ],
          true,
        ),
      },
      "load rewrite 30",
    ],
    [
      "exactly up to the state",
      {
        log: damaged(
          [
            [11, 13],
            [21, 30],
          ],
          true,
        ),
      },
      "load rewrite 30",
    ],
    [
      "entries after the state",
      {
        log: damaged(
          [
            [11, 22],
            [26, 30],
          ],
          true,
        ),
      },
      "load rewrite 22 lost 2/30",
    ],
    ["its end", { log: damaged([[11, 27]], false) }, "load rewrite 27 lost 2/?"],
    ["entries that may have been replaced are not used", { log: damaged([[21, 27]], false) }, "load rewrite 20 lost 2/?"],
    ["and a damaged state", { log: damaged([[11, 27]], false), state: BROKEN }, "snapshot rewrite 27 lost 2/?"],
  ],
  "a floor from an earlier start": [
    ["stays", { hardStateRecord: record({ floor: { ...at(40), isProven: true } }) }, "load keep 30 lost 2/40"],
    ["ends when the log has reached it", { hardStateRecord: record({ floor: { ...at(30), isProven: true } }) }, "load keep 30"],
    [
      "is not lowered by a second loss",
      { hardStateRecord: { ...CLEAN, floor: { ...at(40), isProven: true } }, log: sound(SHORT) },
      "load keep 24 lost 2/40",
    ],
    [
      "stays proven beside a doubt",
      { hardStateRecord: record({ floor: { ...at(40), isProven: true } }), log: sound({ isTailInDoubt: true }) },
      "load keep 30 lost 2/?",
    ],
    ["an earlier release's unfinished rebuild", { hardStateRecord: "absent", legacyRebuildIndex: index(40) }, "load keep 30 lost 2/?"],
    ["a marker that it failed to remove", { hardStateRecord: "absent", legacyRebuildIndex: index(20) }, "load keep 30"],
  ],
  "a lost state": [
    ["damaged", { state: BROKEN }, "snapshot keep 30"],
    ["missing", { state: EMPTY }, "snapshot keep 30"],
    ["older than the log's start", { state: state(at(5)) }, "snapshot keep 30"],
    ["the whole history is in the log", { state: BROKEN, log: FROM_BIRTH }, "replay keep 30"],
    ["but the founders are unknown", { state: EMPTY, log: FROM_BIRTH, initialMembersSource: "unknown" }, "snapshot keep 30"],
    [
      "but it was applied under an earlier release's flags",
      { state: BROKEN, log: FROM_BIRTH, initialMembersSource: "configured" },
      "snapshot keep 30",
    ],
    ["the record knows peers that the flags do not name", { state: BROKEN, hasConfiguredPeers: false }, "snapshot keep 30"],
  ],
  "forgotten votes": [
    ["a state without log and record", { hardStateRecord: "absent", log: NO_LOG }, "refuse votesUnknown"],
    ["a log with a damaged end and no record", { hardStateRecord: "absent", log: damaged([[11, 27]], false) }, "refuse votesUnknown"],
    ["both copies of the record are damaged", { hardStateRecord: "damaged" }, "refuse votesUnknown"],
    ["the record is older than the state, and the log is gone", { log: NO_LOG, state: state(at(20, 5)) }, "refuse votesUnknown"],
    ["a peer has seen a later start", { hardStateRecord: record({ isRetired: true }) }, "refuse oldCopy"],
  ],
  "the only copy": [
    ["a torn tail", { ...ALONE, log: sound({ isTailInDoubt: true }) }, "load keep 30 doubt 2/?"],
    [
      "damage that costs no entry",
      {
        ...ALONE,
        log: damaged(
          [
            [11, 13],
            [16, 30],
          ],
          true,
        ),
      },
      "load rewrite 30",
    ],
    ["a damaged record", { ...ALONE, hardStateRecord: "damaged" }, "load keep 30"],
    ["lost entries", { ...ALONE, log: sound(SHORT) }, "refuse onlyLogLost"],
    ["a damaged state", { ...ALONE, state: BROKEN }, "refuse onlyStateLost"],
    ["whatever the flags say of peers", { ...ALONE, state: BROKEN, hasConfiguredPeers: true }, "refuse onlyStateLost"],
    ["a damaged state and the whole history", { ...ALONE, state: BROKEN, log: FROM_BIRTH }, "replay keep 30"],
  ],
  "with force": [
    ["every readable entry is kept", { isForced: true }, "load keep 30"],
    ["lost entries are accepted", { ...ALONE, isForced: true, log: damaged([[11, 27]], false) }, "load rewrite 27 lost 2/?"],
    ["an old copy is accepted", { isForced: true, hardStateRecord: record({ isRetired: true }) }, "load keep 30"],
    ["a damaged state waits for no peer", { isForced: true, state: BROKEN }, "refuse onlyStateLost"],
  ],
};

describe.each(Object.entries(TABLE))("what a start does: %s", (_, rows) => {
  test.each(rows)("%s", (_name, found, expected) => expect(outcome(found)).toBe(expected));
});

test.each([
  ["the record's vote, if the log missed it", record({ term: term(3), vote: memberId(7n) }), hard(2, 5n), { term: 3, vote: 7n }],
  ["the log's vote, if the record missed it", record(), hard(2, 5n), { term: 2, vote: 5n }],
  ["no vote of an older term", record({ vote: memberId(7n) }), hard(3), { term: 3, vote: 0n }],
])("a start goes on with %s", (_, stored, hardState, expected) => {
  expect(planStartup({ ...USUAL, hardStateRecord: stored, log: sound({ hardState }) })).toMatchObject({ hardState: expected });
});
