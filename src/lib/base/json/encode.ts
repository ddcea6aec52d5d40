/** Works like `JSON.stringify`, including `toJSON`, but writes a bigint as an integer. */
export function encodeJson(value: unknown, replacer?: (key: string, value: unknown) => unknown, indent?: number | string): string {
  try {
    return JSON.stringify(value, replacer, indent);
  } catch (error) {
    if (!(error instanceof TypeError)) throw error;
    const text = encodeWithBigints(value, "", { replacer, ancestors: new Set() }) ?? "null";
    return indent ? indentJson(text, typeof indent === "number" ? " ".repeat(indent) : indent) : text;
  }
}

interface Walk {
  readonly replacer: ((key: string, value: unknown) => unknown) | undefined;
  readonly ancestors: Set<object>;
}

/** Returns undefined for values that JSON omits, such as functions. */
function encodeWithBigints(original: unknown, key: string, walk: Walk): string | undefined {
  const { replacer, ancestors } = walk;
  const converted = hasToJson(original) ? original.toJSON(key) : original;
  const value = replacer === undefined ? converted : replacer(key, converted);
  if (typeof value === "bigint") return value.toString();
  if (typeof value !== "object" || value === null || isBoxed(value)) return JSON.stringify(value);
  if (ancestors.has(value)) throw new TypeError("Converting circular structure to JSON");

  ancestors.add(value);
  const parts = Array.isArray(value)
    ? Array.from(value, (item, index) => encodeWithBigints(item, String(index), walk) ?? "null")
    : encodeFields(value, walk);
  ancestors.delete(value);
  return Array.isArray(value) ? `[${parts.join(",")}]` : `{${parts.join(",")}}`;
}

function encodeFields(object: object, walk: Walk): string[] {
  const fields: string[] = [];
  for (const [name, value] of Object.entries(object)) {
    const text = encodeWithBigints(value, name, walk);
    if (text !== undefined) fields.push(`${JSON.stringify(name)}:${text}`);
  }
  return fields;
}

const hasToJson = (value: unknown): value is { toJSON(key: string): unknown } =>
  typeof value === "object" && value !== null && "toJSON" in value && typeof value.toJSON === "function";
const isBoxed = (value: object): boolean => value instanceof String || value instanceof Number || value instanceof Boolean;

const WHITESPACE = " \t\n\r";

/** Lays out valid JSON as `JSON.stringify` does. Only whitespace changes, so numbers, escapes and repeated keys keep their spelling. */
export function indentJson(text: string, indent: string): string {
  let output = "";
  let depth = 0;
  let isAfterOpening = false;
  const newLine = (): string => `\n${indent.repeat(depth)}`;
  for (let at = 0; at < text.length; at++) {
    const character = text.charAt(at);
    if (WHITESPACE.includes(character)) continue;
    const isClosing = character === "}" || character === "]";
    if (isClosing) depth--;
    // An empty object or array stays on one line.
    if (isAfterOpening !== isClosing) output += newLine();
    isAfterOpening = character === "{" || character === "[";
    if (isAfterOpening) depth++;

    if (character === '"') {
      const start = at;
      for (at++; at < text.length && text[at] !== '"'; at++) if (text[at] === "\\") at++;
      output += text.slice(start, at + 1);
    } else output += character === "," ? `,${newLine()}` : character === ":" ? ": " : character;
  }
  return output;
}
