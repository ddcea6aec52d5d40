import { RESOURCES, type Resource, UNSTORED } from "../api/index.ts";

const BUILTINS = { ...RESOURCES, ...UNSTORED };

/** This has a row for each built-in kind, so the compiler names every such table that a new kind is missing from. */
export type KindTable<Row> = Readonly<Record<keyof typeof BUILTINS, Row>>;

/** Returns the rows of a table by "group/Kind", or by another key of their resource. */
export function indexByKind<Row>(
  table: KindTable<Row>,
  toKey = ({ group, kind }: Resource): string => `${group}/${kind}`,
): ReadonlyMap<string, Row> {
  const names = Object.keys(BUILTINS) as readonly (keyof typeof BUILTINS)[];
  return new Map(names.map((name) => [toKey(BUILTINS[name]), table[name]]));
}
