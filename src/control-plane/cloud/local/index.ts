import type { CloudProvider } from "../types.ts";
import { isLocalNode, localInstance } from "./instances.ts";

export { NodeBalancers } from "./node-balancers.ts";

export interface LocalCloudOptions {
  /** Whether this machine was the node of that name before. */
  readonly isFormer: (node: string) => boolean;
}

/** The cloud provider of a cluster whose nodes run beside its masters. The nodes themselves route pod traffic and open load balancer ports. */
export const localCloud = ({ isFormer }: LocalCloudOptions): CloudProvider => ({
  owns: isLocalNode,
  instances: { find: async (node) => localInstance(node, isFormer) },
});
