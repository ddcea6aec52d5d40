/** Works like `JSON.stringify`, including `toJSON`, but writes a bigint as an integer. */
export function encodeJson(value: unknown, replacer?: (key: string, value: unknown) => unknown, indent?: number | string): string {
  try {
    return JSON.stringify(value, replacer, indent);
  } catch (error) {
    if (!(error instanceof TypeError)) throw error;
    const withBigints = (key: string, original: unknown): unknown => {
      const replaced = replacer === undefined ? original : replacer(key, original);
      return typeof replaced === "bigint" ? JSON.rawJSON(replaced.toString()) : replaced;
    };
    return JSON.stringify(value, withBigints, indent);
  }
}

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
