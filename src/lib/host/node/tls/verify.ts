import type { X509Certificate } from "node:crypto";
import { reverse } from "node:dns/promises";
import { isIP } from "node:net";
import type { PeerCertificate, TLSSocket } from "node:tls";
import { PeerChains, presentedChain } from "../../../pki/index.ts";
import type { TlsFiles } from "../../index.ts";
import { lookupAll } from "../../lookup/index.ts";
import type { Loaded } from "./credentials.ts";
import { NAME_LOOKUP_TIMEOUT_MS } from "./limits.ts";

/** Checks of a certificate beyond its signatures. Each returns the reason for a refusal, or undefined. */

/** The last common name, as in Go when there are several. */
export function commonNameOf(certificate: PeerCertificate): string | undefined {
  const name: string | readonly string[] | undefined = certificate.subject?.CN;
  return typeof name === "string" ? name : name?.at(-1);
}

export function refuseCertificate(socket: TLSSocket, files: TlsFiles, loaded: Loaded): string | undefined {
  const certificate = socket.getPeerX509Certificate();
  if (certificate === undefined) return undefined;
  return (loaded.revoked.size === 0 ? undefined : refuseRevoked(socket, loaded)) ?? refuseOthers(socket, certificate, files);
}

const CHAINS = new PeerChains();

/** The peer needs a chain without a revoked certificate, and the chain that Node.js has linked for it must not contain one either. */
function refuseRevoked(socket: TLSSocket, { revoked, authorities }: Loaded): string | undefined {
  let refusal: string | undefined;
  const isRevoked = ({ serialNumber }: X509Certificate): boolean => {
    const serial = serialNumber.toUpperCase().replace(/^0+(?=.)/, "");
    if (revoked.has(serial)) refusal = `certificate serial ${serial.toLowerCase()} revoked`;
    return revoked.has(serial);
  };
  if (presentedChain(socket).some(isRevoked)) return refusal;
  // A forged certificate with the name of a revoked intermediate would hide it.
  if (authorities === undefined || CHAINS.verify(socket, authorities, { nowMs: Date.now(), isRevoked }).length > 0) return undefined;
  return refusal ?? "tls: failed to verify certificate: a certificate of the chain is not signed by the next one";
}

function refuseOthers(socket: TLSSocket, certificate: X509Certificate, files: TlsFiles): string | undefined {
  const names = files.allowedNames ?? [];
  const hosts = files.allowedHostnames ?? [];
  if (names.length === 0 && hosts.length === 0) return undefined;
  const name = commonNameOf(socket.getPeerCertificate());
  const fits = (name !== undefined && names.includes(name)) || hosts.some((host) => isFor(certificate, host));
  return fits ? undefined : "client certificate authentication failed";
}

const isFor = (certificate: X509Certificate, host: string): boolean =>
  (isIP(host) === 0 ? certificate.checkHost(host, { subject: "never" }) : certificate.checkIP(host)) !== undefined;

/** If a peer's certificate names machines, the connection must come from one of them: a stolen certificate is then useless elsewhere. */
export async function refuseStranger(certificate: X509Certificate, remoteAddress: string): Promise<string | undefined> {
  const names = certificate.subjectAltName ?? "";
  const dnsNames = [...names.matchAll(/(?:^|, )DNS:([^,"]+)/g)].map((m) => m[1] as string);
  const ips = /(?:^|, )IP Address:/.test(names);
  if (!ips && dnsNames.length === 0) return undefined;
  const address = remoteAddress.replace(/^::ffff:/, "");
  if (ips && certificate.checkIP(address) !== undefined) return undefined;
  const failures: string[] = [];
  if (dnsNames.length > 0 && (await isOneOf(address, dnsNames, failures))) return undefined;
  const causes = failures.length === 0 ? "" : ` (failed lookups: ${failures.join(", ")})`;
  return `"${address}" does not match any name of the certificate: ${names}${causes}`;
}

/** The first match decides: a certificate may name all members, and a dead member's name must not delay the others. */
function isOneOf(address: string, dnsNames: readonly string[], failures: string[]): Promise<boolean> {
  const isListed = (name: string): boolean => dnsNames.some((d) => (d.startsWith("*.") ? name.endsWith(d.slice(1)) : d === name));
  const byAddress = reverse(address).then((names) => names.some(isListed));
  const byName = dnsNames
    .filter((name) => !name.startsWith("*."))
    .map(async (name) => (await lookupAll(name)).some((found) => found.address === address));
  return new Promise((resolve) => {
    const checks = [byAddress, ...byName].map(async (check) => {
      if (await inTime(check, failures)) resolve(true);
    });
    void Promise.all(checks).then(() => resolve(false));
  });
}

/** Resolves to undefined when the name service fails or is too slow, and adds the cause to `failures`. */
function inTime<T>(asked: Promise<T>, failures: string[]): Promise<T | undefined> {
  return new Promise((resolve) => {
    const fail = ({ message }: Error): void => {
      failures.push(message);
      resolve(undefined);
    };
    const timer = setTimeout(() => fail(new Error(`no response in ${NAME_LOOKUP_TIMEOUT_MS} ms`)), NAME_LOOKUP_TIMEOUT_MS);
    asked.then(resolve, fail).finally(() => clearTimeout(timer));
  });
}
