import type { Family } from "../rules/index.ts";
import { DIALECTS } from "./dialect.ts";
import type { TableContent } from "./table.ts";

export const NO_CONTENT: TableContent = { chains: new Map(), memories: new Map(), elements: new Map() };

/** Commands for nft that make one content of a table the other; empty if they are equal. One transaction carries them out, or none of them. */
export function tableChanges(name: string, from: TableContent, to: TableContent, family: Family = "IPv4"): string {
  const table = `${DIALECTS[family].ip} ${name}`;
  const gone = [...from.chains.keys()].filter((name) => !to.chains.has(name));
  const made = [...to.chains.keys()].filter((name) => !from.chains.has(name));
  const rewritten = [...to.chains].filter(([name, rules]) => !isEqual(from.chains.get(name), rules));
  const lines = [
    ...elementChanges(table, "delete", from, to),
    ...[...to.memories]
      .filter(([name]) => !from.memories.has(name))
      .map(([name, definition]) => `add set ${table} ${name} { ${definition} }`),
    ...made.map((name) => `add chain ${table} ${name}`),
    ...rewritten.flatMap(([name, rules]) => [
      ...(from.chains.has(name) ? [`flush chain ${table} ${name}`] : []),
      ...rules.map((rule) => `add rule ${table} ${name} ${rule}`),
    ]),
    ...elementChanges(table, "add", to, from),
    // They may name each other: all are empty before the first one goes.
    ...gone.map((name) => `flush chain ${table} ${name}`),
    ...gone.map((name) => `delete chain ${table} ${name}`),
    ...[...from.memories.keys()].filter((name) => !to.memories.has(name)).map((name) => `delete set ${table} ${name}`),
  ];
  return lines.map((line) => `${line}\n`).join("");
}

/** The elements of `of` that `other` has not, or with another value. */
function elementChanges(table: string, verb: "add" | "delete", of: TableContent, other: TableContent): readonly string[] {
  return [...of.elements].flatMap(([name, elements]) => {
    const different = [...elements].filter(([key, value]) => other.elements.get(name)?.get(key) !== value);
    if (different.length === 0) return [];
    return [
      `${verb} element ${table} ${name} { ${different.map(([key, value]) => (value === "" ? key : `${key} : ${value}`)).join(", ")} }`,
    ];
  });
}
const isEqual = (a: readonly string[] | undefined, b: readonly string[]): boolean =>
  a !== undefined && a.length === b.length && a.every((rule, i) => rule === b[i]);
