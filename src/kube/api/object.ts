import type { ManagedFieldsEntry, OwnerReference } from "../meta/index.ts";

/** Where a kind is served. */
export interface Resource {
  /** "" is the core group. */
  readonly group: string;
  readonly version: string;
  /** Plural, as in the path. */
  readonly resource: string;
  readonly kind: string;
  readonly namespaced: boolean;
}
/** A resource whose objects have a known type. */
export interface TypedResource<T extends ApiObject> extends Resource {
  /** For the compiler only: there is no such property at run time. */
  readonly "~type": T;
}
export const resource = (group: string, version: string, plural: string, kind: string, namespaced = true): Resource => ({
  group,
  version,
  resource: plural,
  kind,
  namespaced,
});

/** metadata of an object from the server: it has a name, and readers must not change it. */
export interface Meta {
  readonly name: string;
  readonly generateName?: string;
  readonly namespace?: string;
  readonly uid: string;
  readonly resourceVersion: string;
  readonly generation?: number;
  readonly creationTimestamp: string;
  readonly deletionTimestamp?: string;
  readonly deletionGracePeriodSeconds?: number;
  readonly labels?: Readonly<Record<string, string>>;
  readonly annotations?: Readonly<Record<string, string>>;
  readonly ownerReferences?: readonly Readonly<OwnerReference>[];
  readonly finalizers?: readonly string[];
  readonly managedFields?: readonly Readonly<ManagedFieldsEntry>[];
}
/** What every stored object is; a kind's type adds to it. */
export interface ApiObject {
  readonly apiVersion: string;
  readonly kind: string;
  readonly metadata: Meta;
}

/** An object inside of another one, from which it will be made: it has no identity yet. */
export type Template<T extends ApiObject> = Omit<T, "metadata"> & {
  readonly metadata: Omit<Meta, "uid" | "resourceVersion" | "creationTimestamp">;
};

/** A type as clients write it: at every depth, fields that the server fills in may be absent. */
export type Draft<T> = T extends readonly (infer Item)[]
  ? readonly Draft<Item>[]
  : T extends object
    ? string extends keyof T
      ? { readonly [Key in keyof T]: Draft<T[Key]> }
      : { readonly [Field in keyof T]?: Draft<T[Field]> }
    : T;
