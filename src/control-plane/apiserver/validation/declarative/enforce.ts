import { equalJson, type FieldError, isObject, type Json, type JsonObject, type KubernetesRelease } from "../../../../kube/meta/index.ts";
import { type FieldSchema, type KindSchema, type ObjectSchema, releaseOfKind, type Schema } from "../../../../kube/schema/index.ts";
import { pushAll } from "../../../../lib/base/index.ts";
import { type Errors, IMMUTABLE, NONE } from "../shared/rules.ts";
import { NOT_MODIFIABLE } from "./rules.ts";
import { DECLARATIVE_RULES } from "./table.ts";
import type { FieldRule, FieldValue, TypeRules } from "./types.ts";

/** Only types that have a rule, or contain one that has, get a plan. Most kinds have none, and cost one lookup. */
interface Plan {
  readonly whole: TypeRules["whole"];
  readonly fields: readonly { readonly schema: FieldSchema; readonly rules: readonly FieldRule[]; readonly inner: Plan | undefined }[];
}
interface Walk {
  readonly release: KubernetesRelease;
  readonly errors: FieldError[];
}

const plans = new Map<ObjectSchema, Plan | undefined>();
function planOf(schema: Schema): Plan | undefined {
  if (schema.kind === "list") return planOf(schema.items);
  if (schema.kind === "map") return planOf(schema.values);
  if (schema.kind !== "object") return undefined;
  if (plans.has(schema)) return plans.get(schema);
  // A recursive type is not visited again.
  plans.set(schema, undefined);
  const own = DECLARATIVE_RULES[schema.name.replace("io.k8s.api.", "")];
  const fields = [...schema.fields.values()]
    .map((field) => ({ schema: field, rules: own?.fields?.[field.name] ?? [], inner: planOf(field.schema) }))
    .filter(({ rules, inner }) => rules.length > 0 || inner !== undefined);
  const plan = own === undefined && fields.length === 0 ? undefined : { whole: own?.whole, fields };
  plans.set(schema, plan);
  return plan;
}

function isUnset({ pointer, schema }: FieldSchema, value: Json | undefined): boolean {
  if (value === undefined || value === null) return true;
  if (pointer || schema.kind === "object") return false;
  return typeof value === "object" ? Object.keys(value).length === 0 : !value;
}

/** Returns whether the rules of the types below this field apply too. */
function checkField(walk: Walk, rules: readonly FieldRule[], field: FieldValue): boolean {
  let isOpen = !field.isUnset;
  for (const { guard } of rules) {
    const errors = guard?.(field);
    if (errors === undefined) continue;
    pushAll(walk.errors, errors);
    isOpen = false;
  }
  if (isOpen) for (const { check } of rules) pushAll(walk.errors, check?.(field) ?? NONE);
  return isOpen;
}

function checkObject(walk: Walk, plan: Plan, holderPath: string, holder: Json | undefined, oldHolder?: Json): void {
  if (!isObject(holder)) return;
  pushAll(walk.errors, plan.whole?.(holder, holderPath) ?? NONE);
  const isUpdate = isObject(oldHolder);
  for (const { schema, rules, inner } of plan.fields) {
    const [value, old] = [holder[schema.name], isUpdate ? oldHolder[schema.name] : undefined];
    // An update is not refused for a value that it leaves alone.
    if (isUpdate && equalJson(value ?? null, old ?? null)) continue;
    const path = holderPath === "" ? schema.name : `${holderPath}.${schema.name}`;
    const field = { path, schema, value, isUnset: isUnset(schema, value), isUpdate, old, release: walk.release };
    if (!checkField(walk, rules, field) || inner === undefined) continue;
    if (schema.schema.kind === "object") checkObject(walk, inner, path, value, old);
    else for (const [key, item] of Object.entries(value as JsonObject)) checkObject(walk, inner, `${path}[${key}]`, item);
  }
}

/** A field can be invalid for several reasons. Kubernetes distinguishes them by an error's origin; Trimast uses the error's text. */
function originOf({ type, detail }: FieldError): string {
  if (type !== "Invalid") return type;
  if (detail === IMMUTABLE || detail === NOT_MODIFIABLE) return "change";
  return /^must be greater than or equal to \d/.test(detail) ? "minimum" : "content";
}
const identityOf = (error: FieldError): string => `${originOf(error)} ${error.path}`;

/** Adds the errors of a built-in kind's declarative rules after the handwritten ones. Each replaces those that report the same fault. */
export function enforceDeclarativeRules(kind: KindSchema, handwritten: Errors, object: object, old?: object): Errors {
  const plan = planOf(kind.root);
  if (plan === undefined) return handwritten;
  const walk: Walk = { release: releaseOfKind(kind), errors: [] };
  checkObject(walk, plan, "", object as JsonObject, old as JsonObject | undefined);
  if (walk.errors.length === 0) return handwritten;
  const replaced = new Set(walk.errors.map(identityOf));
  return [...handwritten.filter((error) => !replaced.has(identityOf(error))), ...walk.errors];
}
