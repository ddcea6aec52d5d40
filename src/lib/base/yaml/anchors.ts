import { type Document, isAlias, isPair, visit } from "yaml";

/** Returns the keys that lead to each anchored value to which an alias refers. */
export function listAliasedPaths(document: Document): readonly (readonly string[])[] {
  const pathsByAnchor = new Map<string, readonly string[]>();
  const aliased = new Set<readonly string[]>();
  visit(document, {
    Node(_, node, ancestors) {
      if (isAlias(node)) {
        const path = pathsByAnchor.get(node.source);
        if (path !== undefined) aliased.add(path);
      } else if (node.anchor !== undefined) {
        const path = ancestors.flatMap((ancestor) => (isPair(ancestor) ? [String(ancestor.key)] : []));
        pathsByAnchor.set(node.anchor, path);
      }
    },
  });
  return [...aliased];
}
