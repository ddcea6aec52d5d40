import { isMap, isNode, isScalar, isSeq, type LineCounter, type YAMLMap } from "yaml";
import { nearest } from "../index.ts";
import { describeLookalike } from "./lookalikes.ts";

// Helpers that validate the structure of a parsed YAML configuration file. Their errors include the line and column.

/** A configuration file that is being read. */
export interface YamlFile {
  readonly lines: LineCounter;
  /** Creates an error of the caller's own class. */
  error(position: { readonly line: number; readonly col: number }, message: string): Error;
}

/**
 * Creates an error at the node's position. If its value contains a Unicode character that only looks like YAML syntax, a
 * hint of the form "(it has CHARACTER, U+XXXX: FIX)" is appended to the message, where "it" is the value.
 */
export function errorAt(file: YamlFile, node: unknown, message: string): Error {
  const values = (isSeq(node) ? node.items : [node]).filter(isScalar).map(({ value }) => String(value));
  const note = describeLookalike(values.join(), "it");
  return file.error(isNode(node) && node.range ? file.lines.linePos(node.range[0]) : { line: 1, col: 1 }, message + note);
}

/** Throws unless the node is a mapping. The error refers to the node as `name`. */
export function expectMapping(file: YamlFile, node: unknown, name: string): YAMLMap {
  if (!isMap(node)) throw errorAt(file, node, `${name} must be a mapping of keys to values`);
  return node;
}

/** Throws at the first key that is not in `allowedKeys`, and suggests the most similar one. */
export function expectKeys(file: YamlFile, map: YAMLMap, allowedKeys: readonly string[]): void {
  for (const { key } of map.items) {
    const name = isScalar(key) ? String(key.value) : "";
    if (allowedKeys.includes(name)) continue;
    const suggestion = nearest(name, allowedKeys);
    const hint = suggestion === undefined ? `known keys: ${allowedKeys.join(", ") || "none"}` : `did you mean \`${suggestion}\`?`;
    throw errorAt(file, key, `unknown key \`${name}\`: ${hint}`);
  }
}
