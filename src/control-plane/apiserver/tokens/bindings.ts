import type { KubeObject } from "../../../kube/meta/index.ts";
import type { ObjectReader } from "../resources/index.ts";
import type { TokenClaims } from "./jwt.ts";

/** A token stays valid this long after the object it is bound to was deleted, because clocks differ. Source: Kubernetes' leeway. */
const DELETED_MS = 60_000;
const INVALIDATED = "service account token has been invalidated";

/** Why a token's account, or what it is bound to, is not there any more as it was. */
export async function bindingFault(reader: ObjectReader, claims: TokenClaims, nowMs: number): Promise<string | undefined> {
  const { namespace, serviceaccount, pod, secret, node } = claims["kubernetes.io"];
  const account = await reader.get("", "serviceaccounts", namespace, serviceaccount.name);
  if (!account) return `serviceaccounts "${serviceaccount.name}" not found`;
  if (account.metadata.uid !== serviceaccount.uid)
    return `service account UID (${account.metadata.uid}) does not match claim (${serviceaccount.uid})`;
  if (isDeleted(account, nowMs)) return `service account ${namespace}/${serviceaccount.name} has been deleted`;
  const bound = [
    { kind: "secret", resource: "secrets", within: namespace, ref: secret },
    { kind: "pod", resource: "pods", within: namespace, ref: pod },
    // Beside a pod it only says where that ran.
    { kind: "node", resource: "nodes", within: "", ref: pod === undefined ? node : undefined },
  ];
  for (const { kind, resource, within, ref } of bound) {
    if (ref === undefined) continue;
    const found = await reader.get("", resource, within, ref.name);
    if (!found) return INVALIDATED;
    if (found.metadata.uid !== ref.uid)
      return `${kind} UID (${found.metadata.uid}) does not match service account ${kind} ref claim (${ref.uid})`;
    if (isDeleted(found, nowMs)) return INVALIDATED;
  }
  return undefined;
}
/** Finalizers may keep a deleted object for any time, but its tokens must expire. */
const isDeleted = ({ metadata }: KubeObject, nowMs: number): boolean =>
  typeof metadata.deletionTimestamp === "string" && Date.parse(metadata.deletionTimestamp) < nowMs - DELETED_MS;
