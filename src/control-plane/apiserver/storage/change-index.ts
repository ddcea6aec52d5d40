import { utf8, utf8Text } from "../../../lib/base/index.ts";
import type { CachedObject } from "./cached-object.ts";
import { type FieldValue, type IndexedField, UNKNOWN } from "./indexed-fields.ts";

interface Change {
  readonly object: CachedObject | undefined;
  readonly previous: CachedObject | undefined;
}

/**
 * Finds the changes of a resource's history by the value of one field, so that returning watchers share one pass over them. Without it,
 * each of 5,000 nodes would decode every change of a pod that it has missed.
 */
export class ChangeIndex {
  readonly #field: IndexedField;
  /** These are ascending positions in the history. A change is listed under its old value and under its new one. */
  readonly #byValue = new Map<FieldValue, number[]>();
  /** The index covers the positions from `start` up to `#end`. */
  readonly start: number;
  #end: number;

  constructor(field: IndexedField, start: number) {
    this.#field = field;
    this.start = start;
    this.#end = start;
  }

  /** Returns the changes from the position `from` on whose object may have the value, or may have had it. */
  select<T extends Change>(changes: readonly (T | undefined)[], value: string, from: number): T[] {
    for (; this.#end < changes.length; this.#end++) {
      const change = changes[this.#end];
      for (const object of [change?.object, change?.previous]) if (object !== undefined) this.#add(this.#field.read(object), this.#end);
    }
    const positions = new Set([...(this.#byValue.get(value) ?? []), ...(this.#byValue.get(UNKNOWN) ?? [])]);
    return [...positions]
      .filter((position) => position >= from)
      .sort((a, b) => a - b)
      .map((position) => changes[position] as T);
  }

  #add(value: FieldValue, position: number): void {
    if (value === undefined) return;
    const positions = this.#byValue.get(value);
    // The string is copied, because a slice would keep the whole object's JSON alive.
    if (positions === undefined) this.#byValue.set(value === UNKNOWN ? value : utf8Text(utf8(value)), [position]);
    else if (positions.at(-1) !== position) positions.push(position);
  }
}
