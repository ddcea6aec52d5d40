import type { Difference } from "../../../faults/search/index.ts";

// Implements the `--ignore RESOURCE:PATH` rules of `trimast try`, which exclude objects or fields when the state after
// a fault is compared with the state without faults.

/**
 * Returns every possible split of the rule, one per colon, because an object name or a path can contain colons too, as in
 * `system:viewer`.
 */
const listRuleSplits = (rule: string): readonly { readonly selector: string; readonly path: string }[] =>
  [...rule.matchAll(/:/g)].map(({ index }) => ({ selector: rule.slice(0, index), path: rule.slice(index + 1).replace(/^\./, "") }));

/** The whole path may be `*`. A `*` within a longer path is rejected, because it is not a wildcard there. */
export const isIgnoreRule = (rule: string): boolean =>
  listRuleSplits(rule).some(({ selector, path }) => selector !== "" && path !== "" && (path === "*" || !path.includes("*")));

const hasPathPrefix = (text: string, prefix: string, separators: readonly string[]): boolean =>
  text === prefix || separators.some((separator) => text.startsWith(prefix + separator));

/**
 * Returns whether the RESOURCE part of a rule selects an object, whose ID is for example "deployments.apps/default/web". The selector
 * is a resource, with or without its API group and optionally followed by a namespace and a name. It can also be an etcd key or key
 * prefix.
 */
function selectsObject(objectId: string, selector: string): boolean {
  const [resource = "", ...rest] = objectId.split("/");
  const idWithoutGroup = [resource.split(".")[0], ...rest].join("/");
  const prefix = selector.replace(/\/$/, "");
  // A space can end the prefix too, because all leased keys under "/locks/" share the ID "/locks/* with a lease".
  return [objectId, idWithoutGroup].some((id) => hasPathPrefix(id, prefix, ["/", " "]));
}

/** Returns whether the rule applies to this object, whatever its path is. */
export const ruleMatchesObject = (rule: string, objectId: string): boolean =>
  listRuleSplits(rule).some(({ selector }) => selectsObject(objectId, selector));

/** Rules have the form RESOURCE:PATH. A path covers all fields below it, and `*` also covers whether the object exists. */
export const isIgnoredBy = (rules: readonly string[], { object, path }: Pick<Difference, "object" | "path">): boolean =>
  rules
    .flatMap(listRuleSplits)
    .some((rule) => selectsObject(object, rule.selector) && (rule.path === "*" || hasPathPrefix(path, rule.path, [".", "["])));
