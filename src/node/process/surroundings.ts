import type { HollowAddressesOptions } from "../../control-plane/cloud/index.ts";
import { hollowVolumeBackend, startProvisioner } from "../kubelet/index.ts";

export interface Surroundings {
  stop(): Promise<void>;
}

/** What a cluster has beside its control plane, for one whose nodes are hollow: volumes for claims, and addresses for load balancers. */
export async function surroundHollow(options: HollowAddressesOptions, isOwnNode: (name: string) => boolean): Promise<Surroundings> {
  // Loaded when the nodes are ready.
  const { startHollowAddresses } = await import("../../control-plane/cloud/index.ts");
  const parts = [
    await startProvisioner({ ...options, backend: hollowVolumeBackend(isOwnNode), hollow: true }),
    startHollowAddresses(options),
  ];
  return {
    stop: async () => {
      await Promise.all(parts.map((part) => part.stop()));
    },
  };
}
