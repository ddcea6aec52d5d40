import { type ClusterSpec, type MasterSpec, toOpenStoreUrl, toStoreBindUrl } from "../../../cluster/settings/index.ts";
import { readInstancePorts, toInstanceAddresses } from "../../../faults/journal/index.ts";
import type { EtcdApi } from "../../../store/etcd/api/index.ts";
import type { Secure } from "../../../store/etcd/rpc/index.ts";
import { acceptRelay } from "./relayed.ts";

// Under `trimast run --chaos`, a master serves each replica of the application, and the user's check, on a port of its own.

export interface Instance {
  readonly name: string;
  /** Maps each master's name to the URL at which this instance reaches it. */
  readonly urls: ReadonlyMap<string, string>;
  /** This is the master's spec with the instance's port as its only address for clients. */
  readonly spec: MasterSpec;
  /** If the relay ends the TLS of this instance, this replaces the master's handshake. */
  readonly security?: { readonly client: Secure };
}

/** The list is empty outside a chaos run. */
export function listInstances(cluster: ClusterSpec, master: MasterSpec): readonly Instance[] {
  return readInstancePorts().flatMap((instance) => {
    const addresses = toInstanceAddresses(instance, cluster.masters);
    const urls = new Map([...addresses].map(([name, { clientUrl }]) => [name, toOpenStoreUrl(cluster, clientUrl)]));
    const { url, clientUrl } = addresses.get(master.name) ?? {};
    if (url === undefined) return [];
    const security = url === clientUrl || instance.relaySecret === undefined ? undefined : { client: acceptRelay(instance.relaySecret) };
    return {
      name: instance.name,
      urls,
      // Behind the relay, the port stays on loopback, and only the relay's is opened.
      spec: { ...master, clientUrls: [url === clientUrl ? toStoreBindUrl(cluster, url) : url], httpUrls: [], metricsUrls: [] },
      ...(security && { security }),
    };
  });
}

/** Clients such as Patroni take their endpoints from the member list, and would otherwise leave the relay and the ports that identify them. */
export const withInstanceUrls = (api: EtcdApi, { urls }: Instance): EtcdApi => ({
  ...api,
  memberList: async (context, request) => {
    const result = await api.memberList(context, request);
    const members = result.members.map((member) => {
      const url = urls.get(member.name);
      return url === undefined ? member : { ...member, clientUrls: [url] };
    });
    return { ...result, members };
  },
});
