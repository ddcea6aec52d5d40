import { equalJson, type Json, type KubeObject } from "../../../kube/meta/index.ts";

export interface GroupVersion {
  readonly group: string;
  readonly version: string;
}
/** kube-aggregator's label of the APIServices that a server makes for the groups that it serves itself. */
const MANAGED = "kube-aggregator.kubernetes.io/automanaged";
/** "onstart": looked at once, so that an administrator may change them afterwards. "true": always. */
type Managed = "onstart" | "true";
const managedOf = ({ metadata }: KubeObject): string | undefined => metadata.labels?.[MANAGED];
/** Kubernetes: custom groups come after its own. */
const CUSTOM_PRIORITY = { groupPriorityMinimum: 1_000, versionPriority: 100 };

export const customApiService = ({ group, version }: GroupVersion): KubeObject => ({
  apiVersion: "apiregistration.k8s.io/v1",
  kind: "APIService",
  metadata: { name: `${version}.${group}`, labels: { [MANAGED]: "true" satisfies Managed } },
  spec: { group, version, ...CUSTOM_PRIORITY },
});

type Step =
  | { readonly kind: "create"; readonly object: KubeObject }
  | { readonly kind: "update"; readonly object: KubeObject }
  | { readonly kind: "delete"; readonly object: KubeObject };

/** What makes `existing` agree with `wanted`, as the table of kube-aggregator's autoregister controller has it. */
export function planRegistration(existing: readonly KubeObject[], wanted: readonly KubeObject[], isStart: boolean): readonly Step[] {
  const before = new Map(existing.map((object) => [object.metadata.name, object]));
  const names = new Set(wanted.map(({ metadata }) => metadata.name));
  const isLookedAt = (object: KubeObject): boolean => managedOf(object) === "true" || (isStart && managedOf(object) === "onstart");
  const spurious = existing.filter((object) => isLookedAt(object) && !names.has(object.metadata.name));
  return [
    ...wanted.filter(isLookedAt).flatMap((object): readonly Step[] => {
      const current = before.get(object.metadata.name);
      if (current === undefined) return [{ kind: "create", object }];
      if (!isLookedAt(current) || equalJson(current["spec"] as Json, object["spec"] as Json)) return [];
      return [{ kind: "update", object: { ...current, spec: object["spec"] as Json } }];
    }),
    ...spurious.map((object): Step => ({ kind: "delete", object })),
  ];
}
