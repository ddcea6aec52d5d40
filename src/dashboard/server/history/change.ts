import { type Difference, differences, type ListKeys, type Value } from "./difference.ts";

export type ShownDifference = Pick<Difference, "path" | "before" | "after">;

/** One write of one object. */
export interface Change {
  readonly revision: number;
  /** Milliseconds since 1970, to the second; 0 where the object does not tell. */
  readonly atMs: number;
  readonly how: "created" | "changed" | "deleted";
  readonly apiVersion: string;
  readonly kind: string;
  readonly namespace: string;
  readonly name: string;
  /** The field manager that wrote it, such as kubectl-client-side-apply. It is empty unless the object's managed fields prove it. */
  readonly by: string;
  /** The first things that differ. */
  readonly what: readonly ShownDifference[];
  /** How many more there are. */
  readonly more: number;
}
export interface HistoryPage {
  /** The first revision that is still known, and the present one. */
  readonly oldest: number;
  readonly newest: number;
  readonly changes: readonly Change[];
  /** Where the next page begins; absent: this was the last one. */
  readonly next?: number;
}

interface Writer {
  readonly manager?: string;
  readonly operation?: string;
  readonly subresource?: string;
  readonly apiVersion?: string;
  readonly time?: string;
  readonly fieldsV1?: FieldSet;
}
/** Field names with the prefix `f:`. */
type FieldSet = { readonly [key: string]: FieldSet | undefined };
interface Stored {
  readonly apiVersion?: string;
  readonly kind?: string;
  readonly metadata?: {
    readonly namespace?: string;
    readonly name?: string;
    readonly creationTimestamp?: string;
    readonly deletionTimestamp?: string;
    readonly managedFields?: readonly Writer[];
  };
}

const WHAT_MAX = 3;
/** Beyond it, the page shows a count: a value that was replaced whole can differ in thousands of places. */
const COUNTED_MAX = 100;

/** From an object before and after a write, as the store has them. Undefined if neither is one. */
export function changeOf(revision: number, before: Value | undefined, after: Value | undefined, listKeys?: ListKeys): Change | undefined {
  const object = (after ?? before) as Stored | undefined;
  const { metadata } = object ?? {};
  if (metadata?.name === undefined) return undefined;
  const all = before === undefined || after === undefined ? [] : differences(before, after, { listKeys, max: COUNTED_MAX });
  const writer =
    after === undefined ? undefined : writerOf((before as Stored | undefined)?.metadata?.managedFields, metadata.managedFields);
  const time = writer?.time ?? (before === undefined ? metadata.creationTimestamp : undefined);
  return {
    revision,
    atMs: time === undefined ? 0 : Date.parse(time),
    how: after === undefined ? "deleted" : before === undefined ? "created" : "changed",
    apiVersion: object?.apiVersion ?? "",
    kind: object?.kind ?? "",
    namespace: metadata.namespace ?? "",
    name: metadata.name,
    by: writer?.manager ?? "",
    what: all.slice(0, WHAT_MAX).map(({ steps, isOrder, ...shown }) => shown),
    more: Math.max(0, all.length - WHAT_MAX),
  };
}

/**
 * The API updates only the writer's entry in the managed fields: it adds the entry, advances its time, or gives it further fields. A write
 * that only removes fields, or that goes through a subresource such as `binding`, changes no entry in that way, and has no known writer.
 */
function writerOf(before: readonly Writer[] = [], after: readonly Writer[] = []): Writer | undefined {
  const writers = after.filter(({ manager, operation, subresource, apiVersion, time, fieldsV1 }) => {
    const earlier = before.find(
      (other) =>
        other.manager === manager && other.operation === operation && other.subresource === subresource && other.apiVersion === apiVersion,
    );
    return earlier === undefined || earlier.time !== time || hasFurtherFields(fieldsV1, earlier.fieldsV1);
  });
  return writers.length === 1 ? writers[0] : undefined;
}

const hasFurtherFields = (fields: FieldSet = {}, earlier: FieldSet = {}): boolean =>
  Object.entries(fields).some(([name, inner]) => name !== "." && (earlier[name] === undefined || hasFurtherFields(inner, earlier[name])));
