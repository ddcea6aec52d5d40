import type { PersistentVolumeClaim, Pod } from "../../../kube/api/index.ts";
import { controllerOf } from "../../../kube/client/index.ts";
import { ownerReference } from "../shared/claim.ts";

type Action = { readonly create: { readonly metadata: { readonly name: string }; readonly spec: object } } | { readonly fault: string };

const claimName = (pod: string, volume: string): string => `${pod}-${volume}`;
/** Possible names of pods that have an ephemeral volume with this claim name. */
export function podNamesOf(claim: string): readonly string[] {
  const parts = claim.split("-");
  return parts.slice(1).map((_, i) => parts.slice(0, i + 1).join("-"));
}
export const hasOwnClaim = (pod: Pod, claim: string): boolean =>
  (pod.spec.volumes ?? []).some((v) => v.ephemeral !== undefined && claimName(pod.metadata.name, v.name) === claim);

/** Creates the missing claims for a pod's ephemeral volumes, and reports a claim that belongs to another owner. */
export function plan(pod: Pod, claim: (name: string) => PersistentVolumeClaim | undefined): readonly Action[] {
  const { volumes = [] } = pod.spec;
  return volumes.flatMap((volume): readonly Action[] => {
    const template = volume.ephemeral?.volumeClaimTemplate;
    if (template === undefined) return [];
    const { namespace, name: podName, uid } = pod.metadata;
    const name = claimName(podName, volume.name);
    const there = claim(name);
    if (there === undefined) {
      const metadata = { ...template.metadata, name, namespace, ownerReferences: [ownerReference(pod)] };
      return [{ create: { metadata, spec: template.spec } }];
    }
    if (controllerOf(there)?.uid === uid) return [];
    const why = `PVC ${namespace}/${name} was not created for pod ${namespace}/${podName} (pod is not owner)`;
    return [{ fault: `ephemeral volume ${volume.name}: ${why}` }];
  });
}
