import { type ConfigMap, RESOURCES, type Secret } from "../../kube/api/index.ts";
import type { RestClient } from "../../kube/client/index.ts";
import { CA_BUNDLE_CONFIG_MAP, OUTDATED_TOKEN_ANNOTATION, tokenFingerprint } from "../../kube/meta/index.ts";
import { readJwt } from "../../lib/pki/codec/index.ts";
import { publicKeyHash, readBundle } from "../../lib/pki/index.ts";
import type { PendingTarget, Rotation } from "../../master/rotation/index.ts";
import { ignoreNotFound } from "./nodes.ts";

// During `trimast rotate`, these functions update the API objects that contain a service account token or the CA
// bundle. `renewTokenSecrets` and `publishBundles` return the objects that the rotation must still wait for.

const SYSTEM_NAMESPACE = "kube-system";
const ALL_NAMESPACES = "";
const CA_KEY = "ca.crt";
const toBase64 = (text: string): string => Buffer.from(text).toString("base64");
const fromBase64 = (text: string | undefined): string => Buffer.from(text ?? "", "base64").toString();

const secretsIn = (client: RestClient, namespace?: string) => client.resource<Secret>(RESOURCES.secrets, namespace);
const configMapsIn = (client: RestClient, namespace?: string) => client.resource<ConfigMap>(RESOURCES.configMaps, namespace);

async function listTokenSecrets(client: RestClient): Promise<readonly Secret[]> {
  const { items } = await secretsIn(client, ALL_NAMESPACES).listAll({ fieldSelector: "type=kubernetes.io/service-account-token" });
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
  // Only the rotation's last phase drops the old CA.
  const mayContainOldCa = phase !== "drop";
  const ca = { pem: bundles.ca, newCaHash: newKeyHashes.ca, mayContainOldCa };
  const frontProxyCa = { pem: bundles.frontProxyCa, newCaHash: newKeyHashes["front-proxy-ca"] ?? newKeyHashes.ca, mayContainOldCa };
  // `bundles` was read from the data directory, which only a running master (control-plane process) keeps up to date.
  if (!isCurrent(ca.pem, ca))
    throw new Error("the data directory does not have the rotation's current keys, because the master that uses it is not running");

  await updateRootCaConfigMaps(client, ca);
  await updateAuthenticationConfigMap(client, ca, frontProxyCa);
  await updateClusterInfo(client, ca);
  return updateTokenSecrets(client, ca);
}

/** A CA bundle to publish, and the conditions under which an object's copy counts as current. */
interface DesiredBundle {
  readonly pem: string;
  readonly newCaHash: string | undefined;
  readonly mayContainOldCa: boolean;
}

function isCurrent(pem: string | undefined, { newCaHash, mayContainOldCa }: DesiredBundle): boolean {
  const hashes = readBundle(pem ?? "").map(publicKeyHash);
  const isNewCa = (hash: string): boolean => hash === newCaHash;
  return hashes.some(isNewCa) && (mayContainOldCa || hashes.every(isNewCa));
}

const patchConfigMap = (client: RestClient, { metadata }: ConfigMap, data: object): Promise<unknown> =>
  configMapsIn(client, metadata.namespace).patch(metadata.name, "merge", { data }).catch(ignoreNotFound);

/** Updates kube-root-ca.crt in every namespace. */
async function updateRootCaConfigMaps(client: RestClient, ca: DesiredBundle): Promise<void> {
  const { items } = await configMapsIn(client, ALL_NAMESPACES).listAll({ fieldSelector: `metadata.name=${CA_BUNDLE_CONFIG_MAP.name}` });
  for (const map of items) if (!isCurrent(map.data?.[CA_KEY], ca)) await patchConfigMap(client, map, { [CA_KEY]: ca.pem });
}

async function updateAuthenticationConfigMap(client: RestClient, ca: DesiredBundle, frontProxyCa: DesiredBundle): Promise<void> {
  const map = await configMapsIn(client, SYSTEM_NAMESPACE).get("extension-apiserver-authentication").catch(ignoreNotFound);
  if (map === undefined) return;
  if (isCurrent(map.data?.["client-ca-file"], ca) && isCurrent(map.data?.["requestheader-client-ca-file"], frontProxyCa)) return;
  await patchConfigMap(client, map, { "client-ca-file": ca.pem, "requestheader-client-ca-file": frontProxyCa.pem });
}

async function updateClusterInfo(client: RestClient, ca: DesiredBundle): Promise<void> {
  const clusterInfo = await configMapsIn(client, "kube-public").get("cluster-info").catch(ignoreNotFound);
  if (clusterInfo === undefined) return;
  const kubeconfig = clusterInfo.data?.["kubeconfig"] ?? "";
  const embeddedCa = /certificate-authority-data: (\S+)/.exec(kubeconfig)?.[1];
  if (embeddedCa === undefined || isCurrent(fromBase64(embeddedCa), ca)) return;
  await patchConfigMap(client, clusterInfo, { kubeconfig: kubeconfig.replace(embeddedCa, toBase64(ca.pem)) });
}

/** Updates the copy of the CA bundle in each token Secret. Returns the immutable Secrets that the user must recreate. */
async function updateTokenSecrets(client: RestClient, ca: DesiredBundle): Promise<readonly PendingTarget[]> {
  const bundleIn = ({ data }: Secret): string => fromBase64(data?.[CA_KEY]);
  const outdated = (await listTokenSecrets(client)).filter((secret) => !isCurrent(bundleIn(secret), ca));
  const patch = { data: { [CA_KEY]: toBase64(ca.pem) } };
  for (const { metadata } of outdated.filter(({ immutable }) => !immutable))
    await secretsIn(client, metadata.namespace).patch(metadata.name, "merge", patch).catch(ignoreNotFound);

  // An immutable Secret that the user recreated earlier in the rotation contains both the old and the new CA. It is accepted even
  // in the last phase, so that the user does not have to recreate it a second time.
  const hasNewCa = (secret: Secret): boolean => isCurrent(bundleIn(secret), { ...ca, mayContainOldCa: true });
  return outdated.filter((secret) => secret.immutable && !hasNewCa(secret)).map(immutableSecretProblem);
}

/** Deletes all bootstrap tokens, because a removed machine could use one to obtain a node certificate from the new CA. */
export const deleteJoinTokens = (client: RestClient): Promise<void> =>
  secretsIn(client, SYSTEM_NAMESPACE).deleteCollection({ fieldSelector: "type=bootstrap.kubernetes.io/token" });
