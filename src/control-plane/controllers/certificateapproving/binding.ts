import { type CertificateSigningRequest, type ConfigMap, type Node, RESOURCES } from "../../../kube/api/index.js";
import { isNotFound, type RestClient } from "../../../kube/client/index.js";
import {
  bindingName,
  bindingObject,
  canBind,
  KEEPS_KEY_ANNOTATION,
  NODE_BINDINGS,
  type NodeBinding,
  readBinding,
} from "../../../kube/meta/index.js";

/** Kubernetes' kubelet makes a key for each renewal, and keeps its former one if the certificate does not arrive. */
const KEYS_MAX = 8;
const USER_PREFIX = "system:node:";

/** A request for a node's client certificate. */
export interface Claim {
  readonly node: string;
  readonly keyHash: string;
  /** `node` and `kubelet` authenticated with a certificate for this name; only a `kubelet` changes its key. */
  readonly by: "token" | "node" | "kubelet" | "administrator";
}
export type Verdict = { readonly kind: "bind"; readonly binding: NodeBinding } | { readonly kind: "deny"; readonly why: string };

export function claimOf(
  { metadata, spec }: CertificateSigningRequest,
  { commonName, keyHash }: Readonly<Record<"commonName" | "keyHash", string>>,
): Claim {
  const claim = { node: commonName.slice(USER_PREFIX.length), keyHash };
  if (spec.groups?.includes("system:masters")) return { ...claim, by: "administrator" };
  if (spec.username !== commonName) return { ...claim, by: "token" };
  return { ...claim, by: metadata.annotations?.[KEEPS_KEY_ANNOTATION] === undefined ? "kubelet" : "node" };
}

/** `isInUse`: a master has the name, or a machine has reported on a Node of it. */
export function judgeClaim({ node, keyHash, by }: Claim, binding: NodeBinding, isInUse: boolean): Verdict {
  const keys = [...new Set([keyHash, ...binding.keys])].slice(0, KEYS_MAX);
  const bind: Verdict = { kind: "bind", binding: { ...binding, keys } };
  const taken = deny(`the name ${node} belongs to another machine: choose another --name, or run trimast remove ${node} on a master`);
  // Requests are readable, so a token's holder can repeat an old one. That must not reorder the keys.
  if (binding.keys.includes(keyHash)) return { kind: "bind", binding };
  if (by === "administrator") return bind;
  if (binding.keys.length > 0) return by === "kubelet" ? bind : taken;
  if (by === "token") return isInUse ? taken : bind;
  return binding.wasRemoved ? deny(`the node ${node} was removed: join it again with a token`) : bind;
}
const deny = (why: string): Verdict => ({ kind: "deny", why });

const unlessMissing = (error: unknown): Promise<undefined> => (isNotFound(error) ? Promise.resolve(undefined) : Promise.reject(error));
/** False for a Node that an administrator has created ahead of its kubelet. */
const hasReported = (node: Node | undefined): boolean => Boolean(node?.status?.nodeInfo?.kubeletVersion || node?.status?.addresses?.length);

/** Judges a claim and stores its binding. Rejects if another claim was stored meanwhile. */
export async function bindName(client: RestClient, claim: Claim, mastersNodes: readonly string[]): Promise<Verdict> {
  const { node } = claim;
  if (!canBind(node)) return deny("a node's name is a lower-case DNS name of at most 240 characters");
  const bindings = client.resource<ConfigMap>(RESOURCES.configMaps, NODE_BINDINGS.namespace);
  const existing = await bindings.get(bindingName(node)).catch(unlessMissing);
  const isInUse = mastersNodes.includes(node) || hasReported(await client.resource<Node>(RESOURCES.nodes).get(node).catch(unlessMissing));
  const verdict = judgeClaim(claim, readBinding(existing), isInUse);
  if (verdict.kind === "deny") return verdict;
  const object = bindingObject(node, verdict.binding);
  await (existing === undefined ? bindings.create(object) : bindings.update({ ...existing, data: object.data }));
  return verdict;
}
