import type { CertificateSigningRequest, Node, Pod, ResourceSlice } from "../../../kube/api/index.ts";
import { equalJson, forbidden, type Json, type JsonObject, notFound } from "../../../kube/meta/index.ts";
import { parseRequest, requestedNames } from "../../../lib/pki/codec/index.ts";
import type { AdmissionPlugin, AdmissionRequest } from "../admission/index.ts";
import { audienceFault } from "./audiences.ts";
import { nodeOf, userNameOf } from "./identity.ts";
import { forbiddenLabels } from "./labels.ts";
import type { RestrictionParts } from "./node-permission.ts";
import { podCertificateFault } from "./pod-certificates.ts";
import { apiObjectIn, isMirror } from "./references.ts";

/** Why a write is refused; undefined when it is not. */
type Fault = string | undefined;
type Check = (node: string, request: AdmissionRequest, parts: RestrictionParts) => Fault | Promise<Fault>;

const quoted = (text: string): string => JSON.stringify(text);
const same = (a: unknown, b: unknown): boolean => equalJson((a ?? null) as Json, (b ?? null) as Json);
const as = <T>(object: unknown): T => object as T;

async function storedPod({ namespace }: AdmissionRequest, { reader }: RestrictionParts, name: string): Promise<Pod> {
  const pod = await reader.get("", "pods", namespace, name);
  if (pod === undefined) throw notFound({ group: "", resource: "pods" }, name);
  return as<Pod>(pod);
}

// ---------------------------------------------------------------- pods

async function ownerFault(node: string, pod: Pod, { reader }: RestrictionParts): Promise<Fault> {
  const [owner, ...others] = pod.metadata.ownerReferences ?? [];
  const only = `node ${quoted(node)} can only create pods with`;
  if (others.length > 0) return `${only} a single owner reference set to itself`;
  if (owner === undefined || owner.apiVersion !== "v1" || owner.kind !== "Node" || owner.name !== node)
    return `${only} an owner reference set to itself`;
  if (owner.controller !== true) return `${only} a controller owner reference set to itself`;
  if (owner.blockOwnerDeletion === true) return `node ${quoted(node)} must not set blockOwnerDeletion on an owner reference`;
  const stored = await reader.get("", "nodes", "", node);
  if (stored === undefined) throw notFound({ group: "", resource: "nodes" }, node);
  return stored.metadata.uid === owner.uid
    ? undefined
    : `node ${node} UID mismatch: expected ${owner.uid} got ${String(stored.metadata.uid)}`;
}

const podCreation: Check = async (node, { object }, parts) => {
  const pod = as<Pod>(object);
  if (!isMirror(pod)) return `pod does not have "kubernetes.io/config.mirror" annotation, node ${quoted(node)} can only create mirror pods`;
  if (pod.spec.nodeName !== node) return `node ${quoted(node)} can only create pods with spec.nodeName set to itself`;
  const referenced = apiObjectIn(pod);
  return (await ownerFault(node, pod, parts)) ?? (referenced && `node ${quoted(node)} can not create pods that reference ${referenced}`);
};
const podDeletion: Check = async (node, request, parts) =>
  (await storedPod(request, parts, request.name)).spec.nodeName === node
    ? undefined
    : `node ${quoted(node)} can only delete pods with spec.nodeName set to itself`;

const podStatus: Check = (node, { object, old }) => {
  const [pod, before] = [as<Pod>(object), as<Pod>(old)];
  if (before.spec.nodeName !== node) return `node ${quoted(node)} can only update pod status for pods with spec.nodeName set to itself`;
  if (!same(pod.metadata.labels ?? {}, before.metadata.labels ?? {})) return `node ${quoted(node)} cannot update labels through pod status`;
  if (!same(pod.status?.resourceClaimStatuses ?? [], before.status?.resourceClaimStatuses ?? []))
    return `node ${quoted(node)} cannot update resource claim statues`;
  return same(pod.status?.extendedResourceClaimStatus, before.status?.extendedResourceClaimStatus)
    ? undefined
    : `node ${quoted(node)} cannot update extended resource claim status`;
};
const podEviction: Check = async (node, request, parts) =>
  (await storedPod(request, parts, request.name || (request.object?.metadata.name ?? ""))).spec.nodeName === node
    ? undefined
    : `node ${node} can only evict pods with spec.nodeName set to itself`;

const pods: Check = (node, request, parts) => {
  const { operation, subresource } = request;
  if (subresource === "status") return operation === "UPDATE" ? podStatus(node, request, parts) : unexpected(operation);
  if (subresource === "eviction") return operation === "CREATE" ? podEviction(node, request, parts) : unexpected(operation);
  if (subresource !== "") return `unexpected pod subresource ${quoted(subresource)}, only 'status' and 'eviction' are allowed`;
  if (operation === "CREATE") return podCreation(node, request, parts);
  if (operation === "DELETE") return podDeletion(node, request, parts);
  return `${unexpected(operation)}, node ${quoted(node)} can only create and delete mirror pods`;
};
const unexpected = (operation: string): string => `unexpected operation ${quoted(operation)}`;

// ---------------------------------------------------------------- the node itself

const nodes: Check = (node, { operation, name, object, old }) => {
  if (name !== node) return `node ${quoted(node)} is not allowed to modify node ${quoted(name)}`;
  const own = as<Node>(object);
  if (operation === "CREATE") {
    if (own.spec?.configSource !== undefined) return `node ${quoted(node)} is not allowed to create pods with a non-nil configSource`;
    const labels = forbiddenLabels(own.metadata.labels, {});
    return labels.length === 0 ? undefined : `node ${quoted(node)} is not allowed to set the following labels: ${labels.join(", ")}`;
  }
  if (operation !== "UPDATE") return undefined;
  const before = as<Node>(old);
  if (own.spec?.configSource !== undefined && !same(own.spec.configSource, before.spec?.configSource))
    return `node ${quoted(node)} is not allowed to update configSource to a new non-nil configSource`;
  if (!same(own.spec?.taints ?? [], before.spec?.taints ?? [])) return `node ${quoted(node)} is not allowed to modify taints`;
  if (!same(own.metadata.ownerReferences ?? [], before.metadata.ownerReferences ?? []))
    return `node ${quoted(node)} is not allowed to modify ownerReferences`;
  const labels = forbiddenLabels(own.metadata.labels, before.metadata.labels);
  return labels.length === 0 ? undefined : `is not allowed to modify labels: ${labels.join(", ")}`;
};

const namedAs =
  (what: string): Check =>
  (node, { name }) =>
    name === node ? undefined : `can only access ${what} with the same name as the requesting node`;
const leases: Check = (node, request, parts) =>
  request.namespace === "kube-node-lease"
    ? namedAs("node lease")(node, request, parts)
    : `can only access leases in the "kube-node-lease" system namespace`;

const csiNodes: Check = async (node, request, parts) =>
  (await namedAs("CSINode")(node, request, parts)) ??
  (request.subresource === "status" ? "CSIVolumeHealth feature gate is disabled" : undefined);

const slices: Check = (node, { operation, object, old }) => {
  const nodeName = as<ResourceSlice>(operation === "DELETE" ? old : object)?.spec?.nodeName;
  if (operation === "UPDATE" || nodeName === node) return undefined;
  return `can only ${operation === "CREATE" ? "create" : "delete"} ResourceSlice with the same NodeName as the requesting node`;
};

// ---------------------------------------------------------------- what pods of the node use

const CHANGING = ["capacity", "conditions", "allocatedResources", "allocatedResourceStatuses"];
const claims: Check = (node, { operation, subresource, object, old }) => {
  if (subresource !== "status") return "may only update PVC status";
  if (operation !== "UPDATE") return unexpected(operation);
  const fixed = (claim: unknown): JsonObject => {
    const { metadata, status, ...rest } = as<JsonObject>(claim);
    const without = (value: unknown, fields: readonly string[]): JsonObject =>
      Object.fromEntries(Object.entries((value ?? {}) as JsonObject).filter(([field]) => !fields.includes(field)));
    return { ...rest, metadata: without(metadata, ["resourceVersion", "managedFields"]), status: without(status, CHANGING) };
  };
  return same(fixed(object), fixed(old))
    ? undefined
    : `node ${quoted(node)} is not allowed to update fields other than status.quantity and status.conditions`;
};

const tokens: Check = async (node, request, parts) => {
  if (request.operation !== "CREATE" || request.subresource !== "token") return undefined;
  const spec = (request.object?.["spec"] ?? {}) as { readonly boundObjectRef?: JsonObject; readonly audiences?: readonly string[] };
  const { apiVersion, kind, name, uid } = spec.boundObjectRef ?? {};
  if (apiVersion !== "v1" || kind !== "Pod" || typeof name !== "string" || name === "") return "node requested token not bound to a pod";
  if (!uid) return "node requested token with a pod binding without a uid";
  const pod = await storedPod(request, parts, name);
  if (pod.metadata.uid !== uid)
    return `the UID in the bound object reference (${String(uid)}) does not match the UID in record. The object might have been deleted and then recreated`;
  if (pod.spec.nodeName !== node) return "node requested token bound to a pod scheduled on a different node";
  return audienceFault(spec.audiences ?? [], pod, request, parts);
};

const KUBELET_SIGNERS = ["kubernetes.io/kubelet-serving", "kubernetes.io/kube-apiserver-client-kubelet"];
const certificates: Check = (node, { operation, object }) => {
  const spec = as<CertificateSigningRequest>(object)?.spec;
  if (operation !== "CREATE" || !KUBELET_SIGNERS.includes(spec?.signerName ?? "")) return undefined;
  const name = userNameOf(node);
  const parsed = parseRequest(Buffer.from(spec.request, "base64").toString("latin1"));
  if (parsed.kind === "wrong") return `unable to parse csr: ${parsed.why}`;
  return requestedNames(parsed).commonName === name ? undefined : `can only create a node CSR with CN=${name}`;
};

const CHECKS: Readonly<Record<string, Check>> = {
  "/pods": pods,
  "/nodes": nodes,
  "/persistentvolumeclaims": claims,
  "/serviceaccounts": tokens,
  "coordination.k8s.io/leases": leases,
  "storage.k8s.io/csinodes": csiNodes,
  "resource.k8s.io/resourceslices": slices,
  "certificates.k8s.io/certificatesigningrequests": certificates,
  "certificates.k8s.io/podcertificaterequests": podCertificateFault,
};

/** A kubelet writes only what belongs to its node. The authorizer cannot see what is in an object; this does. */
export function nodeRestriction(parts: RestrictionParts): AdmissionPlugin {
  const check = async (request: AdmissionRequest): Promise<void> => {
    const node = nodeOf(request.user);
    if (node === undefined) return;
    const { group, resource } = request.row;
    const user = JSON.stringify(request.user.name);
    const fault = node === "" ? `could not determine node from user ${user}` : await CHECKS[`${group}/${resource}`]?.(node, request, parts);
    if (fault !== undefined) throw forbidden({ group, resource }, request.name, fault);
  };
  return {
    name: "NodeRestriction",
    concerns: ({ row }) => `${row.group}/${row.resource}` in CHECKS,
    admit: (request) => (request.operation === "DELETE" && isSlices(request) ? undefined : check(request)),
    // Only the validation phase sees the deleted object, including each object of a collection.
    validate: (request) => (request.operation === "DELETE" && isSlices(request) ? check(request) : undefined),
  };
}
const isSlices = ({ row }: AdmissionRequest): boolean => row.resource === "resourceslices";
