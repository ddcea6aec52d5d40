import { isObject, type Json, type JsonObject, parseFieldSelector, parseLabelSelector, SelectorError } from "../../../kube/meta/index.ts";

/** How much of a selector an authorizer can take into account. */
type Reading = "all" | "part" | "nothing";

const LABEL_OPERATORS = ["In", "NotIn", "Exists", "DoesNotExist"];
const isReadable: Readonly<Record<string, (r: JsonObject) => boolean>> = {
  // Fields know equality alone.
  fieldSelector: (r) => (r["operator"] === "In" || r["operator"] === "NotIn") && Array.isArray(r["values"]) && r["values"].length === 1,
  labelSelector: (r) => LABEL_OPERATORS.includes(String(r["operator"] ?? "")),
};
const PARSERS: Readonly<Record<string, (text: string) => unknown>> = {
  fieldSelector: parseFieldSelector,
  labelSelector: parseLabelSelector,
};
function rawReading(text: string, kind: string): Reading {
  try {
    PARSERS[kind]?.(text);
    return "all";
  } catch (error) {
    if (error instanceof SelectorError) return "nothing";
    throw error;
  }
}
function reading(selector: JsonObject, kind: string): Reading {
  const requirements = ((selector["requirements"] ?? []) as Json[]).map((r) => (isObject(r) ? r : {}));
  if (requirements.length === 0) return rawReading(String(selector["rawSelector"] ?? ""), kind);
  const good = requirements.filter((r) => isReadable[kind]?.(r)).length;
  if (good === requirements.length) return "all";
  return good > 0 ? "part" : "nothing";
}
/** An invalid selector is ignored, which widens the question but never the permission; the client gets a warning. */
export function selectorRemarks(resource: Json | undefined): readonly string[] {
  if (!isObject(resource)) return [];
  return ["fieldSelector", "labelSelector"].flatMap((kind) => {
    const selector = resource[kind];
    const read = isObject(selector) ? reading(selector, kind) : "all";
    const how = read === "part" ? "partially ignored" : "ignored";
    return read === "all" ? [] : [`spec.resourceAttributes.${kind} ${how} due to parse error`];
  });
}

/** The selectors of an access review as a request has them, without what cannot be read. */
export function selectorTexts(resource: JsonObject): { readonly fieldSelector?: string; readonly labelSelector?: string } {
  const text = (kind: "fieldSelector" | "labelSelector"): string => {
    const selector = resource[kind];
    if (!isObject(selector)) return "";
    const requirements = ((selector["requirements"] ?? []) as Json[]).filter(isObject);
    if (requirements.length > 0)
      return requirements
        .filter((r) => isReadable[kind]?.(r))
        .map(WRITERS[kind])
        .join(",");
    const raw = String(selector["rawSelector"] ?? "");
    return rawReading(raw, kind) === "all" ? raw : "";
  };
  return { fieldSelector: text("fieldSelector"), labelSelector: text("labelSelector") };
}
const valuesOf = (r: JsonObject): readonly string[] => ((r["values"] ?? []) as Json[]).map(String);
const escaped = (value: string): string => value.replace(/[\\,=]/g, "\\$&");
const LABEL_WRITERS: Readonly<Record<string, (key: string, values: string) => string>> = {
  In: (key, values) => `${key} in (${values})`,
  NotIn: (key, values) => `${key} notin (${values})`,
  Exists: (key) => key,
  DoesNotExist: (key) => `!${key}`,
};
const WRITERS = {
  fieldSelector: (r: JsonObject): string => `${String(r["key"])}${r["operator"] === "In" ? "=" : "!="}${escaped(valuesOf(r)[0] ?? "")}`,
  labelSelector: (r: JsonObject): string => LABEL_WRITERS[String(r["operator"])]?.(String(r["key"]), valuesOf(r).join(",")) ?? "",
};
