import { type ClientEvent, COMPETING_WRITER } from "../table/index.ts";
import { ABSENT } from "./compare.ts";
import { parseItem } from "./fields.ts";
import { type Change, type Difference, type Finding, type Item, idOf, isPlainKey } from "./types.ts";

// Detects lost updates in `trimast try`, which tests a controller by injecting faults.
//
// The `write-rival` fault simulates a competing writer (the rival), which annotates an object just before the controller updates it.
// The update then gets a conflict. A correct controller reads the object again and changes that version, which keeps the annotation.
// A faulty controller overwrites the object with its outdated copy, which removes the annotation.

/**
 * An item is an API object or a plain etcd key. The rival sets the annotation to the object's UID, so an annotation that the controller
 * has copied to another object does not count.
 */
function hasRivalAnnotation(item: Item): boolean {
  if (isPlainKey(item) || !item.text.includes(COMPETING_WRITER.annotation)) return false;
  const { metadata } = parseItem(item) as {
    readonly metadata: { readonly uid: string; readonly annotations?: Readonly<Record<string, string>> };
  };
  return metadata.annotations?.[COMPETING_WRITER.annotation] === metadata.uid;
}

export type LostUpdateVerdict = { readonly kind: "undecided" | "passed" } | { readonly kind: "lost"; readonly finding: Finding };

/**
 * Checks whether the controller has removed the rival's annotation by accident. The verdict is undecided until there is a write to judge.
 *
 * `history` lists the changes in the store by all clients, and `controllerEvents` lists the controller's requests. A change was made by
 * the controller if one of its writes has the same revision.
 */
export function checkLostUpdate(history: readonly Change[], controllerEvents: readonly ClientEvent[]): LostUpdateVerdict {
  const rivalChange = history.find(({ item }) => hasRivalAnnotation(item));
  if (rivalChange === undefined) return { kind: "undecided" };

  const objectId = idOf(rivalChange.item);
  const controllerWrites = controllerEvents
    .filter((event) => event.kind === "write")
    .filter(({ resource, changed }) => changed.some(({ name }) => idOf({ resource, name }) === objectId));
  const findControllerWrite = (change: Change) =>
    controllerWrites.find(({ changed }) => changed.some(({ revision }) => revision === change.revision));
  const laterChanges = history.filter(({ item, revision }) => revision > rivalChange.revision && idOf(item) === objectId);

  const removal = laterChanges.find(({ item, isGone }) => isGone || !hasRivalAnnotation(item));
  if (removal === undefined) {
    // A write to a subresource, such as the status, could not have removed the annotation, and so proves nothing.
    const hasWrittenMainResource = laterChanges.some((change) => findControllerWrite(change)?.subresource === "");
    return { kind: hasWrittenMainResource ? "passed" : "undecided" };
  }

  // Only an update (PUT) by the controller counts. A deletion of the object, a patch, or another client's write is not a lost update.
  const write = findControllerWrite(removal);
  if (removal.isGone || write?.verb !== "update") return { kind: "passed" };

  // The controller may remove an annotation that it has read. The managedFields in its update show whether it had seen the rival's write.
  const hasSeenAnnotation = write.knowsRival;
  // That is undefined for an update without managedFields, which counts as built from scratch. A controller may overwrite an object
  // in this way only if it has created the object.
  const isCreatedByController = controllerWrites.some(({ verb }) => verb === "create");
  const isDeliberate = hasSeenAnnotation ?? isCreatedByController;
  if (isDeliberate) return { kind: "passed" };

  const difference: Difference = {
    object: objectId,
    path: `metadata.annotations.${COMPETING_WRITER.annotation}`,
    expected: "kept",
    actual: ABSENT,
    breaksRule: true,
  };
  const text = "its update has undone a rival's write: after a conflict, read the object again and change that version";
  return { kind: "lost", finding: { kind: "state", text, differences: [difference] } };
}
