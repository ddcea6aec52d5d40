import { type Bytes, utf8Text } from "../../lib/base/index.ts";
import { isObject, type Json, type JsonObject, type KubeObject, parseJson } from "../meta/index.ts";
import { BuiltinSchema } from "./build.ts";
import { decodeCustom } from "./custom.ts";
import { DecodeError } from "./errors.ts";
import { Decoding, type Emptied, type FieldValidation, normalize, wordOf } from "./normalize.ts";
import { type ParsedText, parseJsonText } from "./parse.ts";
import type { KindSchema } from "./types.ts";

export interface DecodeOptions {
  readonly fieldValidation: FieldValidation;
  /** Values that are in their normal form already: they are taken as they are. */
  readonly normal?: ReadonlySet<Json>;
  /** For custom kinds: nulls that the schema does not allow are kept, so that validation refuses them. */
  readonly keepsNulls?: boolean;
}
export interface Decoded {
  /** In its normal form, the caller's own. Without defaults. */
  readonly object: KubeObject;
  /** 'unknown field "spec.foo"', 'duplicate field "spec.x[0].name"': empty with "ignore". */
  readonly problems: readonly string[];
  readonly emptied: readonly Emptied[];
}

/** A parsed body that is not decoded yet: its kind is checked first. */
export interface ParsedBody {
  readonly value: Json;
  /** "" where the body does not say. */
  readonly apiVersion: string;
  readonly kind: string;
  readonly parsed: ParsedText;
  /** Problems of the text itself (YAML's repeated keys); they come before those of decoding. */
  readonly problems: readonly string[];
}

const asText = (body: Bytes | string): string => (typeof body === "string" ? body : utf8Text(body));
const HEADER_TYPE = 'struct { APIVersion string "json:\\"apiVersion,omitempty\\""; Kind string "json:\\"kind,omitempty\\"" }';
const noKind = (message: string): DecodeError => new DecodeError("kind", `couldn't get version/kind; json parse error: ${message}`);

/** Throws DecodeError of kind "kind", as Kubernetes does: it looks for the kind first, so broken text is found there. */
export function parseJsonBody(body: Bytes | string): ParsedBody {
  try {
    return describeBody(parseJsonText(asText(body)), []);
  } catch (error) {
    throw error instanceof DecodeError && error.kind === "syntax" ? noKind(error.message) : error;
  }
}

export function describeBody(parsed: ParsedText, problems: readonly string[]): ParsedBody {
  const value = parsed.value;
  if (value === null) return { value: {}, apiVersion: "", kind: "", parsed: { value: {}, repeated: parsed.repeated }, problems };
  if (typeof value !== "object" || Array.isArray(value))
    throw noKind(`json: cannot unmarshal ${wordOf(value)} into Go value of type ${HEADER_TYPE}`);
  return { value, apiVersion: headerText(value, "apiVersion"), kind: headerText(value, "kind"), parsed, problems };
}
/** In the header, other than in objects, names are case-insensitive: the last match counts. */
function headerText(value: JsonObject, field: "apiVersion" | "kind"): string {
  let text = "";
  for (const key of Object.keys(value)) {
    if (key.length !== field.length || key.toLowerCase() !== field.toLowerCase()) continue;
    const given = value[key] ?? null;
    if (typeof given === "string") text = given;
    else if (given !== null) throw noKind(`json: cannot unmarshal ${wordOf(given)} into Go struct field .${field} of type string`);
  }
  return text;
}

/** Throws DecodeError of kind "type". apiVersion and kind become those of `kind`. */
export function decodeParsed(body: ParsedBody, kind: KindSchema, options: DecodeOptions): Decoded {
  const decoding = new Decoding({ ...options, repeated: body.parsed.repeated });
  const object = kind.root instanceof BuiltinSchema ? normalize(kind.root, body.value, decoding) : decodeCustom(kind, body.value, decoding);
  if (decoding.error !== undefined) throw new DecodeError("type", decoding.error);
  checkConversion(kind, object as Json | undefined);
  const problems = options.fieldValidation === "ignore" ? [] : [...body.problems, ...decoding.problems];
  return { object: withKind(object as KubeObject, kind), problems, emptied: decoding.emptied };
}
/** Annotations that are numbers in Kubernetes' internal version, so that its conversion fails for any other text. */
const NUMBERS: Readonly<Record<string, { readonly key: string; readonly before: (text: string) => string; readonly mayBeEmpty?: true }>> = {
  DaemonSet: { key: "deprecated.daemonset.template.generation", before: () => "" },
  Deployment: {
    key: "deprecated.deployment.rollback.to",
    before: (text) => `failed to parse annotation[deprecated.deployment.rollback.to]=${text} as int64: `,
    mayBeEmpty: true,
  },
};
function checkConversion(kind: KindSchema, object: Json | undefined): void {
  const number = Object.hasOwn(NUMBERS, kind.gvk.kind) ? NUMBERS[kind.gvk.kind] : undefined;
  if (number === undefined || !isObject(object) || !isObject(object["metadata"])) return;
  const annotations = object["metadata"]["annotations"];
  const text = isObject(annotations) ? annotations[number.key] : undefined;
  if (typeof text !== "string" || /^[+-]?\d{1,18}$/.test(text) || (number.mayBeEmpty && text === "")) return;
  throw new DecodeError("type", `${number.before(text)}strconv.ParseInt: parsing ${JSON.stringify(text)}: invalid syntax`);
}
/** Both keys stand first in every printed object: a body that had them has them there already. */
function withKind(object: KubeObject, kind: KindSchema): KubeObject {
  const { group, version, kind: name } = kind.gvk;
  const apiVersion = group === "" ? version : `${group}/${version}`;
  if (object.apiVersion === apiVersion && object.kind === name) return object;
  const { apiVersion: _, kind: __, ...rest } = object;
  return { kind: name, apiVersion, ...rest } as KubeObject;
}

export const decodeJson = (body: Bytes | string, kind: KindSchema, options: DecodeOptions): Decoded =>
  decodeParsed(parseJsonBody(body), kind, options);

/**
 * Normalizes a value from another source (a patch's result, a webhook's response). Never changes or shares its input, except for untyped
 * parts (RawExtension) and parts that are declared normal. Throws DecodeError.
 */
export function toNormalForm(value: Json, kind: KindSchema, options: DecodeOptions): Decoded {
  return decodeParsed(describeBody({ value, repeated: new Map() }, []), kind, options);
}

/** For JSON that this program stored: it contains no repeated keys and no numbers like 1.0. Integers beyond 2^53 keep their exact value. */
export const decodeStoredJson = (text: string): KubeObject => parseJson(text) as KubeObject;
