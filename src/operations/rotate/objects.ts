import { type ConfigMap, RESOURCES, type Secret } from "../../kube/api/index.js";
import type { RestClient } from "../../kube/client/index.js";
import { CA_BUNDLE_CONFIG_MAP, OUTDATED_TOKEN_ANNOTATION, tokenFingerprint } from "../../kube/meta/index.js";
import { readJwt } from "../../lib/pki/codec/index.js";
import { publicKeyHash, readBundle } from "../../lib/pki/index.js";
import type { PendingTarget, Rotation } from "../../master/rotation/index.js";
import { ignoreNotFound } from "./nodes.js";

// During `trimast rotate`, these functions update the API objects that contain a service account token or the CA
// bundle. `renewTokenSecrets` and `publishBundles` return the objects that the rotation must still wait for.

const SYSTEM_NAMESPACE = "kube-system";
const CA_KEY = "ca.crt";
const toBase64 = (text: string): string => Buffer.from(text).toString("base64");
const fromBase64 = (text: string | undefined): string => Buffer.from(text ?? "", "base64").toString();

const secretsIn = (client: RestClient, namespace?: string) => client.resource<Secret>(RESOURCES.secrets, namespace);
const configMapsIn = (client: RestClient, namespace?: string) => client.resource<ConfigMap>(RESOURCES.configMaps, namespace);
async function listTokenSecrets(client: RestClient): Promise<readonly Secret[]> {
  const { items } = await secretsIn(client, "").listAll({ fieldSelector: "type=kubernetes.io/service-account-token" });
  return items.filter(({ data }) => data?.["token"]);
}
/** An immutable Secret can only be changed by recreating it, so the rotation waits for the user to do that. */
const immutableSecretProblem = ({ metadata }: Secret): PendingTarget => ({
  name: `Secret ${metadata.namespace}/${metadata.name}`,
  problem: "it is immutable: delete it, and create it again",
});

/**
 * Annotates each token Secret that is not signed by the new key. The token controller then replaces the token, and API
 * servers accept tokens signed by either key until the old key is dropped.
 */
export async function renewTokenSecrets(client: RestClient, { next: newKeyHashes }: Rotation): Promise<readonly PendingTarget[]> {
  // `sa` is the key that signs service account tokens. The hash of its public key is the key ID in a token's header.
  const keyId = Buffer.from(newKeyHashes.sa ?? "", "hex").toString("base64url");
  const pending: PendingTarget[] = [];
  for (const secret of await listTokenSecrets(client)) {
    const { name, namespace, annotations } = secret.metadata;
    const token = fromBase64(secret.data?.["token"]);
    // A token that is not in canonical base64url encoding fails to parse, and is therefore renewed too.
    if (readJwt(token, { spelling: "canonical" })?.header["kid"] === keyId) continue;
    pending.push(secret.immutable ? immutableSecretProblem(secret) : { name: `Secret ${namespace}/${name}` });
    const fingerprint = tokenFingerprint(token);
    if (secret.immutable || annotations?.[OUTDATED_TOKEN_ANNOTATION] === fingerprint) continue;
    const patch = { metadata: { annotations: { [OUTDATED_TOKEN_ANNOTATION]: fingerprint } } };
    await secretsIn(client, namespace).patch(name, "merge", patch).catch(ignoreNotFound);
  }
  return pending;
}

/** The CA bundles, as PEM, from the data directory in which `trimast rotate` runs. */
export interface Bundles {
  readonly ca: string;
  readonly frontProxyCa: string;
}

/**
 * Writes the CA bundles into every object that publishes them. Controllers and API servers also update most of these,
 * but do not report when they are done, so the rotation updates them itself.
 */
export async function publishBundles(
  client: RestClient,
  { phase, next: newKeyHashes }: Rotation,
  bundles: Bundles,
): Promise<readonly PendingTarget[]> {
  // A bundle is current if it contains the new CA. In the last phase, "drop", it must contain no other CA.
  const isCurrent = (pem: string | undefined, newCaHash = newKeyHashes.ca): boolean => {
    const hashes = readBundle(pem ?? "").map(publicKeyHash);
    return hashes.some((hash) => hash === newCaHash) && (phase !== "drop" || hashes.every((hash) => hash === newCaHash));
  };
  // The master (control-plane process) that uses the data directory updates the bundles there as the rotation advances.
  if (!isCurrent(bundles.ca))
    throw new Error("the data directory does not have the rotation's current keys, because the master that uses it is not running");
  const rewrite = ({ metadata }: ConfigMap, data: object): Promise<unknown> =>
    configMapsIn(client, metadata.namespace).patch(metadata.name, "merge", { data }).catch(ignoreNotFound);
  // Update the ConfigMap kube-root-ca.crt, which exists in every namespace.
  const { items: rootCaMaps } = await configMapsIn(client, "").listAll({ fieldSelector: `metadata.name=${CA_BUNDLE_CONFIG_MAP.name}` });
  for (const map of rootCaMaps) if (!isCurrent(map.data?.[CA_KEY])) await rewrite(map, { [CA_KEY]: bundles.ca });

  const [clientCa, proxyCa] = ["client-ca-file", "requestheader-client-ca-file"];
  const authenticationMap = await configMapsIn(client, SYSTEM_NAMESPACE).get("extension-apiserver-authentication").catch(ignoreNotFound);
  if (
    authenticationMap &&
    !(isCurrent(authenticationMap.data?.[clientCa]) && isCurrent(authenticationMap.data?.[proxyCa], newKeyHashes["front-proxy-ca"]))
  )
    await rewrite(authenticationMap, { [clientCa]: bundles.ca, [proxyCa]: bundles.frontProxyCa });

  const clusterInfo = await configMapsIn(client, "kube-public").get("cluster-info").catch(ignoreNotFound);
  const kubeconfig = clusterInfo?.data?.["kubeconfig"] ?? "";
  const embedded = /certificate-authority-data: (\S+)/.exec(kubeconfig)?.[1];
  if (clusterInfo !== undefined && embedded !== undefined && !isCurrent(fromBase64(embedded)))
    await rewrite(clusterInfo, { kubeconfig: kubeconfig.replace(embedded, toBase64(bundles.ca)) });

  // Each token Secret also contains a copy of the CA bundle.
  const outdated = (await listTokenSecrets(client)).filter(({ data }) => !isCurrent(fromBase64(data?.[CA_KEY])));
  for (const { metadata } of outdated.filter(({ immutable }) => !immutable))
    await secretsIn(client, metadata.namespace)
      .patch(metadata.name, "merge", { data: { [CA_KEY]: toBase64(bundles.ca) } })
      .catch(ignoreNotFound);
  // An immutable Secret that the user recreated earlier in the rotation contains both the old and the new CA. It is accepted even
  // in the "drop" phase, so that the user does not have to recreate it a second time.
  const isMissingNewCa = ({ data }: Secret): boolean =>
    !readBundle(fromBase64(data?.[CA_KEY])).some((entry) => publicKeyHash(entry) === newKeyHashes.ca);
  return outdated.filter((secret) => secret.immutable && isMissingNewCa(secret)).map(immutableSecretProblem);
}

/** Deletes all bootstrap tokens, because a removed machine could use one to obtain a node certificate from the new CA. */
export const deleteJoinTokens = (client: RestClient): Promise<void> =>
  secretsIn(client, SYSTEM_NAMESPACE).deleteCollection({ fieldSelector: "type=bootstrap.kubernetes.io/token" });
