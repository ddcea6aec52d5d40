import type { Difference } from "../../../faults/search/index.js";

// Implements the `--ignore RESOURCE:PATH` rules of `trimast try`, which exclude objects or fields when the state after
// a fault is compared with the state without faults.

/** Returns every possible split of the rule, one per colon, because an object name or a path can contain colons too, as in `system:viewer`. */
const listRuleSplits = (rule: string): readonly { readonly objects: string; readonly path: string }[] =>
  [...rule.matchAll(/:/g)].map(({ index }) => ({ objects: rule.slice(0, index), path: rule.slice(index + 1).replace(/^\./, "") }));

/** The whole path may be `*`. A `*` within a longer path is rejected, because it is not a wildcard there. */
export const isIgnoreRule = (rule: string): boolean =>
  listRuleSplits(rule).some(({ objects, path }) => objects !== "" && path !== "" && (path === "*" || !path.includes("*")));

const hasPathPrefix = (text: string, prefix: string, separators: string): boolean =>
  text === prefix || [...separators].some((separator) => text.startsWith(prefix + separator));

/** `objects` is a resource, with or without its group and optionally followed by a namespace and a name, or an etcd key or key prefix. */
function matchesObjects(object: string, objects: string): boolean {
  // `object` is the ID to test, such as "deployments.apps/default/web". It is tried with and without its API group.
  const [resource = "", ...rest] = object.split("/");
  return [object, [resource.split(".")[0], ...rest].join("/")].some((name) => hasPathPrefix(name, objects.replace(/\/$/, ""), "/ "));
}

/** Returns whether the rule applies to this object, whatever its path is. */
export const ruleMatchesObject = (rule: string, object: string): boolean =>
  listRuleSplits(rule).some(({ objects }) => matchesObjects(object, objects));

/** Rules have the form RESOURCE:PATH. A path covers all fields below it, and `*` also covers whether the object exists. */
export const isIgnoredBy = (rules: readonly string[], { object, path }: Pick<Difference, "object" | "path">): boolean =>
  rules
    .flatMap(listRuleSplits)
    .some((rule) => matchesObjects(object, rule.objects) && (rule.path === "*" || hasPathPrefix(path, rule.path, ".[")));
