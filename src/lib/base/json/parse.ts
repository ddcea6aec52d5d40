/** A double holds every integer with fewer digits. */
const LONG_DIGITS = 16;
/** Matches where a value begins with that many digits. It can also match inside a string, which only costs time. */
const LONG_NUMBER = /(?:^|[[:,])\s*-?\d{16}/;
const INTEGER = /^-?\d+$/;
/** The length of the longest 64-bit integer, with its sign. */
const INT64_CHARACTERS_MAX = 20;

/** Reads a number as Kubernetes does: an integer that fits 64 bits is exact, and any other number is a double. */
function bigintIfInt64(digits: string): number | bigint {
  const number = Number(digits);
  if (Number.isSafeInteger(number) || digits.length > INT64_CHARACTERS_MAX || !INTEGER.test(digits)) return number;
  const integer = BigInt(digits);
  return BigInt.asIntN(64, integer) === integer ? integer : number;
}

/**
 * Returns a bigint only for an integer whose digits would change if it was read as a double and written again. Every number that a
 * JavaScript program has written therefore stays a number.
 */
export function bigintIfAltered(digits: string): number | bigint {
  const number = Number(digits);
  return Number.isSafeInteger(number) || String(number) === digits || !INTEGER.test(digits) ? number : BigInt(digits);
}

/** Works like `JSON.parse` and throws its errors, but returns a 64-bit integer beyond 2^53 as a bigint. */
export function parseJson(text: string, readNumber: (digits: string) => number | bigint = bigintIfInt64): unknown {
  if (!hasLongDigitRun(text) || !LONG_NUMBER.test(text)) return JSON.parse(text);
  try {
    return JSON.parse(text, (_key, value: unknown, { source }) =>
      typeof value === "number" && source !== undefined ? readNumber(source) : value,
    );
  } catch (cause) {
    // V8 calls the reviver recursively, so thousands of levels overflow the stack.
    throw cause instanceof RangeError ? new SyntaxError("JSON is nested too deeply", { cause }) : cause;
  }
}

const isDigit = (code: number): boolean => code >= 0x30 && code <= 0x39;

/** Checks only every sixteenth position, because any run of sixteen digits covers one of them. */
function hasLongDigitRun(text: string): boolean {
  for (let at = LONG_DIGITS - 1; at < text.length; at += LONG_DIGITS) {
    if (!isDigit(text.charCodeAt(at))) continue;
    let [first, last] = [at, at];
    while (first > 0 && isDigit(text.charCodeAt(first - 1))) first--;
    while (last + 1 < text.length && isDigit(text.charCodeAt(last + 1))) last++;
    if (last - first + 1 >= LONG_DIGITS) return true;
  }
  return false;
}
