import type { Log } from "../../../lib/host/index.ts";
import { type EtcdCaller, PEER_PROTOCOL_ADVICE } from "../../../lib/host/node/index.ts";

/**
 * Trimast's peer protocol differs from etcd's, so a real etcd member cannot join a Trimast cluster. Returns a handler
 * that logs such an attempt, but only the first, because etcd retries several times a second. Other requests in HTTP/1.1 get one
 * warning of their own.
 */
export function createEtcdPeerWarning(log: Log, memberName: string): (caller: EtcdCaller) => void {
  let hasWarned = false;
  let hasWarnedOfProtocol = false;
  return ({ path, version, isEtcd }) => {
    if (!isEtcd) {
      if (!hasWarnedOfProtocol) log.warn("refused a request in HTTP/1.1 on the peer port", { why: PEER_PROTOCOL_ADVICE, path });
      hasWarnedOfProtocol = true;
      return;
    }
    if (hasWarned) return;
    hasWarned = true;
    const why = `an etcd ${version} member tried to connect to ${memberName}, which runs Trimast: they cannot be members of one cluster`;
    // If the version is unknown, it is empty, which leaves a double space in the message.
    log.error("refused a peer", { why: why.replace("  ", " "), path });
  };
}
