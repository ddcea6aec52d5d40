import type { LocalCloudOptions } from "../../../control-plane/cloud/local/index.ts";
import type { ApiServers, InformerFactory, RestClient } from "../../../kube/client/index.ts";
import type { Random } from "../../../lib/base/index.ts";
import type { Clock, Log } from "../../../lib/host/index.ts";
import type { ContainerRuntime } from "../../containers/index.ts";
import type { NodeAddons } from "../addons.ts";

/** The dependencies of a node's networking: its Service proxy, cluster DNS, routes, Ingress and load balancers. */
export interface NodeNetworkingOptions {
  readonly client: RestClient;
  readonly clock: Clock;
  readonly random: Random;
  readonly log: Log;
  /** The caller must stop these informers before it shuts the networking down. */
  readonly informers: InformerFactory;
  /** The part of the container runtime that concerns the pods' network interfaces. */
  readonly runtime: PodNetworkInterfaces;
  readonly nodeName: string;
  /** The path of the directory in which the node keeps its state. */
  readonly folder: string;
  /** Tells which add-ons are enabled, and publishes the ports that they open on the Node object. */
  readonly addons: Pick<NodeAddons, "has" | "report" | "markReportComplete">;
  /** The machine's address. */
  readonly address: string;
  /** The addresses at which this process reaches the API. */
  readonly servers: ApiServers;
  /**
   * The path of the Unix socket through which API servers dial pods. It is undefined if they are in the same network as
   * the pods.
   */
  readonly podDialSocket: string | undefined;
  /** Returns the DNS search path of the local pod that has this address. */
  dnsSearchPath(address: string): readonly string[];
  /**
   * Settings for the built-in replacement for a cloud provider. It is used only if the nodes run on the same machine as the
   * control plane.
   */
  readonly cloud: LocalCloudSettings | undefined;
}

/** The local cloud provider's settings. The inherited `isFormer(nodeName)` tells whether this machine had that name before a rename. */
interface LocalCloudSettings extends Pick<LocalCloudOptions, "isFormer"> {
  /** The parent of the nodes' state directories. Nodes with the same `nodesRoot` share one instance of the provider. */
  readonly nodesRoot: string;
}

/** The host side of the pods' network interfaces, for any container runtime. */
export interface PodNetworkInterfaces extends Pick<ContainerRuntime, "network" | "linkGroup" | "hasIpv6"> {
  /**
   * True if an external container engine created the interfaces, so that they are not yet in the Linux interface group
   * `linkGroup`, by which the node's nftables rules recognize pod traffic.
   */
  readonly lacksLinkGroup?: true;
}
