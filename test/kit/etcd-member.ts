// Launches a member of etcd, or of `trimast etcd`, which takes the same flags.
import { type LaunchOptions, launchCommand } from "./processes.ts";

interface Peer {
  readonly name: string;
  readonly peerUrl: string;
}
export interface EtcdMember extends Peer {
  readonly dataDir: string;
  readonly endpoint: string;
  /** A member behind a relay listens here, and advertises the relay as its `peerUrl`. */
  readonly listenPeerUrl?: string;
}

export const clusterFlag = (peers: readonly Peer[]): readonly string[] => [
  "--initial-cluster",
  peers.map(({ name, peerUrl }) => `${name}=${peerUrl}`).join(),
];

/** Each flag is followed by its value, so that a caller can turn them into a file or into variables. */
export const memberFlags = ({ name, dataDir, endpoint, peerUrl, listenPeerUrl = peerUrl }: EtcdMember): readonly string[] => [
  ...["--name", name, "--data-dir", dataDir, "--listen-client-urls", endpoint, "--advertise-client-urls", endpoint],
  ...["--listen-peer-urls", listenPeerUrl, "--initial-advertise-peer-urls", peerUrl],
];

export const launchEtcd = (command: readonly string[], member: EtcdMember, flags: readonly string[], options?: LaunchOptions) =>
  launchCommand([...command, ...memberFlags(member), ...flags], options);
