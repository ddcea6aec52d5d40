import type { Parser } from "yaml";

// The library silently gives a few rare forms a wrong value, so they are refused. Each check runs before the parser gets the lexeme.

interface Misread {
  readonly code: string;
  readonly message: string;
}

/** After a tab, the lexer adds the next key's indentation to a block scalar. That key would move to the root. */
export function findMisread({ stack, offset }: Parser, lexeme: string, text: string): Misread | undefined {
  const endsWithinLine = stack.at(-1)?.type === "block-scalar" && lexeme.includes("\n") && !lexeme.endsWith("\n");
  if (!endsWithinLine || offset + lexeme.length >= text.length) return undefined;
  return { code: "TAB_AS_INDENT", message: "a tab cannot indent a line of a block scalar" };
}

/** go-yaml adds this colon to the text before it. `splitAsGo` does that only within a line. */
const DETACHED_COLON = /^[ \t\r\n]+:[,\]}]/;

/** go-yaml reads `[?x]` as a map, and keeps the blank lines of a block scalar that are deeper than its explicit indentation. */
export function findGoMisread({ stack, offset }: Parser, scalar: string, text: string): Misread | undefined {
  const parent = stack.at(-1);
  if (parent?.type === "flow-collection" && scalar.startsWith("?"))
    return { code: "NEEDS_QUOTES", message: "a value in brackets begins with a question mark: put it in quotes" };
  if (parent?.type === "flow-collection" && scalar !== "" && DETACHED_COLON.test(text.slice(offset + scalar.length)))
    return { code: "NEEDS_QUOTES", message: "a value in brackets ends with a colon on a later line: put it in quotes" };
  if (parent?.type !== "block-scalar") return undefined;
  const [header] = parent.props;
  const explicitIndent = header?.type === "block-scalar-header" ? /\d/.exec(header.source)?.[0] : undefined;
  if (explicitIndent === undefined) return undefined;
  const dropped = readBlankLines(text, /[^ \r\n]/.test(scalar) ? offset + scalar.length : offset);
  if (dropped.every((line) => line.length <= parent.indent + Number(explicitIndent))) return undefined;
  return { code: "NEEDS_QUOTES", message: "a block scalar with explicit indentation ends with a line of spaces: put the value in quotes" };
}

function readBlankLines(text: string, start: number): readonly string[] {
  const rest = text.slice(start);
  const end = rest.search(/[^ \r\n]/);
  return end < 0 ? rest.split(/\r?\n/) : rest.slice(0, end).split(/\r?\n/).slice(0, -1);
}
