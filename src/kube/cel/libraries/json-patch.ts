import { STRING } from "../celtypes.ts";
import { reads, TRAVERSAL } from "../cost.ts";
import { type FunctionRow, global } from "../functions.ts";

/** Only mutation policies have it. */
export const JSON_PATCH: readonly FunctionRow[] = [
  {
    name: "jsonpatch.escapeKey",
    cost: reads(TRAVERSAL, { sized: true }),
    overloads: [
      global("string_jsonpatch_escapeKey_string", [STRING], STRING, (key) => (key as string).replaceAll("~", "~0").replaceAll("/", "~1")),
    ],
  },
];
