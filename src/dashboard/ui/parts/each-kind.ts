import { Refused } from "../api.ts";
import type { Kind } from "./kinds.ts";
import { isTemporary, knownUnless, type Read } from "./read.ts";

/** Browsers open six connections to a host, and the page's commands need one. */
const AT_ONCE = 3;
const NAMES_MAX = 4;

/** A reader reports with `isCut` that it has not seen all objects of its kind. */
export interface KindResult<T> {
  readonly items: readonly T[];
  readonly isCut?: boolean;
}

/**
 * Reads something of many kinds, and returns the items in the order of the kinds. The result names the kinds that are missing. It rejects
 * if the failure is the cluster's, or if no kind could be read.
 */
export async function readEachKind<T>(kinds: readonly Kind[], read: (kind: Kind) => Promise<KindResult<T>>): Promise<Read<readonly T[]>> {
  const results = new Map<Kind, KindResult<T> | Error>();
  const waiting = [...kinds];
  const work = async (): Promise<void> => {
    for (let kind = waiting.shift(); kind !== undefined; kind = waiting.shift()) {
      const result = await read(kind).catch((error: Error) => error);
      results.set(kind, result);
      // The server of a custom group can fail alone. If a core kind fails, all others would take as long to fail too.
      const isFatal = result instanceof Error && (isGone(result) || (isTemporary(result) && kind.group === ""));
      if (!isFatal) continue;
      waiting.length = 0;
      throw result;
    }
  };
  await Promise.all(Array.from({ length: AT_ONCE }, work));
  const errors = [...results.values()].filter((result) => result instanceof Error);
  if (errors[0] !== undefined && errors.length === kinds.length) throw errors[0];
  const describe = (text: string, matches: (result: KindResult<T> | Error) => boolean): string => {
    const names = [...results].filter(([, result]) => matches(result)).map(([kind]) => kind.id);
    const more = names.length > NAMES_MAX ? ` and ${names.length - NAMES_MAX} more kinds` : "";
    return names.length === 0 ? "" : `${text} ${names.sort().slice(0, NAMES_MAX).join(", ")}${more}. `;
  };
  const isForbidden = (result: unknown): boolean => result instanceof Refused && result.code === 403;
  const lacks =
    describe("You may not list", isForbidden) +
    describe("The API failed to list", (result) => result instanceof Error && !isForbidden(result)) +
    describe("Only the first objects were read of", (result) => !(result instanceof Error) && result.isCut === true);
  const items = kinds.flatMap((kind) => {
    const result = results.get(kind);
    return result === undefined || result instanceof Error ? [] : result.items;
  });
  return knownUnless(items, lacks.trim());
}

const isGone = (error: Error): boolean => error instanceof Refused && error.code === 410;
