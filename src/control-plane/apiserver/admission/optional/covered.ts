import {
  type Amounts,
  type JsonObject,
  type KubeObject,
  subtractToZero,
  withoutReason,
  withoutZeros,
} from "../../../../kube/meta/index.ts";
import { scopesMatch, usageOf } from "../../../../kube/quota/index.ts";
import { listOf } from "../pods.ts";
import { refuse } from "../requests.ts";
import type { AdmissionRequest } from "../types.ts";

/** What may only be used where a quota covers it. */
export interface LimitedResource {
  readonly group: string;
  readonly resource: string;
  /** Parts of the names of amounts, such as "requests.nvidia.com/gpu". */
  readonly matchContains: readonly string[];
  readonly matchScopes: readonly JsonObject[];
}
const withScope = (scope: JsonObject): KubeObject =>
  ({ apiVersion: "v1", kind: "ResourceQuota", metadata: {}, spec: { scopeSelector: { matchExpressions: [scope] } } }) as KubeObject;

interface Use {
  readonly request: AdmissionRequest;
  /** Of the object. */
  readonly usage: Amounts;
  readonly quotas: readonly KubeObject[];
  readonly limited: readonly LimitedResource[];
}
/** Refuses a use that no quota covers. */
export function checkCovered({ request, usage, quotas, limited }: Use): void {
  const { row, nowMs, old } = request;
  const object = request.object as KubeObject;
  const delta = old === undefined ? usage : subtractToZero(usage, usageOf(row, old, nowMs));
  if (withoutZeros(delta).size === 0) return;
  const parts = limited
    .filter(({ group, resource }) => group === row.group && resource === row.resource)
    .flatMap((one) => one.matchContains);
  const covered = new Set(quotas.filter((quota) => scopesMatch(row, quota, object)).flatMap(hardNames));
  const missing = [...withoutZeros(usage).keys()].filter((name) => parts.some((part) => name.includes(part)) && !covered.has(name));
  if (missing.length > 0) throw refuse(request, `insufficient quota to consume: ${missing.sort().join(",")}`);
  const matching = (scopes: readonly JsonObject[]): readonly JsonObject[] =>
    scopes.filter((scope) => scopesMatch(row, withScope(scope), object));
  const coveredScopes = new Set(quotas.flatMap((quota) => matching(scopesOf(quota)).map(({ scopeName }) => scopeName)));
  const open = matching(limited.flatMap(({ matchScopes }) => matchScopes)).filter(({ scopeName }) => !coveredScopes.has(scopeName));
  if (open.length > 0) throw withoutReason(`insufficient quota to match these scopes: [${open.map(scopeText).join(" ")}]`);
}
const part = (object: JsonObject | KubeObject, name: string): JsonObject => ((object as JsonObject)[name] ?? {}) as JsonObject;
const hardNames = (quota: KubeObject): readonly string[] => Object.keys(part(part(quota, "status"), "hard"));
function scopesOf(quota: KubeObject): readonly JsonObject[] {
  const spec = part(quota, "spec");
  const plain = ((spec["scopes"] ?? []) as string[]).map((scopeName) => ({ scopeName, operator: "Exists" }));
  return [...plain, ...listOf(part(spec, "scopeSelector"), "matchExpressions")];
}
const scopeText = ({ scopeName, operator, values }: JsonObject): string =>
  `{${String(scopeName)} ${String(operator)} [${((values ?? []) as string[]).join(" ")}]}`;
