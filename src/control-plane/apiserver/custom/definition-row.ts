import { isObject, type KubeObject } from "../../../kube/meta/index.ts";
import type { ResourceRow, Strategy } from "../resources/index.ts";
import { definitionErrors, definitionStatusErrors, definitionUpdateErrors, schemasOf } from "./checks/definition.ts";
import { someSchema } from "./checks/props.ts";
import { CLEANUP, PENDING, withCondition } from "./conditions.ts";
import { flag, specOf, statusOf, text, texts, versionsOf } from "./read.ts";
import { isKnownFormat } from "./values/formats.ts";

/** The row of definitions themselves, with what only this room knows of them. */
export function definitionRow(row: ResourceRow): ResourceRow {
  const { prepareForCreate, prepareForUpdate } = row.strategy;
  const strategy: Strategy = {
    ...row.strategy,
    ownMetadata: true,
    validate: definitionErrors,
    validateUpdate: definitionUpdateErrors,
    warnings: (object, old) => [...formatWarnings(object, old), ...setWarnings(object).difference(setWarnings(old))],
    defaultPropagation: "none",
    prepareForCreate: (object, context) => {
      prepareForCreate?.(object, context);
      keepStored(object);
    },
    prepareForUpdate: (object, old, context) => {
      prepareForUpdate?.(object, old, context);
      keepStored(object);
    },
    deleting: (object) => {
      const finalizers = object.metadata.finalizers ?? [];
      if (!finalizers.includes(CLEANUP)) object.metadata.finalizers = [...finalizers, CLEANUP];
      object["status"] = withCondition(statusOf(object), PENDING, object.metadata.deletionTimestamp as string);
    },
  };
  const subresources = row.subresources.map((s) =>
    s.kind === "part" ? { ...s, strategy: { ...s.strategy, ownMetadata: true as const, validateUpdate: definitionStatusErrors } } : s,
  );
  return { ...row, strategy, subresources };
}

/** Warns about unknown formats, because they are ignored. */
function formatWarnings(object: KubeObject, old: KubeObject | undefined): readonly string[] {
  const known = new Set(old === undefined ? [] : unknownFormats(old));
  return unknownFormats(object)
    .filter((f) => !known.has(f))
    .map((f) => `unrecognized format ${JSON.stringify(f)}`);
}
function unknownFormats(crd: KubeObject): readonly string[] {
  const found: string[] = [];
  for (const schema of schemasOf(specOf(crd)))
    someSchema(schema, (p) => {
      const format = text(p, "format");
      if (format !== "" && !isKnownFormat(text(p, "type"), format)) found.push(format);
      return false;
    });
  return found;
}

/** Warns about sets of objects or arrays, whose items neither server-side apply nor CEL can compare. */
function setWarnings(crd: KubeObject | undefined): ReadonlySet<string> {
  const schemas = crd === undefined ? [] : schemasOf(specOf(crd));
  const hasSetOf = (type: string): boolean =>
    schemas.some((schema) =>
      someSchema(schema, (p) => p["x-kubernetes-list-type"] === "set" && isObject(p["items"]) && p["items"]["type"] === type),
    );
  const warningOf = (type: string): string =>
    `x-kubernetes-list-type: set for items of type "${type}" is not supported by server-side apply or CEL validation rules`;
  return new Set(["array", "object"].filter(hasSetOf).map(warningOf));
}

/**
 * Records the storage version in status.storedVersions. It stays there until a client removes it, when no object is stored in it any more.
 */
function keepStored(object: KubeObject): void {
  const storage = versionsOf(object).find((v) => flag(v, "storage"));
  const status = statusOf(object);
  const stored = texts(status, "storedVersions");
  if (storage === undefined || stored.includes(text(storage, "name"))) return;
  object["status"] = { ...EMPTY_STATUS, ...status, storedVersions: [...stored, text(storage, "name")] };
}
/** As the system prints what is not there yet. */
const EMPTY_STATUS = { conditions: null, acceptedNames: { plural: "", kind: "" }, storedVersions: null };
