import type { Service } from "../../kube/api/index.ts";

/**
 * The service that has a TCP port of the machine's address, by its status: also while its listener is not open yet. Without that, the port would
 * belong to whichever comes first after a restart.
 */
export function balancerAt(services: readonly Service[], port: number, addresses: readonly string[]): string | undefined {
  const owner = services.find(
    ({ spec, status }) =>
      spec.type === "LoadBalancer" &&
      (status?.loadBalancer?.ingress ?? []).some(({ ip = "" }) => addresses.includes(ip)) &&
      (spec.ports ?? []).some((one) => one.port === port && (one.protocol ?? "TCP") === "TCP"),
  );
  return owner && `${owner.metadata.namespace}/${owner.metadata.name}`;
}
