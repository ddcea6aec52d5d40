import { failure } from "../../kube/meta/index.ts";
import { type Clause, clauses } from "./verbs/index.ts";

/** The form in which /statusz and /flagz answer: text for people, or an object for programs. */
export type StatusForm =
  | { readonly kind: "text" }
  | { readonly kind: "object"; readonly format: "json" | "yaml"; readonly apiVersion: string; readonly isDeprecated: boolean };

const GROUP = "config.k8s.io";
const VERSIONS: ReadonlyMap<string, { readonly isDeprecated: boolean }> = new Map([
  ["v1beta1", { isDeprecated: false }],
  ["v1alpha1", { isDeprecated: true }],
]);
const TEXT: StatusForm = { kind: "text" };

/** What fits the Accept header best. An object has to be asked for by its kind; throws 406 where nothing fits. */
export function statusForm(accept: string | undefined, kind: "Statusz" | "Flagz"): StatusForm {
  const asked = clauses(accept ?? "");
  if (asked.length === 0) return TEXT;
  for (const clause of asked) {
    const form = formOf(clause, kind);
    if (form !== undefined) return form;
  }
  throw failure("NotAcceptable", "only the following media types are accepted: application/json, application/yaml, text/plain");
}
function formOf({ type, subtype, params }: Clause, kind: string): StatusForm | undefined {
  const isAny = type === "*" && subtype === "*";
  if (!params.has("as")) return isAny || (type === "text" && subtype === "plain") ? TEXT : undefined;
  const isObject = isAny || (type === "application" && (subtype === "json" || subtype === "yaml"));
  const version = params.get("v") ?? "";
  const served = VERSIONS.get(version);
  if (!isObject || served === undefined || params.get("g") !== GROUP || params.get("as") !== kind) return undefined;
  return { kind: "object", format: subtype === "yaml" ? "yaml" : "json", apiVersion: `${GROUP}/${version}`, ...served };
}
