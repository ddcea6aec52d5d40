// Tier change: it is too slow for the quick tier.
import { describe, expect, test } from "vitest";
import { memberId, seededRandom } from "../../../../src/lib/base/index.ts";
import { SimDisk } from "../../../../src/lib/host/sim/index.ts";
import { deriveTimeouts } from "../../../../src/store/etcd/member/index.ts";
import { IncarnationTracker } from "../../../../src/store/etcd/member/membership/incarnation.ts";
import { type Lineage, readLineage, writeLineage } from "../../../../src/store/etcd/member/membership/lineage.ts";
import { SILENT } from "../../../sim/world.ts";

const [SELF, PEER] = [memberId(1n), memberId(2n)];
const forcedAt = (id: bigint, survivor: bigint) => ({ id, survivor, beganWallMs: 1_000 });
const [A, B, AT_SELF] = [forcedAt(10n, PEER), forcedAt(11n, PEER), forcedAt(12n, SELF)];
const newDisk = () => new SimDisk({ random: seededRandom(1) });

function memberOf(lineage: Lineage, hasState = true) {
  const { disk } = newDisk();
  const time = { ms: 0 };
  const state = { members: { get: () => (hasState ? {} : undefined) } };
  const port = {
    id: SELF,
    state,
    nowMs: () => time.ms,
    times: deriveTimeouts({ electionMs: 1_000 }),
    parts: { host: { disk, log: SILENT, clock: { wallMs: () => 0 } } },
  };
  return { disk, time, incarnation: new IncarnationTracker(port as never, lineage, (error) => expect.unreachable(String(error))) };
}

describe("a member that is greeted", () => {
  test.each([
    { by: "the first incarnation, as it is itself", own: [], theirs: [], result: "links" },
    { by: "its own incarnation", own: [A, B], theirs: [A, B], result: "links" },
    { by: "an ancestor", own: [A, B], theirs: [A], isListed: true, result: "refuses" },
    { by: "another survivor's incarnation", own: [A], theirs: [B], isListed: true, result: "refuses" },
    { by: "a descendant that has added it", own: [], theirs: [A, B], isListed: true, result: "adopts" },
    { by: "a descendant that went on without it", own: [A], theirs: [A, B], result: "is replaced" },
    { by: "a descendant of a copy of itself", own: [], theirs: [AT_SELF], isListed: true, result: "is replaced" },
    { by: "a descendant that may not know of it yet", own: [], theirs: [A], hasState: false, result: "refuses" },
  ])("by $by $result", async ({ own, theirs, isListed = false, hasState, result }) => {
    const { incarnation, disk } = memberOf(own, hasState);
    const greet = () => incarnation.admit(PEER, { incarnations: theirs, wallMs: 5_000, listsReceiver: isListed });
    expect(greet()).toBe(result === "links");
    await incarnation.idle();
    expect(greet()).toBe(result === "links" || result === "adopts");
    expect((await readLineage(disk)).lineage).toEqual(result === "adopts" ? theirs : []);
    expect(incarnation.successor?.ageMs).toBe(result === "is replaced" ? 4_000 : undefined);
  });

  test("forgets a successor that no longer answers", () => {
    const { incarnation, time } = memberOf([]);
    incarnation.admit(PEER, { incarnations: [A], wallMs: 5_000, listsReceiver: false });
    time.ms = 10_000;
    expect(incarnation.successor).toBeUndefined();
  });
});

test("one sound copy of the lineage is enough, and none is not taken for the first incarnation", async () => {
  const sim = newDisk();
  await writeLineage(sim.disk, [A]);
  sim.flip("lineage.1", 9);
  expect(await readLineage(sim.disk)).toEqual({ lineage: [A], needsRewrite: true });
  sim.place("lineage.2", undefined);
  expect((await readLineage(sim.disk)).lineage).toBe("damaged");
});

test("an incarnation ages though the clock was set back behind its beginning", () => {
  const { incarnation, time } = memberOf([A]);
  time.ms = 7_000;
  expect(incarnation.describeTo(PEER).wallMs).toBe(A.beganWallMs + 7_000);
});
