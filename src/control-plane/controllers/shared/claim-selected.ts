import { type DaemonSet, RESOURCES, type StatefulSet } from "../../../kube/api/index.ts";
import type { ApiObject, Informer, Resource, RestClient } from "../../../kube/client/index.ts";
import { claim } from "./claim.ts";
import { candidatesOf } from "./indexes.ts";
import { selects } from "./pods.ts";

interface SelectingOwner {
  readonly client: RestClient;
  readonly owner: DaemonSet | StatefulSet;
  readonly ownerResource: Resource;
}

/**
 * Returns the pods or ControllerRevisions that a DaemonSet or StatefulSet controls, adopting and releasing them as
 * Kubernetes' ControllerRefManager does. An object matches if the owner's selector selects it and `accepts` returns
 * true.
 */
export function claimSelected<T extends ApiObject>(
  ownerContext: SelectingOwner,
  resource: "pods" | "controllerRevisions",
  informer: Informer<T>,
  accepts: (object: T) => boolean = () => true,
): Promise<readonly T[]> {
  return claim<T>({
    ...ownerContext,
    resource: RESOURCES[resource],
    candidates: candidatesOf(informer, ownerContext.owner),
    matches: (object) => selects(ownerContext.owner.spec.selector, object.metadata.labels) && accepts(object),
  });
}
