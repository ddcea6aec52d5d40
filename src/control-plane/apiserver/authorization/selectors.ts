import { type JsonObject, parseFieldSelector, parseLabelSelector } from "../../../kube/meta/index.ts";
import type { Attributes } from "../chain/index.ts";

const OPERATORS: Readonly<Record<string, string>> = {
  in: "In",
  "=": "In",
  "==": "In",
  notin: "NotIn",
  "!=": "NotIn",
  exists: "Exists",
  "!": "DoesNotExist",
};

/** Selectors of a request as a SubjectAccessReview has them. An invalid one is left out, so the question is about all objects. */
export function selectorsOf({ fieldSelector = "", labelSelector = "" }: Attributes): JsonObject {
  const fields = orNone(() =>
    parseFieldSelector(fieldSelector).map(({ label, equal, value }) => ({ key: label, operator: equal ? "In" : "NotIn", values: [value] })),
  );
  const labels = orNone(() =>
    parseLabelSelector(labelSelector).flatMap(({ key, operator, values }) => {
      const known = OPERATORS[operator];
      return known === undefined ? [] : [{ key, operator: known, ...(values.length === 0 ? {} : { values: [...values] }) }];
    }),
  );
  return {
    ...(fields.length === 0 ? {} : { fieldSelector: { requirements: fields } }),
    ...(labels.length === 0 ? {} : { labelSelector: { requirements: labels } }),
  };
}
function orNone(parse: () => JsonObject[]): JsonObject[] {
  try {
    return parse();
  } catch {
    return [];
  }
}
