import { type PodCertificateRequest, RESOURCES } from "../../../kube/api/index.ts";
import { keyOf, msOf } from "../../../kube/client/index.ts";
import { type ControllerContext, type ControllerDefinition, OVER, type RunningController, watching } from "../framework/types.ts";
import { ignoreNotFoundOrConflict } from "../shared/gone.ts";
import { isBeingDeleted } from "../shared/pods.ts";

/** As in Kubernetes, a signer and the kubelet have this long to finish with a request. */
const REQUEST_LIFETIME_MS = 15 * 60_000;

/** Deletes old PodCertificateRequests, whether or not they were answered. A kubelet that still needs a certificate requests another. */
export const podCertificateRequestCleaner: ControllerDefinition = {
  name: "podcertificaterequest-cleaner-controller",
  account: "podcertificaterequestcleaner",
  workers: 1,
  gate: "PodCertificateRequest",
  reads: [RESOURCES.podCertificateRequests],
  create,
};

function create({ informers, client, clock }: ControllerContext): RunningController {
  const requests = informers.of<PodCertificateRequest>(RESOURCES.podCertificateRequests);
  return {
    watches: [watching(requests, (request) => [keyOf(request)])],
    reconcile: async (key) => {
      const request = requests.lister.get(key);
      const createdMs = msOf(request?.metadata.creationTimestamp);
      if (request === undefined || createdMs === undefined || isBeingDeleted(request)) return OVER;
      const remainingMs = createdMs + REQUEST_LIFETIME_MS - clock.wallMs();
      if (remainingMs > 0) return remainingMs;
      const { namespace, name, uid } = request.metadata;
      await client
        .resource(RESOURCES.podCertificateRequests, namespace)
        .delete(name, { preconditions: { uid } })
        .catch(ignoreNotFoundOrConflict);
      return OVER;
    },
  };
}
