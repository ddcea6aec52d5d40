import { equalJson, type Json, type JsonObject, type KubeObject, secondsText } from "../../../kube/meta/index.ts";
import { dropDisabledFields } from "../../../kube/schema/index.ts";
import type { Identifiers } from "../../../lib/host/index.ts";
import { releaseOfRow, type Strategy, type WriteContext } from "../resources/index.ts";
import type { SharedParts } from "./crowds.ts";
import { generatedName } from "./names.ts";
import { getStorageCodec } from "./objects.ts";
import type { Target, Writer } from "./types.ts";

function contextOf(target: Target, writer: Writer, ids: Identifiers): WriteContext {
  const { user, dryRun, nowMs, warn } = writer;
  return { user, release: releaseOfRow(target.row), namespace: target.namespace, nowMs, dryRun, newUid: () => ids.uuid(), warn };
}

/** The name and namespace of a new object. One that is generated is another one at each call. */
export function nameNew(target: Target, { metadata }: KubeObject, ids: Identifiers): void {
  if (target.name !== "") metadata.name = target.name;
  else if (!metadata.name && metadata.generateName) metadata.name = newName(target, metadata.generateName, ids);
  if (target.row.namespaced) metadata.namespace = target.namespace;
}
const newName = (target: Target, prefix: string, ids: Identifiers): string =>
  target.row.strategy.literalGenerateName ? prefix : generatedName(prefix, ids);

/** What only an object has that was stored before. */
const OF_STORED_OBJECTS = ["deletionTimestamp", "deletionGracePeriodSeconds", "selfLink", "resourceVersion"] as const;

/** What new objects have in common, and what none has: ids and generated names. */
export interface NewParts {
  readonly shared: SharedParts;
  readonly ids: Identifiers;
}

/** Fills in what the system decides of a new object. Changes `object`. */
export function prepareNew(target: Target, object: KubeObject, writer: Writer, { shared, ids }: NewParts): void {
  const { strategy } = target.row;
  const meta = object.metadata;
  for (const field of OF_STORED_OBJECTS) if (meta[field] !== undefined) delete meta[field];
  meta.uid = ids.uuid();
  meta.creationTimestamp = secondsText(writer.nowMs);
  setNamespace(target, meta);
  if (strategy.generation) meta.generation = 1;
  dropDisabled(target, object, undefined);
  strategy.prepareForCreate?.(object, contextOf(target, writer, ids));
  getStorageCodec(target.row).complete(object);
  if (strategy.alike !== undefined) shared.share(object, strategy.alike);
}

/** What the stored object decides, then the strategy. Changes `object`. */
export function prepareChanged(target: Target, object: KubeObject, old: KubeObject, writer: Writer, ids: Identifiers): void {
  const strategy: Strategy = target.part?.strategy ?? target.row.strategy;
  const meta = object.metadata;
  setNamespace(target, meta);
  takeFrom(meta, old.metadata, ["creationTimestamp", "generation", "selfLink"]);
  if (old.metadata.deletionTimestamp) takeFrom(meta, old.metadata, ["deletionTimestamp"]);
  meta.uid ||= old.metadata.uid ?? "";
  if (meta.deletionGracePeriodSeconds === undefined) takeFrom(meta, old.metadata, ["deletionGracePeriodSeconds"]);
  dropDisabled(target, object, old);
  strategy.prepareForUpdate?.(object, old, contextOf(target, writer, ids));
  getStorageCodec(target.row).complete(object);
  bumpGeneration(target, object, old);
  meta.resourceVersion = old.metadata.resourceVersion ?? "";
}

/** This comes before the strategy, which must not take a field that is never stored for a change. */
function dropDisabled({ row }: Target, object: KubeObject, old: KubeObject | undefined): void {
  if (row.custom !== undefined || row.stored === undefined) return;
  dropDisabledFields(row.stored.schema(), object as JsonObject, old as JsonObject | undefined);
}

type Meta = KubeObject["metadata"];
/** A cluster kind's is taken away, whatever was sent. */
function setNamespace(target: Target, meta: Meta): void {
  if (target.row.namespaced) meta.namespace = target.namespace;
  else delete meta.namespace;
}
function takeFrom(meta: Meta, old: Meta, fields: readonly (keyof Meta)[]): void {
  const to = meta as { [key: string]: unknown };
  for (const field of fields) {
    if (old[field] === undefined) delete to[field];
    else to[field] = old[field];
  }
}

function bumpGeneration(target: Target, object: KubeObject, old: KubeObject): void {
  const generation = target.row.strategy.generation;
  if (!generation || target.part?.strategy.keepsGeneration) return;
  const [now, was] = [generation.of(object), generation.of(old)];
  if (!now.every((value, i) => equalJson(value as Json, was[i] as Json))) object.metadata.generation = (old.metadata.generation ?? 0) + 1;
}

/**
 * True if the update removes the last finalizer of an object that is being deleted, and its grace period is over: the object is then
 * removed.
 */
export function diesWithUpdate(object: KubeObject, old: KubeObject, target: Target): boolean {
  if (!old.metadata.deletionTimestamp) return false;
  if ((object.metadata.finalizers ?? []).length > 0) return false;
  if (target.row.strategy.held?.(object)) return false;
  const grace = object.metadata.deletionGracePeriodSeconds ?? 0;
  const hadFinalizers = (old.metadata.finalizers ?? []).length > 0 || target.row.strategy.held?.(old) === true;
  return hadFinalizers && grace === 0;
}
