import { isObject, type Json, type JsonObject, type KubeObject } from "../../../kube/meta/index.ts";
import { appArmorField, appArmorKey } from "../validation/index.ts";
import { objectsIn } from "./strategies.ts";

const LISTS = ["initContainers", "containers", "ephemeralContainers"] as const;
const containers = (spec: JsonObject): readonly JsonObject[] => LISTS.flatMap((l) => objectsIn(spec, l));

const inner = (o: JsonObject, ...path: readonly string[]): JsonObject | undefined =>
  path.reduce<JsonObject | undefined>((here, name) => {
    const value = here?.[name];
    return isObject(value) ? value : undefined;
  }, o);

/** Resolves matchLabelKeys: adds the pod's own values for these keys to the selectors, which distinguishes pods of different revisions. */
export function mergeLabelKeys(pod: KubeObject, spec: JsonObject): void {
  const labels = pod.metadata.labels ?? {};
  for (const kind of ["podAffinity", "podAntiAffinity"]) {
    const affinity = inner(spec, "affinity", kind);
    const preferred = objectsIn(affinity, "preferredDuringSchedulingIgnoredDuringExecution");
    const terms = [
      ...preferred.map((t) => inner(t, "podAffinityTerm")),
      ...objectsIn(affinity, "requiredDuringSchedulingIgnoredDuringExecution"),
    ];
    for (const term of terms) if (term !== undefined) mergeKeys(term, labels);
  }
  for (const constraint of objectsIn(spec, "topologySpreadConstraints")) mergeKeys(constraint, labels);
}
function mergeKeys(holder: JsonObject, labels: Readonly<Record<string, string>>): void {
  const selector = inner(holder, "labelSelector");
  if (selector === undefined) return;
  const of = (field: string, operator: string): JsonObject[] => {
    const keys = holder[field];
    return (Array.isArray(keys) ? (keys as string[]) : []).flatMap((key) =>
      Object.hasOwn(labels, key) ? [{ key, operator, values: [labels[key] as string] }] : [],
    );
  };
  const added = [...of("matchLabelKeys", "In"), ...of("mismatchLabelKeys", "NotIn")];
  if (added.length > 0) selector["matchExpressions"] = [...objectsIn(selector, "matchExpressions"), ...added];
}

/** An old annotation becomes the field that replaced it, where that is not set. */
export function appArmorFromAnnotations(pod: KubeObject, spec: JsonObject, warn: (text: string) => void): void {
  if (inner(spec, "os")?.["name"] === "windows") return;
  const ofPod = inner(spec, "securityContext", "appArmorProfile");
  for (const container of containers(spec)) {
    const key = appArmorKey(String(container["name"] ?? ""));
    const annotation = pod.metadata.annotations?.[key];
    if (annotation === undefined || inner(container, "securityContext", "appArmorProfile") !== undefined) continue;
    const profile = appArmorField(annotation);
    const differs = profile !== undefined && !sameProfile(profile, ofPod);
    if (differs) container["securityContext"] = { ...inner(container, "securityContext"), appArmorProfile: profile };
    if (profile === undefined || differs)
      warn(`metadata.annotations[${key}]: deprecated since v1.30; use the "appArmorProfile" field instead`);
  }
}
const sameProfile = (a: JsonObject, b: JsonObject | undefined): boolean =>
  b !== undefined && a["type"] === b["type"] && (a["localhostProfile"] ?? null) === (b["localhostProfile"] ?? (null as Json));

/** What a status write leaves at 0 is not known to the writer: it stays. */
export function keepObservedGenerations(status: JsonObject, old: JsonObject): void {
  if (!status["observedGeneration"] && old["observedGeneration"]) status["observedGeneration"] = old["observedGeneration"];
  const before = new Map<string, Json[]>();
  for (const c of objectsIn(old, "conditions")) {
    const type = String(c["type"]);
    before.set(type, [...(before.get(type) ?? []), c["observedGeneration"] ?? 0]);
  }
  for (const c of objectsIn(status, "conditions")) {
    const was = before.get(String(c["type"]))?.shift() ?? 0;
    if (!c["observedGeneration"] && was !== 0) c["observedGeneration"] = was;
  }
}
