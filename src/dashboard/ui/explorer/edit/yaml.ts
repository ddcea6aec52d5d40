import { Document, isMap, isNode, isScalar, isSeq, parseAllDocuments, Scalar, type Tags, visit } from "yaml";
import type { Value } from "../../../server/history/index.ts";

// Writes objects as YAML, and finds places in that text. A master reads the values (`parseObjects`), so that they mean the same as to kubectl.

/** The library would write these strings in a form that Kubernetes reads as a merge, as a number, or with other white space. */
const needsQuotes = (text: string): boolean =>
  text === "<<" ||
  /^\s|[ \t]\n|\n[ \t]+$/.test(text) ||
  /[^\n\P{Cc}]|[\u2028\u2029\ufeff]/u.test(text) ||
  /^[-+]?(?:0[xob][\da-f]+|(?:\d+(?:\.\d*)?|\.\d+)(?:e[-+]?\d+)?)$/i.test(text.replaceAll("_", ""));

export function writeYaml(value: Value): string {
  const withoutMerge = (tags: Tags): Tags => tags.filter((tag) => typeof tag === "string" || !tag.tag.endsWith(":merge"));
  const document = new Document(value, { version: "1.1", merge: false, customTags: withoutMerge, aliasDuplicateObjects: false });
  visit(document, {
    Scalar: (_, node) => {
      if (typeof node.value === "string" && needsQuotes(node.value)) node.type = Scalar.QUOTE_DOUBLE;
    },
  });
  return document.toString({ lineWidth: 0, doubleQuotedMinMultiLineLength: Number.POSITIVE_INFINITY });
}

/** `prettyErrors` scans the line again for each error and `uniqueKeys` the map for each key, which is quadratic. */
const listDocuments = (text: string): readonly Document.Parsed[] => [
  ...parseAllDocuments(text, { version: "1.1", prettyErrors: false, uniqueKeys: false }),
];
const lineAt = (text: string, offset: number): number => text.slice(0, offset).split("\n").length;

/** Returns the line of a field that the API named, such as spec.containers[0].image, or of the nearest one above it. */
export function lineOf(text: string, field: string, objectIndex = 0): number {
  const contents = listDocuments(text)
    .map((document) => document.contents)
    .filter((root) => root !== null && !(isScalar(root) && root.value === null))[objectIndex];
  let node: unknown = contents;
  let start = contents?.range[0] ?? 0;
  for (const [whole, inside] of field.matchAll(/\[([^[\]]*)\]|[^.[\]]+/g)) {
    const step = inside ?? whole;
    const pair = isMap(node) ? node.items.find(({ key }) => isScalar(key) && String(key.value) === step) : undefined;
    node = isSeq(node) ? node.items[Number(step)] : pair?.value;
    const place = pair?.key ?? node;
    if (!isNode(place)) break;
    start = place.range?.[0] ?? start;
  }
  return lineAt(text, start);
}

/** The parser's message names a line of the whole text, or a document and a line within that. */
export function lineOfSyntaxError(text: string, message: string): number {
  const [, document] = /^invalid YAML in document (\d+)/.exec(message) ?? [];
  const [, line = "1"] = /\bline (\d+)/.exec(message) ?? [];
  return lineAt(text, document === undefined ? 0 : (listDocuments(text)[Number(document) - 1]?.range[0] ?? 0)) + Number(line) - 1;
}
