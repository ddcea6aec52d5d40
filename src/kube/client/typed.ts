import type { ApiObject, Meta, Sendable, TypedResource } from "../api/index.js";
import type { Json } from "../meta/index.js";
import type { ObjectToSend } from "./objects.js";
import type { ResourceClient, WriteOptions } from "./resource-client.js";

// Compile-time types for the client's create and update calls. They use two looser forms of an API type `T`:
// - `Input<T>` makes every field optional. Programs use it to declare the objects that they build.
// - `Sendable<T>` is wider still. It is everything that the API accepts, such as `null` for any field, or a number for a quantity.
//
// The remaining types make a misspelled or mistyped field in an argument a compile error. For example, `CheckedAgainst` maps
// `{ replicaz: number }` to `{ replicaz: never }`, and an argument must have both its own type and the mapped one.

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

export type Named = { readonly metadata: Pick<Meta, "name"> };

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
        : CheckedUndeclaredField<Field, Actual[Field]>;
    };

/** An undeclared field is an error. The exception is an index signature with `unknown` values, as in `Record<string, unknown>`. */
type CheckedUndeclaredField<Field, Value> = string extends Field ? CheckedAgainst<Value, never> : never;

/** An object with parts that the program has not typed, such as a `spec` that it has read from a file. */
type PartlyTyped<O, T> = O & NoInfer<CheckedAgainst<O, Sendable<T>>>;

/**
 * The parameter type of `update`, where `O` is the type of the argument.
 *
 * In a call such as `pods.update(pod)`, the compiler infers `O`, and the argument may be anything that the server accepts.
 *
 * In `Parameters<typeof pods.update>` or in a mock of the method, there is no argument, so `O` falls back to `Named`. The parameter is
 * then an `Input<T>`, so that such code need not handle `null` or numeric quantities.
 *
 * `O extends unknown` is always true. It makes the compiler check each member of a union separately.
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
 * The type of the objects that a client or informer returns for the resource `R`, such as `Pod` for `RESOURCES.pods`. The resource
 * declares it in `~type`, a property that exists only for the compiler. If the caller asks for an incompatible type `T`, that wins.
 */
export type Declared<R extends TypedResource<ApiObject>, T extends ApiObject> = R["~type"] extends T ? R["~type"] : T;

/** An object that has its `apiVersion` and `kind`. */
export interface Manifest {
  readonly apiVersion: string;
  readonly kind: string;
  readonly metadata: { readonly name: string; readonly namespace?: string | undefined };
}
