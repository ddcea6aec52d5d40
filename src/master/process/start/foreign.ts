import type { Log } from "../../../lib/host/index.js";
import type { EtcdCaller } from "../../../lib/host/node/index.js";

/** Returns a handler that logs only the first refused etcd peer, because etcd retries several times a second. */
export function warnOfEtcd(log: Log, name: string): (caller: EtcdCaller) => void {
  let hasWarned = false;
  return ({ path, version }) => {
    if (hasWarned) return;
    hasWarned = true;
    const why = `an etcd ${version} wants to be a member beside ${name}, which is a Trimast: they cannot be members of one cluster`;
    log.error("refused a peer", { why: why.replace("  ", " "), path });
  };
}
