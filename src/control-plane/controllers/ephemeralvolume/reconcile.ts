import { type PersistentVolumeClaim, type Pod, RESOURCES } from "../../../kube/api/index.ts";
import { isAlreadyExists, isNamespaceTerminating, keyOf } from "../../../kube/client/index.ts";
import { type ControllerContext, type ControllerDefinition, type RunningController, watching } from "../framework/types.ts";
import { isBeingDeleted } from "../shared/pods.ts";
import { hasOwnClaim, plan, podNamesOf } from "./plan.ts";

/** Makes the claims of volumes that live and die with their pod. */
export const ephemeralVolumeRow: ControllerDefinition = {
  name: "ephemeral-volume",
  account: "ephemeral-volume-controller",
  component: "ephemeral_volume",
  workers: 1,
  reads: [RESOURCES.pods, RESOURCES.persistentVolumeClaims],
  create,
};

function create({ informers, client, events }: ControllerContext): RunningController {
  const pods = informers.of<Pod>(RESOURCES.pods);
  const claims = informers.of<PersistentVolumeClaim>(RESOURCES.persistentVolumeClaims);
  return {
    watches: [
      watching(pods, (pod, { kind }) => (kind === "add" ? [keyOf(pod)] : undefined)),
      watching(claims, (claim, { kind }) => {
        if (kind !== "delete") return undefined;
        const { name, namespace = "" } = claim.metadata;
        const found = podNamesOf(name).map((pod) => pods.lister.named(namespace, pod));
        return found.filter((pod): pod is Pod => pod !== undefined && hasOwnClaim(pod, name)).map(keyOf);
      }),
    ],
    reconcile: async (key) => {
      const pod = pods.lister.get(key);
      if (pod === undefined || isBeingDeleted(pod)) return undefined;
      const { namespace = "" } = pod.metadata;
      for (const action of plan(pod, (name) => claims.lister.named(namespace, name))) {
        if ("fault" in action) {
          events.event(pod, "Warning", "FailedBinding", action.fault);
          throw new Error(`pod ${key}, ${action.fault}`);
        }
        await client
          .resource<PersistentVolumeClaim>(RESOURCES.persistentVolumeClaims, namespace)
          .create(action.create)
          .catch((error: unknown) => {
            if (!isAlreadyExists(error) && !isNamespaceTerminating(error)) throw error;
          });
      }
      return undefined;
    },
  };
}
