import { expect, test } from "vitest";
import { type Change, checkLostUpdate } from "../../src/faults/search/index.ts";
import { type ClientEvent, COMPETING_WRITER } from "../../src/faults/table/index.ts";

function version(revision: number, isMarked: boolean, name = "a"): Change {
  const metadata = { uid: name, annotations: isMarked ? { [COMPETING_WRITER.annotation]: "a" } : {} };
  return { revision, isGone: false, item: { resource: "sets", name, text: JSON.stringify({ metadata }), isLeased: false } };
}
function write(verb: string, revision: number, more = {}, name = "a"): ClientEvent {
  const subject = { side: "api", user: "program", verb, resource: "sets", subresource: "", name } as const;
  return { ...subject, kind: "write", outcome: "stored", changed: [{ name, revision }], atMs: 0, ...more };
}
const [created, without] = [write("create", 1), [version(3, false)]];

test.each([
  ["has not tried again", [], [], "undecided"],
  ["keeps the annotation", [version(3, true)], [write("update", 3)], "passed"],
  ["sends its old copy again", without, [created, write("update", 3, { knowsRival: false })], "lost"],
  ["writes another's object from scratch", without, [write("update", 3)], "lost"],
  ["writes its own object from scratch", without, [created, write("update", 3)], "passed"],
  ["removes what it has read", without, [write("update", 3, { knowsRival: true })], "passed"],
  ["deletes and recreates", [{ ...version(3, true), isGone: true }, version(4, false)], [write("delete", 3), write("create", 4)], "passed"],
  ["drops a copy in a child", [version(3, true, "b"), version(4, false, "b")], [write("update", 4, {}, "b")], "undecided"],
  ["is not the one that removes it", without, [], "passed"],
] as const)("after a rival's write, a program that %s", (_, changes, events, verdict) => {
  expect(checkLostUpdate([version(1, false), version(2, true), ...changes], events).kind).toBe(verdict);
});
