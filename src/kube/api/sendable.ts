import type { Json } from "../meta/index.js";
import type { QuantityOwners, TimeOwners } from "./gen/owners.js";
import type { ObjectMeta } from "./gen/types.js";

/**
 * Widens a type to everything that the API accepts for it. Any field may be absent or null, a quantity may be a number, a time a Date, and
 * an integer a bigint. An enumeration is any string. `Wider` is an additional type that is accepted in place of a string.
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

/** `Meta` and `Template` leave out fields that manifests have, such as a template's creationTimestamp. */
type ValueOf<T, Field extends keyof T> = [Field, T] extends ["metadata", { readonly apiVersion: string }]
  ? T[Field] & ObjectMeta
  : T[Field];

type WiderOf<T, Field> =
  | (Field extends keyof QuantityOwners ? IfAmong<T, QuantityOwners[Field], number | bigint> : never)
  | (Field extends keyof TimeOwners ? IfAmong<T, TimeOwners[Field], Date> : never);

/** Matches a type by all of its field names. One name is not enough: `value` is a quantity in a metric, but a string in an environment variable. */
type IfAmong<T, Owner, Then> = Owner extends unknown ? ([keyof T, keyof Owner] extends [keyof Owner, keyof T] ? Then : never) : never;
