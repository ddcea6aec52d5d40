import { existsSync, mkdirSync } from "node:fs";
import { isIP } from "node:net";
import { join } from "node:path";
import { replaceFile } from "../../cluster/directory/index.ts";
import { type Advertised, type ApiServerOptions, apiAddressIn } from "../../control-plane/apiserver/index.ts";
import { formatIp, isV6, masked, parseCidr } from "../../lib/base/ip/index.ts";
import { CIPHER_SUITES, opensslCiphers } from "../../lib/host/index.ts";
import { hostPort } from "../../lib/http/index.ts";
import { selfSigned } from "../../lib/pki/index.ts";
import { apiServerIdentity, chooseAdvertisedAddress } from "../../master/process/api/index.ts";
import { FlagError, type Flags } from "../apiserver-flags/index.ts";
import { type KeyPair, readChoice, readKeyPairFiles, readKeyPairFlags, readNumberInRange, withFlagErrorContext } from "./values.ts";

// Reads the flags of `trimast kube-apiserver` that concern serving: addresses, Service ranges and TLS. They are kube-apiserver's own
// flags. Each function throws FlagError for an invalid value.
//
// The server has three addresses:
// - It listens on --bind-address.
// - It advertises an IP address to pods, in the endpoints of the `kubernetes` Service. Endpoints cannot hold a loopback address, so a
//   server on loopback advertises a placeholder (`scope: "none"`) instead of an address that reaches it (`scope: "own"`).
// - It publishes an external URL to clients, in its discovery documents.

const PORT_MAX = 65_535;
/** Kubernetes requires a Service range of at least eight addresses. */
const HOST_BITS_MIN = 3;
const WILDCARD_ADDRESSES = ["0.0.0.0", "::"];
/** Matches the IPv4 ranges 169.254.0.0/16 and 224.0.0.0/24. */
const LINK_LOCAL = /^(?:169\.254|224\.0\.0)\./;

/** Returns the address to listen on, the host name under which clients reach the server, and the options that follow from them. */
export function readAddresses(flags: Flags) {
  const listenAddress = { host: flags.text("bind-address") || "0.0.0.0", port: readNumberInRange(flags, "secure-port", 1, PORT_MAX) };
  const advertise = readAdvertisedAddress(flags, listenAddress.host, listenAddress.port);
  const advertisesPlaceholder = advertise.scope === "none";
  const externalHost = flags.text("external-hostname") || (advertisesPlaceholder ? listenAddress.host : advertise.ip);
  const externalUrl = `https://${hostPort({ host: externalHost, port: listenAddress.port })}`;

  const jwksUri = flags.text("service-account-jwks-uri") || undefined;
  if (jwksUri !== undefined && !(URL.canParse(jwksUri) && jwksUri.startsWith("https://")))
    throw new FlagError(`--service-account-jwks-uri=${jwksUri}: write an https URL`);

  const addressOptions = {
    advertise,
    // The name of the API server's identity Lease is derived from this.
    identity: apiServerIdentity(advertise, `https://${hostPort(listenAddress)}`),
    published: { address: externalUrl, jwksUri },
  } satisfies Partial<ApiServerOptions>;
  return { listenAddress, externalHost, addressOptions };
}

/** Returns the address to publish in the endpoints of the `kubernetes` Service. */
function readAdvertisedAddress(flags: Flags, listenHost: string, port: number): Advertised {
  const ownAddress = { host: flags.text("advertise-address") || listenHost, port };
  // A loopback or wildcard address gets a placeholder instead, as it does without this flag.
  if (LINK_LOCAL.test(ownAddress.host) && flags.has("advertise-address"))
    throw new FlagError(`--advertise-address=${ownAddress.host}: an endpoint cannot have a link-local address`);
  const advertised = chooseAdvertisedAddress(ownAddress, /* sharedUrl */ undefined);
  if (isIP(advertised.ip) === 6)
    throw new FlagError(`${advertised.ip} cannot be advertised, because the primary Service IP family is IPv4: set --advertise-address`);
  // For a wildcard, `chooseAdvertisedAddress` picks one of the machine's addresses as a placeholder. A server that listens on all
  // interfaces is really reachable there, so the address counts as its own.
  const usesMachineAddress = WILDCARD_ADDRESSES.includes(listenHost) && flags.text("advertise-address") === "";
  return usesMachineAddress ? { ...advertised, scope: "own" } : advertised;
}

/** Parses --service-cluster-ip-range: an IPv4 range, optionally followed by an IPv6 range. */
export function readServiceCidrs(flags: Flags): readonly string[] {
  const text = flags.text("service-cluster-ip-range");
  const cidrs = text.split(",").map((cidr) => cidr.trim());
  const isValidRange = (cidr: string, i: number): boolean => {
    const block = parseCidr(cidr);
    if (block === undefined) return false;
    const mustBeIpv6 = i === 1;
    const hostBits = block.ip.bytes.length * 8 - block.bits;
    return isV6(block.ip) === mustBeIpv6 && hostBits >= HOST_BITS_MIN;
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

  const { cert, key } = createSelfSignedPair([apiAddressIn(serviceCidrs), ...hosts]);
  // As in kube-apiserver, an empty --cert-dir keeps the certificate in memory.
  if (directory === "") return () => ({ cert, key });
  withFlagErrorContext("cert-dir", () => {
    mkdirSync(directory, { recursive: true });
    replaceFile(keyFile, key);
    replaceFile(certFile, cert);
  });
  return () => readKeyPairFiles(certFile, keyFile);
}

function createSelfSignedPair(hosts: readonly string[]): KeyPair {
  const standardNames = ["localhost", "127.0.0.1", "kubernetes", "kubernetes.default", "kubernetes.default.svc"];
  const names = [...new Set([...standardNames, ...hosts])].filter((name) => !WILDCARD_ADDRESSES.includes(name));
  const dnsNames = names.filter((name) => isIP(name) === 0);
  const ips = names.filter((name) => isIP(name) !== 0);
  const { certPem, keyPem } = selfSigned({ commonName: "kube-apiserver", dnsNames, ips, usages: ["server"] });
  return { cert: certPem, key: keyPem };
}
