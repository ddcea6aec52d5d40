/** Services, pods and rules of the two never mix. */
export type Family = "IPv4" | "IPv6";
export const familyOf = (address: string): Family => (address.includes(":") ? "IPv6" : "IPv4");

/** Address and port of something that answers. */
export interface Backend {
  readonly address: string;
  readonly port: number;
}
/** What becomes of a new connection. `drop` is silence: there are endpoints, but a policy keeps them from this node. */
export type Target =
  { readonly kind: "to"; readonly backends: readonly Backend[] } | { readonly kind: "refuse" } | { readonly kind: "drop" };
export type Protocol = "tcp" | "udp" | "sctp";

/** One port of one service, as this node carries it out. */
export interface ServiceRule {
  /** NAMESPACE/SERVICE/PROTOCOL/PORT: no other rule has it. */
  readonly name: string;
  readonly protocol: Protocol;
  readonly port: number;
  readonly clusterIp: string;
  readonly externalIps: readonly string[];
  /** Addresses of load balancers that leave the packet's destination as it is. */
  readonly balancerIps: readonly string[];
  /** Sources that may use the balancers' addresses; empty: all. */
  readonly sourceRanges: readonly string[];
  readonly nodePort: number | undefined;
  /** For the cluster's address. */
  readonly inside: Target;
  /** For all other addresses. */
  readonly outside: Target;
  /** For all other addresses, when this node or one of its pods asks. */
  readonly outsideFromHere: Target;
  /** This lists all serving backends, including those that get no new clients. Their conntrack entries are kept. */
  readonly serving: readonly Backend[];
  /** False: backends see connections to the other addresses as the node's own, since only this node can translate their answers. */
  readonly keepsClient: boolean;
  /** A client stays with its backend until it was silent for so long; 0: it does not. */
  readonly affinitySeconds: number;
}

/** What a node knows of itself. */
export interface NodeTopology {
  readonly name: string;
  readonly zone: string;
  /** Nodes that run nothing: the addresses of their pods are made up. */
  readonly hollow: ReadonlySet<string>;
  /** Nodes that share the machine's address and ports: this one, and others. */
  readonly machine: ReadonlySet<string>;
}
/** Services that every node answers itself, by NAMESPACE/NAME, then by the port's name. */
export type OwnServices = ReadonlyMap<string, ReadonlyMap<string, Backend>>;
