import { schemaOf } from "../../src/kube/schema/index.ts";
import { NEW_FIELDS } from "../../test/kube/release/gen/new-fields.ts";
import { source } from "./checkout.ts";
import { minor } from "./gates.ts";
import { isStable, openapiName } from "./source.ts";
import { describeChanges, formatTable, HEADER, type Output } from "./tables.ts";

// The fields of a new type are left out, because a new field or a new kind leads to them.
const added = Object.entries(source.fields)
  .filter(([message]) => isStable(message))
  .flatMap(([message, fields]) => {
    const committed = schemaOf(openapiName(message));
    if (committed?.kind !== "object") return [];
    return Object.entries(fields)
      .filter(([name, { json, inline }]) => !inline && !committed.fields.has(json ?? name))
      .map(([name, { json }]) => [`${openapiName(message)}.${json ?? name}`, minor]);
  });
const all = { ...NEW_FIELDS, ...Object.fromEntries(added) };

export const newFields: Output = {
  file: "test/kube/release/gen/new-fields.ts",
  text: `${HEADER}
/** The minor release that added each field, from 1.37 on. */
export const NEW_FIELDS: Readonly<Record<string, number>> = ${formatTable(all)};
`,
  changes: describeChanges("field", all, NEW_FIELDS),
};
