import { expect, test } from "vitest";
import {
  decideRelease,
  formatReleaseRecord,
  LATEST_RELEASE as NEW,
  PREVIOUS_RELEASE as OLD,
  parseReleaseRecord,
  type ReleaseFacts,
} from "../../../src/kube/meta/index.ts";

const followed = (minor: number) => ({ minor, isChosen: false });
const chosen = (minor: number) => ({ minor, isChosen: true });
const decide = (facts: Partial<ReleaseFacts>) =>
  decideRelease({ record: undefined, hasOwnObjects: facts.record !== undefined, chosen: undefined, newest: NEW, ...facts });

test.each<[string, Partial<ReleaseFacts>, ReturnType<typeof decideRelease>]>([
  ["a new cluster, or one that Kubernetes wrote", {}, { release: NEW, store: followed(37) }],
  ["a new API beside masters of 0.10.0 stores nothing that they could meet", { newest: OLD }, { release: OLD }],
  ["data of 0.10.0, during an upgrade", { hasOwnObjects: true, newest: OLD }, { release: OLD }],
  ["a restored backup of 0.10.0", { hasOwnObjects: true }, { release: OLD }],
  ["a later start", { record: followed(37) }, { release: NEW }],
  ["a choice is kept without the setting", { record: chosen(36) }, { release: OLD }],
  ["a new cluster of the previous release", { chosen: OLD }, { release: OLD, store: chosen(36) }],
  ["a choice before finish-upgrade", { hasOwnObjects: true, newest: OLD, chosen: OLD }, { release: OLD, store: chosen(36) }],
  ["the same choice again", { record: chosen(36), chosen: OLD }, { release: OLD }],
  ["a later choice", { record: chosen(36), chosen: NEW }, { release: NEW, store: chosen(37) }],
])("%s", (_, facts, expected) => {
  expect(decide(facts)).toEqual(expected);
});

test.each<[Partial<ReleaseFacts>, string]>([
  [{ record: followed(37), chosen: OLD }, "cannot go back to 1.36"],
  [{ hasOwnObjects: true, newest: OLD, chosen: NEW }, "only after `trimast finish-upgrade`"],
  [{ record: followed(38) }, "serves Kubernetes 1.38"],
])("%j is refused", (facts, why) => {
  expect(() => decide(facts)).toThrow(why);
});

test("a record reads as it was written, and a damaged one as unknown", () => {
  expect(formatReleaseRecord(chosen(36))).toBe('{"minor":36,"isChosen":true}');
  expect(parseReleaseRecord(formatReleaseRecord(followed(37)))).toEqual(followed(37));
  expect(parseReleaseRecord('{"minor":3')).toBeUndefined();
});
