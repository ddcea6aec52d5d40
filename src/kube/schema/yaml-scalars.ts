import { Scalar } from "yaml";
import type { Json } from "../meta/index.ts";
import { DecodeError } from "./errors.ts";

export const broken = (message: string): DecodeError => new DecodeError("kind", `yaml: ${message}`);

/** Kubernetes reads plain scalars as YAML 1.1: y and on are true, 010 is eight, 1_000 is a thousand, and dates are text. */
const WORDS: ReadonlyMap<string, boolean | null> = new Map([
  ...["y", "Y", "yes", "Yes", "YES", "true", "True", "TRUE", "on", "On", "ON"].map((w) => [w, true] as const),
  ...["n", "N", "no", "No", "NO", "false", "False", "FALSE", "off", "Off", "OFF"].map((w) => [w, false] as const),
  ...["", "~", "null", "Null", "NULL"].map((w) => [w, null] as const),
]);
const INTEGER = /^([+-]?)(0[xX][0-9a-fA-F]+|0[oO]?[0-7]+|0[bB][01]+|0|[1-9]\d*)$/;
/** Underscores are ignored after a leading digit or sign. After a leading dot, they must stand between digits. */
const NO_NUMBER = /^(?:_|\._|\..*(?:\D_|_\D|_$))/;
const FLOAT = /^[-+]?(?:\.\d+|\d+(?:\.\d*)?)(?:[eE][-+]?\d+)?$/;
export const NOT_FINITE = /^(?:[-+]?\.(?:inf|Inf|INF)|\.(?:nan|NaN|NAN))$/;

export function plain(text: string): Json {
  const word = WORDS.get(text);
  if (word !== undefined) return word;
  if (NO_NUMBER.test(text)) return text;
  const digits = text.replaceAll("_", "");
  const integer = INTEGER.exec(digits);
  const isFloat = FLOAT.test(digits);
  const number = (integer && wholeNumber(integer[1] === "-", integer[2] ?? "0")) ?? (isFloat ? Number(digits) : undefined);
  // A value that is too large for a number stays text.
  if (number !== undefined && number !== Number.POSITIVE_INFINITY && number !== Number.NEGATIVE_INFINITY) return number;
  if (NOT_FINITE.test(text)) throw broken("unsupported value");
  return text;
}
function wholeNumber(negative: boolean, digits: string): number | bigint | undefined {
  const octal = /^0[0-7]+$/.test(digits) ? `0o${digits.slice(1)}` : digits;
  const value = negative ? -BigInt(octal) : BigInt(octal);
  if (Number.isSafeInteger(Number(value))) return Number(value);
  if (BigInt.asIntN(64, value) === value) return value;
  return BigInt.asUintN(64, value) === value ? Number(value) : undefined;
}

export const STANDARD_TAG = "tag:yaml.org,2002:";
const isNumber = (value: Json): boolean => typeof value === "number" || typeof value === "bigint";
const isIntegerText = (text: string): boolean => INTEGER.test(text.replaceAll("_", ""));
/** With these tags, even quoted text is read as a plain scalar, and must then have the tag's type. Unknown tags leave it a string. */
const TYPE_CHECKS = new Map<string, (value: Json, text: string) => boolean>([
  [`${STANDARD_TAG}null`, (value) => value === null],
  [`${STANDARD_TAG}bool`, (value) => typeof value === "boolean"],
  [`${STANDARD_TAG}int`, (value, text) => isNumber(value) && isIntegerText(text)],
  [`${STANDARD_TAG}float`, isNumber],
]);

/** Returns the value that go-yaml gives a scalar of the text `source`. */
export function readScalar(node: Scalar, source: string): Json {
  const text = withoutAddedLineEnd(node, source);
  const { tag, type = Scalar.PLAIN } = node;
  if (tag === undefined) return type === Scalar.PLAIN ? plain(text) : text;
  if (tag === `${STANDARD_TAG}binary`) return Buffer.from(text, "base64").toString("utf8");
  const hasType = TYPE_CHECKS.get(tag);
  if (hasType === undefined) return text;
  const value = plain(text);
  if (!hasType(value, text)) throw broken(`cannot decode a value as a ${tag.replace(STANDARD_TAG, "!!")}: correct it, or remove the tag`);
  return value;
}

/** Returns the value that releases up to 0.7.0 gave a scalar. An upgrade must not change the meaning of a configuration. */
export function readConfigurationScalar(node: Scalar): Json {
  const { source: text = "", tag, type = Scalar.PLAIN } = node;
  if (tag === `${STANDARD_TAG}binary`) return readScalar(node, "");
  if (tag === `${STANDARD_TAG}str` || tag === "!" || type !== Scalar.PLAIN) return text;
  return plain(isIntegerText(text) && text.startsWith("_") ? text.replaceAll("_", "") : text);
}

/** The library ends a block scalar's last line even if the source ends within that line. */
function withoutAddedLineEnd({ source: text = "", type, range }: Scalar, source: string): string {
  const isBlock = type === Scalar.BLOCK_LITERAL || type === Scalar.BLOCK_FOLDED;
  if (!isBlock || range?.[1] !== source.length || !text.endsWith("\n")) return text;
  const [, ...lines] = source.slice(range[0]).split("\n");
  if (indentOf(lines) === undefined) return text.slice(0, lines.length - 1);
  const indent = (indentOf(lines) ?? 0) - (indentOf(text.split("\n")) ?? 0);
  return (lines.at(-1)?.length ?? 0) > indent ? text.slice(0, -1) : text;
}
const indentOf = (lines: readonly string[]): number | undefined => lines.find((line) => /[^ \r]/.test(line))?.search(/[^ ]/);

const FLOAT32_DIGITS_MAX = 9;

/** Kubernetes writes a key that is a float as Go's shortest form of a 32-bit number, such as 1e+06. */
export function formatNumberKey(key: number, text: string): string {
  if (isIntegerText(text)) return String(key);
  const float = Math.fround(key);
  if (Object.is(float, -0)) return "-0";
  if (!Number.isFinite(float)) throw broken("a map key is too large for a number: put it in quotes");
  const candidates = Array.from({ length: FLOAT32_DIGITS_MAX }, (_, i) => Number(float.toPrecision(i + 1)));
  const shortest = candidates.find((candidate) => Math.fround(candidate) === float) ?? float;
  const hasExponent = shortest !== 0 && (Math.abs(shortest) < 1e-4 || Math.abs(shortest) >= 1e6);
  return hasExponent ? shortest.toExponential().replace(/(?<=e[+-])\d$/, "0$&") : String(shortest);
}
