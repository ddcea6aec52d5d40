import { posix } from "node:path";
import { type ApiServerOptions, parseTracing, prefixedStore, type RunningApiServer } from "../../control-plane/apiserver/index.js";
import { RESOURCES, type ServiceCIDR } from "../../kube/api/index.js";
import { pause } from "../../kube/client/index.js";
import { DelayedTask, type Disposers, endpointOf, type Log, startOrUnwind } from "../../lib/host/index.js";
import { createNodeClock, createNodeLog, createNodeRandom } from "../../lib/host/node/index.js";
import { readText } from "../../lib/host/text/index.js";
import { type ApiConfig, assembleApi } from "../../master/process/api-assembly/index.js";
import type { ApiHost } from "../../master/process/index.js";
import { connectStore, type Files, readFiles } from "../../master/process/index.js";
import { FlagError, type FlagName, type Flags } from "../apiserver-flags/index.js";
import { buildAuthentication } from "./authentication.js";
import { buildAdmission, buildAuditor, buildAuthorizers } from "./policy.js";
import {
  checkGatesAndApis,
  prepareServingCertificate,
  readAddresses,
  readNodePortRange,
  readServiceCidrs,
  readTlsProtocol,
} from "./serving.js";
import { prepareStandaloneControllers, privilegedClient } from "./standalone.js";
import {
  type KeyPair,
  readCertificates,
  readChoice,
  readFileFlag,
  readKeyPairFlags,
  readNumberInRange,
  withFlagErrorContext,
} from "./values.js";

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
const EVENT_TTL_MS_MIN = 1_000;
/** Limits how long controllers may take to release their Lease at shutdown, which would hang if the store has already stopped. */
const RELEASE_MS_MAX = 2_000;

function createLog(flags: Flags): Log {
  const level = flags.number("v") >= DEBUG_LEVEL ? "debug" : "info";
  const log = createNodeLog({ level, format: readChoice(flags, "logging-format", ["text", "json"]) });
  // `flags.notes` lists the flags that were accepted but are ignored. The field `instead` of each entry says what applies in its place.
  for (const note of flags.notes) log.warn("flag has no effect", note);
  return log;
}

function readStoreOptions(flags: Flags) {
  const endpoints = flags.list("etcd-servers");
  if (endpoints.length === 0) throw new FlagError("--etcd-servers must be specified");
  withFlagErrorContext("etcd-servers", () => endpoints.map(endpointOf));
  const pems = { ca: readFileFlag(flags, "etcd-cafile", readCertificates), ...readKeyPairFlags(flags, "etcd-certfile", "etcd-keyfile") };
  const files = Object.entries(pems).flatMap(([name, pem]) => (pem === undefined ? [] : [[name, Buffer.from(pem)] as const]));
  return { endpoints, ...(files.length === 0 ? {} : { tls: Object.fromEntries(files) }) };
}

/** Returns undefined for the default prefix. */
function readEtcdPrefix(flags: Flags): string | undefined {
  const prefix = posix.resolve("/", flags.text("etcd-prefix"));
  if (prefix === "/registry") return undefined;
  if (prefix === "/") throw new FlagError("--etcd-prefix: must be a path below the root, such as /registry");
  // Encryption uses a value's etcd key as authenticated data. The prefix is replaced only after encryption, so values would be bound
  // to their keys below /registry, while kube-apiserver expects them to be bound to the keys under which they are stored.
  if (flags.text("encryption-provider-config") !== "")
    throw new FlagError(
      "--etcd-prefix other than /registry is not supported with --encryption-provider-config: kube-apiserver could not read the values",
    );
  return prefix;
}

/** Parses the three configuration files. Each is read separately, so that an error names the flag that refers to the file. */
function readConfigFiles(flags: Flags): Files {
  const none = { authentication: undefined, authorization: undefined, encryption: undefined };
  const read = <K extends keyof typeof none>(kind: K, name: FlagName) =>
    readFileFlag(flags, name, (path) => readFiles({ ...none, [kind]: path })[kind]);
  return {
    authentication: read("authentication", "authentication-config"),
    authorization: read("authorization", "authorization-config"),
    encryption: read("encryption", "encryption-provider-config"),
  };
}

/** Reads and checks all flags and the files that they refer to, before any file is written. */
function configure(flags: Flags, host: ApiHost) {
  checkGatesAndApis(flags, host.log);
  const files = readConfigFiles(flags);
  const addresses = readAddresses(flags);
  // `addresses.at` is the host and port to bind to, and `addresses.host` is the host name under which clients reach the server.
  const listenAddress = addresses.at;
  const authentication = buildAuthentication(flags, files.authentication?.value);
  const authorization = buildAuthorizers(flags, files.authorization?.value);
  const allowsAll = authorization.some(({ kind }) => kind === "AlwaysAllow");
  if (allowsAll && flags.isOn("anonymous-auth"))
    host.log.warn("anonymous requests are refused, because the authorization mode is AlwaysAllow");
  const kubeletClient = readKeyPairFlags(flags, "kubelet-client-certificate", "kubelet-client-key");
  const frontProxy = readKeyPairFlags(flags, "proxy-client-cert-file", "proxy-client-key-file");
  const validatedOptions = {
    ...addresses.options,
    ...authentication,
    ...(kubeletClient && { kubeletClient }),
    ...(frontProxy && { frontProxy }),
    authorization,
    refusesAnonymous: allowsAll || !flags.isOn("anonymous-auth"),
    admission: buildAdmission(flags),
    files,
    // If true, the encryption configuration is reloaded when its file changes.
    followsEncryption: flags.isOn("encryption-provider-config-automatic-reload"),
    tracing: readFileFlag(flags, "tracing-config-file", (path) => parseTracing(readText(path), path)),
    serviceCidrs: readServiceCidrs(flags),
    nodePorts: readNodePortRange(flags),
    // This is how long old revisions are kept before they are compacted.
    historyMs: readNumberInRange(flags, "etcd-compaction-interval", 0),
    eventTtlMs: readNumberInRange(flags, "event-ttl", EVENT_TTL_MS_MIN, Number.MAX_SAFE_INTEGER),
    // These are the hosts and origins from which browsers may call the API.
    pages: { hosts: [addresses.host], origins: [] },
  } satisfies Partial<ApiConfig>;
  const protocol = readTlsProtocol(flags);
  const audit = buildAuditor(flags, host);
  const readServingCert = prepareServingCertificate(
    flags,
    [listenAddress.host, addresses.host, validatedOptions.advertise.ip],
    validatedOptions.serviceCidrs,
  );
  const ca = [authentication.caPem, authentication.requestHeader?.ca ?? ""].filter((pem) => pem !== "");
  const tls = { ...readServingCert(), ca, protocol };
  // Without a client CA, the serving certificate is used as the CA of nodes. It has signed no client certificate, so no node
  // is trusted.
  return {
    readServingCert,
    listenAddress,
    options: { ...validatedOptions, audit, tls, nodeCaPem: authentication.caPem || tls.cert },
  };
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
      // Returning false tells the task that its work is not finished, so that it runs again after the interval `rerunDelayMs`.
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
  const store = readStoreOptions(flags);
  const prefix = readEtcdPrefix(flags);
  const delayMs = readNumberInRange(flags, "shutdown-delay-duration", 0);
  const { readServingCert, listenAddress, options } = configure(flags, host);
  const logWaiting = (why: string): void => log.warn("waiting for the store", { why });
  // `connectStore` retries while the store is unreachable, and reports the reason to the `waits` callback.
  const remote = await connectStore(store, { clock, waits: logWaiting }, disposers);
  const etcd = prefix === undefined ? remote : prefixedStore(remote, prefix);
  let isStopping = false;
  // /readyz fails while `isSick` returns true. That lets load balancers drain this server during the shutdown delay.
  const api = await assembleApi({ ...options, etcd, clock, log, isSick: () => isStopping }, disposers);
  disposers.use(watchCertificate(readServingCert, options.tls, api, host));
  const runningControllers = startControllers(api, host);
  disposers.defer(() => Promise.race([runningControllers.stop(), pause(clock, RELEASE_MS_MAX, new AbortController().signal)]));
  const ready = api.ready.then(async () => {
    await warnIfServiceCidrsDiffer(api, options.serviceCidrs, host);
    log.info("serving securely", { ...listenAddress, controllers: controllers.join() || "none" });
  });
  const stop = async (): Promise<void> => {
    isStopping = true;
    log.info("shutting down", { delayMs });
    await pause(clock, delayMs, new AbortController().signal);
    await disposers.dispose();
  };
  return { ready, stop };
}
