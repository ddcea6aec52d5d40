// Tier change: it is too slow for the quick tier.
import * as fc from "fast-check";
import { describe, expect, test } from "vitest";
import { sought } from "../../../../src/control-plane/apiserver/storage/differences.ts";
import { Packer } from "../../../../src/control-plane/apiserver/storage/packed.ts";
import { utf8, utf8Text } from "../../../../src/lib/base/index.ts";
import { property } from "../../../kit/property.ts";

const KEY = "/registry/events/default/web-1.18f1";
/** Packed and made of it again. */
const again = (packer: Packer, value: Uint8Array, key = KEY): string => packer.pack(utf8Text(value), key)?.text(key) ?? utf8Text(value);
const event = (i: number, more: object = {}) =>
  utf8(
    JSON.stringify({
      kind: "Event",
      metadata: { name: `web-${i}.18f${i}`, namespace: "default", uid: `0000-${i}` },
      ...{ involvedObject: { kind: "Pod", name: `web-${i}` }, reason: "Scheduled", message: `Successfully assigned web-${i}` },
      ...{ source: { component: "default-scheduler" }, count: 1, type: "Normal", note: "ä€😀\\" },
      ...more,
    }),
  );

describe("texts of one kind", () => {
  test("are the same again", () => {
    const packer = new Packer();
    for (let i = 0; i < 200; i++) {
      const value = i % 7 === 0 ? event(i, { series: { count: i } }) : event(i);
      expect(again(packer, value)).toBe(utf8Text(value));
    }
  });

  // Each of these could be taken for a name, a UUID or a place when it is read again.
  const pieces = ["web-1.18f1", "web-1", "web", "", "a", "\\u0001", "ä€😀", "2026-01-01T00:00:00Z", "3f2b8c1e-0d22-4a5b-9c22-222222222222"];
  const uuid = "e6fdf1b4-d5f6-459a-9595-eed37e2f8a61";
  const uuids = [uuid, uuid.toUpperCase(), uuid.replaceAll("-", "0"), uuid.replace("61", "6x")];
  const keys = [KEY, "/registry/events/default/web-1", "/registry/events/default/.a", "web-1."];
  const piece = fc.constantFrom(...pieces, ...uuids);
  property([fc.array(fc.array(piece, { minLength: 40, maxLength: 41 }), { maxLength: 20 }), fc.constantFrom(...keys)])(
    "that repeat names, times and identities are the same again",
    (texts, key) => {
      const packer = new Packer();
      const common = Array.from({ length: 100 }, (_, i) => `this is in all of them: ${i}`);
      for (const text of texts.map((all) => JSON.stringify([...all, ...common]))) expect(again(packer, utf8(text), key)).toBe(text);
    },
  );

  property([fc.array(fc.array(piece, { minLength: 40, maxLength: 41 }), { maxLength: 20 }), fc.constantFrom(...keys)])(
    "never deny a piece that they have",
    (texts, key) => {
      const packer = new Packer();
      const common = Array.from({ length: 100 }, (_, i) => `this is in all of them: ${i}`);
      for (const all of texts) {
        const packed = packer.pack(JSON.stringify([...all, ...common]), key);
        for (const one of all.filter((p) => /^[\w.:-]+$/.test(p))) expect(packed?.mayHave(sought(one), key) ?? true).toBe(true);
      }
    },
  );

  test("deny the names and identities of others", () => {
    const packer = new Packer();
    const [, , packed] = [1, 2, 3].map((i) => packer.pack(utf8Text(event(i, { uid: uuid.replace("61", `6${i}`) })), "events/x"));
    const asked = ["web-3", "web-2", uuid.replace("61", "63"), uuid.replace("61", "62"), "Scheduled"];
    expect(asked.map((one) => packed?.mayHave(sought(one), "events/x"))).toEqual([true, false, true, false, true]);
  });

  test("of too many pieces stay as they are", () => {
    expect(new Packer().pack(JSON.stringify(Array.from({ length: 2_000 }, String)), KEY)).toBeUndefined();
  });

  test("that share little with the pattern stay as they are, until another pattern is due", () => {
    const packer = new Packer();
    const text = (i: number) => JSON.stringify({ a: String(i).repeat(100) });
    expect(packer.pack(text(1), KEY)).toBeDefined();
    const packed = Array.from({ length: 64 }, () => packer.pack(text(2), KEY) !== undefined);
    expect(packed.indexOf(true)).toBe(63);
    expect(packer.pack(text(2), KEY)).toBeDefined();
  });

  property([fc.array(fc.json({ maxDepth: 3 }), { maxLength: 20 })])("of any form are the same again", (texts) => {
    const packer = new Packer();
    for (const text of texts) expect(again(packer, utf8(text))).toBe(text);
  });
});
