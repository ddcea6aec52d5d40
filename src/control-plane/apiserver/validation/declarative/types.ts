import type { Json, JsonObject, KubernetesRelease } from "../../../../kube/meta/index.ts";
import type { FieldSchema } from "../../../../kube/schema/index.ts";
import type { Errors } from "../shared/rules.ts";

/** A field of a new object, or a field that an update changes. */
export interface FieldValue {
  readonly path: string;
  readonly schema: FieldSchema;
  readonly value: Json | undefined;
  /** The field is absent, or is no pointer and has its type's zero. */
  readonly isUnset: boolean;
  /** The stored object has the structure that holds this field. `old` may still be absent. */
  readonly isUpdate: boolean;
  readonly old: Json | undefined;
  readonly release: KubernetesRelease;
}

export interface FieldRule {
  /** It also runs on an unset field. If it returns errors, even none, the field's other rules and those below it are skipped. */
  readonly guard?: (field: FieldValue) => Errors | undefined;
  readonly check?: (field: FieldValue) => Errors;
}

export interface TypeRules {
  /** This rule spans several fields, and runs before theirs. */
  readonly whole?: (value: JsonObject, path: string) => Errors;
  readonly fields?: Readonly<Record<string, readonly FieldRule[]>>;
}
