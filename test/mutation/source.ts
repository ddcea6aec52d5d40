/** Finds functions and names mutants by the text of a source file. It relies on the formatter: only top-level code begins in column 1. */

interface Position {
  /** Lines and columns count from 1. */
  readonly line: number;
  readonly column: number;
}
export interface Mutation {
  readonly location: { readonly start: Position; readonly end: Position };
  readonly replacement: string;
}

const DECLARATION = /^(?:export )?(?:async )?(?:function\*?|const|class) (\w+)/;
const declaredName = (line: string): string | undefined => DECLARATION.exec(line)?.[1];

/** Returns the lines of a private method, or from a top-level declaration up to the next one, as `FIRST-LAST`. */
export function lineRangeOf(source: string, name: string): string {
  const lines = source.split("\n");
  const method = lines.findIndex((line) => line.startsWith(`  ${name}(`));
  if (name.startsWith("#") && method >= 0) return `${method + 1}-${lines.indexOf("  }", method) + 1}`;
  const first = lines.findIndex((line) => declaredName(line) === name);
  if (first < 0) throw new Error(`no top-level declaration is named ${name}`);
  const next = lines.findIndex((line, at) => at > first && declaredName(line) !== undefined);
  return `${first + 1}-${next < 0 ? lines.length : next}`;
}

/**
 * Names a mutant by its function and its line, with the change in brackets: `lose: if («a < b → a <= b») return;`. The name changes only
 * when that line does. A line that occurs again in the same function gets its number: `lose #2: ...`.
 */
export function nameMutant(source: string, { location: { start, end }, replacement }: Mutation): string {
  const lines = source.split("\n");
  const declaredAt = lines.findLastIndex((line, at) => at < start.line && declaredName(line) !== undefined);
  const touched = lines.slice(start.line - 1, end.line);
  const text = touched.join("\n");
  const from = start.column - 1;
  const to = text.length - (touched.at(-1) ?? "").length + end.column - 1;
  const occurrence = lines.slice(Math.max(0, declaredAt), start.line).filter((line) => line.trim() === touched[0]?.trim()).length;
  const place = `${declaredName(lines[declaredAt] ?? "") ?? "top level"}${occurrence > 1 ? ` #${occurrence}` : ""}`;
  return `${place}: ${text.slice(0, from)}«${text.slice(from, to)} → ${replacement}»${text.slice(to)}`.replaceAll(/\s+/g, " ");
}
