import { type ClientEvent, COMPETING_WRITER } from "../table/index.js";
import { ABSENT } from "./compare.js";
import { parseItem } from "./fields.js";
import { type Change, type Finding, type Item, idOf } from "./types.js";

// Detects lost updates in `trimast try`, which tests a controller by injecting faults. The `write-rival` fault simulates a competing
// writer (the rival): it annotates an object just before the controller updates it. A correct controller handles the conflict and keeps
// the annotation.
//
// An `Item` is a stored Kubernetes object or a plain etcd key, and a `Change` is one write to an item. The `events` are the
// controller's requests.

/** The annotation's value is the object's UID, so a copy of it on another object does not count. */
function hasCompetingAnnotation(item: Item): boolean {
  // An empty `resource` means a plain etcd key, which has no annotations.
  if (item.resource === "" || !item.text.includes(COMPETING_WRITER.annotation)) return false;
  const { metadata } = parseItem(item) as {
    readonly metadata: { readonly uid: string; readonly annotations?: Readonly<Record<string, string>> };
  };
  return metadata.annotations?.[COMPETING_WRITER.annotation] === metadata.uid;
}

/** The verdict is `open`, which means undecided, until the controller writes the object again. */
export type LostUpdateVerdict = { readonly kind: "open" | "passed" } | { readonly kind: "lost"; readonly finding: Finding };

/**
 * Checks what happened to the competing writer's annotation. The controller may delete the object, remove an annotation
 * that it has seen, or rewrite an object that it created. It must not drop the annotation by updating from a stale
 * version, or by blindly overwriting an object that it did not create.
 */
export function checkLostUpdate(changes: readonly Change[], events: readonly ClientEvent[]): LostUpdateVerdict {
  const competingChange = changes.find(({ item }) => hasCompetingAnnotation(item));
  if (competingChange === undefined) return { kind: "open" };
  const object = idOf(competingChange.item);
  const writes = events
    .filter((event) => event.kind === "write")
    .filter(({ resource, changed }) => changed.some(({ name }) => idOf({ resource, name }) === object));
  const findWrite = (change: Change) => writes.find(({ changed }) => changed.some(({ revision }) => revision === change.revision));
  const laterChanges = changes.filter(({ item, revision }) => revision > competingChange.revision && idOf(item) === object);
  const removal = laterChanges.find(({ item, isGone }) => isGone || !hasCompetingAnnotation(item));
  // The annotation has survived. That proves something only if the controller has since written the object itself,
  // rather than a subresource.
  if (removal === undefined) return { kind: laterChanges.some((change) => findWrite(change)?.subresource === "") ? "passed" : "open" };
  const write = findWrite(removal);
  const isCreatedByController = writes.some(({ verb }) => verb === "create");
  // `knowsRival` is true if the update was based on a version with the annotation, so that the controller removed it deliberately. It
  // is undefined if the request does not show that. The update then passes only if the controller created the object.
  if (removal.isGone || write?.verb !== "update" || (write.knowsRival ?? isCreatedByController)) return { kind: "passed" };
  const difference = {
    object,
    path: `metadata.annotations.${COMPETING_WRITER.annotation}`,
    expected: "kept",
    actual: ABSENT,
    // This marks a difference that a dedicated check has found, as opposed to a comparison with a run without faults.
    breaksRule: true as const,
  };
  const text = "its update has undone a rival's write: after a conflict, read the object again and change that version";
  return { kind: "lost", finding: { kind: "state", text, differences: [difference] } };
}
