import { isObject, type Json, type JsonObject, type KubeObject } from "../meta/index.ts";
import { isPods, isTerminating, listOf, type Resource, specOf, statusOf } from "./objects.ts";

interface Scope {
  readonly scopeName: string;
  readonly operator: string;
  readonly values: readonly string[];
}
/** Whether a quota counts this object. */
export function scopesMatch(of: Resource, quota: KubeObject, object: KubeObject): boolean {
  const spec = specOf(quota);
  const plain = (Array.isArray(spec["scopes"]) ? (spec["scopes"] as string[]) : []).map(
    (scopeName): Scope => ({ scopeName, operator: "Exists", values: [] }),
  );
  const selector = isObject(spec["scopeSelector"]) ? listOf(spec["scopeSelector"], "matchExpressions") : [];
  const chosen = selector.map(
    (s): Scope => ({ scopeName: String(s["scopeName"]), operator: String(s["operator"]), values: (s["values"] ?? []) as string[] }),
  );
  return [...plain, ...chosen].every((scope) => scopeMatches(of, scope, object));
}
function scopeMatches(of: Resource, scope: Scope, object: KubeObject): boolean {
  if (scope.scopeName === "VolumeAttributesClass")
    return isClaims(of) && attributesClasses(object).some((name) => matchesValue(scope, name));
  if (!isPods(of)) return false;
  const spec = specOf(object);
  const terminating = isTerminating(object);
  const bestEffort = ((object["status"] ?? {}) as JsonObject)["qosClass"] === "BestEffort";
  switch (scope.scopeName) {
    case "Terminating":
      return terminating;
    case "NotTerminating":
      return !terminating;
    case "BestEffort":
      return bestEffort;
    case "NotBestEffort":
      return !bestEffort;
    case "PriorityClass":
      return matchesValue(scope, String(spec["priorityClassName"] ?? ""));
    case "CrossNamespacePodAffinity":
      return crossesNamespaces(spec);
    default:
      return false;
  }
}
const isClaims = ({ group, resource }: Resource): boolean => group === "" && resource === "persistentvolumeclaims";
/** The class that a claim asks for, the one that its volume has, and the one that it is changed to. "" alone: none. */
function attributesClasses(claim: KubeObject): readonly string[] {
  const status = statusOf(claim);
  const modifying = isObject(status["modifyVolumeStatus"]) ? status["modifyVolumeStatus"] : {};
  const named = [
    specOf(claim)["volumeAttributesClassName"],
    status["currentVolumeAttributesClassName"],
    modifying["targetVolumeAttributesClassName"],
  ];
  const names = named.filter((name): name is string => typeof name === "string" && name !== "");
  return names.length === 0 ? [""] : names;
}
function matchesValue(scope: Scope, value: string): boolean {
  if (scope.operator === "Exists") return value !== "";
  if (scope.operator === "DoesNotExist") return value === "";
  return scope.operator === "In" ? scope.values.includes(value) : !scope.values.includes(value);
}
function crossesNamespaces(spec: JsonObject): boolean {
  const affinity = isObject(spec["affinity"]) ? spec["affinity"] : {};
  const terms = ["podAffinity", "podAntiAffinity"].flatMap((which) => {
    const a = affinity[which];
    if (!isObject(a)) return [];
    const preferred = listOf(a, "preferredDuringSchedulingIgnoredDuringExecution").map((p) =>
      isObject(p["podAffinityTerm"]) ? p["podAffinityTerm"] : {},
    );
    return [...listOf(a, "requiredDuringSchedulingIgnoredDuringExecution"), ...preferred];
  });
  return terms.some((t) => ((t["namespaces"] ?? []) as Json[]).length > 0 || t["namespaceSelector"] !== undefined);
}
