// Launches a member of etcd, or of `trimast etcd`, which takes the same flags.
import { type ChildProcess, type StdioOptions, spawn } from "node:child_process";
import { once } from "node:events";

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

export function launchEtcd(
  [program = "", ...words]: readonly string[],
  member: EtcdMember,
  flags: readonly string[],
  stdio: StdioOptions = "ignore",
): ChildProcess {
  return spawn(program, [...words, ...memberFlags(member), ...flags], { stdio });
}

export async function stopEtcd(child: ChildProcess | undefined, signal: NodeJS.Signals = "SIGKILL"): Promise<void> {
  if (child === undefined || child.exitCode !== null || child.signalCode !== null) return;
  child.kill(signal);
  await once(child, "exit");
}
