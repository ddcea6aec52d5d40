import { DRAIN_MS_MAX } from "../../cluster/limits/index.ts";
import { type ApiServerOptions, prefixedStore, type RunningApiServer } from "../../control-plane/apiserver/index.ts";
import { RESOURCES, type ServiceCIDR } from "../../kube/api/index.ts";
import { DelayedTask, type Disposers, type Log, pause, resolvesWithin, startOrUnwind } from "../../lib/host/index.ts";
import { canAddIpv6, createNodeClock, createNodeLog, createNodeRandom, IPV4_WILDCARD } from "../../lib/host/node/index.ts";
import { type ApiHost, connectStore } from "../../master/process/api/index.ts";
import { assembleApi } from "../../master/process/api-assembly/index.ts";
import type { Flags } from "../apiserver-flags/index.ts";
import { configureServer, readEtcdPrefix, readStoreOptions } from "./configure.ts";
import { prepareStandaloneControllers, privilegedClient } from "./standalone.ts";
import { type KeyPair, readChoice, readNumberInRange } from "./values.ts";

// Starts the API server of `trimast kube-apiserver`, which takes kube-apiserver's flags and uses a remote etcd or
// Trimast store. It validates all flags and files first, and then connects to the store and serves.

export interface KubeApiserver {
  readonly ready: Promise<void>;
  /** Waits for --shutdown-delay-duration first. */
  stop(): Promise<void>;
}

/** klog's level from which Kubernetes' components write debug lines. */
const DEBUG_LEVEL = 4;
/** The serving certificate is read again this often. */
const CERTIFICATE_POLL_MS = 5_000;
/** Limits how long controllers may take to release their Lease at shutdown, which would hang if the store has already stopped. */
const RELEASE_MS_MAX = 2_000;

/**
 * Starts an API server from kube-apiserver's flags, on a remote store. `controllers` lists the controllers to run in the same process.
 * It rejects with a `FlagError` if a flag is invalid, and with a `StoreAway` error if the store is unreachable.
 */
export const serveKubeApiserver = (flags: Flags, controllers: readonly string[]): Promise<KubeApiserver> =>
  startOrUnwind((disposers) => start(flags, controllers, disposers));

async function start(flags: Flags, controllers: readonly string[], disposers: Disposers): Promise<KubeApiserver> {
  const host = { clock: createNodeClock(), log: createLog(flags), random: createNodeRandom() };
  const { clock, log } = host;
  const startControllers = prepareStandaloneControllers(controllers);
  const storeOptions = readStoreOptions(flags);
  const prefix = readEtcdPrefix(flags);
  const shutdownDelayMs = readNumberInRange(flags, "shutdown-delay-duration", 0);
  const { readServingCert, listenAddress, requiresCredentials, options } = configureServer(flags, host);

  const logWaiting = (why: string): void => log.warn("waiting for the store", { why });
  const store = await connectStore(storeOptions, { clock, waits: logWaiting }, disposers);
  const etcd = prefix === undefined ? store : prefixedStore(store, prefix);

  const addsIpv6 = listenAddress.host === IPV4_WILDCARD && (await includesIpv6(listenAddress.port, requiresCredentials, log));
  const boundAddress = addsIpv6 ? { ...listenAddress, host: "::" } : listenAddress;

  // A stopping server fails /readyz, so that load balancers drain it during the shutdown delay.
  let isStopping = false;
  const api = await assembleApi({ ...options, listen: [boundAddress], etcd, clock, log, isSick: () => isStopping }, disposers);
  disposers.use(watchCertificate(readServingCert, options.tls, api, host));
  const runningControllers = startControllers(api, host);
  disposers.defer(() => Promise.race([runningControllers.stop(), pause(clock, RELEASE_MS_MAX, new AbortController().signal)]));

  const ready = api.ready.then(async () => {
    await warnIfServiceCidrsDiffer(api, options.serviceCidrs, host);
    log.info("serving securely", { ...boundAddress, controllers: controllers.join() || "none" });
  });
  const stop = async (): Promise<void> => {
    isStopping = true;
    log.info("shutting down", { delayMs: shutdownDelayMs });
    await pause(clock, shutdownDelayMs, new AbortController().signal);
    await resolvesWithin(api.drain(), DRAIN_MS_MAX, clock);
    await disposers.dispose();
  };
  return { ready, stop };
}

/**
 * In Go, 0.0.0.0 includes IPv6. Releases up to 0.7.0 served only IPv4, so a server that grants rights to anonymous clients may be behind
 * a firewall that filters only IPv4.
 */
async function includesIpv6(port: number, requiresCredentials: boolean, log: Log): Promise<boolean> {
  if (requiresCredentials) return canAddIpv6(port, log);
  log.info("0.0.0.0 serves only IPv4 while anonymous requests are allowed; --bind-address=:: serves both IPv4 and IPv6", { port });
  return false;
}

function createLog(flags: Flags): Log {
  const level = flags.number("v") >= DEBUG_LEVEL ? "debug" : "info";
  const log = createNodeLog({ level, format: readChoice(flags, "logging-format", ["text", "json"]) });
  for (const ignoredFlag of flags.notes) log.warn("flag has no effect", ignoredFlag);
  return log;
}

/** Polls the serving certificate's files, and uses a changed certificate for new connections. */
function watchCertificate(read: () => KeyPair, tls: ApiServerOptions["tls"], api: RunningApiServer, { clock, log }: ApiHost): DelayedTask {
  let { cert } = tls;
  const pollTask = new DelayedTask({
    clock,
    rerunDelayMs: CERTIFICATE_POLL_MS,
    onError: ({ message }) => log.warn("cannot reload the serving certificate", { why: message }),
    run: async () => {
      const pair = read();
      if (pair.cert !== cert) for (const listener of api.listeners) listener.setTls({ ...tls, ...pair });
      cert = pair.cert;
      // The task repeats for as long as it returns false.
      return false;
    },
  });
  pollTask.scheduleAfter(CERTIFICATE_POLL_MS);
  return pollTask;
}

/**
 * Warns if the flag differs from the stored Service ranges. As in Kubernetes, a cluster keeps the ranges that it was
 * created with.
 */
async function warnIfServiceCidrsDiffer(api: RunningApiServer, cidrs: readonly string[], { clock, log }: ApiHost): Promise<void> {
  const ranges = privilegedClient(api, clock, "system:apiserver").resource<ServiceCIDR>(RESOURCES.serviceCidrs);
  const stored = (await ranges.get("kubernetes").catch(() => undefined))?.spec?.cidrs?.join();
  if (stored !== undefined && stored !== cidrs.join())
    log.warn("flag has no effect", {
      flag: "--service-cluster-ip-range",
      instead: `the ServiceCIDR kubernetes in the store has ${stored}`,
    });
}
