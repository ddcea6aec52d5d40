import { type CertificateSigningRequest, type ConfigMap, type Node, RESOURCES } from "../../../kube/api/index.ts";
import { isNotFound, type RestClient } from "../../../kube/client/index.ts";
import {
  bindingName,
  CURRENT_KEY_ANNOTATION,
  canBind,
  NODE_BINDINGS,
  type NodeBinding,
  readBinding,
  toBindingConfigMap,
} from "../../../kube/meta/index.ts";
import { certificatePems } from "../../../lib/pki/codec/index.ts";
import type { ControllerOptions } from "../framework/types.ts";

// Decides whether a CSR for a node's client certificate may be approved. A ConfigMap binds each node name to the public keys of one
// machine, so that another machine with a bootstrap token cannot take over that name.

/**
 * The maximum number of keys that are bound to one name. Several are needed because the upstream kubelet generates a new key for each
 * renewal, but keeps using its previous key if the new certificate does not arrive.
 */
const KEYS_MAX = 8;
const USER_PREFIX = "system:node:";

/** A request for a node's client certificate. */
export interface NodeCertRequest {
  /** The node name for which the certificate is requested. */
  readonly node: string;
  /** The hash of the public key in the CSR. */
  readonly keyHash: string;
  /**
   * How the requester authenticated: "administrator" as a member of system:masters, "node" with an existing certificate for the same
   * node name (a renewal), and "token" in any other way, normally with a bootstrap token.
   */
  readonly requester: "token" | "node" | "administrator";
  /** For a renewal, the hash of the key that the node uses now. The upstream kubelet and older Trimast nodes do not report it. */
  readonly currentKey?: string | undefined;
}

export interface NodeNameStatus {
  /**
   * A name is "in use" if it belongs to a control-plane machine, or if a kubelet has reported status on its Node. It is
   * "prepared" if the Node exists but has no status yet.
   */
  readonly state: "no node" | "prepared" | "in use";
  readonly isCaRotating: boolean;
}

/** "bind" means that the CSR is approved, and that `binding` is the name's new binding. */
export type BindingDecision = { readonly kind: "bind"; readonly binding: NodeBinding } | { readonly kind: "deny"; readonly why: string };

export function parseNodeCertRequest(
  { metadata, spec }: CertificateSigningRequest,
  { commonName, keyHash }: Readonly<Record<"commonName" | "keyHash", string>>,
): NodeCertRequest {
  const certRequest = { node: commonName.slice(USER_PREFIX.length), keyHash };
  if (spec.groups?.includes("system:masters")) return { ...certRequest, requester: "administrator" };
  if (spec.username !== commonName) return { ...certRequest, requester: "token" };
  return { ...certRequest, requester: "node", currentKey: metadata.annotations?.[CURRENT_KEY_ANNOTATION] };
}

export function decideBinding(request: NodeCertRequest, binding: NodeBinding, nameStatus: NodeNameStatus): BindingDecision {
  if (request.requester === "administrator") return bindKey(request, binding);
  if (binding.revokedKeys.includes(request.keyHash)) return denyAsRemoved(request.node);
  return request.requester === "token" ? decideBootstrap(request, binding, nameStatus) : decideRenewal(request, binding, nameStatus);
}

function decideBootstrap(request: NodeCertRequest, binding: NodeBinding, nameStatus: NodeNameStatus): BindingDecision {
  const isUnbound = binding.keys.length === 0;
  // For a bound name, accept only its newest key, because an older one may have been replaced after a leak.
  const mayUseName = isUnbound ? nameStatus.state !== "in use" : binding.keys[0] === request.keyHash;
  return mayUseName ? bindKey(request, binding) : denyAsTaken(request.node);
}

function decideRenewal(request: NodeCertRequest, binding: NodeBinding, nameStatus: NodeNameStatus): BindingDecision {
  const { node, currentKey } = request;
  const isUnbound = binding.keys.length === 0;
  if (isUnbound && binding.wasRemoved) return denyAsRemoved(node);
  // A CA rotation tracks its progress by Node objects, so it would overlook a certificate for a name that has no Node.
  if (nameStatus.isCaRotating && nameStatus.state === "no node") return deny(`there is no Node ${node}, and the CA is being replaced`);

  // Without both a bound key and a reported key there is nothing to compare, so the node's existing certificate suffices.
  if (isUnbound || currentKey === undefined) return bindKey(request, binding);
  const belongsToOtherMachine = !binding.keys.includes(currentKey);
  return belongsToOtherMachine ? denyAsTaken(node) : bindKey(request, binding);
}

/** Approves the request, and makes its key the newest one of the binding. */
function bindKey({ keyHash, currentKey }: NodeCertRequest, binding: NodeBinding): BindingDecision {
  // A node that does not report its current key may be using any of the bound keys.
  const keysInUse = currentKey === undefined ? binding.keys : [currentKey];
  const keys = [...new Set([keyHash, ...keysInUse])].slice(0, KEYS_MAX);
  return { kind: "bind", binding: { ...binding, keys } };
}

const deny = (why: string): BindingDecision => ({ kind: "deny", why });
const denyAsTaken = (node: string): BindingDecision =>
  deny(`the name ${node} belongs to another machine: choose another --name, or run trimast remove ${node} on a master`);
const denyAsRemoved = (node: string): BindingDecision =>
  deny(`the node ${node} was removed: repeat trimast join, or delete the node's key and start it with a token`);

const ignoreNotFound = (error: unknown): Promise<undefined> => (isNotFound(error) ? Promise.resolve(undefined) : Promise.reject(error));
/** Returns false for a Node that an administrator created before its kubelet started. */
const hasReported = (node: Node | undefined): boolean => Boolean(node?.status?.nodeInfo?.kubeletVersion || node?.status?.addresses?.length);

function classifyName(node: Node | undefined, isMaster: boolean): NodeNameStatus["state"] {
  if (isMaster || hasReported(node)) return "in use";
  return node === undefined ? "no node" : "prepared";
}

/** Decides on a request and, if it is approved, stores the binding. Throws if the ConfigMap was written concurrently. */
export async function bindName(
  client: RestClient,
  certRequest: NodeCertRequest,
  { masters, rootCa = "" }: ControllerOptions,
): Promise<BindingDecision> {
  const { node } = certRequest;
  if (!canBind(node)) return deny("a node's name is a lower-case DNS name of at most 240 characters");
  const bindings = client.resource<ConfigMap>(RESOURCES.configMaps, NODE_BINDINGS.namespace);
  const existing = await bindings.get(bindingName(node)).catch(ignoreNotFound);
  const nodeObject = await client.resource<Node>(RESOURCES.nodes).get(node).catch(ignoreNotFound);

  // The list of masters includes those that are down.
  const isMaster = masters?.().nodes.includes(node) ?? false;
  // During a CA rotation, the root CA bundle holds both the old and the new certificate.
  const isCaRotating = certificatePems(rootCa).length > 1;
  const decision = decideBinding(certRequest, readBinding(existing), { state: classifyName(nodeObject, isMaster), isCaRotating });
  if (decision.kind === "deny") return decision;

  const object = toBindingConfigMap(node, decision.binding);
  await (existing === undefined ? bindings.create(object) : bindings.update({ ...existing, data: object.data }));
  return decision;
}
