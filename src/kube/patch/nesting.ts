import type { Json } from "../meta/index.ts";
import { NESTING_MAX } from "../schema/index.ts";

// Limits how deeply a patch may nest an object, so that recursive code cannot overflow the stack. Merge patches,
// strategic merge patches and apply need no check here, because they never nest a value deeper than the patch itself,
// whose depth was limited when it was decoded. JSON patches and CEL expressions can move one value into another, so
// their results are checked.

export const TOO_DEEP = `lists and maps would be nested deeper than ${NESTING_MAX} levels`;

/** Counts the levels of lists and maps below the value. It does not recurse, because the value may be too deep for that. */
function measureDepth(value: Json): number {
  let depth = -1;
  for (let level = [value]; level.length > 0; depth++) {
    const next: Json[] = [];
    for (const parent of level) {
      if (typeof parent !== "object" || parent === null) continue;
      for (const item of Array.isArray(parent) ? parent : Object.values(parent)) if (isCollection(item)) next.push(item);
    }
    level = next;
  }
  return depth;
}
/** Class instances do not count, because they are wrappers for high-precision numbers. */
const isCollection = (value: Json | undefined): value is Json =>
  typeof value === "object" && value !== null && (Array.isArray(value) || [Object.prototype, null].includes(Object.getPrototypeOf(value)));

/** Whether a patch made the object too deep. An object that already exceeded the limit can still be patched, but not made deeper. */
export function isTooDeep(value: Json, original: Json): boolean {
  const depth = measureDepth(value);
  return depth > NESTING_MAX && depth > measureDepth(original);
}
