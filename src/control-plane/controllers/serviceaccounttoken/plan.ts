import type { Secret, ServiceAccount } from "../../../kube/api/index.ts";
import { OUTDATED_TOKEN_ANNOTATION, tokenFingerprint } from "../../../kube/meta/index.ts";

export const TOKEN_TYPE = "kubernetes.io/service-account-token";
const ACCOUNT_NAME = "kubernetes.io/service-account.name";
const ACCOUNT_UID = "kubernetes.io/service-account.uid";

/** The service account that a token secret belongs to. The uid is set once the secret was filled. */
interface Wanted {
  readonly name: string;
  readonly uid: string | undefined;
}

/** undefined: no secret of this kind. */
export function accountOf(secret: Secret): Wanted | undefined {
  if (secret.type !== TOKEN_TYPE) return undefined;
  const annotations = secret.metadata.annotations ?? {};
  return { name: annotations[ACCOUNT_NAME] ?? "", uid: annotations[ACCOUNT_UID] || undefined };
}
export const isMeant = (account: ServiceAccount, wanted: Wanted): boolean =>
  account.metadata.name === wanted.name && (wanted.uid === undefined || wanted.uid === account.metadata.uid);

interface TokenSource {
  readonly rootCa: string;
  /** Signs what a secret's token says. */
  sign(claims: object): string;
}

/** The secret with all its data; undefined if it is complete. */
export function filled(secret: Secret, account: ServiceAccount, source: TokenSource): Secret | undefined {
  const { data = {}, metadata } = secret;
  const ca = encoded(source.rootCa);
  const former = metadata.annotations?.[OUTDATED_TOKEN_ANNOTATION];
  const token =
    former !== undefined && former === tokenFingerprint(Buffer.from(data["token"] ?? "", "base64").toString()) ? undefined : data["token"];
  if (data["ca.crt"] === ca && data["namespace"] && token) return undefined;
  const annotations = { ...metadata.annotations, [ACCOUNT_NAME]: account.metadata.name, [ACCOUNT_UID]: account.metadata.uid };
  return {
    ...secret,
    metadata: { ...metadata, annotations },
    data: {
      ...data,
      "ca.crt": ca,
      namespace: data["namespace"] || encoded(metadata.namespace ?? ""),
      token: token || encoded(source.sign(claims(secret, account))),
    },
  };
}

const encoded = (text: string): string => Buffer.from(text, "utf8").toString("base64");

/** Kubernetes' legacy tokens: they do not expire, and are valid as long as the secret exists. */
function claims({ metadata }: Secret, account: ServiceAccount): object {
  const { name, namespace, uid } = account.metadata;
  return {
    iss: "kubernetes/serviceaccount",
    "kubernetes.io/serviceaccount/namespace": namespace,
    "kubernetes.io/serviceaccount/secret.name": metadata.name,
    "kubernetes.io/serviceaccount/service-account.name": name,
    "kubernetes.io/serviceaccount/service-account.uid": uid,
    sub: `system:serviceaccount:${namespace}:${name}`,
  };
}
