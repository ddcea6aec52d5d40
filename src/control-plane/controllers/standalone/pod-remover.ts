import { type Namespace, type Pod, RESOURCES } from "../../../kube/api/index.ts";
import type { ControllerDefinition, Watch } from "../framework/types.ts";
import { ignoreNotFoundError } from "../shared/gone.ts";

/**
 * A controller for API servers that run without kubelets, as in envtest. It deletes the pods of a terminating namespace
 * without a grace period, because a scheduled pod would otherwise wait forever for its kubelet.
 */
export const podRemoverController: ControllerDefinition = {
  name: "namespace-pod-remover",
  // The service account in kube-system that the controller acts as.
  account: "namespace-controller",
  workers: 5,
  // The caches that must be synced before the controller starts.
  reads: [RESOURCES.namespaces],
  create: ({ client, informers }) => {
    const terminatingNamespaces: Watch = {
      start: (enqueue) => {
        const enqueueIfTerminating = ({ metadata }: Namespace): void => {
          if (metadata.deletionTimestamp !== undefined) enqueue(metadata.name);
        };
        return informers
          .of<Namespace>(RESOURCES.namespaces)
          .addHandlers({ add: enqueueIfTerminating, update: (_, namespace) => enqueueIfTerminating(namespace) });
      },
    };
    const reconcile = async (name: string): Promise<undefined> => {
      const { items } = await client.resource<Pod>(RESOURCES.pods, name).listAll();
      // Read the namespace after listing, and delete by UID, so that a new namespace with the same name keeps its pods.
      const namespace = await client.resource<Namespace>(RESOURCES.namespaces).get(name).catch(ignoreNotFoundError);
      if (namespace?.metadata.deletionTimestamp === undefined) return;
      for (const { metadata } of items) {
        const options = { gracePeriodSeconds: 0, preconditions: { uid: metadata.uid as string } };
        await client.resource<Pod>(RESOURCES.pods, name).delete(metadata.name, options).catch(ignoreNotFoundError);
      }
    };
    return { watches: [terminatingNamespaces], reconcile };
  },
};
