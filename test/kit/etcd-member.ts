// Launches a member of etcd, or of `trimast etcd`, which takes the same flags.
import { type ChildProcess, type IOType, type SpawnOptions, spawn } from "node:child_process";
import { once } from "node:events";
import { closeSync, openSync } from "node:fs";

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

/** If `logFile` is set, stdout and stderr are appended to it, whatever `stdio` says about them. */
type LaunchOptions = Omit<SpawnOptions, "stdio"> & { readonly stdio?: IOType[]; readonly logFile?: string };

/** A caller uses this directly if it rewrites the member's flags, or starts other programs in the same way. */
export function launchCommand([program = "", ...args]: readonly string[], { logFile, ...options }: LaunchOptions = {}): ChildProcess {
  if (logFile === undefined) return spawn(program, args, { stdio: "ignore", ...options });
  const log = openSync(logFile, "a");
  const child = spawn(program, args, { ...options, stdio: [options.stdio?.[0] ?? "ignore", log, log, ...(options.stdio?.slice(3) ?? [])] });
  closeSync(log);
  return child;
}

export const launchEtcd = (command: readonly string[], member: EtcdMember, flags: readonly string[], options?: LaunchOptions) =>
  launchCommand([...command, ...memberFlags(member), ...flags], options);

export async function stopEtcd(child: ChildProcess | undefined, signal: NodeJS.Signals = "SIGKILL"): Promise<void> {
  if (child === undefined || child.exitCode !== null || child.signalCode !== null) return;
  child.kill(signal);
  await once(child, "exit");
}
