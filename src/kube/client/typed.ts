import type { ApiObject, Meta, Sendable, TypedResource } from "../api/index.js";
import type { Json } from "../meta/index.js";
import type { ObjectToSend } from "./objects.js";
import type { ResourceClient, WriteOptions } from "./resource-client.js";

// Compile-time types for the client's create and update calls. An API type `T`, such as `Pod`, describes an object as the server returns
// it. Objects that a program sends may be looser, so there are two wider forms of `T`:
// - `Input<T>` makes every field optional. Programs use it to declare the objects that they build.
// - `Sendable<T>` is wider still. It is everything that the API accepts, such as `null` for any field, or a number for a quantity.
//
// The `Checked...` types make a misspelled or mistyped field a compile error. For the argument `{ replicaz: 3 }`, that works as follows:
// 1. The compiler infers the argument's own type `O`, which is `{ replicaz: number }`.
// 2. `CheckedAgainst` gives each field of `O` the type that the API expects. There is no such field, so it yields `{ replicaz: never }`.
// 3. The parameter's type is the intersection of the two, which the argument does not satisfy. `NoInfer` keeps step 2 out of step 1.

/**
 * An object as programs write it. Any field may be absent, because the server applies defaults. An enumeration may be
 * any string, because TypeScript widens the literals of an object that is stored in a variable. Keep it narrower than
 * `Sendable`: programs also read these values, and would otherwise have to handle `null` and numeric quantities.
 *
 * The first condition matches a field that may hold any JSON. Such a field accepts any value.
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
 * Computes the type that a value of type `Actual` must also have in order to be valid as an `Expected`. The cases are, in order:
 * - If either type is `unknown`, anything is accepted, and left for the server to validate.
 * - An array is checked item by item.
 * - A Date must be assignable to `Expected`.
 * - Any other object is checked field by field, against the plain object types in the union `Expected`.
 * - A primitive must be assignable to `Expected`.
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

/**
 * Yields `never` for a field that the API does not declare. The exception is `Record<string, unknown>`, which is accepted: the condition
 * detects its index signature, and `unknown` is the only type of value that passes a check against `never`.
 */
type CheckedUndeclaredField<Field, Value> = string extends Field ? CheckedAgainst<Value, never> : never;

/** An object with parts that the program has not typed, such as a `spec` that it has read from a file. */
type PartlyTyped<O, T> = O & NoInfer<CheckedAgainst<O, Sendable<T>>>;

/** True if `O` has no fields besides `metadata.name`. */
type IsOnlyNamed<O extends Named> = [keyof O, keyof O["metadata"]] extends ["metadata", "name"] ? true : false;

/**
 * The parameter type of `update`. `IsOnlyNamed` distinguishes two uses of the method:
 * - In `Parameters<typeof pods.update>` or in a mock, there is no argument to infer `O` from, so `O` is just `Named`. The parameter is
 *   then an `Input<T>` with a name, so that such code need not handle `null` or numeric quantities.
 * - In a call such as `pods.update(pod)`, `O` is the argument's type, and is checked against everything that the API accepts.
 *
 * `O extends unknown` is always true. It makes the compiler check each member of a union separately.
 */
type UpdateArgument<O extends Named, T> = O &
  NoInfer<O extends unknown ? (IsOnlyNamed<O> extends true ? NamedObject<T> : CheckedAgainst<O, Sendable<T>>) : never>;

/** The verbs of a resource whose type is known. The compiler also checks the objects that are written. */
export interface TypedResourceClient<T extends ApiObject> extends ResourceClient<T> {
  in(namespace: string): TypedResourceClient<T>;
  /** Creates an object whose fields all have known types. */
  create(object: NewObject<T>, options?: WriteOptions): Promise<T>;
  /** Creates an object that has parts of type `unknown`. Only its other parts are checked. */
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
