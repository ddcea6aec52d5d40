import { type ClientEvent, COMPETING_WRITER } from "../table/index.js";
import { ABSENT } from "./compare.js";
import { parseItem } from "./fields.js";
import { type Change, type Difference, type Finding, type Item, idOf, isPlainKey } from "./types.js";

// Detects lost updates in `trimast try`, which tests a controller by injecting faults. The `write-rival` fault simulates a rival
// client that annotates an object just before the controller updates it. A correct controller handles the conflict and keeps
// the annotation.

/** The annotation's value is the object's UID, so a copy of it on another object does not count. */
function hasRivalAnnotation(item: Item): boolean {
  if (isPlainKey(item) || !item.text.includes(COMPETING_WRITER.annotation)) return false;
  const { metadata } = parseItem(item) as {
    readonly metadata: { readonly uid: string; readonly annotations?: Readonly<Record<string, string>> };
  };
  return metadata.annotations?.[COMPETING_WRITER.annotation] === metadata.uid;
}

export type LostUpdateVerdict = { readonly kind: "undecided" | "passed" } | { readonly kind: "lost"; readonly finding: Finding };

/** Follows the rival's annotation through the store's history. The verdict is undecided until the controller writes the object again. */
export function checkLostUpdate(history: readonly Change[], controllerEvents: readonly ClientEvent[]): LostUpdateVerdict {
  const rivalChange = history.find(({ item }) => hasRivalAnnotation(item));
  if (rivalChange === undefined) return { kind: "undecided" };

  const object = idOf(rivalChange.item);
  const writes = controllerEvents
    .filter((event) => event.kind === "write")
    .filter(({ resource, changed }) => changed.some(({ name }) => idOf({ resource, name }) === object));
  const findWrite = (change: Change) => writes.find(({ changed }) => changed.some(({ revision }) => revision === change.revision));
  const laterChanges = history.filter(({ item, revision }) => revision > rivalChange.revision && idOf(item) === object);

  const removal = laterChanges.find(({ item, isGone }) => isGone || !hasRivalAnnotation(item));
  if (removal === undefined) {
    // A write to a subresource, such as the status, could not have removed the annotation, and so proves nothing.
    const hasWrittenMainResource = laterChanges.some((change) => findWrite(change)?.subresource === "");
    return { kind: hasWrittenMainResource ? "passed" : "undecided" };
  }

  // Only an update by the controller can drop the annotation by accident.
  const write = findWrite(removal);
  if (removal.isGone || write?.verb !== "update") return { kind: "passed" };

  // Removing the annotation is not a lost update if the controller had read it first. `knowsRival` says whether it had, judging by the
  // managedFields in its request. If the request has none, the removal counts as deliberate only on an object that the controller created.
  const isCreatedByController = writes.some(({ verb }) => verb === "create");
  const isDeliberate = write.knowsRival ?? isCreatedByController;
  if (isDeliberate) return { kind: "passed" };

  const difference: Difference = {
    object,
    path: `metadata.annotations.${COMPETING_WRITER.annotation}`,
    expected: "kept",
    actual: ABSENT,
    breaksRule: true,
  };
  const text = "its update has undone a rival's write: after a conflict, read the object again and change that version";
  return { kind: "lost", finding: { kind: "state", text, differences: [difference] } };
}
