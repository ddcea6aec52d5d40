import { HOLLOW, isHollowNode, isHollowRange } from "../../../kube/meta/index.ts";
import type { ObjectReader } from "./types.ts";

/** The addresses of hollow pods are invented. On the machine's network they may belong to other hosts, so nothing may be sent there. */

interface PodView {
  readonly spec?: { readonly nodeName?: string };
  readonly status?: {
    readonly podIPs?: readonly { readonly ip?: string }[];
    readonly containerStatuses?: readonly { readonly containerID?: string }[];
  };
}
/** Where an endpoint's address comes from; both are missing in endpoints that were written by hand. */
export interface EndpointOrigin {
  readonly targetRef?: { readonly namespace?: string; readonly name?: string };
  readonly nodeName?: string;
}
type Reads = Pick<ObjectReader, "get" | "list">;
const HOLLOW_SERVES = "hollow pods serve nothing";
export const hollowText = (what: string): string => `${what} is hollow: ${HOLLOW_SERVES}`;

/** Checks both its containers and its node, because other components may write a pod's status. */
export async function isHollowPod(reader: Pick<ObjectReader, "get">, pod: object): Promise<boolean> {
  const { spec, status } = pod as PodView;
  if ((status?.containerStatuses ?? []).some((c) => c.containerID?.startsWith(HOLLOW))) return true;
  const node = spec?.nodeName;
  return node !== undefined && node !== "" && isHollowNode(await reader.get("", "nodes", "", node));
}

const hasAddress = (pod: object, address: string): boolean => ((pod as PodView).status?.podIPs ?? []).some(({ ip }) => ip === address);

/**
 * Whether an endpoint's address was invented by a hollow pod: by the one that the endpoint names, even if it is deleted, or by any other.
 */
export async function isMadeUp(reader: Reads, address: string, { targetRef, nodeName }: EndpointOrigin): Promise<boolean> {
  const name = targetRef?.name ?? "";
  const pod = name === "" ? undefined : await reader.get("", "pods", targetRef?.namespace ?? "", name);
  if (pod !== undefined && hasAddress(pod, address)) return isHollowPod(reader, pod);
  if (!isHollowRange(address)) return false;
  // The address belonged to a pod whose node no longer exists, or is hollow.
  if (name !== "" && nodeName !== undefined) {
    const node = await reader.get("", "nodes", "", nodeName);
    if (node === undefined || isHollowNode(node)) return true;
  }
  return isTaken(reader, address);
}
async function isTaken(reader: Reads, address: string): Promise<boolean> {
  for (const other of await reader.list("", "pods", "")) if (hasAddress(other, address) && (await isHollowPod(reader, other))) return true;
  return false;
}
