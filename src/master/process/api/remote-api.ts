import { DRAIN_MS_MAX } from "../../../cluster/limits/index.ts";
import type { Pki } from "../../../cluster/pki/index.ts";
import { SettingsRefused } from "../../../cluster/settings/index.ts";
import type { RunningApiServer } from "../../../control-plane/apiserver/index.ts";
import { omitUndefined } from "../../../lib/base/index.ts";
import { resolvesWithin, startOrUnwind } from "../../../lib/host/index.ts";
import { createNodeClock, createNodeLog, createNodeRandom } from "../../../lib/host/node/index.ts";
import type { RemoteTls } from "../../../store/etcd/rpc/client/index.ts";
import { assembleApi } from "../api-assembly/index.ts";
import { ActiveKeys, reloadCertificatesPeriodically } from "./active-keys.ts";
import { addressOf, configureClusterApi } from "./api.ts";
import type { ApiSettings } from "./api-settings.ts";
import { connectStore } from "./store-wait.ts";

/** The options of `serveRemote`. */
export interface ServeRemote {
  /** The client URLs of the store. */
  readonly endpoints: readonly string[];
  /** The TLS settings for the connections to the store. */
  readonly tls: RemoteTls | undefined;
  /** The URL at which the API server listens. */
  readonly url: string;
  readonly pki: Pki;
  /** A callback that rereads the keys and certificates. It runs periodically, so that renewed certificates are used without a restart. */
  readonly renewed?: () => Pki;
  /** A callback that receives the reason if startup has to wait because the store is not reachable yet. */
  readonly waits?: (why: string) => void;
  /** The cluster whose encryption, audit and other settings apply. If it is absent, the defaults apply. */
  readonly cluster?: { readonly settings: ApiSettings; readonly clusterDir: string; readonly auditLog: string };
}
/**
 * Starts a standalone API server whose store is another process, at the etcd `endpoints`. The store may be started
 * after the API server.
 */
export function serveRemote({ endpoints, tls, url, pki, cluster, ...callbacks }: ServeRemote): Promise<RunningApiServer> {
  const { renewed: readPki, waits: onWaitingForStore } = callbacks;
  return startOrUnwind(async (disposers) => {
    const host = { clock: createNodeClock(), log: createNodeLog({ level: "warn" }), random: createNodeRandom() };
    const keys = new ActiveKeys(pki);
    const config = configureOrThrowSettingsError({ settings: {}, ...cluster, spec: { url }, host }, keys);
    const etcd = await connectStore({ endpoints, ...omitUndefined({ tls }) }, { clock: host.clock, waits: onWaitingForStore }, disposers);
    const api = await assembleApi({ ...config, etcd, listen: [addressOf(url)] }, disposers);
    disposers.use(readPki && reloadCertificatesPeriodically({ readPki, keys, api, host }));
    return { ...api, stop: () => resolvesWithin(api.drain(), DRAIN_MS_MAX, host.clock).then(api.stop) };
  });
}

/**
 * Configuring the API server reads the files that the settings refer to, such as the encryption configuration. If that fails, this
 * function rethrows the error as SettingsRefused, which the CLI prints with a suggested fix.
 */
const configureOrThrowSettingsError: typeof configureClusterApi = (api, keys) => {
  try {
    return configureClusterApi(api, keys);
  } catch (error) {
    throw new SettingsRefused("file", (error as Error).message, "restore or correct that file: the cluster's settings refer to it");
  }
};
