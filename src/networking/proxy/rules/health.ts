import type { EndpointSlice, Service } from "../../../kube/api/index.ts";
import { endpointsOf } from "./endpoints.ts";
import { keyOf, slicesByService } from "./rules.ts";
import { familyOf, type NodeTopology } from "./types.ts";

/** What balancers are told of a service that only nodes with endpoints serve. */
export interface ServiceHealth {
  readonly port: number;
  readonly service: { readonly namespace: string; readonly name: string };
  readonly localEndpoints: number;
}

export function healthOf(services: readonly Service[], slices: readonly EndpointSlice[], here: NodeTopology): readonly ServiceHealth[] {
  const byService = slicesByService(slices);
  return services.flatMap((service) => {
    const { healthCheckNodePort = 0, ports = [], externalTrafficPolicy } = service.spec;
    if (healthCheckNodePort === 0 || externalTrafficPolicy !== "Local") return [];
    // A pod has an address of each family that its service has.
    const family = familyOf(service.spec.clusterIP ?? "");
    const ofService = byService.get(keyOf(service)) ?? [];
    const local = ports.flatMap((port) =>
      endpointsOf(port, ofService, here, family).filter(({ isOnMachine, isReady }) => isOnMachine && isReady),
    );
    const { namespace = "", name = "" } = service.metadata;
    return [{ port: healthCheckNodePort, service: { namespace, name }, localEndpoints: new Set(local.map((e) => e.address)).size }];
  });
}
