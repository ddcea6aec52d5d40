import type { Ingress, Pod } from "../../../kube/api/index.ts";
import { CA_BUNDLE_CONFIG_MAP, hasTrimastIngressClass, parseFieldSelector } from "../../../kube/meta/index.ts";
import type { Attributes, Authorizer, Decision } from "../chain/index.ts";
import type { ObjectReader } from "../resources/index.ts";
import type { BoundPodsLookup } from "./bound-pods.ts";
import { nodeOf } from "./identity.ts";
import { readObject } from "./read-object.ts";
import { type ReferencedResource, referencesOf, secretsOfVolume } from "./references.ts";

interface NodeAuthorizerParts {
  readonly podsOf: BoundPodsLookup;
  readonly reader: ObjectReader;
  /** Whether the role system:node allows it: what all nodes may do alike. */
  readonly isCommon: (attributes: Attributes) => boolean;
}

/** true: allowed. A text: why not; RBAC may allow it all the same. */
type Answer = true | string;
type Rule = (node: string, a: Attributes, parts: NodeAuthorizerParts) => Answer | Promise<Answer>;

const LEASES = "kube-node-lease";
const READS = ["get", "list", "watch"];

/** Asks `then` for one of these verbs on the object itself. */
const only =
  (verbs: readonly string[], refusal: string, then: Rule, subresourceRefusal = "cannot get subresource"): Rule =>
  (node, a, parts) => {
    if (!verbs.includes(a.verb)) return refusal;
    return a.subresource === "" ? then(node, a, parts) : subresourceRefusal;
  };
const unrelated = (node: string): string => `no relationship found between node '${node}' and this object`;
const when = (isRelated: boolean, node: string): Answer => isRelated || unrelated(node);

/** Objects that a pod of the node refers to. */
const ofPods =
  (resource: ReferencedResource): Rule =>
  async (node, a, { podsOf }) => {
    if (a.name === "") return "No Object name found";
    return when(isReferenced(await podsOf(node), resource, a), node);
  };
const isReferenced = (pods: readonly Pod[], resource: ReferencedResource, { namespace, name }: Pick<Attributes, "namespace" | "name">) =>
  pods.some((pod) => pod.metadata.namespace === namespace && referencesOf(pod, resource).includes(name));

/** Those, and the ones with which the pods' volumes are mounted. */
const secretOfNode: Rule = async (node, a, parts) => {
  const direct = await ofPods("secrets")(node, a, parts);
  if (direct === true || a.name === "") return direct;
  for (const pod of await parts.podsOf(node)) {
    for (const name of referencesOf(pod, "persistentvolumeclaims")) {
      const { namespace = "" } = pod.metadata;
      const claim = await readObject(parts.reader, "persistentVolumeClaims", { namespace, name });
      const volumeName = claim?.spec.volumeName ?? "";
      const volume =
        volumeName === "" ? undefined : await readObject(parts.reader, "persistentVolumes", { namespace: "", name: volumeName });
      // A claim can name any volume; the volume has to name the claim too.
      const isOfClaim = volume?.spec.claimRef?.namespace === namespace && volume.spec.claimRef.name === name;
      if (isOfClaim && secretsOfVolume(volume).has(`${a.namespace}/${a.name}`)) return true;
    }
  }
  return (await isIngressCertificate(a, parts.reader)) || direct;
};
/** Nodes serve the Ingresses of the class `trimast`. The required selector keeps an Ingress from exposing a Secret of another type to them. */
async function isIngressCertificate(a: Attributes, reader: ObjectReader): Promise<boolean> {
  if (a.verb === "get" || !selects(a, "type", "kubernetes.io/tls")) return false;
  const ingresses = (await reader.list("networking.k8s.io", "ingresses", a.namespace)) as unknown as readonly Ingress[];
  return ingresses.some((ingress) => hasTrimastIngressClass(ingress) && ingress.spec.tls?.some(({ secretName }) => secretName === a.name));
}
/** A node may read the ConfigMaps of its pods, and the CA bundle that nodes watch. */
const configMapOfNode: Rule = (node, a, parts) =>
  (a.namespace === CA_BUNDLE_CONFIG_MAP.namespace && a.name === CA_BUNDLE_CONFIG_MAP.name) || ofPods("configmaps")(node, a, parts);
const volumeOfNode: Rule = async (node, a, { podsOf, reader }) => {
  if (a.name === "") return "No Object name found";
  const volume = await readObject(reader, "persistentVolumes", { namespace: "", name: a.name });
  const { namespace = "", name = "" } = volume?.spec.claimRef ?? {};
  return when(name !== "" && isReferenced(await podsOf(node), "persistentvolumeclaims", { namespace, name }), node);
};
/** Objects that name their node. */
const naming =
  (resource: "podCertificateRequests" | "resourceSlices" | "volumeAttachments"): Rule =>
  async (node, a, { reader }) => {
    if (a.name === "") return "No Object name found";
    const object = await readObject(reader, resource, a);
    return when(object?.spec.nodeName === node, node);
  };
const podOfNode: Rule = async (node, a, { podsOf }) => {
  if (a.name === "") return "No Object name found";
  const isNamed = ({ metadata }: Pod): boolean => metadata.namespace === a.namespace && metadata.name === a.name;
  return when((await podsOf(node)).some(isNamed), node);
};

/** Whether a list or watch is limited to this value. */
const selects = (a: Attributes, label: string, value: string): boolean =>
  parseFieldSelector(a.fieldSelector ?? "").some((term) => term.label === label && term.equal && term.value === value);

const ownObject =
  (what: string, refusal: string): Rule =>
  (node, a) => {
    if (!["get", "create", "update", "patch", "delete"].includes(a.verb)) return refusal;
    // On create the name is not known yet: NodeRestriction compares it.
    return a.verb === "create" || a.name === node || `can only access ${what} with the same name as the requesting node`;
  };

const pods: Rule = (node, a, parts) => {
  const asked = `${a.subresource}:${a.verb}`;
  // NodeRestriction limits these to pods of the node.
  if ([":create", ":delete", "status:update", "status:patch", "eviction:create"].includes(asked)) return true;
  if (asked === ":get") return podOfNode(node, a, parts);
  if (asked !== ":list" && asked !== ":watch") return "";
  if (selects(a, "spec.nodeName", node)) return true;
  return a.name === "" ? "can only list/watch pods with spec.nodeName field selector" : podOfNode(node, a, parts);
};
const nodes: Rule = (node, a) => {
  const asked = `${a.subresource}:${a.verb}`;
  if ([":create", ":update", ":patch", "status:update", "status:patch"].includes(asked)) return true;
  if (a.subresource !== "" || !READS.includes(a.verb)) return "";
  if (a.name === node) return true;
  return `node '${node}' cannot read ${a.name === "" ? "all nodes" : `'${a.name}'`}, only its own Node object`;
};
const SLICE_VERBS =
  "only the following verbs are allowed for a ResourceSlice: get, watch, list, create, update, patch, delete, deletecollection";
const slices: Rule = (node, a, parts) => {
  if (a.subresource !== "") return "cannot authorize ResourceSlice subresources";
  if (a.verb === "create") return true;
  if (["get", "update", "patch", "delete"].includes(a.verb)) return naming("resourceSlices")(node, a, parts);
  if (!["watch", "list", "deletecollection"].includes(a.verb)) return SLICE_VERBS;
  return selects(a, "spec.nodeName", node) || "can only list/watch/deletecollection resourceslices with nodeName field selector";
};
const podCertificateRequests: Rule = (node, a, parts) => {
  if (a.subresource !== "") return "nodes may not access the status subresource of PodCertificateRequests";
  // NodeRestriction checks what a new request names.
  if (a.verb === "create") return true;
  if (a.verb === "get") return naming("podCertificateRequests")(node, a, parts);
  if (!READS.includes(a.verb)) return `nodes may not ${a.verb} podcertificaterequests`;
  return selects(a, "spec.nodeName", node) || "can only list/watch podcertificaterequests with nodeName field selector";
};
const serviceAccounts: Rule = (node, a, parts) => {
  const ofNode = ofPods("serviceaccounts");
  if (a.verb === "get" && a.subresource === "") return ofNode(node, a, parts);
  if (a.verb !== "create" || a.name === "") return "can only create tokens for individual service accounts";
  return a.subresource === "token" ? ofNode(node, a, parts) : "can only create token subresource of serviceaccount";
};
const claims: Rule = (node, a, parts) => {
  const ofNode = ofPods("persistentvolumeclaims");
  if (a.subresource !== "status") return only(["get"], ONE, ofNode)(node, a, parts);
  return ["update", "patch"].includes(a.verb) ? ofNode(node, a, parts) : "can only get/update/patch this type";
};
const leases: Rule = (node, a, parts) => {
  const own = ownObject("node lease", "can only get, create, update, patch, or delete a node lease");
  if (a.namespace !== LEASES) return `can only access leases in the "${LEASES}" system namespace`;
  return own(node, a, parts);
};

const csiNodes: Rule = (node, a, parts) => {
  const own = ownObject("CSINode", "can only get, create, update, patch, or delete a CSINode");
  if (a.subresource === "status") return "CSINode status access requires CSIVolumeHealth feature";
  return a.subresource === "" ? own(node, a, parts) : "cannot authorize CSINode subresources";
};

const ONE = "can only get individual resources of this type";
const READ_ONLY = "can only read resources of this type";
const NO_PART = "cannot read subresource";
/** A single object of a namespace. */
const read = (rule: Rule): Rule =>
  only(
    READS,
    READ_ONLY,
    (node, a, parts) => (a.namespace === "" ? "can only read namespaced object of this type" : rule(node, a, parts)),
    NO_PART,
  );

/** What depends on the node, by "group/resource"; everything else all nodes may do alike. */
const RULES: Readonly<Record<string, Rule>> = {
  "/secrets": read(secretOfNode),
  "/configmaps": read(configMapOfNode),
  "/persistentvolumeclaims": claims,
  "/persistentvolumes": only(["get"], ONE, volumeOfNode),
  "/serviceaccounts": serviceAccounts,
  "/pods": pods,
  "/nodes": nodes,
  "certificates.k8s.io/podcertificaterequests": podCertificateRequests,
  "resource.k8s.io/resourceclaims": only(["get"], ONE, ofPods("resourceclaims")),
  "resource.k8s.io/resourceslices": slices,
  "storage.k8s.io/volumeattachments": only(["get"], ONE, naming("volumeAttachments")),
  "storage.k8s.io/csinodes": csiNodes,
  "coordination.k8s.io/leases": leases,
};

const decided = (answer: Answer): Decision => (answer === true ? { kind: "allow", reason: "" } : { kind: "none", reason: answer });

/** What a kubelet may do: its own Node and Lease, the pods that are bound to it, and what those refer to. */
export function nodeAuthorizer(parts: NodeAuthorizerParts): Authorizer {
  return {
    authorize: (a) => {
      const node = nodeOf(a.user);
      if (node === undefined) return decided("");
      if (node === "") return decided(`unknown node for user ${JSON.stringify(a.user.name)}`);
      const rule = a.isResource ? RULES[`${a.group}/${a.resource}`] : undefined;
      if (rule === undefined) return decided(parts.isCommon(a) || "");
      const answer = rule(node, a, parts);
      return answer instanceof Promise ? answer.then(decided) : decided(answer);
    },
    rulesFor: (user) => ({
      resourceRules: [],
      nonResourceRules: [],
      incomplete: nodeOf(user) !== undefined,
      evaluationError: nodeOf(user) === undefined ? "" : "node authorizer does not support user rule resolution",
    }),
  };
}
