import { type JsonObject, pathSegmentErrors } from "../../../../kube/meta/index.ts";
import type { Format } from "../formats/names.ts";
import { optionalText, text } from "./read.ts";
import { type Errors, NONE, requiredText, subdomain } from "./rules.ts";

export const pathSegment: Format = (value) => pathSegmentErrors(value, false);

/** An object of any kind, by its group, kind and name. */
export function typedReference(reference: JsonObject, path: string): Errors {
  const group = optionalText(reference, "apiGroup");
  return [
    ...(group === undefined ? NONE : subdomain(`${path}.apiGroup`, group)),
    ...requiredText(`${path}.kind`, text(reference, "kind"), pathSegment),
    ...requiredText(`${path}.name`, text(reference, "name"), pathSegment),
  ];
}
