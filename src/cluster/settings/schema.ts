import type { JsonSchema, Key, Keys } from "./key.ts";
import { FILE } from "./keys.ts";

// Only `npm run docs` loads this file. Programs read their keys with `read.ts`.

/** cluster-configs/cluster.schema.json: how editors complete and check a cluster's file. */
export const clusterSchema = (): JsonSchema => ({
  $schema: "http://json-schema.org/draft-07/schema#",
  $id: "https://trimast.dev/schemas/cluster.v1alpha1.json",
  title: "Trimast cluster",
  ...mappingOf(FILE),
});

/** A key that some commands need and others supply has a note on its default, and an editor must accept a file without it. */
const isRequired = (row: Key<unknown>): boolean => "missing" in row && row.defaultNote === undefined;

function mappingOf(keys: Keys): JsonSchema {
  const rows = Object.entries(keys).map(([setting, row]) => ({ row, name: row.key ?? setting }));
  const required = rows.filter(({ row }) => isRequired(row)).map(({ name }) => name);
  return {
    type: "object",
    additionalProperties: false,
    ...(required.length === 0 ? {} : { required }),
    properties: Object.fromEntries(rows.map(({ row, name }) => [name, schemaOf(row)])),
  };
}

const schemaOf = (row: Key<unknown>): JsonSchema => ({
  ...(row.about === undefined ? {} : { description: row.etcd === undefined ? row.about : `${row.about} (etcd: --${row.etcd.names[0]})` }),
  ...typeSchema(row.type),
  ...((row.default ?? row.assumed) === undefined ? {} : { default: row.default ?? row.assumed }),
});
function typeSchema(type: Key<unknown>["type"]): JsonSchema {
  if ("keys" in type) return mappingOf(type.keys);
  return "items" in type ? { type: "array", ...type.schema, items: mappingOf(type.items.keys) } : type.schema;
}

function defaultText(row: Key<unknown>): string {
  const fixed = row.default ?? row.assumed;
  if (fixed !== undefined) return `\`${fixed}\``;
  return isRequired(row) ? "required" : (row.defaultNote ?? "");
}

/** A line of docs/setup/configuration.md. */
export interface ReferenceRow {
  readonly path: string;
  readonly about: string;
  readonly schema: JsonSchema;
  /** The default, as Markdown. */
  readonly byDefault: string;
  /** The flag of `trimast etcd` for the same setting. */
  readonly etcd: string;
}
export function referenceRows(keys: Keys = FILE, under = ""): readonly ReferenceRow[] {
  return Object.entries(keys).flatMap(([setting, row]) => {
    const path = `${under}${row.key ?? setting}`;
    const inner =
      "keys" in row.type
        ? referenceRows(row.type.keys, `${path}.`)
        : "items" in row.type
          ? referenceRows(row.type.items.keys, `${path}[].`)
          : [];
    return [
      {
        path,
        about: row.about ?? "",
        schema: schemaOf(row),
        byDefault: defaultText(row),
        etcd: row.etcd === undefined ? "" : `--${row.etcd.names[0]}`,
      },
      ...inner,
    ];
  });
}
