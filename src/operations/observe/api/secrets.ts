import { kubeconfigPath } from "../../../cluster/pki/index.js";
import { RESOURCES, type Secret } from "../../../kube/api/index.js";
import { httpsTransport, RestClient, readKubeconfig, retryOnUnknownOutcome } from "../../../kube/client/index.js";
import { createNodeClock } from "../../../lib/host/node/index.js";
import { requireClusterFile } from "../index.js";

const LIST_SECRETS_MS_MAX = 15_000;

/** Returns the Secrets of all namespaces, or undefined if they cannot be read. A cluster without the API has none. */
export async function listSecrets(dataDir: string): Promise<readonly Secret[] | undefined> {
  let client: RestClient | undefined;
  try {
    if (requireClusterFile(dataDir).spec.masters.every(({ apiUrl }) => apiUrl === undefined)) return [];
    const transport = httpsTransport(readKubeconfig(kubeconfigPath(dataDir)));
    client = new RestClient({ transport, clock: createNodeClock(), userAgent: "trimast" });
    const secrets = client.resource<Secret>(RESOURCES.secrets);
    const signal = AbortSignal.timeout(LIST_SECRETS_MS_MAX);
    return (await retryOnUnknownOutcome(() => secrets.listAll({ signal }))).items;
  } catch {
    return undefined;
  } finally {
    client?.close();
  }
}
