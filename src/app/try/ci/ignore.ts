import type { Difference } from "../../../faults/search/index.js";

/** At the last colon: names such as `system:viewer` have some too. */
function partsOf(rule: string): { readonly objects: string; readonly path: string } {
  const at = rule.lastIndexOf(":");
  return { objects: rule.slice(0, Math.max(0, at)), path: rule.slice(at + 1).replace(/^\./, "") };
}
export const isIgnoreRule = (rule: string): boolean => Object.values(partsOf(rule)).every((part) => part !== "");

const isBelow = (text: string, start: string, separators: string): boolean =>
  text === start || [...separators].some((separator) => text.startsWith(start + separator));

/** A rule names a resource with or without its group, and then perhaps a namespace and a name; or a key or folder of the store. */
export function namesObject(rule: string, object: string): boolean {
  const objects = partsOf(rule).objects.replace(/\/$/, "");
  const [resource = "", ...rest] = object.split("/");
  return [object, [resource.split(".")[0], ...rest].join("/")].some((name) => isBelow(name, objects, "/ "));
}

/** Rules are RESOURCE:PATH. A path covers all below it, and `*` also covers whether the object exists. */
export const isIgnoredBy = (rules: readonly string[], { object, path }: Pick<Difference, "object" | "path">): boolean =>
  rules.some((rule) => namesObject(rule, object) && (partsOf(rule).path === "*" || isBelow(path, partsOf(rule).path, ".[")));
