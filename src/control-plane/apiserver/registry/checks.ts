import type { FieldError, Json, KubeObject } from "../../../kube/meta/index.ts";
import { areCommonOwners, withFormerTimes } from "../../../kube/patch/index.ts";
import { pushAll } from "../../../lib/base/index.ts";
import { releaseOfRow, type Strategy } from "../resources/index.ts";
import {
  dnsSubdomainErrors,
  enforceDeclarativeRules,
  finalizerNameErrors,
  metaErrors,
  metaUpdateErrors,
  nameErrors,
  pathSegmentErrors,
} from "../validation/index.ts";
import { keepText } from "./joined-text.ts";
import { refuse } from "./refusals.ts";
import type { Target, Writer } from "./types.ts";

/** Refuses what is invalid, warns, and gives the rest its canonical form. Changes `object`. */
export function checkNew(target: Target, object: KubeObject, writer: Writer): void {
  const { strategy } = target.row;
  refuse(target, object, withDeclarativeErrors(target, newErrors(target, object), object));
  for (const text of strategy.warnings?.(object, undefined, { release: releaseOfRow(target.row) }) ?? []) writer.warn(text);
  strategy.canonicalize?.(object);
}

/** The same for a change; what the field managers did not change keeps its time. */
export function checkChanged(target: Target, object: KubeObject, old: KubeObject, writer: Writer): void {
  const strategy: Strategy = target.part?.strategy ?? target.row.strategy;
  const errors = changeErrors(target, strategy, { object, old, writer });
  refuse(target, object, withDeclarativeErrors(target, errors, object, old));
  for (const text of strategy.warnings?.(object, old, { release: releaseOfRow(target.row) }) ?? []) writer.warn(text);
  strategy.canonicalize?.(object);
  const { managedFields } = object.metadata;
  if (managedFields !== undefined && areCommonOwners(managedFields)) keepText(managedFields as Json[]);
  object.metadata = withFormerTimes(object, old).metadata;
}

function withDeclarativeErrors(
  { row }: Target,
  errors: readonly FieldError[],
  object: KubeObject,
  old?: KubeObject,
): readonly FieldError[] {
  return row.custom !== undefined || row.stored === undefined ? errors : enforceDeclarativeRules(row.stored.schema(), errors, object, old);
}

/** The kind's own rules with its own rules of a name; only where these find nothing, what holds for every object. */
function newErrors(target: Target, object: KubeObject): readonly FieldError[] {
  const { row } = target;
  const name = row.strategy.nameErrors ?? dnsSubdomainErrors;
  const rules = { namespaced: row.namespaced, name, standardFinalizers: true };
  const own = [
    ...(row.strategy.ownMetadata ? [] : metaErrors(object.metadata, rules)),
    ...(row.strategy.validate?.(object, { release: releaseOfRow(row) }) ?? []),
  ];
  if (own.length > 0) return own;
  // Metadata that the first look found nothing in can only break what differs: the rules of names.
  return row.strategy.ownMetadata
    ? metaErrors(object.metadata, { namespaced: row.namespaced, name: pathSegmentErrors })
    : nameErrors(object.metadata, "metadata", pathSegmentErrors);
}

const STANDARD = { standardFinalizers: true } as const;
/** Checks the rules for all objects, then the kind's own: most of these check the metadata's changes again. */
function changeErrors(
  target: Target,
  strategy: Strategy,
  { object, old, writer }: { readonly object: KubeObject; readonly old: KubeObject; readonly writer: Writer },
): readonly FieldError[] {
  const { metadata } = object;
  const repeats = strategy.validateUpdate && !strategy.ownMetadata;
  const found = [
    ...metaErrors(metadata, { namespaced: target.row.namespaced, name: pathSegmentErrors }),
    ...metaUpdateErrors(metadata, old.metadata),
  ];
  if (repeats) pushAll(found, found.length === 0 ? finalizerNameErrors(metadata) : metaUpdateErrors(metadata, old.metadata, STANDARD));
  pushAll(
    found,
    strategy.validateUpdate?.(object, old, { warn: writer.warn, nowMs: writer.nowMs, release: releaseOfRow(target.row) }) ?? [],
  );
  return found;
}
