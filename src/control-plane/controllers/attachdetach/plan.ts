import type { Node, PersistentVolumeSpec, VolumeAttachment } from "../../../kube/api/index.ts";
import { conditionOf } from "../shared/pods.ts";

/** How far a volume's attachment to a node is. `failed`: the last try to attach it. */
export type AttachmentState = "attaching" | "attached" | "failed" | "detaching";
export function stateOf({ metadata, status }: VolumeAttachment): AttachmentState {
  if (metadata.deletionTimestamp !== undefined) return "detaching";
  if (status?.attached === true) return "attached";
  return status?.attachError === undefined ? "attaching" : "failed";
}

/** Volumes without modes are left to their driver, which may refuse. */
export const isForManyNodes = (modes: PersistentVolumeSpec["accessModes"] = []): boolean =>
  modes.length === 0 || modes.includes("ReadWriteMany") || modes.includes("ReadOnlyMany");

/**
 * Whether a volume is attached to a node now. `elsewhere`: its attachments to other nodes. `report`: another node has it, which a person may have to
 * change.
 */
export function planAttach(
  modes: PersistentVolumeSpec["accessModes"],
  elsewhere: readonly AttachmentState[],
): "attach" | "wait" | "report" {
  if (isForManyNodes(modes)) return "attach";
  if (elsewhere.includes("attaching") || elsewhere.includes("detaching")) return "wait";
  return elsewhere.includes("attached") ? "report" : "attach";
}

/** After this time a volume is detached from a node that is not ready, although it is mounted there. Source: kube-controller-manager. */
export const UNMOUNT_MS_MAX = 6 * 60_000;

export interface HoldingNode {
  /** As far as the node has reported. */
  readonly isMounted: boolean;
  readonly isReady: boolean;
  /** An administrator said by a taint that the machine is off. */
  readonly isOutOfService: boolean;
  /** Since no pod of the node needs the volume. */
  readonly waitedMs: number;
}
/** `verify`: only if the server says too that the node does not use the volume. */
export type DetachPlan =
  { readonly kind: "wait"; readonly againMs: number | undefined } | { readonly kind: "detach"; readonly verify: boolean };
export function planDetach({ isMounted, isReady, isOutOfService, waitedMs }: HoldingNode): DetachPlan {
  const isLate = waitedMs > UNMOUNT_MS_MAX;
  const isForced = isOutOfService || (isLate && !isReady);
  if (isMounted && !isForced) return { kind: "wait", againMs: isLate ? undefined : UNMOUNT_MS_MAX - waitedMs + 1 };
  return { kind: "detach", verify: !isLate && !isOutOfService };
}

const OUT_OF_SERVICE = "node.kubernetes.io/out-of-service";
/** undefined: the node was deleted. */
export const healthOf = (node: Node | undefined): Pick<HoldingNode, "isReady" | "isOutOfService"> => ({
  isReady: conditionOf(node?.status.conditions, "Ready")?.status === "True",
  isOutOfService: node?.spec.taints?.some(({ key }) => key === OUT_OF_SERVICE) === true,
});

/** What the pods that wait for a volume are told. `users`: the pods that have it on other nodes, by namespace. */
export function multiAttachText(
  volume: string,
  namespace: string,
  users: readonly { readonly namespace: string; readonly name: string }[],
): string {
  const near = users.filter((pod) => pod.namespace === namespace).map((pod) => pod.name);
  const far = users.length - near.length;
  const elsewhere = `${far} pod(s) in different namespaces`;
  const why =
    users.length === 0
      ? "Volume is already exclusively attached to one node, waiting on detach before it can be attached to another node"
      : `Volume is already used by ${near.length === 0 ? elsewhere : `pod(s) ${near.join(", ")}${far > 0 ? ` and ${elsewhere}` : ""}`}`;
  return `Waiting for detach for volume ${JSON.stringify(volume)} ${why}`;
}
