import type { Log } from "../../lib/host/index.ts";
import type { Member } from "../../store/etcd/api/index.ts";
import { haveSameUrls } from "./initial-cluster.ts";
import type { EtcdMemberConfig } from "./member-config.ts";

/** Stale flags are harmless. But if the data was restored or imported for other members, this line is the only sign of the cause. */
export function warnOfOtherMembers(stored: readonly Member[], { cluster }: EtcdMemberConfig, log: Log): void {
  const storedUrls = stored.flatMap(({ peerUrls }) => peerUrls);
  const configuredUrls = cluster.masters.flatMap(({ advertisePeerUrls }) => advertisePeerUrls);
  if (stored.length === 0 || haveSameUrls(storedUrls, configuredUrls)) return;
  log.warn("the data directory has other members than the settings; those of the directory count", {
    members: stored.map(({ name, peerUrls }) => `${name}=${peerUrls.join()}`).join(),
    fix: "none after a change of members; after a restore or import for the wrong members, follow docs/store/replacing-etcd.md",
  });
}
