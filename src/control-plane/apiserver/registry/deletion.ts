import { conflict, internalError, type KubeObject, secondsText } from "../../../kube/meta/index.ts";
import type { DeleteOptions } from "../resources/index.ts";
import { storedKind } from "./refusals.ts";
import type { Target } from "./types.ts";

const ORPHAN = "orphan";
const FOREGROUND = "foregroundDeletion";

/** The result of a DELETE for the object's present state. */
type DeletePlan =
  /** The object is being deleted already, and this request changes nothing. */
  | { readonly kind: "pending" }
  /** The object is marked and stays: because of finalizers, a grace period, or a namespace's contents. */
  | { readonly kind: "mark"; readonly object: KubeObject }
  /** `object`: as it was last. `isOver`: this request ends its grace period, and it is marked so. */
  | { readonly kind: "remove"; readonly object: KubeObject; readonly isOver: boolean };

/** Checks preconditions first, then graceful deletion, then finalizers, as Kubernetes' BeforeDelete and Store.Delete. */
export function planDeletion(target: Target, stored: KubeObject, options: DeleteOptions, nowMs: number): DeletePlan {
  checkPreconditions(target, stored, options);
  const object: KubeObject = { ...stored, metadata: { ...stored.metadata } };
  const { strategy } = target.row;
  if (strategy.deleting) {
    if (!object.metadata.deletionTimestamp) {
      object.metadata.deletionTimestamp = secondsText(nowMs);
      strategy.deleting(object);
      setFinalizers(object, target, options);
      return { kind: "mark", object };
    }
    if (strategy.held?.(object)) return { kind: "pending" };
  }
  const graceful = gracefully(target, object, options, nowMs);
  if (graceful === "pending") return { kind: "pending" };
  setFinalizers(object, target, options);
  const held = (object.metadata.finalizers ?? []).length > 0;
  if (graceful === "no" && !held) return { kind: "remove", object, isOver: false };
  if (graceful === "no") markNow(object, nowMs);
  else if (!held && object.metadata.deletionGracePeriodSeconds === 0) return { kind: "remove", object, isOver: true };
  return { kind: "mark", object };
}

export function checkPreconditions(target: Target, object: KubeObject, options: DeleteOptions): void {
  const { uid, resourceVersion } = options.preconditions ?? {};
  const { metadata } = object;
  if (target.row.strategy.deleting) {
    // Namespaces and CRDs each have their own check in Kubernetes, and the texts differ by this letter.
    const failed = target.row.kind === "Namespace" ? "Precondition failed" : "precondition failed";
    const wrong = (what: string, a: string, b: string) =>
      conflict(
        { group: target.row.group, resource: target.row.resource },
        target.name,
        `${failed}: ${what} in precondition: ${a}, ${what} in object meta: ${b}`,
      );
    if (uid !== undefined && uid !== metadata.uid) throw wrong("UID", uid, metadata.uid ?? "");
    if (resourceVersion !== undefined && resourceVersion !== metadata.resourceVersion)
      throw wrong("ResourceVersion", resourceVersion, metadata.resourceVersion ?? "");
    return;
  }
  const kind = { group: storedKind(target, object).group, resource: target.row.kind };
  if (uid !== undefined && uid !== metadata.uid) {
    const why = `the UID in the precondition (${uid}) does not match the UID in record (${metadata.uid}). The object might have been deleted and then recreated`;
    throw conflict(kind, metadata.name ?? "", why);
  }
  if (resourceVersion !== undefined && resourceVersion !== metadata.resourceVersion) {
    const why = `the ResourceVersion in the precondition (${resourceVersion}) does not match the ResourceVersion in record (${metadata.resourceVersion}). The object might have been modified`;
    throw conflict(kind, metadata.name ?? "", why);
  }
}

/** Sets the deletion time and grace period; a running grace period can only be shortened. */
function gracefully(target: Target, object: KubeObject, options: DeleteOptions, nowMs: number): "no" | "yes" | "pending" {
  const { grace } = target.row.strategy;
  if (!grace) return "no";
  const meta = object.metadata;
  const asked = options.gracePeriodSeconds === undefined ? undefined : options.gracePeriodSeconds < 0 ? 1 : options.gracePeriodSeconds;
  if (meta.deletionTimestamp) {
    const running = meta.deletionGracePeriodSeconds ?? 0;
    if (running === 0) return "no";
    if (asked === undefined || asked >= running) return "pending";
    shorten(object, asked, running, nowMs);
    return "yes";
  }
  const given = grace(object, { ...options, ...(asked === undefined ? {} : { gracePeriodSeconds: asked }) });
  if (!given) return "no";
  if (!Number.isSafeInteger(given.seconds)) throw internalError("options.GracePeriodSeconds should not be nil");
  meta.deletionTimestamp = secondsText(nowMs + given.seconds * 1_000);
  meta.deletionGracePeriodSeconds = given.seconds;
  if (meta.generation) meta.generation++;
  return "yes";
}
/** Not in the past; an object with a running grace period gets at least one more second. */
function shorten(object: KubeObject, asked: number, running: number, nowMs: number): void {
  const began = Date.parse(object.metadata.deletionTimestamp as string) - running * 1_000;
  const over = began + asked * 1_000 < nowMs;
  object.metadata.deletionTimestamp = secondsText(over ? nowMs : began + asked * 1_000);
  object.metadata.deletionGracePeriodSeconds = over && asked !== 0 ? 1 : asked;
}
function markNow(object: KubeObject, nowMs: number): void {
  const meta = object.metadata;
  if (!meta.deletionTimestamp) {
    meta.deletionTimestamp = secondsText(nowMs);
    if (meta.generation) meta.generation++;
  }
  meta.deletionGracePeriodSeconds = 0;
}

/** "orphan" and "foregroundDeletion" tell the garbage collector what to do with dependents before the object goes. */
function setFinalizers(object: KubeObject, target: Target, options: DeleteOptions): void {
  if (target.row.strategy.defaultPropagation === "none") return;
  const had = object.metadata.finalizers ?? [];
  const wanted = propagationFinalizer(had, target, options);
  const others = had.filter((f) => f !== ORPHAN && f !== FOREGROUND);
  const finalizers = wanted === undefined ? others : [...others, wanted];
  const same = finalizers.length === had.length && finalizers.every((f) => had.includes(f));
  if (same) return;
  if (finalizers.length === 0) delete object.metadata.finalizers;
  else object.metadata.finalizers = finalizers;
}
function propagationFinalizer(had: readonly string[], target: Target, options: DeleteOptions): string | undefined {
  if (options.orphanDependents !== undefined) return options.orphanDependents ? ORPHAN : undefined;
  if (options.propagationPolicy !== undefined) {
    return options.propagationPolicy === "Orphan" ? ORPHAN : options.propagationPolicy === "Foreground" ? FOREGROUND : undefined;
  }
  if (had.includes(ORPHAN)) return ORPHAN;
  if (had.includes(FOREGROUND)) return FOREGROUND;
  return target.row.strategy.defaultPropagation === "orphan" ? ORPHAN : undefined;
}
