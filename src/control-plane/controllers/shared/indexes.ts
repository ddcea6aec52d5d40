import type { Pod, Volume } from "../../../kube/api/index.ts";
import { type ApiObject, byControllerUid, controllerOf, type Informer } from "../../../kube/client/index.ts";

/** Objects by the uid of what manages them, and those that nothing manages by namespace. */
export function indexOwners<T extends ApiObject>(informer: Informer<T>): Informer<T> {
  informer.addIndex("controller", byControllerUid);
  informer.addIndex("orphan", (o) => (controllerOf(o) === undefined ? [o.metadata.namespace ?? ""] : []));
  return informer;
}
/** Pods by the name of their node. */
export function indexNodes(pods: Informer<Pod>): Informer<Pod> {
  pods.addIndex("node", (pod) => (pod.spec.nodeName ? [pod.spec.nodeName] : []));
  return pods;
}
/** The claim that a pod's volume is: that of an ephemeral one is named after both. undefined: it is none. */
export const claimOf = ({ metadata }: Pod, { name, persistentVolumeClaim, ephemeral }: Volume): string | undefined =>
  persistentVolumeClaim?.claimName ?? (ephemeral === undefined ? undefined : `${metadata.name}-${name}`);
/** Pods by their claims, as namespace/name. */
export function indexClaims(pods: Informer<Pod>): Informer<Pod> {
  pods.addIndex("claim", (pod) =>
    (pod.spec.volumes ?? []).flatMap((volume) => {
      const claim = claimOf(pod, volume);
      return claim === undefined ? [] : [`${pod.metadata.namespace}/${claim}`];
    }),
  );
  return pods;
}
/** What manages an object, if the cache has it: a later one under its name is another one. */
export function ownerIn<T extends ApiObject>(owners: Informer<T>, kind: string, object: ApiObject): T | undefined {
  const reference = controllerOf(object);
  if (reference?.kind !== kind) return undefined;
  const owner = owners.lister.named(object.metadata.namespace ?? "", reference.name);
  return owner?.metadata.uid === reference.uid ? owner : undefined;
}
/** What an owner manages, and what it might adopt. */
export const candidatesOf = <T extends ApiObject>(informer: Informer<T>, owner: ApiObject): readonly T[] => [
  ...informer.lister.by("controller", owner.metadata.uid),
  ...informer.lister.by("orphan", owner.metadata.namespace ?? ""),
];
