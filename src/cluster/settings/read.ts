import { isMap, isScalar, isSeq, type Node, type YAMLMap, type Scalar as YamlScalar } from "yaml";
import { errorAt, expectKeys, expectMapping, type YamlFile } from "../../lib/base/yaml/index.ts";
import {
  InvalidValue,
  type Key,
  type Keys,
  type NeededKey,
  type Part,
  type Scalar,
  type Section,
  type SectionList,
  type ValueType,
  type Written,
} from "./key.ts";

export interface Reading extends YamlFile {
  /** Its path, against which relative paths in it are resolved. */
  readonly file: string;
}

export function readSection<T>(reading: Reading, contents: Node | null, { keys, make }: Section<T>, what: string): T {
  const node = expectMapping(reading, contents, what);
  const rows = Object.entries(keys).map(([setting, row]) => ({ setting, row, name: row.key ?? setting }));
  expectKeys(
    reading,
    node,
    rows.map(({ name }) => name),
  );
  const values: Record<string, unknown> = {};
  for (const { setting, row, name } of rows) {
    const value = readKey(reading, node, row, name);
    if (value !== undefined) values[setting] = value;
    else if ("missing" in row) throw errorAt(reading, nodeOf(node, name) ?? node, (row as NeededKey<unknown>).missing);
  }
  const refuse = (why: string, at?: string): Error =>
    errorAt(reading, (at === undefined ? undefined : nodeOf(node, keys[at]?.key ?? at)) ?? node, why);
  return make({ values, refuse } as Part<Keys>);
}

function readKey(reading: Reading, map: YAMLMap, { type }: Key<unknown>, name: string): unknown {
  const node = nodeOf(map, name);
  if (node === undefined) return undefined;
  if ("keys" in type) return readSection(reading, node, type, `\`${name}\``);
  if ("items" in type) return readList(reading, node, type, name);
  const value = type.read(writtenIn(reading, node, name, type), reading.file);
  if (value instanceof InvalidValue) throw errorAt(reading, node, `${name}: ${value.why}`);
  return value;
}

function readList<T>(reading: Reading, node: Node, { items, list, item, make }: SectionList<T>, name: string): T {
  if (!isSeq(node)) throw errorAt(reading, node, `\`${name}\` is ${list}`);
  return make(node.items.map((one) => readSection(reading, one as Node, items, item)));
}

function writtenIn(reading: Reading, node: Node, name: string, { isLiteral, isMapping }: ValueType<unknown>): Written {
  const read = ({ value, source }: YamlScalar): Scalar => (isLiteral && typeof value === "number" ? (source ?? value) : (value as Scalar));
  if (isScalar(node)) return read(node);
  if (isSeq(node) && node.items.every(isScalar)) return node.items.map((one) => read(one as YamlScalar));
  if (isMapping && isMap(node) && node.items.every(({ key, value }) => isScalar(key) && isScalar(value)))
    return node.items.map(({ key, value }) => `${read(key as YamlScalar)}=${read(value as YamlScalar) ?? ""}`);
  throw errorAt(reading, node, `${name}: write a text or a list of texts, no mapping`);
}

const nodeOf = (map: YAMLMap, name: string): Node | undefined => map.get(name, true) as Node | undefined;
