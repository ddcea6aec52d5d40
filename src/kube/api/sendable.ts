import type { Json } from "../meta/index.js";
import type { QuantityOwners, TimeOwners } from "./gen/owners.js";
import type { ObjectMeta } from "./gen/types.js";

/**
 * Widens a type to everything that the API accepts for it. Any field may be absent or null, a quantity may be a number,
 * a time may be a Date, an integer may be a bigint, and an enumeration may be any string. `Extra` is an additional type
 * that is accepted in place of a string.
 */
export type Sendable<T, Wider = never> = Json extends T
  ? unknown
  : T extends string
    ? string | Wider
    : T extends number
      ? T | bigint
      : T extends readonly (infer Item)[]
        ? readonly Sendable<Item, Wider>[]
        : T extends object
          ? { readonly [Field in keyof T]?: Sendable<ValueOf<T, Field>, Wider | WiderOf<T, Field>> | null | undefined }
          : T;

/**
 * The type of a field. An object's `metadata` is widened to the full ObjectMeta, because the client's own types leave
 * out fields that manifests have, such as a template's creationTimestamp.
 */
type ValueOf<T, Field extends keyof T> = [Field, T] extends ["metadata", { readonly apiVersion: string }]
  ? T[Field] & ObjectMeta
  : T[Field];

/**
 * The extra types that a field accepts: numbers if it is a quantity, and a Date if it is a time. The generated
 * `QuantityOwners` and `TimeOwners` map each such field name to the types that have it.
 */
type WiderOf<T, Field> =
  | (Field extends keyof QuantityOwners ? IfAmong<T, QuantityOwners[Field], number | bigint> : never)
  | (Field extends keyof TimeOwners ? IfAmong<T, TimeOwners[Field], Date> : never);

/**
 * Yields `Then` if `T` has exactly the field names of one of the `Owner` types. One name is not enough: `value` is a
 * quantity in a metric, but a string in an environment variable.
 */
type IfAmong<T, Owner, Then> = Owner extends unknown ? ([keyof T, keyof Owner] extends [keyof Owner, keyof T] ? Then : never) : never;
