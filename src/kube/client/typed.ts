import type { ApiObject, Meta, Sendable, TypedResource } from "../api/index.ts";
import type { Json } from "../meta/index.ts";
import type { ObjectToSend } from "./objects.ts";
import type { ResourceClient, WriteOptions } from "./resource-client.ts";

// Compile-time types for the client's create and update calls. An API type `T`, such as `Pod`, describes an object as the server returns
// it. Objects that a program sends may be looser, so there are two wider forms of `T`:
// - `Input<T>` makes every field optional. Programs use it to declare the objects that they build.
// - `Sendable<T>` is wider still. It is everything that the API accepts, such as `null` for any field, or a number for a quantity.

/**
 * An object as programs write it. Any field may be absent, because the server applies defaults. An enumeration may be any string,
 * because TypeScript widens the literals of an object that is stored in a variable. A field of the type `Json` accepts any value.
 *
 * Keep this narrower than `Sendable`: programs also read these values, and would otherwise have to handle `null` and numeric quantities.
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

/** An update requires a name. A create requires only `metadata` (`ObjectToSend`), because the server can generate the name. */
export type Named = { readonly metadata: Pick<Meta, "name"> };
/** A value that is declared as `Input<T>` or `Sendable<T>` may lack its name as far as the compiler knows, so that is checked at run time. */
type PossiblyNamed = Sendable<Named>;
type MetadataFields<O extends PossiblyNamed> = keyof NonNullable<O["metadata"]>;
type NamedInput<T> = Input<T> & Named;

/** Every `Input<T>` is also a `Sendable<T>`. The union lists both, because the compiler cannot prove that while `T` is generic. */
type CreateArgument<T> = (Input<T> | Sendable<T>) & ObjectToSend;

/**
 * An argument in which a misspelled or mistyped field is a compile error, but which may have parts of type `unknown`, such as a `spec`
 * that was read from a file. For the argument `{ replicaz: 3 }`, the check works as follows:
 * 1. The compiler infers the argument's own type `O`, which is `{ replicaz: number }`. `NoInfer` keeps the check out of this inference.
 * 2. `CheckedAgainst` gives each field of `O` the type that the API expects. There is no such field, so it yields `{ replicaz: never }`.
 * 3. The argument must have both types, and so is rejected.
 */
type CheckedArgument<O, T> = O & NoInfer<CheckedAgainst<O, Sendable<T>>>;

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
 * Checks a field that the API does not declare. `string extends Field` is true only for an index signature.
 * - A named field, such as `replicaz`, is rejected.
 * - `Record<string, number>` is rejected too, because its values are checked against `never`.
 * - `Record<string, unknown>` is accepted, because `unknown` passes every check.
 */
type CheckedUndeclaredField<Field, Value> = string extends Field ? CheckedAgainst<Value, never> : never;

/** True if `O` has no fields besides `metadata.name`. */
type IsOnlyNamed<O extends PossiblyNamed> = [keyof O, MetadataFields<O>] extends ["metadata", "name"] ? true : false;

/**
 * In a call such as `pods.update(pod)`, this performs the same check as `CheckedArgument`.
 *
 * It differs where there is no argument, as in `Parameters<typeof pods.update>` or in a mock. `O` then falls back to its constraint,
 * `PossiblyNamed`. Such code reads the object, so it gets the narrower `NamedInput<T>`, without `null` or numeric quantities.
 */
type CheckedUpdate<O extends PossiblyNamed, T> = O &
  // `O extends unknown` is always true. It makes the compiler check each member of a union separately.
  NoInfer<O extends unknown ? (IsOnlyNamed<O> extends true ? NamedInput<T> : CheckedWithName<O, T>) : never>;

/** An object whose type has no `metadata.name` at all is rejected. */
type CheckedWithName<O extends PossiblyNamed, T> = "name" extends MetadataFields<O> ? CheckedAgainst<O, Sendable<T>> : Named;

/** The verbs of a resource whose type is known. The compiler also checks the objects that are written. */
export interface TypedResourceClient<T extends ApiObject> extends ResourceClient<T> {
  in(namespace: string): TypedResourceClient<T>;
  /** Creates an object whose fields all have known types. */
  create(object: CreateArgument<T>, options?: WriteOptions): Promise<T>;
  /** Creates an object that has parts of type `unknown`. Only its other parts are checked. */
  create<O extends ObjectToSend>(object: CheckedArgument<O, T>, options?: WriteOptions): Promise<T>;
  /** This overload has the same signature as `update`, so that a program can choose between the two methods at run time. */
  create<O extends PossiblyNamed>(object: T | NamedInput<T> | CheckedUpdate<O, T>, options?: WriteOptions): Promise<T>;
  /**
   * `create<MyPod>(pod)` allows another shape, such as one with fields from a newer Kubernetes version. Without an explicit type
   * argument, `O` is `never`, so this overload accepts nothing extra.
   */
  create<O extends ObjectToSend = never>(object: CreateArgument<T> | NoInfer<O>, options?: WriteOptions): Promise<T>;
  /** Takes an object that the server returned (`T`), one declared as an `Input<T>`, or any other object that passes the check. */
  update<O extends PossiblyNamed>(object: T | NamedInput<T> | CheckedUpdate<O, T>, options?: WriteOptions): Promise<T>;
  updateStatus<O extends PossiblyNamed>(object: T | NamedInput<T> | CheckedUpdate<O, T>, options?: WriteOptions): Promise<T>;
}

/**
 * The type of the objects that a client or informer returns for the resource `R`, such as `Pod` for `RESOURCES.pods`. The resource
 * declares it in `~type`, a property that exists only for the compiler. If the caller asks for an incompatible `T`, the result is `T`.
 */
export type Declared<R extends TypedResource<ApiObject>, T extends ApiObject> = R["~type"] extends T ? R["~type"] : T;

/** An object that has its `apiVersion` and `kind`. */
export interface Manifest {
  readonly apiVersion: string;
  readonly kind: string;
  readonly metadata: { readonly name: string; readonly namespace?: string | undefined };
}

/** Accepts a type such as `Sendable<Deployment>`, which declares the fields of a manifest as optional. `apply` checks them at run time. */
export type DeclaresManifest<O> = O & NoInfer<keyof Manifest extends keyof O ? unknown : Manifest>;
