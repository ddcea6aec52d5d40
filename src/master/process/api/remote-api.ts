import type { Pki } from "../../../cluster/pki/index.js";
import { SettingsRefused } from "../../../cluster/settings/index.js";
import type { RunningApiServer } from "../../../control-plane/apiserver/index.js";
import { filled } from "../../../lib/base/index.js";
import { startOrUnwind } from "../../../lib/host/index.js";
import { createNodeClock, createNodeLog, createNodeRandom } from "../../../lib/host/node/index.js";
import type { RemoteTls } from "../../../store/etcd/rpc/client/index.js";
import { assembleApi } from "../api-assembly/index.js";
import { addressOf, configureClusterApi } from "./api.js";
import type { ApiSettings } from "./api-settings.js";
import { followCertificates, UsedKeys } from "./renewed.js";
import { connectStore } from "./store-wait.js";

export interface ServeRemote {
  readonly endpoints: readonly string[];
  readonly tls: RemoteTls | undefined;
  readonly url: string;
  readonly pki: Pki;
  /** The same again, or what took its place because it ends soon. */
  readonly renewed?: () => Pki;
  /** Called when the store is not there yet, with the reason. */
  readonly waits?: (why: string) => void;
  /** The cluster whose encryption, audit and other settings apply. If it is absent, the defaults apply. */
  readonly cluster?: { readonly settings: ApiSettings; readonly clusterDir: string; readonly auditLog: string };
}
/** An apiserver without a member: its store is elsewhere, and may be started after it. */
export function serveRemote({ endpoints, tls, url, pki, renewed, waits, cluster }: ServeRemote): Promise<RunningApiServer> {
  return startOrUnwind(async (disposers) => {
    const host = { clock: createNodeClock(), log: createNodeLog({ level: "warn" }), random: createNodeRandom() };
    const used = new UsedKeys(pki);
    const config = configureOrRefuse({ settings: {}, ...cluster, spec: { url }, host }, used);
    const etcd = await connectStore({ endpoints, ...filled({ tls }) }, { clock: host.clock, waits }, disposers);
    const api = await assembleApi({ ...config, etcd, listen: [addressOf(url)] }, disposers);
    disposers.use(renewed && followCertificates({ read: renewed, used, api, host }));
    return api;
  });
}

const configureOrRefuse: typeof configureClusterApi = (api, keys) => {
  try {
    return configureClusterApi(api, keys);
  } catch (error) {
    throw new SettingsRefused("file", (error as Error).message, "restore or correct that file: the cluster's settings name it");
  }
};
