import type { Log } from "../../../lib/host/index.js";
import type { EtcdCaller } from "../../../lib/host/node/index.js";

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
