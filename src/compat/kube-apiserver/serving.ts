import { existsSync, mkdirSync } from "node:fs";
import { isIP } from "node:net";
import { join } from "node:path";
import { replaceFile } from "../../cluster/directory/index.js";
import { type Advertised, type ApiServerOptions, apiAddressIn, builtinRows } from "../../control-plane/apiserver/index.js";
import { formatIp, isV6, masked, parseCidr } from "../../lib/base/ip/index.js";
import type { Log } from "../../lib/host/index.js";
import { CIPHER_SUITES, opensslCiphers } from "../../lib/host/index.js";
import { hostPort } from "../../lib/http/index.js";
import { selfSigned } from "../../lib/pki/index.js";
import { apiServerIdentity, chooseAdvertisedAddress } from "../../master/process/index.js";
import { FlagError, type Flags, findUnsupported, findUnsupportedGates, readBoolean, type ToggleResult } from "../apiserver-flags/index.js";
import { type KeyPair, readChoice, readKeyPairFiles, readKeyPairFlags, readNumberInRange, withFlagErrorContext } from "./values.js";

// Reads the flags of `trimast kube-apiserver` that concern serving: addresses, Service ranges, TLS, and the enabled
// APIs and feature gates. They are kube-apiserver's own flags. Each function throws FlagError for an invalid value.

const PORT_MAX = 65_535;
/** Kubernetes requires a Service range of at least eight addresses. */
const HOST_BITS_MIN = 3;

/**
 * Returns the address on which the server listens (`at`), the host name under which clients reach it (`host`), and the server options
 * that follow from them, including the address that it advertises to pods.
 */
export function readAddresses(flags: Flags) {
  const listenAddress = { host: flags.text("bind-address") || "0.0.0.0", port: readNumberInRange(flags, "secure-port", 1, PORT_MAX) };
  const defaultAdvertise = chooseAdvertisedAddress(
    { host: flags.text("advertise-address") || listenAddress.host, port: listenAddress.port },
    undefined,
  );
  if (isIP(defaultAdvertise.ip) === 6)
    throw new FlagError(
      `${defaultAdvertise.ip} cannot be advertised, because the primary Service IP family is IPv4: set --advertise-address`,
    );
  // A server that listens on all addresses advertises this machine's address. The `scope` of an advertised address is
  // "own" if pods can reach this server at it, and "none" if it is only a placeholder, as for a server on loopback.
  const bindsAllAddresses = ["0.0.0.0", "::"].includes(listenAddress.host) && flags.text("advertise-address") === "";
  const advertise: Advertised = bindsAllAddresses ? { ...defaultAdvertise, scope: "own" } : defaultAdvertise;
  const host = flags.text("external-hostname") || (advertise.scope === "none" ? listenAddress.host : advertise.ip);
  const address = `https://${hostPort({ host, port: listenAddress.port })}`;
  const jwksUri = flags.text("service-account-jwks-uri") || undefined;
  if (jwksUri !== undefined && !(URL.canParse(jwksUri) && jwksUri.startsWith("https://")))
    throw new FlagError(`--service-account-jwks-uri=${jwksUri}: write an https URL`);
  const identity = apiServerIdentity(advertise, `https://${hostPort(listenAddress)}`);
  return {
    at: listenAddress,
    host,
    options: { listen: [listenAddress], advertise, identity, published: { address, jwksUri } } satisfies Partial<ApiServerOptions>,
  };
}

/** Parses --service-cluster-ip-range: an IPv4 range, optionally followed by an IPv6 range. */
export function readServiceCidrs(flags: Flags): readonly string[] {
  const text = flags.text("service-cluster-ip-range");
  const cidrs = text.split(",").map((cidr) => cidr.trim());
  const isValidRange = (cidr: string, i: number): boolean => {
    const block = parseCidr(cidr);
    return block !== undefined && isV6(block.ip) === (i === 1) && block.ip.bytes.length * 8 - block.bits >= HOST_BITS_MIN;
  };
  if (cidrs.length > 2 || !cidrs.every(isValidRange))
    throw new FlagError(
      `--service-cluster-ip-range=${text}: write an IPv4 range of at least 8 addresses, and optionally an IPv6 range after it`,
    );
  // A ServiceCIDR has no host bits, but the flag may.
  return cidrs.map((cidr) => canonicalCidr(cidr));
}
function canonicalCidr(cidr: string): string {
  const block = parseCidr(cidr);
  return block === undefined ? cidr : `${formatIp(masked(block))}/${block.bits}`;
}

/** Parses FROM-TO, FROM+OFFSET or a single port. */
export function readNodePortRange(flags: Flags): { readonly from: number; readonly to: number } {
  const text = flags.text("service-node-port-range");
  const isOffset = text.includes("+");
  const [from = 0, second = from, ...more] = text.split(isOffset ? "+" : "-").map(Number);
  const to = isOffset ? from + second : second;
  if (more.length > 0 || !Number.isInteger(from) || !Number.isInteger(to) || from < 1 || to < from || to > PORT_MAX)
    throw new FlagError(`--service-node-port-range=${text}: write a range of ports, such as 30000-32767`);
  return { from, to };
}

export function readTlsProtocol(flags: Flags): NonNullable<ApiServerOptions["tls"]["protocol"]> {
  const suites = flags.list("tls-cipher-suites");
  const unknown = suites.find((suite) => !CIPHER_SUITES.includes(suite));
  if (unknown !== undefined)
    throw new FlagError(`--tls-cipher-suites: ${unknown} is not supported; must be one of ${CIPHER_SUITES.join(", ")}`);
  const minVersion = readChoice(flags, "tls-min-version", ["VersionTLS12", "VersionTLS13"]) === "VersionTLS12" ? "TLSv1.2" : "TLSv1.3";
  return { minVersion, ...(suites.length === 0 ? {} : { ciphers: opensslCiphers(suites) }) };
}

/** Returns a function that reads the serving certificate. If there is no certificate, a self-signed one is first written to --cert-dir. */
export function prepareServingCertificate(flags: Flags, hosts: readonly string[], serviceCidrs: readonly string[]): () => KeyPair {
  const readConfiguredPair = () => readKeyPairFlags(flags, "tls-cert-file", "tls-private-key-file");
  if (readConfiguredPair() !== undefined) return () => readConfiguredPair() as KeyPair;
  const directory = flags.text("cert-dir");
  const [certFile, keyFile] = [join(directory, "apiserver.crt"), join(directory, "apiserver.key")];
  if (directory !== "" && (existsSync(certFile) || existsSync(keyFile)))
    return () => withFlagErrorContext("cert-dir", () => readKeyPairFiles(certFile, keyFile));
  const names = [
    "localhost",
    "127.0.0.1",
    "kubernetes",
    "kubernetes.default",
    "kubernetes.default.svc",
    apiAddressIn(serviceCidrs),
    ...hosts,
  ];
  const all = [...new Set(names)].filter((name) => name !== "0.0.0.0" && name !== "::");
  const [dnsNames, ips] = [all.filter((name) => isIP(name) === 0), all.filter((name) => isIP(name) !== 0)];
  const { certPem: cert, keyPem: key } = selfSigned({ commonName: "kube-apiserver", dnsNames, ips, usages: ["server"] });
  // As in kube-apiserver, an empty --cert-dir keeps the certificate in memory.
  if (directory === "") return () => ({ cert, key });
  withFlagErrorContext("cert-dir", () => {
    mkdirSync(directory, { recursive: true });
    replaceFile(keyFile, key);
    replaceFile(certFile, cert);
  });
  return () => readKeyPairFiles(certFile, keyFile);
}

/**
 * These keys of --runtime-config stand for many APIs. `hasServed` is true if Trimast serves some of them, and `missing`
 * describes the rest. Trimast serves all stable versions, and no others.
 */
const API_LEVELS: ReadonlyMap<string, { readonly hasServed: boolean; readonly missing?: string }> = new Map([
  ["api/all", { hasServed: true, missing: "alpha and beta APIs" }],
  ["api/ga", { hasServed: true }],
  ["api/beta", { hasServed: false, missing: "beta APIs" }],
  ["api/alpha", { hasServed: false, missing: "alpha APIs" }],
]);
const API_KEY = /^[^/]*\/v\d+((alpha|beta)\d+)?(\/[a-z0-9]+)?$/;
/**
 * Returns the APIs that --runtime-config enables but Trimast does not serve. Disabling one is rejected, since that may
 * be meant to restrict access.
 */
function findUnsupportedApis(flags: Flags): readonly string[] {
  // Collect every --runtime-config key that refers to a served API. `builtinRows` lists the built-in resources.
  const served = new Set(
    builtinRows.flatMap(({ group, resource, versions }) =>
      versions.flatMap(({ name }) =>
        (group === "" ? [name, `/${name}`, `api/${name}`] : [`${group}/${name}`]).flatMap((groupVersion) => [
          groupVersion,
          `${groupVersion}/${resource}`,
        ]),
      ),
    ),
  );
  return findUnsupported("runtime-config", flags.list("runtime-config"), (key, value): ToggleResult => {
    const isOn = readBoolean(value || "true");
    if (isOn === undefined) return { kind: "refused", why: `write ${key}=true or ${key}=false` };
    const { hasServed, missing } = API_LEVELS.get(key) ?? (served.has(key) ? { hasServed: true } : { hasServed: false, missing: key });
    if (!isOn && hasServed) return { kind: "refused", why: "switching off an API that is on by default in 1.36 is not supported" };
    if (!isOn || missing === undefined) return { kind: "unchanged" };
    if (API_LEVELS.has(key) || API_KEY.test(key)) return { kind: "missing", what: missing };
    return { kind: "refused", why: "write GROUP/VERSION, GROUP/VERSION/RESOURCE or api/all" };
  });
}
/**
 * Logs one warning for all APIs and feature gates that the flags enable but Trimast does not implement. Throws FlagError if a setting
 * is invalid or cannot be ignored.
 */
export function checkGatesAndApis(flags: Flags, log: Pick<Log, "warn">): void {
  const lists = Object.entries({ apis: findUnsupportedApis(flags), gates: findUnsupportedGates(flags) }).filter(
    ([, names]) => names.length > 0,
  );
  if (lists.length === 0) return;
  const named = Object.fromEntries(lists.map(([field, names]) => [field, names.join(", ")]));
  log.warn("ignoring unsupported APIs and feature gates: only the defaults of Kubernetes 1.36 are implemented", named);
}
