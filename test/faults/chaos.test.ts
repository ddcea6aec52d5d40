import { describe, expect, test } from "vitest";
import {
  type AcknowledgedChange,
  type Change,
  type ChangesPage,
  MINORITY_ATTACKS,
  Nemesis,
  WriteAudit,
} from "../../src/faults/chaos/index.ts";
import { formatRange } from "../../src/faults/store/subjects.ts";
import { seededRandom } from "../../src/lib/base/index.ts";
import { CommittedLog } from "../chaos/committed-log.ts";

async function play(seed: number, count: number, leader: string | undefined) {
  const harmed = new Set<string>();
  let [nowMs, mostHarmed] = [0, 0];
  const harm = async (name: string): Promise<void> => {
    mostHarmed = Math.max(mostHarmed, harmed.add(name).size);
  };
  const names = Array.from({ length: count }, (_, i) => `m${i + 1}`);
  const cut = async (side: readonly string[]) => side.forEach(harm);
  const nemesis: Nemesis = new Nemesis({
    masters: { names, leader: async () => leader, kill: harm, pause: harm, slow: harm, partition: cut, heal: async () => harmed.clear() },
    attacks: MINORITY_ATTACKS,
    random: seededRandom(seed),
    baseFaultMs: 100,
    meanIntervalMs: 100,
    nowMs: () => nowMs,
    wait: async (ms) => {
      nowMs += ms;
      if (nemesis.faults.length === 50) nemesis.stop();
    },
  });
  await nemesis.run();
  return { faults: nemesis.faults, mostHarmed, left: harmed.size };
}

describe("the nemesis", () => {
  test.each([
    [3, 1],
    [4, 1],
    [5, 2],
  ])("of %i masters harms at most %i, and heals the last fault", async (count, mostHarmed) => {
    expect(await play(1, count, "m2")).toMatchObject({ mostHarmed, left: 0 });
  });
  test("plays for a seed what earlier releases played", async () => {
    const { faults } = await play(7, 3, "m1");
    expect(
      faults
        .slice(0, 9)
        .map(({ name, victims }) => `${name} ${victims}`)
        .join(),
    ).toMatchInlineSnapshot(`"slow m3,cut m2,kill leader m1,kill m2,pause m1,pause leader m1,cut leader m1,cut m2,cut leader m1"`);
  });
  test("plays each kind first, and the same for a seed whether it finds a leader or not", async () => {
    const { faults } = await play(7, 3, "m1");
    expect(new Set(faults.slice(0, 7).map(({ name }) => name)).size).toBe(7);
    expect((await play(7, 3, undefined)).faults).toEqual(faults);
    expect((await play(8, 3, "m1")).faults).not.toEqual(faults);
  });
});

test.each<[Partial<AcknowledgedChange>, Partial<Change>, boolean]>([
  [{}, {}, true],
  [{}, { revision: 6 }, false],
  [{}, { key: "ab" }, false],
  [{}, { value: undefined }, false],
  [{ name: "a*" }, { key: "ab" }, false],
  [{ name: "a*", isGone: true }, { key: "ab", value: undefined }, true],
  [{ name: "\uFFFD*", isGone: true }, { key: "ä", value: undefined }, true],
  [{ name: formatRange({ key: Uint8Array.of(0), rangeEnd: Uint8Array.of(0) }), isGone: true }, { value: undefined }, true],
  [{ name: "k".repeat(256) }, { key: "k".repeat(300) }, true],
  [{ side: "api", name: "shop/a" }, { key: "/registry/pods/shop/a" }, true],
  [{ side: "api", name: "shop/a" }, { key: "/registry/pods/workshop/a" }, false],
])("a receipt is matched with a change: case %#", (receipt, change, isThere) => {
  expect(
    new CommittedLog([{ key: "a", revision: 5, value: "", ...change }]).has({ side: "store", name: "a", revision: 5, ...receipt }),
  ).toBe(isThere);
});

describe("the audit", () => {
  function auditOf(...revisions: readonly number[]) {
    const m2 = { revisions, compacted: 0, isDown: false };
    const audit = new WriteAudit(["m1", "m2"], async (master, { from, to }): Promise<ChangesPage> => {
      if (master === "m2" && m2.isDown) throw new Error("down");
      if (master === "m2" && from <= m2.compacted) return { kind: "compacted", revision: m2.compacted };
      const held = (master === "m2" ? m2.revisions : revisions).filter((revision) => revision >= from && revision <= to);
      return { kind: "changes", changes: held.map((revision) => ({ revision, key: "a", value: "" })) };
    });
    for (const revision of revisions) audit.add([{ side: "store", resource: "a", name: "a", revision }]);
    return async (change: Partial<typeof m2>) => {
      Object.assign(m2, change);
      await audit.check();
      return audit.result;
    };
  }
  test("finds a write that one master loses after it was checked, and counts it once", async () => {
    const check = auditOf(50_000, 2, 10_001, 10_002);
    expect(await check({})).toMatchObject({ lost: 0, uncheckedReasons: [] });
    expect(await check({ compacted: 2 })).toMatchObject({ lost: 0, uncheckedReasons: [] });
    await check({ revisions: [10_001, 10_002] });
    expect(await check({})).toMatchObject({ lost: 1, examples: [{ master: "m2", revision: 50_000 }] });
  });
  test("finds a lost write whose revision went to the same key again, but allows a name twice in one request", async () => {
    const audit = new WriteAudit(["m1"], async () => ({ kind: "changes", changes: [{ revision: 2, key: "a", value: "" }] }));
    const write = { side: "store", resource: "a", name: "a", revision: 2 } as const;
    for (const lost of [0, 1]) {
      audit.add([{ ...write }, { ...write }]);
      await audit.check();
      await audit.check();
      expect(audit.result.lost).toBe(lost);
    }
  });
  test.each([{ compacted: 2 }, { isDown: true }])("does not know with %o", async (state) => {
    expect(await auditOf(2, 3)(state)).toMatchObject({ lost: 0, uncheckedReasons: [expect.any(String)] });
  });
});
