import { type ClientEvent, RIVAL } from "../table/index.js";
import { ABSENT } from "./compare.js";
import { parseItem } from "./fields.js";
import { type Change, type Finding, type Item, idOf } from "./types.js";

// Detects lost updates in `trimast try`, which tests a controller by injecting faults. The `write-rival` fault simulates
// a competing writer: it annotates an object just before the controller updates it. A correct controller handles the
// conflict and keeps the annotation.

function hasRivalAnnotation(item: Item): boolean {
  if (item.resource === "" || !item.text.includes(RIVAL.annotation)) return false;
  const { metadata } = parseItem(item) as {
    readonly metadata: { readonly uid: string; readonly annotations?: Readonly<Record<string, string>> };
  };
  return metadata.annotations?.[RIVAL.annotation] === metadata.uid;
}

/** The verdict is `open` until the controller writes the object again. */
export type RivalVerdict = { readonly kind: "open" | "passed" } | { readonly kind: "lost"; readonly finding: Finding };

/**
 * Checks what happened to the competing writer's annotation. The controller may delete the object, remove an annotation
 * that it has seen, or rewrite an object that it created. It must not drop the annotation by updating from a stale
 * version, or by blindly overwriting an object that it did not create.
 */
export function judgeRival(changes: readonly Change[], events: readonly ClientEvent[]): RivalVerdict {
  const rivalChange = changes.find(({ item }) => hasRivalAnnotation(item));
  if (rivalChange === undefined) return { kind: "open" };
  const object = idOf(rivalChange.item);
  const writes = events
    .filter((event) => event.kind === "write")
    .filter(({ resource, changed }) => changed.some(({ name }) => idOf({ resource, name }) === object));
  const findWrite = (change: Change) => writes.find(({ changed }) => changed.some(({ revision }) => revision === change.revision));
  const later = changes.filter(({ item, revision }) => revision > rivalChange.revision && idOf(item) === object);
  const loss = later.find(({ item, isGone }) => isGone || !hasRivalAnnotation(item));
  if (loss === undefined) return { kind: later.some((change) => findWrite(change)?.subresource === "") ? "passed" : "open" };
  const write = findWrite(loss);
  const isCreatedByProgram = writes.some(({ verb }) => verb === "create");
  // `knowsRival` tells whether the update was based on a version with the annotation. It is undefined if the request
  // does not show that.
  if (loss.isGone || write?.verb !== "update" || (write.knowsRival ?? isCreatedByProgram)) return { kind: "passed" };
  const difference = {
    object,
    path: `metadata.annotations.${RIVAL.annotation}`,
    expected: "kept",
    actual: ABSENT,
    breaksRule: true as const,
  };
  const text = "its update has undone a rival's write: after a conflict, read the object again and change that version";
  return { kind: "lost", finding: { kind: "state", text, differences: [difference] } };
}
