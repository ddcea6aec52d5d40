import { type Document, isNode, visit } from "yaml";

/** Lists the entries, at any depth, that a later one with the same key overrides. The document must be read without `uniqueKeys`. */
export function listOverridden(document: Document): readonly (readonly [key: string, value: unknown])[] {
  const overridden: [string, unknown][] = [];
  visit(document, {
    Map(_, { items }) {
      const lastByKey = new Map(items.map((pair) => [String(pair.key), pair]));
      for (const { key, value } of items.filter((pair) => lastByKey.get(String(pair.key)) !== pair))
        overridden.push([String(key), isNode(value) ? value.toJS(document) : value]);
    },
  });
  return overridden;
}
