/** One value of a file, as YAML has it; `null`: the key is there and empty. */
export type Scalar = string | number | boolean | null;
export type Written = Scalar | readonly Scalar[];
export type JsonSchema = Readonly<Record<string, unknown>>;

/** The reason why a value is not accepted. The caller adds the value's position. */
export class InvalidValue {
  readonly why: string;
  /** A value that would be accepted. */
  readonly fix: string | undefined;
  constructor(why: string, fix?: string) {
    this.why = why;
    this.fix = fix;
  }
}

/** The type of a value: what editors check, and how it is read. `read` returns undefined for an empty value that means nothing. */
export interface ValueType<T> {
  readonly schema: JsonSchema;
  /** With this, `read` gets a number as it was typed, such as "0010", and not as YAML's value of it. */
  readonly isLiteral?: true;
  /** With this, a mapping is accepted too, and `read` gets it as a list of texts of the form KEY=VALUE. */
  readonly isMapping?: true;
  read(written: Written, file: string): T | undefined | InvalidValue;
}

/** How etcd writes a value of this type in a flag. */
export interface FlagForm<T> {
  /** etcd's own check, before `read` sees the text. */
  readonly kind: FlagKind;
  read(text: string): T | undefined | InvalidValue;
  /** @internal Converts a setting's number back, if the flag has another unit. */
  write?(value: number): number | string;
}
export type FlagKind = "string" | "bool" | "number" | "duration";

export interface EtcdFlag<T> {
  /** Without dashes; the names of older releases follow. */
  readonly names: readonly [string, ...string[]];
  readonly form: FlagForm<T>;
  /** This is set if etcd's default differs from Trimast's. */
  readonly default?: string;
  /** Its name in the section of etcd's configuration file for this side's TLS. */
  readonly inSection?: string;
}

/** One key of the cluster's file. */
export interface Key<T> {
  /** Its name in the file, where the program's differs. */
  readonly key?: string;
  readonly type: ValueType<T> | Section<T> | SectionList<T>;
  readonly about?: string;
  /** As it would be written in a file. */
  readonly default?: string | number | boolean;
  /** The setting's value if the key is absent, for values that have no text form. */
  readonly absent?: T;
  /** The default of a key that stays unset in the specification, because the component that uses it applies the default. */
  readonly assumed?: string | number | boolean;
  /** A default that depends on circumstances, in words. */
  readonly defaultNote?: string;
  readonly etcd?: EtcdFlag<T>;
}
/** `missing`: the error for a file without the key. */
export interface NeededKey<T> extends Key<T> {
  readonly missing: string;
}
export type Keys = Readonly<Record<string, Key<unknown>>>;

/** These only infer and check types: default, file and flag of a key give the same type of value. */
export const key = <T>(row: Key<T>): Key<T> => row;
export const needed = <T>(row: NeededKey<T>): NeededKey<T> => row;

type TypeOf<K> = K extends Key<infer T> ? T : never;
type NeededNames<K extends Keys> = { readonly [P in keyof K]: K[P] extends NeededKey<unknown> ? P : never }[keyof K];
/** The values of these keys in a file. */
export type Values<K extends Keys> = { readonly [P in NeededNames<K>]: TypeOf<K[P]> } & {
  readonly [P in Exclude<keyof K, NeededNames<K>>]?: TypeOf<K[P]>;
};
/** The same where every key has a default. */
export type Settings<K extends Keys> = { readonly [P in keyof K]: TypeOf<K[P]> };

/** A mapping of the file whose values were read. */
export interface Part<K extends Keys> {
  readonly values: Values<K>;
  /** An error that names the place of the key, or of the mapping. */
  refuse(why: string, at?: keyof K): Error;
}

/** A key whose value is a mapping. `make` turns its values into the setting. */
export interface Section<T> {
  readonly keys: Keys;
  make(part: Part<Keys>): T;
}
/** A key whose value is a list of mappings. `list` and `item` name the two in errors; `schema` is what editors check of the list itself. */
export interface SectionList<T> {
  readonly items: Section<unknown>;
  readonly list: string;
  readonly item: string;
  readonly schema: JsonSchema;
  make(items: readonly unknown[]): T;
}

export function section<K extends Keys>(keys: K): Section<Part<K>>;
export function section<K extends Keys, T>(keys: K, make: (part: Part<K>) => T): Section<T>;
/** The reader makes the part from the same keys, so `make` always gets the type that it declares. */
export function section(keys: Keys, make: (part: never) => unknown = (part) => part): Section<unknown> {
  return { keys, make: make as (part: Part<Keys>) => unknown };
}
export const sections = <K extends Keys>(
  keys: K,
  names: Pick<SectionList<unknown>, "list" | "item" | "schema">,
): SectionList<readonly Part<K>[]> => ({ ...names, items: section(keys), make: (items) => items as readonly Part<K>[] });

/** The settings of a cluster whose file sets none of these keys. Each key must have a default. */
export function defaultsOf<K extends Keys>(keys: K): Settings<K> {
  return Object.fromEntries(Object.entries(keys).map(([name, row]) => [name, defaultOf(row)])) as Settings<K>;
}
const defaultOf = ({ type, default: written, absent }: Key<unknown>): unknown =>
  "read" in type && written !== undefined ? type.read(written, "") : absent;
