import type { ApiObject, CustomResourceDefinition, Meta, Sendable, TypedResource } from "../api/index.js";
import type { Json } from "../meta/index.js";
import type { ObjectToSend } from "./objects.js";
import type { ResourceClient, WriteOptions } from "./resource-client.js";

// Compile-time types for the client's create and update calls, and helpers that define custom resources. `Sendable<T>`
// is everything that the API accepts for `T`, such as a number for a quantity.

/**
 * An object as programs write it. Any field may be absent, because the server applies defaults. An enumeration may be
 * any string, because TypeScript widens the literals of an object that is stored in a variable. Keep it narrower than
 * `Sendable`: programs also read these values, and would otherwise have to handle `null` and numeric quantities.
 */
export type Input<T> = Json extends T
  ? unknown
  : T extends string
    ? string
    : T extends readonly (infer Item)[]
      ? readonly Input<Item>[]
      : T extends object
        ? { readonly [Field in keyof T]?: Input<T[Field]> | undefined }
        : T;
type Named = { readonly metadata: Pick<Meta, "name"> };
/**
 * The argument of `create`. Every `Input<T>` is also a `Sendable<T>`, but the compiler cannot prove that in generic code, where `T` is
 * not known yet. The union therefore lists both.
 */
type NewObject<T> = (Input<T> | Sendable<T>) & ObjectToSend;
type NamedObject<T> = Input<T> & Named;

/**
 * Checks `Actual` against `Expected`, recursively. Parts of type `unknown` are accepted and left for the server to
 * validate. A field that does not exist in `Expected` becomes `never`, which causes a compile error.
 */
type CheckedAgainst<Actual, Expected> = unknown extends Actual | Expected
  ? unknown
  : Actual extends readonly (infer Item)[]
    ? CheckedItems<Item, Expected>
    : Actual extends Date
      ? Expected
      : Actual extends object
        ? CheckedFields<Actual, Exclude<Extract<Expected, object>, readonly unknown[] | Date>>
        : Expected;
/** Checks the items of an array. The result is `never` if `Expected` is not an array. */
type CheckedItems<Item, Expected> = Expected extends readonly (infer ExpectedItem)[]
  ? readonly CheckedAgainst<Item, ExpectedItem>[]
  : never;
/** Checks the fields of an object. `Expected` is `never` if no object is allowed in this position. */
type CheckedFields<Actual, Expected> = [Expected] extends [never]
  ? never
  : {
      readonly [Field in keyof Actual]: Field extends keyof Expected
        ? CheckedAgainst<Actual[Field], Expected[Field]>
        : // An index signature is accepted only if its values are `unknown`, because its keys cannot be checked.
          string extends Field
          ? CheckedAgainst<Actual[Field], never>
          : never;
    };
/** An object with parts that the program has not typed, such as a `spec` that it has read from a file. */
type PartlyTyped<O, T> = O & NoInfer<CheckedAgainst<O, Sendable<T>>>;
/**
 * The parameter type of `update`. It has two cases:
 *
 * In a call, the compiler infers `O` from the argument, and the argument may be anything that the server accepts.
 *
 * In code that implements the method or reads its parameter type, there is no argument to infer `O` from, so `O` is just its constraint,
 * `Named`. The parameter is then no wider than `Input<T>`, so that such code need not handle `null` or numeric quantities.
 */
type UpdateArgument<O extends Named, T> = O &
  NoInfer<O extends unknown ? (IsOnlyNamed<O> extends true ? NamedObject<T> : CheckedAgainst<O, Sendable<T>>) : never>;
/** True if `O` has no fields besides `metadata.name`, which is the case when it was not inferred from an argument. */
type IsOnlyNamed<O extends Named> = [keyof O, keyof O["metadata"]] extends ["metadata", "name"] ? true : false;

/** The verbs of a resource whose type is known. The compiler also checks the objects that are written. */
export interface TypedResourceClient<T extends ApiObject> extends ResourceClient<T> {
  in(namespace: string): TypedResourceClient<T>;
  create(object: NewObject<T>, options?: WriteOptions): Promise<T>;
  create<O extends ObjectToSend>(object: PartlyTyped<O, T>, options?: WriteOptions): Promise<T>;
  /** This overload has the same signature as `update`, so that a program can choose between the two methods at run time. */
  create<O extends Named>(object: T | NamedObject<T> | UpdateArgument<O, T>, options?: WriteOptions): Promise<T>;
  /** An explicit type argument allows another shape, such as one with fields from a newer Kubernetes version. */
  create<O extends ObjectToSend = never>(object: NewObject<T> | NoInfer<O>, options?: WriteOptions): Promise<T>;
  update<O extends Named>(object: T | NamedObject<T> | UpdateArgument<O, T>, options?: WriteOptions): Promise<T>;
  updateStatus<O extends Named>(object: T | NamedObject<T> | UpdateArgument<O, T>, options?: WriteOptions): Promise<T>;
}

/**
 * The type of the objects that a client or informer returns for the resource `R`. A resource declares the type of its objects in `~type`,
 * a property that exists only for the compiler. That declared type is used if it is assignable to `T`, the type argument that the caller
 * gave. Otherwise, `T` is used.
 */
export type Declared<R extends TypedResource<ApiObject>, T extends ApiObject> = R["~type"] extends T ? R["~type"] : T;

export interface CustomObject<Spec, Status> extends ApiObject {
  readonly spec: Spec;
  readonly status?: Status;
}
export interface ResourceDefinition {
  readonly group: string;
  readonly version: string;
  readonly kind: string;
  /** The name in the URL path. It defaults to the kind's regular English plural, in lower case. */
  readonly plural?: string;
  /** Default true. */
  readonly namespaced?: boolean;
}
const DEFINITION_FIELDS = ["group", "version", "kind", "plural", "namespaced"];

function pluralize(kind: string): string {
  const name = kind.toLowerCase();
  if (["s", "x", "z", "ch", "sh"].some((ending) => name.endsWith(ending))) return `${name}es`;
  return name.endsWith("y") && !"aeiou".includes(name.at(-2) ?? "") ? `${name.slice(0, -1)}ies` : `${name}s`;
}

/** Describes a custom resource, for `client.resource` and `informers.of`. Throws a TypeError if a field is unknown or invalid. */
export function defineResource<Spec, Status = unknown>(definition: ResourceDefinition): TypedResource<CustomObject<Spec, Status>> {
  const unknownField = Object.keys(definition ?? {}).find((field) => !DEFINITION_FIELDS.includes(field));
  if (unknownField !== undefined)
    throw new TypeError(`defineResource has no field "${unknownField}": its fields are ${DEFINITION_FIELDS.join(", ")}`);
  const readNameField = (field: "group" | "version" | "kind" | "plural"): string => {
    const value = definition?.[field];
    if (typeof value === "string" && value !== "" && encodeURIComponent(value) === value) return value;
    throw new TypeError(`defineResource: ${field} must be a name without slashes or spaces, not ${JSON.stringify(value)}`);
  };
  const [group, version, kind] = [readNameField("group"), readNameField("version"), readNameField("kind")];
  const { namespaced = true } = definition;
  if (typeof namespaced !== "boolean") throw new TypeError("defineResource: namespaced must be true or false");
  const resource = definition.plural === undefined ? pluralize(kind) : readNameField("plural");
  return { group, version, resource, kind, namespaced } as TypedResource<CustomObject<Spec, Status>>;
}

/** Builds a CRD for a resource, with a status subresource. Without an OpenAPI `schema`, its objects may have any fields. */
export function definitionOf(
  resource: TypedResource<ApiObject>,
  schema: object = ANY_FIELDS,
): Input<CustomResourceDefinition> & Named & Manifest {
  const version = {
    name: resource.version,
    served: true,
    storage: true,
    subresources: { status: {} },
    schema: { openAPIV3Schema: schema },
  };
  return {
    apiVersion: "apiextensions.k8s.io/v1",
    kind: "CustomResourceDefinition",
    metadata: { name: `${resource.resource}.${resource.group}` },
    spec: {
      group: resource.group,
      scope: resource.namespaced ? "Namespaced" : "Cluster",
      names: { kind: resource.kind, plural: resource.resource },
      versions: [version],
    },
  };
}
const ANY_FIELDS = { type: "object", "x-kubernetes-preserve-unknown-fields": true };

/** An object that has its `apiVersion` and `kind`. */
export interface Manifest {
  readonly apiVersion: string;
  readonly kind: string;
  readonly metadata: { readonly name: string; readonly namespace?: string | undefined };
}
