import { type LeaseId, leaseId } from "../../../lib/base/index.ts";
import { badArgs } from "../failure.ts";
import { type ByteString, displayText } from "./byte-string.ts";

const DIGITS = {
  decimal: /^\d+$/,
  hex: /^[\da-f]+$/i,
  /** A flag takes a literal of Go, with a prefix for its base and underscores between its digits. */
  literal: /^(0x(_?[\da-f])+|0b(_?[01])+|0o(_?[0-7])+|0(_?[0-7])*|[1-9](_?\d)*)$/i,
} as const;

/** Returns undefined unless the string is a signed 64-bit integer in this notation. */
export function parseInt64(text: ByteString, notation: keyof typeof DIGITS): bigint | undefined {
  const digits = text.replace(/^[+-]/, "");
  if (!DIGITS[notation].test(digits)) return undefined;
  const literal = { decimal: digits, hex: `0x${digits}`, literal: digits.replaceAll("_", "").replace(/^0(?=\d)/, "0o") }[notation];
  const value = text.startsWith("-") ? -BigInt(literal) : BigInt(literal);
  return BigInt.asIntN(64, value) === value ? value : undefined;
}

/** The codecs write an infinity as the largest 64-bit integer. No revision, version or TTL lies between 2^53 and that. */
export const toCounter = (value: bigint): number =>
  Number.isSafeInteger(Number(value)) ? Number(value) : Math.sign(Number(value)) * Number.POSITIVE_INFINITY;

const parseUint64 = (text: ByteString): bigint | undefined => (/^0*[\da-f]{1,16}$/i.test(text) ? BigInt(`0x${text}`) : undefined);

export function parseMemberId(text: ByteString): bigint {
  const id = parseUint64(text);
  if (id === undefined) throw badArgs(`bad member ID arg "${displayText(text)}", expecting ID in Hex`);
  return id;
}

/** etcdctl prints a negative lease ID with a sign, and `trimast kv` prints its 64 bits. Each reads what it prints. */
export function parseLeaseId(text: ByteString, { isUnsigned } = { isUnsigned: false }): LeaseId {
  const id = isUnsigned ? parseUint64(text) : parseInt64(text, "hex");
  if (id === undefined) throw badArgs(`bad lease ID "${displayText(text)}", expecting ID in Hex`);
  return leaseId(BigInt.asIntN(64, id));
}
