import type { KindSchema, Schema } from "../../../../src/kube/schema/index.ts";

/** One field of a type that is written down in an object: "Container.tty". */
export interface TypeField {
  readonly type: string;
  readonly name: string;
  /** Types of what it holds. */
  readonly below: readonly string[];
}

/** All fields of an object's part and of what is in it, by the type's name. */
export function typesBelow(kind: KindSchema | undefined, part: string): ReadonlyMap<string, readonly TypeField[]> {
  const found = new Map<string, readonly TypeField[]>();
  const visit = (schema: Schema | undefined): readonly string[] => {
    if (schema?.kind === "list") return visit(schema.items);
    if (schema?.kind === "map") return visit(schema.values);
    if (schema?.kind !== "object" || !("name" in schema)) return [];
    const type = String(schema.name).replace(/^.*\./, "");
    if (found.has(type)) return [type];
    found.set(type, []);
    found.set(
      type,
      [...schema.fields.values()].map((field) => ({ type, name: field.name, below: visit(field.schema) })),
    );
    return [type];
  };
  visit(kind?.root.fields.get(part)?.schema);
  return found;
}
