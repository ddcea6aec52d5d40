import { isMap, isNode, isScalar, isSeq, LineCounter, type ParseOptions, parseDocument, type SchemaOptions, stringify } from "yaml";

/** Objects as text and back, so that kubectl reads the text in the same way, and long numbers stay what they are. */

export type Value = string | number | bigint | boolean | null | readonly Value[] | Fields;
export interface Fields {
  readonly [name: string]: Value;
}
type Tags = Exclude<SchemaOptions["customTags"], readonly unknown[] | null | undefined>;

/** Kubernetes reads YAML 1.1, without its times: `yes` is true, 12:30 is text. */
const withoutTimes: Tags = (tags) =>
  tags.filter((tag) => typeof tag === "string" || (tag.format !== "TIME" && !/timestamp|binary|set|omap|pairs/.test(tag.tag)));
/** `prettyErrors` scans the line again for each error, which is quadratic. */
const READ: ParseOptions & SchemaOptions & { readonly version: "1.1" } = {
  version: "1.1",
  prettyErrors: false,
  intAsBigInt: true,
  customTags: withoutTimes,
};

export type Read =
  { readonly kind: "object"; readonly value: Fields } | { readonly kind: "wrong"; readonly message: string; readonly line: number };

export function readYaml(text: string): Read {
  const lineCounter = new LineCounter();
  const document = parseDocument(text, { ...READ, lineCounter });
  const [error] = document.errors;
  if (error !== undefined) {
    const { line, col } = lineCounter.linePos(error.pos[0]);
    return { kind: "wrong", message: `${error.message} at line ${line}, column ${col}`, line };
  }
  try {
    const value = document.toJS({ maxAliasCount: 100 }) as Value;
    if (isFields(value)) return { kind: "object", value };
    return { kind: "wrong", message: "An object begins with fields like kind: and metadata:", line: 1 };
  } catch (error) {
    return { kind: "wrong", message: (error as Error).message, line: 1 };
  }
}
export const writeYaml = (value: Value): string => stringify(value, { version: "1.1", lineWidth: 0, aliasDuplicateObjects: false });

export const isFields = (value: Value | undefined): value is Fields => typeof value === "object" && value !== null && !Array.isArray(value);

/** Line of a field that the API named, like spec.containers[0].image; that of the nearest one above it if it is not there. */
export function lineOf(text: string, field: string): number {
  let node: unknown = parseDocument(text, READ).contents;
  let start = 0;
  for (const [whole, inside] of field.matchAll(/\[([^[\]]*)\]|[^.[\]]+/g)) {
    const step = inside ?? whole;
    const pair = isMap(node) ? node.items.find(({ key }) => isScalar(key) && String(key.value) === step) : undefined;
    node = isSeq(node) ? node.items[Number(step)] : pair?.value;
    const place = pair?.key ?? node;
    if (!isNode(place)) break;
    start = place.range?.[0] ?? start;
  }
  return text.slice(0, start).split("\n").length;
}
