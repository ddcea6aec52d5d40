import * as fc from "fast-check";
import { describe, expect, test } from "vitest";
import { Bug, index, seededRandom, term, utf8 } from "../../../src/lib/base/index.ts";
import { createRaft, type Effects, type Message, type Raft, type RaftEvent } from "../../../src/store/raft/index.ts";
import { config, entry, id, start } from "./single.ts";

const small = fc.integer({ min: 0, max: 6 });
const indexes = small.map((n) => index(n));
const terms = small.map((n) => term(n));
const members = fc.integer({ min: 0, max: 4 }).map((n) => id(n));
const body = fc.oneof(
  fc.record({ kind: fc.constant("vote"), preVote: fc.boolean(), transfer: fc.boolean(), lastIndex: indexes, lastTerm: terms }),
  fc.record({ kind: fc.constant("voteAnswer"), preVote: fc.boolean(), granted: fc.boolean(), commit: indexes, commitTerm: terms }),
  fc
    .record({ prevIndex: indexes, prevTerm: terms, commit: indexes, entryTerms: fc.array(terms, { maxLength: 4 }) })
    .map(({ entryTerms, ...rest }) => ({
      kind: "append",
      ...rest,
      entries: entryTerms.sort((a, b) => a - b).map((t, i) => entry(rest.prevIndex + 1 + i, t)),
    })),
  fc.record({ kind: fc.constant("appendAccepted"), match: indexes }),
  fc.record({ kind: fc.constant("appendRejected"), rejected: indexes, hintIndex: indexes, hintTerm: terms }),
  fc.record({ kind: fc.constant("heartbeat"), commit: indexes, round: small }),
  fc.record({ kind: fc.constant("heartbeatAnswer"), round: small }),
  fc.record({ kind: fc.constant("readIndex"), context: small }),
  fc.record({ kind: fc.constant("readIndexAnswer"), context: small, index: indexes }),
  fc.record({ kind: fc.constant("readIndexRefused"), context: small }),
  fc.constant({ kind: "propose", entries: [{ kind: "command", data: utf8("p") }] }),
  fc.constant({ kind: "timeoutNow" }),
  fc.record({ index: indexes, term: terms }).map((at) => ({
    kind: "snapshot",
    snapshot: { ...at, membership: { voters: [id(1), id(2), id(3)], learners: [] } },
  })),
);
const message = fc
  .record({ from: members, to: fc.constant(id(1)), term: terms, body })
  .map(({ body: b, ...address }) => ({ ...address, ...b }) as unknown as Message);
const event: fc.Arbitrary<RaftEvent> = fc.oneof(
  { arbitrary: message.map((m): RaftEvent => ({ kind: "receive", message: m })), weight: 8 },
  { arbitrary: fc.integer({ min: 1, max: 60 }).map((ticks): RaftEvent => ({ kind: "tick", ticks })), weight: 2 },
  fc.constant<RaftEvent>({ kind: "propose", entries: [{ kind: "command", data: utf8("x") }] }),
  fc.constant<RaftEvent>({ kind: "propose", entries: [{ kind: "membership", data: utf8("m") }] }),
  small.map((context): RaftEvent => ({ kind: "readIndex", context })),
  members.map((peer): RaftEvent => ({ kind: "connectionLost", peer })),
  members.map((to): RaftEvent => ({ kind: "transferLeadership", to })),
  members.map((peer): RaftEvent => ({ kind: "snapshotSent", peer, outcome: "failed" })),
);

/** Acts as Raft's host: reports entries as persisted and applied, and snapshots as installed, until no work remains. */
function answer(raft: Raft, effects: Effects): Effects[] {
  const events: RaftEvent[] = [];
  const last = effects.persist?.entries.at(-1);
  if (last !== undefined) events.push({ kind: "persisted", term: last.term, index: last.index });
  for (const e of effects.apply) if (e.kind === "membership") events.push({ kind: "membershipApplied", index: e.index, change: null });
  const applied = effects.apply.at(-1);
  if (applied !== undefined) events.push({ kind: "applied", index: applied.index });
  if (effects.installSnapshot !== null) events.push({ kind: "snapshotInstalled", snapshot: effects.installSnapshot });
  if (events.length === 0) return [effects];
  return [effects, ...answer(raft, raft.stepAll(events))];
}

function play(events: readonly RaftEvent[], leaseReads: boolean): Effects[] {
  const raft = createRaft(config({ random: seededRandom(5), leaseReads }), start({ voters: 3, learners: [4] }));
  return events.flatMap((e) => answer(raft, raft.step(e)));
}

describe("any events", () => {
  test("no message makes a member break its own invariants, and the same events give the same effects", async () => {
    await fc.assert(
      fc.property(fc.array(event, { maxLength: 40 }), fc.boolean(), (events, leaseReads) => {
        try {
          expect(play(events, leaseReads)).toEqual(play(events, leaseReads));
        } catch (error) {
          if (error instanceof Bug)
            error.message += ` in ${JSON.stringify(events, (_, v: unknown) => (typeof v === "bigint" ? Number(v) : v))}`;
          throw error;
        }
      }),
      { numRuns: 3_000, seed: 42 },
    );
  });
});
