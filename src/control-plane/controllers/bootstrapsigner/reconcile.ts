import { type ConfigMap, RESOURCES, type Secret } from "../../../kube/api/index.ts";
import { type ControllerContext, type ControllerDefinition, type RunningController, watching } from "../framework/types.ts";
import { ignoreNotFoundOrConflict } from "../shared/gone.ts";
import { TOKEN_NAMESPACE } from "../tokencleaner/plan.ts";
import { signedData, signingToken } from "./plan.ts";

const NAMESPACE = "kube-public";
const NAME = "cluster-info";
const CLUSTER_INFO = { namespace: NAMESPACE, fieldSelector: `metadata.name=${NAME}` };
const TOKEN_TYPE = "bootstrap.kubernetes.io/token";

/** Signs the ConfigMap cluster-info with each bootstrap token, so that machines that join can trust what anybody may read. */
export const bootstrapSignerRow: ControllerDefinition = {
  name: "bootstrap-signer",
  account: "bootstrap-signer",
  workers: 1,
  reads: [RESOURCES.secrets, { of: RESOURCES.configMaps, scope: CLUSTER_INFO }],
  create,
};

function create({ informers, client, clock, options }: ControllerContext): RunningController {
  const secrets = informers.of<Secret>(RESOURCES.secrets);
  const maps = informers.of<ConfigMap>(RESOURCES.configMaps, CLUSTER_INFO);
  return {
    watches: [
      watching(maps, () => [NAME]),
      watching(secrets, ({ metadata, type }) => (metadata.namespace === TOKEN_NAMESPACE && type === TOKEN_TYPE ? [NAME] : undefined)),
    ],
    reconcile: async () => {
      const map = maps.lister.named(NAMESPACE, NAME);
      if (map === undefined || options.signContent === undefined) return undefined;
      const tokens = secrets.lister.inNamespace(TOKEN_NAMESPACE).flatMap((secret) => signingToken(secret, clock.wallMs()) ?? []);
      const data = signedData(map, tokens, options.signContent);
      if (data === undefined) return undefined;
      await client
        .resource<ConfigMap>(RESOURCES.configMaps, NAMESPACE)
        .update({ ...map, data })
        .catch(ignoreNotFoundOrConflict);
      return undefined;
    },
  };
}
