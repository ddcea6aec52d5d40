import { networkInterfaces } from "node:os";
import { endpointOf } from "../../lib/host/index.ts";
import type { ClusterSpec, MasterSpec } from "../settings/index.ts";
import { isEverywhere, isLoopback } from "../settings/index.ts";
import { hasTrimastWal } from "./member-layout.ts";
import { masterDirectory } from "./paths.ts";

/** Names and addresses by which a master is reached. */
export function listMasterHosts(master: MasterSpec): readonly string[] {
  const { clientUrls, advertiseClientUrls, peerUrls, advertisePeerUrls, apiUrl } = master;
  const urls = [...clientUrls, ...advertiseClientUrls, ...peerUrls, ...advertisePeerUrls, ...(apiUrl === undefined ? [] : [apiUrl])];
  const hosts = urls.map(endpointOf).flatMap((at) => (at.kind === "tcp" ? [at.host] : []));
  return [...new Set(hosts)].filter((host) => !isEverywhere(host));
}

/** Whether masters of the cluster run on other machines than this one. */
export function hasRemoteMasters({ masters }: ClusterSpec, mine: MasterSpec): boolean {
  const own = new Set(listMasterHosts(mine));
  return masters.some((m) => m.name !== mine.name && listMasterHosts(m).some((host) => !isLoopback(host) && !own.has(host)));
}

/** Whether other machines can be members. The configuration may name one master alone, which others have joined. */
export const isNetworkedCluster = ({ masters }: ClusterSpec): boolean =>
  masters.some((m) => m.advertisePeerUrls.map(endpointOf).some((at) => at.kind === "tcp" && !isLoopback(at.host)));

/** A master of another machine: it has no data here, and its addresses are not this machine's. */
export function isRemoteMaster(dataDir: string, master: MasterSpec): boolean {
  const own = new Set(Object.values(networkInterfaces()).flatMap((all) => (all ?? []).map((a) => a.address)));
  const peers = master.advertisePeerUrls.map(endpointOf).flatMap((at) => (at.kind === "tcp" ? [at.host] : []));
  const isHere = peers.length === 0 || peers.some((host) => isLoopback(host) || isEverywhere(host) || own.has(host));
  return !isHere && !hasTrimastWal(masterDirectory(dataDir, master.name));
}
