import { kubeconfigPath } from "../../../cluster/pki/index.ts";
import { RESOURCES, type Secret } from "../../../kube/api/index.ts";
import { componentTransport, Informer, RestClient, readKubeconfig, retryOnUnknownOutcome } from "../../../kube/client/index.ts";
import { SILENT } from "../../../lib/host/index.ts";
import { createNodeClock, createNodeRandom } from "../../../lib/host/node/index.ts";
import { requireClusterFile } from "../index.ts";

const LIST_SECRETS_MS_MAX = 15_000;

export interface SecretsFollower extends AsyncDisposable {
  /** Reports the Secrets that exist now too. Resolves to false if they cannot be read. */
  catchUp(): Promise<boolean>;
}

/** Reports each version of the Secrets of all namespaces from now on. A cluster without the API has none. */
export function followSecrets(dataDir: string, report: (secret: Secret) => void): SecretsFollower {
  if (requireClusterFile(dataDir).spec.masters.every(({ apiUrl }) => apiUrl === undefined))
    return { catchUp: async () => true, [Symbol.asyncDispose]: async () => {} };
  const clock = createNodeClock();
  // As a component, this client is neither judged nor hit by the faults for clients.
  const transport = componentTransport(readKubeconfig(kubeconfigPath(dataDir)));
  const client = new RestClient({ transport, clock, userAgent: "trimast" });
  const secrets = client.resource<Secret>(RESOURCES.secrets);
  const informer = new Informer({ client: secrets, clock, random: createNodeRandom(), log: SILENT });
  informer.addHandlers({ add: report, update: (_old, secret) => report(secret) });
  informer.start();
  return {
    catchUp: async () => {
      const signal = AbortSignal.timeout(LIST_SECRETS_MS_MAX);
      const list = await retryOnUnknownOutcome(() => secrets.listAll({ signal })).catch(() => undefined);
      for (const secret of list?.items ?? []) report(secret);
      return list !== undefined;
    },
    [Symbol.asyncDispose]: async () => {
      await informer.stop();
      client.close();
    },
  };
}
