import { posix } from "node:path";
import { parseTracing } from "../../control-plane/apiserver/index.ts";
import { selectUsableEndpoints } from "../../lib/host/index.ts";
import { readText } from "../../lib/host/text/index.ts";
import { type ApiHost, type Files, readFiles } from "../../master/process/api/index.ts";
import type { ApiConfig } from "../../master/process/api-assembly/index.ts";
import { FlagError, type FlagName, type Flags, readEmulatedVersion } from "../apiserver-flags/index.ts";
import { buildAuthentication } from "./authentication.ts";
import { buildAdmission, buildAuditor, buildAuthorizers } from "./policy.ts";
import { checkGatesAndApis } from "./runtime-config.ts";
import { prepareServingCertificate, readAddresses, readNodePortRange, readServiceCidrs, readTlsProtocol } from "./serving.ts";
import { readCertificates, readFileFlag, readKeyPairFlags, readNumberInRange, withFlagErrorContext } from "./values.ts";

// Converts the flags of `trimast kube-apiserver`, which are those of kube-apiserver, into the options of the API server and of its
// etcd client. Each function throws FlagError for an invalid flag or file.

const EVENT_TTL_MS_MIN = 1_000;

/** Builds the API server's options. It may create the audit log and a self-signed certificate, after it has checked the other flags. */
export function configureServer(flags: Flags, host: ApiHost) {
  checkGatesAndApis(flags, host.log);
  const files = readConfigFiles(flags);
  const { listenAddress, externalHost, addressOptions } = readAddresses(flags);
  const authentication = buildAuthentication(flags, files.authentication?.value);
  const authorization = buildAuthorizers(flags, files.authorization?.value);
  const allowsAll = authorization.some(({ kind }) => kind === "AlwaysAllow");
  if (allowsAll && flags.isOn("anonymous-auth"))
    host.log.warn("anonymous requests are refused, because the authorization mode is AlwaysAllow");

  const kubeletClient = readKeyPairFlags(flags, "kubelet-client-certificate", "kubelet-client-key");
  const frontProxy = readKeyPairFlags(flags, "proxy-client-cert-file", "proxy-client-key-file");
  const validatedOptions = {
    release: readEmulatedVersion(flags),
    ...addressOptions,
    ...authentication,
    ...(kubeletClient && { kubeletClient }),
    ...(frontProxy && { frontProxy }),
    authorization,
    refusesAnonymous: allowsAll || !flags.isOn("anonymous-auth"),
    admission: buildAdmission(flags),
    files,
    followsEncryption: flags.isOn("encryption-provider-config-automatic-reload"),
    tracing: readFileFlag(flags, "tracing-config-file", (path) => parseTracing(readText(path), path)),
    serviceCidrs: readServiceCidrs(flags),
    nodePorts: readNodePortRange(flags),
    historyMs: readNumberInRange(flags, "etcd-compaction-interval", 0),
    eventTtlMs: readNumberInRange(flags, "event-ttl", EVENT_TTL_MS_MIN, Number.MAX_SAFE_INTEGER),
    // Web pages may call the API under this host name too, but no additional origins are allowed.
    pages: { hosts: [externalHost], origins: [] },
  } satisfies Partial<ApiConfig>;
  const protocol = readTlsProtocol(flags);

  const audit = buildAuditor(flags, host);
  const certificateHosts = [listenAddress.host, externalHost, validatedOptions.advertise.ip];
  const readServingCert = prepareServingCertificate(flags, certificateHosts, validatedOptions.serviceCidrs);
  const clientCas = [authentication.caPem, authentication.requestHeader?.ca ?? ""].filter((pem) => pem !== "");
  const tls = { ...readServingCert(), ca: clientCas, protocol };
  // Without --client-ca-file no node can be trusted. The serving certificate, which has signed no node's certificate, is a placeholder.
  const nodeCaPem = authentication.caPem || tls.cert;
  const requiresCredentials = validatedOptions.refusesAnonymous || files.authentication?.value.anonymous?.length === 0;
  return { readServingCert, listenAddress, requiresCredentials, options: { ...validatedOptions, audit, tls, nodeCaPem } };
}

/** Parses the three configuration files. Each is read separately, so that an error names the flag that refers to the file. */
function readConfigFiles(flags: Flags): Files {
  const noPaths = { authentication: undefined, authorization: undefined, encryption: undefined };
  const read = <K extends keyof typeof noPaths>(kind: K, name: FlagName) =>
    readFileFlag(flags, name, (path) => readFiles({ ...noPaths, [kind]: path })[kind]);
  return {
    authentication: read("authentication", "authentication-config"),
    authorization: read("authorization", "authorization-config"),
    encryption: read("encryption", "encryption-provider-config"),
  };
}

export function readStoreOptions(flags: Flags) {
  const servers = flags.list("etcd-servers");
  if (servers.length === 0) throw new FlagError("--etcd-servers must be specified");
  const pems = { ca: readFileFlag(flags, "etcd-cafile", readCertificates), ...readKeyPairFlags(flags, "etcd-certfile", "etcd-keyfile") };
  const files = Object.entries(pems).flatMap(([name, pem]) => (pem === undefined ? [] : [[name, Buffer.from(pem)] as const]));
  const endpoints = withFlagErrorContext("etcd-servers", () => selectUsableEndpoints(servers, files.length > 0));
  return { endpoints, ...(files.length === 0 ? {} : { tls: Object.fromEntries(files) }) };
}

/** Returns undefined for the default prefix. */
export function readEtcdPrefix(flags: Flags): string | undefined {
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
