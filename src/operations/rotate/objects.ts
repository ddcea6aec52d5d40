import { type ConfigMap, RESOURCES, type Secret } from "../../kube/api/index.js";
import type { RestClient } from "../../kube/client/index.js";
import { FORMER_TOKEN_ANNOTATION, NODE_TRUST, tokenMark } from "../../kube/meta/index.js";
import { readJwt } from "../../lib/pki/codec/index.js";
import { publicKeyHash, readBundle } from "../../lib/pki/index.js";
import type { Pending, Rotation } from "../../master/rotation/index.js";
import { ignoreNotFound } from "./nodes.js";

// During `trimast rotate`, these functions update the API objects that contain a service account token or the CA
// bundle. Each returns the objects that the rotation must still wait for.

const SYSTEM = "kube-system";
const CA = "ca.crt";
const encode = (text: string): string => Buffer.from(text).toString("base64");
const decode = (text: string | undefined): string => Buffer.from(text ?? "", "base64").toString();

const secretsIn = (client: RestClient, namespace?: string) => client.resource<Secret>(RESOURCES.secrets, namespace);
const mapsIn = (client: RestClient, namespace?: string) => client.resource<ConfigMap>(RESOURCES.configMaps, namespace);
async function listTokenSecrets(client: RestClient): Promise<readonly Secret[]> {
  const { items } = await secretsIn(client, "").listAll({ fieldSelector: "type=kubernetes.io/service-account-token" });
  return items.filter(({ data }) => data?.["token"]);
}
/** An immutable Secret can be changed only by creating it again, so the rotation waits for the user. */
const immutableSecretProblem = ({ metadata }: Secret): Pending => ({
  name: `Secret ${metadata.namespace}/${metadata.name}`,
  problem: "it is immutable: delete it, and create it again",
});

/**
 * Annotates each token Secret that is not signed by the new key. The token controller then replaces the token, and API
 * servers accept both until the old key is dropped.
 */
export async function renewTokenSecrets(client: RestClient, { next }: Rotation): Promise<readonly Pending[]> {
  const keyId = Buffer.from(next.sa ?? "", "hex").toString("base64url");
  const pending: Pending[] = [];
  for (const secret of await listTokenSecrets(client)) {
    const { name, namespace, annotations } = secret.metadata;
    const token = decode(secret.data?.["token"]);
    if (readJwt(token, { spelling: "canonical" })?.header["kid"] === keyId) continue;
    pending.push(secret.immutable ? immutableSecretProblem(secret) : { name: `Secret ${namespace}/${name}` });
    const mark = tokenMark(token);
    if (secret.immutable || annotations?.[FORMER_TOKEN_ANNOTATION] === mark) continue;
    const patch = { metadata: { annotations: { [FORMER_TOKEN_ANNOTATION]: mark } } };
    await secretsIn(client, namespace).patch(name, "merge", patch).catch(ignoreNotFound);
  }
  return pending;
}

/** The CA bundles of this master, as PEM. */
export interface Bundles {
  readonly ca: string;
  readonly frontProxyCa: string;
}

/** Writes the CAs into every object that publishes them. Controllers and API servers do most of that too, but do not report when they are done. */
export async function publishBundles(client: RestClient, { phase, next }: Rotation, bundles: Bundles): Promise<readonly Pending[]> {
  const isCurrent = (pem: string | undefined, id = next.ca): boolean => {
    const ids = readBundle(pem ?? "").map(publicKeyHash);
    return ids.some((one) => one === id) && (phase !== "drop" || ids.every((one) => one === id));
  };
  if (!isCurrent(bundles.ca)) throw new Error("the data directory has not followed the rotation: its master does not run");
  const rewrite = ({ metadata }: ConfigMap, data: object): Promise<unknown> =>
    mapsIn(client, metadata.namespace).patch(metadata.name, "merge", { data }).catch(ignoreNotFound);
  const { items: roots } = await mapsIn(client, "").listAll({ fieldSelector: `metadata.name=${NODE_TRUST.name}` });
  for (const map of roots) if (!isCurrent(map.data?.[CA])) await rewrite(map, { [CA]: bundles.ca });

  const [clientCa, proxyCa] = ["client-ca-file", "requestheader-client-ca-file"];
  const aggregated = await mapsIn(client, SYSTEM).get("extension-apiserver-authentication").catch(ignoreNotFound);
  if (aggregated && !(isCurrent(aggregated.data?.[clientCa]) && isCurrent(aggregated.data?.[proxyCa], next["front-proxy-ca"])))
    await rewrite(aggregated, { [clientCa]: bundles.ca, [proxyCa]: bundles.frontProxyCa });

  const info = await mapsIn(client, "kube-public").get("cluster-info").catch(ignoreNotFound);
  const kubeconfig = info?.data?.["kubeconfig"] ?? "";
  const embedded = /certificate-authority-data: (\S+)/.exec(kubeconfig)?.[1];
  if (info !== undefined && embedded !== undefined && !isCurrent(decode(embedded)))
    await rewrite(info, { kubeconfig: kubeconfig.replace(embedded, encode(bundles.ca)) });

  const outdated = (await listTokenSecrets(client)).filter(({ data }) => !isCurrent(decode(data?.[CA])));
  for (const { metadata } of outdated.filter(({ immutable }) => !immutable))
    await secretsIn(client, metadata.namespace)
      .patch(metadata.name, "merge", { data: { [CA]: encode(bundles.ca) } })
      .catch(ignoreNotFound);
  // A Secret that was created again during the rotation contains both CAs, which is good enough.
  const lacksNewCa = ({ data }: Secret): boolean => !readBundle(decode(data?.[CA])).some((one) => publicKeyHash(one) === next.ca);
  return outdated.filter((secret) => secret.immutable && lacksNewCa(secret)).map(immutableSecretProblem);
}

/**
 * Deletes all bootstrap tokens. A removed machine may know some, and could use one to get a node's certificate from the
 * new CA.
 */
export const deleteJoinTokens = (client: RestClient): Promise<void> =>
  secretsIn(client, SYSTEM).deleteCollection({ fieldSelector: "type=bootstrap.kubernetes.io/token" });
