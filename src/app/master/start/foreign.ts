import type { Log } from "../../../lib/host/index.js";
import { askEtcdVersion, type EtcdCaller, type PeerSecurity } from "../../../lib/host/node/index.js";
import type { ClusterSpec, MasterSpec } from "../../cluster/index.js";

/** Another member of the configured cluster is an etcd. */
export class EtcdAmongMembers extends Error {
  override readonly name = "EtcdAmongMembers";
}

const ANSWER_MS_MAX = 400;

/** Before a member's first start: etcd's members and ours do not understand each other, and would try for ever. */
export async function refuseEtcdMembers(cluster: ClusterSpec, spec: MasterSpec, security: PeerSecurity | undefined): Promise<void> {
  const others = cluster.masters.filter((m) => m.name !== spec.name);
  const asked = others.flatMap(({ name, advertisePeerUrls: urls }) => urls.map((url) => ({ name, url })));
  const versions = await Promise.all(asked.map(({ url }) => askEtcdVersion(url, { security, timeoutMs: ANSWER_MS_MAX })));
  const index = versions.findIndex((version) => version !== undefined);
  const etcd = asked[index];
  if (etcd === undefined) return;
  throw new EtcdAmongMembers(
    `${etcd.name} at ${etcd.url} is an etcd ${versions[index]}, and ${spec.name} is a Trimast: they cannot be members of one cluster. Start all members with the same program`,
  );
}

/** Once: an etcd asks several times a second. */
export function warnOfEtcd(log: Log, name: string): (caller: EtcdCaller) => void {
  let isSaid = false;
  return ({ path, version }) => {
    if (isSaid) return;
    isSaid = true;
    const why = `an etcd ${version} wants to be a member beside ${name}, which is a Trimast: they cannot be members of one cluster`;
    log.error("refused a peer", { why: why.replace("  ", " "), path });
  };
}
