import { type Document, isNode, isPair, visit } from "yaml";

/** Lists the entries, at any depth, that a later one with the same key overrides. The document must be read without `uniqueKeys`. */
export function listOverridden(document: Document): readonly (readonly [path: readonly string[], value: unknown])[] {
  const overridden: [string[], unknown][] = [];
  visit(document, {
    Map(_, { items }, ancestors) {
      const path = ancestors.flatMap((node) => (isPair(node) ? [String(node.key)] : []));
      const lastByKey = new Map(items.map((pair) => [String(pair.key), pair]));
      for (const { key, value } of items.filter((pair) => lastByKey.get(String(pair.key)) !== pair))
        overridden.push([[...path, String(key)], isNode(value) ? value.toJS(document) : value]);
    },
  });
  return overridden;
}
