import type { LocalCloudOptions } from "../../../control-plane/cloud/local/index.js";
import type { ApiServers, InformerFactory, RestClient } from "../../../kube/client/index.js";
import type { Random } from "../../../lib/base/index.js";
import type { Clock, Log } from "../../../lib/host/index.js";
import type { ContainerRuntime } from "../../containers/index.js";
import type { NodeAddons } from "../addons.js";

export interface TrafficOptions {
  readonly client: RestClient;
  readonly clock: Clock;
  readonly random: Random;
  readonly log: Log;
  /** The caller stops these informers before `close`. */
  readonly informers: InformerFactory;
  readonly runtime: PodsNetwork;
  readonly nodeName: string;
  /** The node's folder. */
  readonly folder: string;
  readonly addons: Pick<NodeAddons, "has" | "report" | "complete">;
  /** The machine's address. */
  readonly address: string;
  /** The addresses at which this process reaches the API. */
  readonly servers: ApiServers;
  /** Path of the socket by which masters reach pods; undefined where they are in the same network. */
  readonly door: string | undefined;
  /** Returns the DNS search path of the local pod that has this address. */
  searches(address: string): readonly string[];
  /** The local cloud for nodes that run beside the masters. Of the nodes with the same key, one runs it and opens the machine's ports. */
  readonly cloud: (Pick<LocalCloudOptions, "isFormer"> & { readonly key: string }) | undefined;
}

/** The network on the node's side of the pods' links, for any runtime. */
export interface PodsNetwork extends Pick<ContainerRuntime, "network" | "linkGroup" | "hasIpv6"> {
  /** Set if an external container engine created the links, which then have no link group. */
  readonly lacksGroups?: true;
}
