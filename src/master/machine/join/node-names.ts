import { type CertificateSigningRequest, RESOURCES } from "../../../kube/api/index.ts";
import { deleteByName, isNotFound, type RestClient, retryOnUnknownOutcome } from "../../../kube/client/index.ts";
import { bindingName, canBind, NODE_BINDINGS, readBinding, toBindingConfigMap } from "../../../kube/meta/index.ts";
import { REVOKED_KEYS_MAX } from "../limits.ts";

// When a node joins with a token, its name is bound to its public key, so that no other machine can get a certificate
// for that name. Each binding is stored in a ConfigMap. This module checks and releases bindings.

export const ignoreNotFound = (error: unknown): Promise<undefined> =>
  isNotFound(error) ? Promise.resolve(undefined) : Promise.reject(error);
const bindingsClient = (client: RestClient) => client.resource(RESOURCES.configMaps, NODE_BINDINGS.namespace);
const fetchBinding = (client: RestClient, node: string) =>
  bindingsClient(client).get(bindingName(node)).catch(ignoreNotFound).then(readBinding);

/** Returns whether a machine has joined under this name with a token. Its Node object may not exist. */
export async function isNameBound(client: RestClient, node: string): Promise<boolean> {
  // `canBind` is false if the node name would not yield a valid ConfigMap name. Such a name never has a binding.
  return canBind(node) && (await fetchBinding(client, node)).keys.length > 0;
}

/** Revokes all client certificates of this node, and lets another machine take its name. */
export async function releaseNodeName(client: RestClient, node: string): Promise<void> {
  if (!canBind(node)) return;
  const initialBinding = await fetchBinding(client, node);
  // The write is retried if its outcome is unknown, for example after a timeout.
  await retryOnUnknownOutcome(async (isRetry) => {
    const { keys, wasRemoved, revokedKeys } = isRetry ? await fetchBinding(client, node) : initialBinding;
    // If the original keys are already revoked, the earlier attempt succeeded. Any key that is bound now belongs to a new
    // machine with this name, and must be kept.
    if (isRetry && wasRemoved && initialBinding.keys.every((key) => revokedKeys.includes(key))) return;
    // `wasRemoved` records that a machine with this name was removed. From then on, only a bound key is accepted for the name.
    const releasedBinding = toBindingConfigMap(node, {
      keys: [],
      wasRemoved: true,
      revokedKeys: [...keys, ...revokedKeys].slice(0, REVOKED_KEYS_MAX),
    });
    await bindingsClient(client).patch(bindingName(node), "apply", releasedBinding, { fieldManager: "trimast", force: true });
  });
  // Delete pending CSRs, which would otherwise be mistaken for requests from the next machine with this name.
  const requests = client.resource<CertificateSigningRequest>(RESOURCES.certificateSigningRequests);
  for (const { metadata, spec, status } of (await requests.listAll()).items)
    if (spec.username === `system:node:${node}` && !status?.certificate) await deleteByName(requests, metadata.name);
}
