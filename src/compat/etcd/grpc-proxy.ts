import { X509Certificate } from "node:crypto";
import { resolve } from "node:path";
import { DEFAULT_STORE, parseGoDuration } from "../../cluster/settings/index.ts";
import { OperationError } from "../../operations/base/index.ts";
import { clientEndpoints } from "./client-records.ts";
import { commandFlags } from "./command-flags.ts";
import { listOf } from "./flags.ts";
import { etcdLog } from "./log.ts";
import { servingOf } from "./member-config.ts";
import { serviceManager } from "./service-manager.ts";
import { remoteTlsOf, tlsOf } from "./tls.ts";
import { normalizeUrl } from "./urls.ts";
import { widenWildcards } from "./wildcards.ts";

/** Those that the member has too are read as it reads them. */
export const FLAGS = {
  "listen-addr": "string",
  "metrics-addr": "string",
  endpoints: "string",
  "endpoints-auto-sync-interval": "duration",
  "advertise-client-url": "string",
  "data-dir": "string",
  "discovery-srv": "string",
  "discovery-srv-name": "string",
  "insecure-discovery": "bool",
  "max-send-bytes": "number",
  "max-recv-bytes": "number",
  cert: "string",
  key: "string",
  cacert: "string",
  "insecure-skip-tls-verify": "bool",
  "cert-file": "string",
  "key-file": "string",
  "trusted-ca-file": "string",
  "client-crl-file": "string",
  "auto-tls": "bool",
  "self-signed-cert-validity": "number",
  "listen-cipher-suites": "string",
  "tls-min-version": "string",
  "tls-max-version": "string",
  "grpc-keepalive-min-time": "duration",
  "grpc-keepalive-interval": "duration",
  "grpc-keepalive-timeout": "duration",
  "max-concurrent-streams": "number",
  // These change nothing here: connections to members are kept alive by themselves, and each call has a stream of its own.
  "dial-keepalive-time": "duration",
  "dial-keepalive-timeout": "duration",
  "permit-without-stream": "bool",
  "enable-pprof": "bool",
  "experimental-enable-grpc-logging": "bool",
  "experimental-serializable-ordering": "bool",
  "resolver-ttl": "number",
  debug: "bool",
  namespace: "string",
  "resolver-prefix": "string",
  "experimental-leasing-prefix": "string",
} as const;
/** Clients count on what these do. */
const REFUSED = ["namespace", "resolver-prefix", "experimental-leasing-prefix"] as const;

/** `etcd grpc-proxy start`: answers etcd's clients by asking a cluster elsewhere. */
export async function run(args: readonly string[]): Promise<void> {
  const manager = serviceManager();
  const flags = commandFlags("grpc-proxy", args, FLAGS);
  const refused = REFUSED.find((name) => flags.get(name));
  if (refused !== undefined)
    throw new OperationError("etcdFlagUnsupported", `flag --${refused} is not supported by this proxy`, { fix: `leave --${refused} out` });
  const log = etcdLog(new Map([["debug", flags.get("debug") ?? "false"]]));
  const tls = tlsOf(new Map([...flags, ["cipher-suites", flags.get("listen-cipher-suites") ?? ""]]));
  const address = flags.get("listen-addr") ?? "127.0.0.1:23790";
  const metrics = flags.get("metrics-addr") ?? "";
  const { startProxy } = await import("../grpc-proxy/index.ts");
  const remoteTls = remoteOf(flags);
  const advertise = flags.get("advertise-client-url") ?? "127.0.0.1:23790";
  // As in etcd, the flag may have any text.
  const advertised = [advertise, `http://${advertise}`].flatMap((text) => normalizeUrl(text) ?? []);
  await startProxy({
    endpoints: await clientEndpoints(flags, log),
    ...(remoteTls === undefined ? {} : { remoteTls }),
    syncMs: parseGoDuration(flags.get("endpoints-auto-sync-interval") ?? "0"),
    listenUrls: await widenWildcards(
      [`${tls?.client === undefined ? "http" : "https"}://${address}`],
      { advertised, tls: tls?.client },
      log,
    ),
    metricsUrls: await widenWildcards(listOf(metrics), { advertised: [], tls: tls?.client }, log),
    ...(tls === undefined ? {} : { tls }),
    serving: { ...servingOf(flags), jsonGateway: false },
    advertise,
    requestBytesMax: Number(flags.get("max-send-bytes") ?? DEFAULT_STORE.requestBytesMax),
    dataDir: resolve(flags.get("data-dir") ?? "default.proxy"),
    log,
  });
  log.info("started gRPC proxy", { address });
  manager?.("READY=1");
  return new Promise(() => {});
}

function remoteOf(flags: ReadonlyMap<string, string>) {
  const tls = remoteTlsOf(flags);
  const name = tls?.cert && /^CN=(.*)$/m.exec(new X509Certificate(tls.cert).subject);
  // Members take the name in a certificate for the user: every client of the proxy would be that one.
  if (name)
    throw new OperationError("wrongValue", `cert has non empty Common Name (${name[1]}): --cert ${flags.get("cert")}`, {
      fix: "use a certificate without one",
    });
  return tls;
}
