import type { Pod } from "../../../kube/api/index.ts";
import type { Informer } from "../../../kube/client/index.ts";
import { type ClusterDns, dnsOf } from "../config/index.ts";
import { machineNames } from "./machine-names.ts";

const BY_ADDRESS = "address";

/** Tells the search path for names of the pod with an address; empty where there is none. */
export function searchPaths(pods: Informer<Pod>, cluster: () => ClusterDns): (address: string) => readonly string[] {
  pods.addIndex(BY_ADDRESS, ({ spec, status }) => (spec.hostNetwork ? [] : (status?.podIPs ?? []).map(({ ip }) => ip)));
  const known = new WeakMap<Pod, readonly string[]>();
  return (address) => {
    const pod = pods.lister.by(BY_ADDRESS, address).find(({ status }) => status?.phase === "Running" || status?.phase === "Pending");
    if (pod === undefined) return [];
    const searches = known.get(pod) ?? dnsOf(pod, cluster(), machineNames()).dns.searches;
    known.set(pod, searches);
    return searches;
  };
}
