import type { Json } from "../meta/index.ts";
import type { QuantityOwners, TimeOwners } from "./gen/owners.ts";
import type { ObjectMeta } from "./gen/types.ts";

/**
 * Widens a type to everything that the API accepts for it. Any field may be absent or null, a quantity may be a number,
 * a time may be a Date, an integer may be a bigint, and an enumeration may be any string. `Extra` is an additional type
 * that is accepted in place of a string, such as Date within a time field. A type that already allows any JSON becomes `unknown`.
 */
export type Sendable<T, Extra = never> = Json extends T
  ? unknown
  : T extends string
    ? string | Extra
    : T extends number
      ? T | bigint
      : T extends readonly (infer Item)[]
        ? readonly Sendable<Item, Extra>[]
        : T extends object
          ? { readonly [Field in keyof T]?: Sendable<FieldType<T, Field>, Extra | ExtraTypesOf<T, Field>> | null | undefined }
          : T;

/**
 * The type of a field. An object's `metadata` is widened to the full ObjectMeta, because the client's own types leave
 * out fields that manifests have, such as a template's creationTimestamp.
 */
type FieldType<T, Field extends keyof T> = [Field, T] extends ["metadata", { readonly apiVersion: string }]
  ? T[Field] & ObjectMeta
  : T[Field];

/**
 * The extra types that a field accepts: numbers if it is a quantity, and a Date if it is a time. The generated `QuantityOwners` and
 * `TimeOwners` map each such field name to its "owners", the API types that declare the field. They are unrelated to ownerReferences.
 */
type ExtraTypesOf<T, Field> =
  | (Field extends keyof QuantityOwners ? IfSameFields<T, QuantityOwners[Field], number | bigint> : never)
  | (Field extends keyof TimeOwners ? IfSameFields<T, TimeOwners[Field], Date> : never);

/**
 * Yields `Then` if `T` has exactly the field names of one of the `Owner` types. One name is not enough: `value` is a
 * quantity in a metric, but a string in an environment variable.
 *
 * `Owner extends unknown` tests each type of the union separately. The tuples check that each set of names contains the other.
 */
type IfSameFields<T, Owner, Then> = Owner extends unknown ? ([keyof T, keyof Owner] extends [keyof Owner, keyof T] ? Then : never) : never;
