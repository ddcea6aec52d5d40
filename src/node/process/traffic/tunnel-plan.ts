/** Interfaces whose names begin so are let through by the rules for pods. */
export const DEVICE = "tri-tunnel";
/** Flannel's port, which firewalls of clusters often let through. */
export const PORT = 8_472;
/** Ours alone, so that flannel's packets at the same port are told apart. */
const NETWORK_ID = 7_631_465;
/** Headers of VXLAN, UDP, IPv4 and the inner Ethernet. */
const HEADER_BYTES = 50;

/** The other end of the tunnel: a machine, and the range of its pods. */
export interface Peer {
  readonly range: string;
  /** The node's own address in the range. */
  readonly gateway: string;
  /** The machine's address. */
  readonly address: string;
}
/** Pods' addresses of IPv6 always take the tunnel: machines need none of their own for it. */
export const isIpv6 = ({ range }: Pick<Peer, "range">): boolean => range.includes(":");
export interface TunnelEnd {
  readonly gateway: string;
  /** The node's gateway in the range of its pods' IPv6 addresses; undefined: they have none. */
  readonly second: { readonly gateway: string } | undefined;
  readonly address: string;
  /** MTU of the link that carries the tunnel. */
  readonly mtu: number;
}

/** Every machine can derive it, so that nodes need not tell each other. */
export const hardwareAddress = (address: string): string =>
  ["02", "54", ...address.split(".").map((part) => Number(part).toString(16).padStart(2, "0"))].join(":");

/** A command of `ip`. */
export const deviceCommand = ({ address, mtu }: TunnelEnd): string =>
  // Without learning: a packet cannot change where the next ones go.
  `link add ${DEVICE} address ${hardwareAddress(address)} mtu ${mtu - HEADER_BYTES} type vxlan id ${NETWORK_ID} local ${address} dstport ${PORT} nolearning`;
/** Whether a device of an earlier process, as `ip -json` shows it, is the one that the command would make: pods use it. */
export const isSameDevice = (shown: { readonly address: string; readonly mtu: number } | undefined, { address, mtu }: TunnelEnd): boolean =>
  shown?.address === hardwareAddress(address) && shown.mtu === mtu - HEADER_BYTES;
/** What the node sends itself comes from there. */
export const addressCommands = ({ gateway, second }: TunnelEnd): readonly string[] => [
  `address replace ${gateway}/32 dev ${DEVICE}`,
  ...(second === undefined ? [] : [`address replace ${second.gateway}/128 dev ${DEVICE} nodad`]),
  `link set ${DEVICE} up`,
];

/** For `bridge`: which machine has the hardware address. */
export const forwardingEntry = (verb: "replace" | "delete", { address }: Peer): readonly string[] => [
  ...["fdb", verb, hardwareAddress(address), "dev", DEVICE],
  ...["dst", address],
];
/** For `ip`: the neighbour's entry, so that no packet has to wait for one, and the route through it. */
export const peerCommands = (peer: Peer, { gateway, second }: Pick<TunnelEnd, "gateway" | "second">): readonly string[] => [
  `neighbour replace ${peer.gateway} lladdr ${hardwareAddress(peer.address)} dev ${DEVICE} nud permanent`,
  `route replace ${peer.range} via ${peer.gateway} dev ${DEVICE} onlink src ${(isIpv6(peer) && second?.gateway) || gateway}`,
];
