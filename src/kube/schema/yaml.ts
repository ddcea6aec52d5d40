import {
  type Alias,
  Document,
  isAlias,
  isMap,
  isNode,
  isScalar,
  isSeq,
  type LineCounter,
  type Pair,
  Scalar,
  type Tags,
  visit,
  type YAMLMap,
} from "yaml";
import { type Bytes, runAll, type Steps, utf8Text } from "../../lib/base/index.ts";
import { readYamlDocumentSteps, readYamlSteps, YAML_NESTING_MAX, YAML_TOKENS_MAX } from "../../lib/base/yaml/index.ts";
import { isObject, type Json, type JsonObject, type KubeObject, setKey } from "../meta/index.ts";
import { type Decoded, type DecodeOptions, decodeParsed, describeBody, type ParsedBody } from "./json.ts";
import { separateJsonObjects } from "./json-stream.ts";
import { NESTING_MAX, YAML_NODES_MAX } from "./limits.ts";
import type { KindSchema } from "./types.ts";
import { broken, formatNumberKey, NOT_FINITE, plain, readConfigurationScalar, readScalar, STANDARD_TAG } from "./yaml-scalars.ts";

interface ReadOptions {
  readonly keepsLoneCr?: boolean;
  /** If set, a key that a merge (`<<`) also sets is not reported as repeated, as in kubectl. The API server reports it. */
  readonly allowsOverrides?: boolean;
  /**
   * If set, a merge overrides nothing and `{a:}` has the key `a`, as the specification says. Earlier releases read configurations so,
   * and an upgrade must not change an encryption key or a rule.
   */
  readonly isConfiguration?: boolean;
}

/** One document on its way to JSON: what it repeats, and how much its aliases have made of it. */
class Conversion {
  readonly #lines: LineCounter;
  readonly repeated: string[] = [];
  /** The latest definition of each anchor; the library's own search scans the document for every alias. */
  readonly #anchors = new Map<string, unknown>();
  /** An alias keeps its first target, even if it is expanded again after its anchor was redefined. */
  readonly #targets = new Map<Alias, unknown>();
  readonly #source: string;
  readonly #options: ReadOptions;
  #aliases = 0;
  #expanded = 0;
  constructor(source: string, lines: LineCounter, options: ReadOptions) {
    this.#source = source;
    this.#options = options;
    this.#lines = lines;
  }

  value(node: unknown, depth: number): Json {
    if (depth > NESTING_MAX) throw broken("exceeded max depth");
    if (isAlias(node)) return this.#alias(node, depth);
    if (this.#aliases > 0) this.#expanded++;
    if (this.#expanded > YAML_NODES_MAX) throw broken("document contains excessive aliasing");
    if (this.#aliases === 0 && isNode(node) && node.anchor !== undefined) this.#anchors.set(node.anchor, node);
    if (isMap(node)) return this.#map(node, depth);
    if (isSeq(node)) return node.items.map((item) => this.value(item, depth + 1));
    if (!isScalar(node)) return null;
    return this.#options.isConfiguration ? readConfigurationScalar(node) : readScalar(node, this.#source);
  }
  #alias(alias: Alias, depth: number): Json {
    const node = this.#targets.get(alias) ?? this.#anchors.get(alias.source);
    if (node === undefined) throw broken(`unknown anchor '${alias.source}' referenced`);
    this.#targets.set(alias, node);
    this.#aliases++;
    const value = this.value(node, depth + 1);
    this.#aliases--;
    return value;
  }

  #map(node: YAMLMap, depth: number): JsonObject {
    const found = new Map<string, Json>();
    const ownKeys = new Set<string>();
    for (const pair of node.items) {
      if (isMerge(pair)) {
        this.#merge(pair, found, depth);
        continue;
      }
      const key = this.#key(pair.key, depth);
      if (this.#options.allowsOverrides ? ownKeys.has(key) : found.has(key)) this.#reportRepeated(pair, key);
      ownKeys.add(key);
      found.set(key, this.value(pair.value, depth + 1));
    }
    // Kubernetes first converts to a JSON text with sorted keys, so problems are reported in that order.
    const object: JsonObject = {};
    for (const key of [...found.keys()].sort()) setKey(object, key, found.get(key) as Json);
    return object;
  }
  /** In go-yaml, a merge overrides the keys before it. Within one merge, the first map wins. */
  #merge(pair: Pair, found: Map<string, Json>, depth: number): void {
    const { isConfiguration, allowsOverrides } = this.#options;
    const value = this.value(pair.value, depth + 1);
    const sources = Array.isArray(value) ? value : [value];
    for (const source of isConfiguration ? sources : sources.toReversed()) {
      if (!isObject(source)) throw broken("map merge requires map or sequence of maps as the value");
      for (const key of Object.keys(source)) {
        if (found.has(key) && isConfiguration) continue;
        if (found.has(key) && !allowsOverrides) this.#reportRepeated(pair, key);
        found.set(key, source[key] as Json);
      }
    }
  }
  #key(node: unknown, depth: number): string {
    const key = this.value(node, depth + 1);
    if (typeof key === "object") throw broken("unsupported map key");
    const scalar = isAlias(node) ? this.#targets.get(node) : node;
    return typeof key === "number" && isScalar(scalar) ? formatNumberKey(key, scalar.source ?? "") : String(key);
  }
  #reportRepeated(pair: Pair, key: string): void {
    this.repeated.push(`line ${this.#line(pair)}: key ${JSON.stringify(key)} already set in map`);
  }
  #line(pair: Pair): number {
    const at = rangeOf(pair.value) ?? rangeOf(pair.key) ?? 0;
    return this.#lines.linePos(at).line;
  }
}
const isMerge = ({ key }: Pair): boolean =>
  isScalar(key) &&
  key.source === "<<" &&
  (key.tag === undefined ? key.type === Scalar.PLAIN : ["!", `${STANDARD_TAG}merge`].includes(key.tag));
function rangeOf(node: unknown): number | undefined {
  if (!isScalar(node) && !isMap(node) && !isSeq(node) && !isAlias(node)) return undefined;
  return node.range?.[0];
}

/** The first document as JSON; the rest is not looked at. Throws DecodeError of kind "kind". */
export const parseYamlBody = (body: Bytes | string): ParsedBody => yamlBody(parseYaml(body));
export const yamlBody = ({ value, repeated }: ParsedYaml): ParsedBody => describeBody({ value, repeated: new Map() }, repeated);

export interface ParsedYaml {
  readonly value: Json;
  /** A message for each repeated key. */
  readonly repeated: readonly string[];
}
/** Messages by the library's error code, in go-yaml's wording if it has one. The library's own messages may quote the body, which can be a Secret. */
const FAULT_MESSAGES: ReadonlyMap<string, string> = new Map([
  ["TOO_DEEP", `exceeded max depth of ${YAML_NESTING_MAX}`],
  ["TOO_LONG", `document has more than ${YAML_TOKENS_MAX} tokens: use JSON`],
  ["NEEDS_QUOTES", "parsers differ on this value: put it in quotes"],
  ["TAB_AS_INDENT", "found character that cannot start any token (a tab cannot indent)"],
  ["BAD_SCALAR_START", "found character that cannot start any token"],
  ["MULTILINE_IMPLICIT_KEY", "could not find expected ':'"],
  ["KEY_OVER_1024_CHARS", "could not find expected ':' within 1024 characters"],
  ["BLOCK_AS_IMPLICIT_KEY", "mapping values are not allowed in this context"],
  ["BLOCK_IN_FLOW", "did not find expected ',' or closing bracket"],
  ["BAD_INDENT", "did not find expected key or closing bracket at this indentation"],
  ["BAD_DQ_ESCAPE", "found unknown escape character"],
  ["MISSING_CHAR", "did not find expected quote, bracket, separator or space"],
  ["UNEXPECTED_TOKEN", "did not find expected node content"],
]);
/** `Conversion` reads the scalars and finds repeated keys. The library's own search for those takes quadratic time. */
const SYNTAX_ONLY = { schema: "failsafe", uniqueKeys: false, logLevel: "silent", version: "1.1", goSyntax: true } as const;
/** Parses any YAML value. Throws DecodeError of kind "kind". */
export const parseYaml = (body: Bytes | string): ParsedYaml => runAll(parseYamlSteps(body));
/** Parses YAML that a release up to 0.3.0 stored: a lone CR does not end a line, and the last duplicate key wins. Throws DecodeError. */
export const parseLegacyYaml = (text: string): Json => runAll(parseYamlSteps(text, { keepsLoneCr: true, isConfiguration: true })).value;
export function* parseYamlSteps(body: Bytes | string, options: ReadOptions = {}): Steps<ParsedYaml> {
  const { keepsLoneCr = false, isConfiguration } = options;
  const text = typeof body === "string" ? body : utf8Text(body);
  const read = yield* readYamlSteps(text, {
    ...SYNTAX_ONLY,
    extraDocuments: "ignored",
    goTokens: !isConfiguration,
    keepsLoneCr,
  });
  if (read.kind === "error")
    throw broken(`line ${read.line}: ${FAULT_MESSAGES.get(read.code) ?? read.code.toLowerCase().replaceAll("_", " ")}`);
  yield;
  const { document, lines } = read;
  const conversion = new Conversion(read.text, lines, options);
  return { value: conversion.value(document.contents, 0), repeated: conversion.repeated };
}

/** For configurations: a key that stands twice is refused, for one of its values would be dropped. Throws DecodeError. */
export const parseStrictYaml = (text: string): Json => runAll(parseUnique(text, { isConfiguration: true }));

/** Reads a manifest as kubectl does, which ends the last line first. Unlike there, a repeated key is refused. Throws DecodeError. */
const parseManifestYaml = (text: string): Steps<Json> => parseUnique(text.endsWith("\n") ? text : `${text}\n`, {});

/** Splits multi-document YAML, and parses each document as YAML 1.1, as kubectl does. Empty documents are left out. */
export const parseManifestDocuments = (text: string): readonly Json[] => runAll(parseManifestSteps(text));

/** Like `parseManifestDocuments`, in steps. `bytesMax` limits the size of all documents together, which aliases can multiply. */
export function* parseManifestSteps(input: string, bytesMax = Number.POSITIVE_INFINITY): Steps<readonly Json[]> {
  const text = separateJsonObjects(input);
  const parsed = yield* readYamlDocumentSteps(text, { ...SYNTAX_ONLY, goTokens: true });
  if (parsed.kind === "error") throw new SyntaxError(`invalid YAML in line ${parsed.line}: ${parsed.message}`);
  const values: Json[] = [];
  let bytes = 0;
  for (const [index, { range }] of parsed.documents.entries()) {
    // The `yaml` package gives a document's range as the offsets [start, end of the value, end including comments].
    const [start, , end] = range ?? [];
    try {
      const value = yield* parseManifestYaml(text.slice(start, end));
      bytes += estimateBytes(value);
      if (bytes > bytesMax) throw broken("document contains excessive aliasing");
      values.push(value ?? []);
    } catch (cause) {
      throw new SyntaxError(`invalid YAML in document ${index + 1}: ${(cause as Error).message}`, { cause });
    }
  }
  return values.flat();
}

/** Every value counts this much, in addition to its text. */
const VALUE_BYTES = 8;
function estimateBytes(value: Json): number {
  if (typeof value !== "object" || value === null) return VALUE_BYTES + (typeof value === "string" ? value.length : 0);
  if (Array.isArray(value)) return value.reduce<number>((sum, item) => sum + estimateBytes(item), VALUE_BYTES);
  return Object.entries(value).reduce((sum, [key, inner]) => sum + key.length + estimateBytes(inner), VALUE_BYTES);
}

function* parseUnique(text: string, options: ReadOptions): Steps<Json> {
  const { value, repeated } = yield* parseYamlSteps(text, { ...options, allowsOverrides: true });
  const [first] = repeated;
  if (first !== undefined) throw broken(`${first}: remove one`);
  return value;
}

/** Repeated keys are one error with many lines in strict validation, and otherwise one warning each. */
export function yamlProblems(repeated: readonly string[], options: DecodeOptions): readonly string[] {
  if (repeated.length === 0 || options.fieldValidation === "warn") return repeated;
  return [`yaml: unmarshal errors:\n  ${repeated.join("\n  ")}`];
}

export function decodeYaml(body: Bytes | string, kind: KindSchema, options: DecodeOptions): Decoded {
  const parsed = parseYamlBody(body);
  return decodeParsed({ ...parsed, problems: yamlProblems(parsed.problems, options) }, kind, options);
}

/** Times, and numbers to the base of 60: YAML 1.1 reads them as something else than text. */
const TIME = /^\d{4}-\d\d?-\d\d?(?:[Tt ]|$)|^[-+]?\d[\d_]*(?::[0-5]?\d)+(?:\.[\d_]*)?$/;
/** Go's writer has these around texts that would be read as another type, and around what has to be escaped; others get single ones. */
const needsDoubleQuotes = (text: string): boolean =>
  text === "" ||
  text.includes(" \n") ||
  /[^\n\P{Cc}]/u.test(text) ||
  NOT_FINITE.test(text) ||
  TIME.test(text) ||
  typeof plain(text) !== "string";

/** The library copies its output once for each level of nesting, so it gets only values of at most this depth. */
const LIBRARY_DEPTH_MAX = 32;

const isDeeperThan = (value: unknown, depth: number): value is object =>
  typeof value === "object" && value !== null && (depth === 0 || Object.values(value).some((child) => isDeeperThan(child, depth - 1)));

/** Keys sorted, lists not indented: as Kubernetes prints YAML. */
export function encodeYaml(object: Json | KubeObject): string {
  const parts: string[] = [];
  writeNested(parts, object, "");
  return parts.join("");
}

/** `lead` precedes the value's first line, and may contain the dashes of enclosing lists. Further lines are indented as far. */
function writeNested(parts: string[], value: unknown, lead: string): void {
  const indent = " ".repeat(lead.length);
  const write = (start: string, text: string): void => void parts.push(start, indent ? text.replace(/\n(?=[^\n])/g, `\n${indent}`) : text);
  if (!isDeeperThan(value, LIBRARY_DEPTH_MAX)) return write(lead, encodeShallow(value));
  const isList = Array.isArray(value);
  const children: [string, unknown][] = Object.entries(value).filter(([, child]) => child !== undefined);
  if (!isList) children.sort(([a], [b]) => (a < b ? -1 : 1));
  const isDeep = children.map(([, child]) => isDeeperThan(child, LIBRARY_DEPTH_MAX - 1));
  for (const [at, [key, child]] of children.entries()) {
    const start = at === 0 ? lead : indent;
    if (!isDeep[at]) {
      // Shallow neighbours are written with the first of them, because each call of the library has a fixed cost.
      if (isDeep[at - 1] === false) continue;
      const end = isDeep.indexOf(true, at);
      const run = children.slice(at, end < 0 ? undefined : end);
      write(start, encodeShallow(isList ? run.map(([, item]) => item) : Object.fromEntries(run)));
    } else if (isList) writeNested(parts, child, `${start}- `);
    else {
      // The placeholder makes the library quote the key.
      write(start, encodeShallow({ [key]: 0 }).replace(/ 0\n$/, "\n"));
      writeNested(parts, child, Array.isArray(child) ? indent : `${indent}  `);
    }
  }
}

function encodeShallow(object: unknown): string {
  const document = new Document(object, { version: "1.1", sortMapEntries: true, aliasDuplicateObjects: false, customTags: withPlainDot });
  visit(document, {
    Scalar: (role, node) => {
      if (role !== "key" && node.value === ".") node.type = Scalar.QUOTE_SINGLE;
      if (typeof node.value === "string" && needsDoubleQuotes(node.value)) node.type = Scalar.QUOTE_DOUBLE;
    },
  });
  return document.toString({ indentSeq: false, lineWidth: 0, singleQuote: true });
}

/** The library would quote a lone dot, which YAML 1.1 reads as a number and Go does not. Managed fields contain many of them. */
const withPlainDot = (tags: Tags): Tags =>
  tags.map((tag) => (typeof tag === "object" && "test" in tag && tag.test?.test(".") ? { ...tag, test: FLOAT_BUT_DOT } : tag));
const FLOAT_BUT_DOT = /^(?!\.$)[-+]?(?:\d[\d_]*)?\.[\d_]*$/;
