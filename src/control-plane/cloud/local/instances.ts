import type { Node } from "../../../kube/api/index.ts";
import { isHollowNode, UNINITIALIZED } from "../../../kube/meta/index.ts";
import type { Instance } from "../types.ts";

const PROVIDER = "trimast://";
const ZONE = "topology.kubernetes.io/zone";
const REGION = "topology.kubernetes.io/region";
const PLACE = "local";

/**
 * Nodes with our own runtime. One that starts with the taint waits for the manager of a cloud, and so does one that has a cloud's id: they are
 * that manager's.
 */
export function isLocalNode(node: Node): boolean {
  const { spec, status } = node;
  if (isHollowNode(node) || status?.nodeInfo?.containerRuntimeVersion?.startsWith(PROVIDER) !== true) return false;
  if (spec?.taints?.some(({ key }) => key === UNINITIALIZED)) return false;
  return !spec?.providerID || spec.providerID.startsWith(PROVIDER);
}

/** `isFormer`: whether this machine was that node before it got another name. Other machines may be off for long, and come back. */
export function localInstance(node: Node, isFormer: (name: string) => boolean): Instance {
  const { name, labels = {} } = node.metadata;
  if (isFormer(name)) return { kind: "gone" };
  return {
    kind: "running",
    facts: {
      providerId: `${PROVIDER}${name}`,
      type: PLACE,
      // Labels that were set by hand, to try out zones, stay.
      zone: labels[ZONE] ?? PLACE,
      region: labels[REGION] ?? PLACE,
      // A node of ours knows those of its machine.
      addresses: node.status?.addresses ?? [],
    },
  };
}
