// Masks Kubernetes' JSON, and sorts its keys.
import { isList, isObject, type Json, type JsonObject, sortedEntries, valueAt } from "./json.ts";
import { maskText } from "./mask-text.ts";

export interface MaskOptions {
  readonly keepsManagedFields: boolean;
}

const NODE_PORTS = { first: 30_000, last: 32_767 };
const BUILD_FACTS = ["gitCommit", "gitTreeState", "goVersion", "buildDate", "platform", "compiler"];

/** Masks of scalar fields, by name. */
const FIELDS = new Map<string, (value: Json) => Json>([
  ...BUILD_FACTS.map((name) => [name, () => "<fact>"] as const),
  ["description", () => "<words>"],
  ["uid", () => "<uid>"],
  ["resourceVersion", (value) => (value === "" || value === "0" ? value : "<rv>")],
  ["continue", (value) => (value ? "<continue>" : value)],
  ["nodePort", (value) => (Number(value) >= NODE_PORTS.first && Number(value) <= NODE_PORTS.last ? "<port>" : value)],
]);
/** An age in a row of a Table. */
const AGE_CELL = /^(\d+[smhdy]){1,2}( ago)?$|^<invalid>$/;

/** `key` is the name of the field that holds the value, or that holds the list containing it. */
export function maskJson(value: Json, options: MaskOptions, key = ""): Json {
  if (isList(value)) return value.map((item) => maskJson(item, options, key));
  if (isObject(value)) return maskObject(value, options);
  if (typeof value !== "string") return value;
  return key === "cells" && AGE_CELL.test(value) ? "<age>" : maskText(value);
}

function maskObject(object: JsonObject, options: MaskOptions): JsonObject {
  const entries = sortedEntries(object).filter(([key]) => key !== "managedFields" || options.keepsManagedFields);
  return Object.fromEntries(entries.map(([key, value]) => [key, maskField(key, value, options)]));
}

const managerOf = (entry: Json): string =>
  ["manager", "operation", "subresource", "apiVersion"].map((key) => valueAt(entry, key)).join(" ");

function maskField(key: string, value: Json, options: MaskOptions): Json {
  const mask = typeof value === "object" ? undefined : FIELDS.get(key);
  const masked = mask === undefined ? maskJson(value, options, key) : mask(value);
  // kube-apiserver orders managers by the second in which they wrote.
  return key === "managedFields" && isList(masked) ? masked.toSorted((a, b) => (managerOf(a) < managerOf(b) ? -1 : 1)) : masked;
}
