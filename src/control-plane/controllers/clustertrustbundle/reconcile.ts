import { type ClusterTrustBundle, RESOURCES } from "../../../kube/api/index.ts";
import { type ControllerContext, type ControllerDefinition, type RunningController, watching, watchingRootCa } from "../framework/types.ts";
import { ignoreNotFoundError } from "../shared/gone.ts";
import { plan, SIGNER_NAME } from "./plan.ts";

const OWN_BUNDLES = { fieldSelector: `spec.signerName=${SIGNER_NAME}` };

/** Publishes the CA of the API's serving certificate as a ClusterTrustBundle, and replaces the bundle when the CA is rotated. */
export const clusterTrustBundlePublisher: ControllerDefinition = {
  name: "kube-apiserver-serving-clustertrustbundle-publisher-controller",
  account: "kube-apiserver-serving-clustertrustbundle-publisher",
  workers: 1,
  gate: "ClusterTrustBundle",
  reads: [{ of: RESOURCES.clusterTrustBundles, scope: OWN_BUNDLES }],
  create,
};

function create({ informers, client, options }: ControllerContext): RunningController {
  const cached = informers.of<ClusterTrustBundle>(RESOURCES.clusterTrustBundles, OWN_BUNDLES);
  const bundles = client.resource<ClusterTrustBundle>(RESOURCES.clusterTrustBundles);
  return {
    watches: [watchingRootCa(options, () => [SIGNER_NAME]), watching(cached, () => [SIGNER_NAME])],
    begin: (enqueue) => enqueue(SIGNER_NAME),
    reconcile: async () => {
      const { rootCa } = options;
      if (rootCa === undefined) return undefined;
      for (const action of plan(cached.lister.list(), rootCa)) {
        if (action.kind === "create") await bundles.create(action.object);
        else if (action.kind === "update") await bundles.update(action.object);
        else await bundles.delete(action.object.metadata.name).catch(ignoreNotFoundError);
      }
      return undefined;
    },
  };
}
