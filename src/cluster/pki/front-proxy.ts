import { createPrivateKey, X509Certificate } from "node:crypto";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { type Issued, issue, type Lifetime, lastingLifetime, makeCa } from "../../lib/pki/index.ts";
import { replaceFile } from "../directory/index.ts";
import { RENEW_BEFORE_MS } from "../limits/index.ts";
import { isValidForAtLeast, KeyDamaged, keptAuthority, readCertificate, readText } from "./pki-files.ts";

/** The certificate by which aggregated servers recognize the apiserver. They trust the user names that it sends. */
export interface FrontProxy {
  /** Its authority, PEM: it vouches for nothing else, and the cluster's own authority does not vouch for proxies. */
  readonly ca: string;
  readonly cert: string;
  readonly key: string;
}
/** The files' names, and the client's, as kubeadm has them. */
const AUTHORITY = "front-proxy-ca";
export const FRONT_PROXY_NAME = "front-proxy-client";

const newAuthority = (lifetime: Lifetime = {}): Issued => makeCa({ commonName: AUTHORITY, ...lifetime });
/** Without groups: a server that takes it for a user's certificate must not find an administrator. */
const newClient = (ca: Issued, lifetime: Lifetime = {}): Issued =>
  issue(ca, { commonName: FRONT_PROXY_NAME, usages: ["client"], ...lifetime });

/** One that no file remembers. */
export function temporaryFrontProxy(lifetime: Lifetime = {}): FrontProxy {
  const ca = newAuthority(lifetime);
  const { certPem, keyPem } = newClient(ca, lifetime);
  return { ca: ca.certPem, cert: certPem, key: keyPem };
}

/** As it lies in the directory. Undefined: something is missing, damaged or ends soon. */
export function readFrontProxy(directory: string): FrontProxy | undefined {
  const [ca, client] = [readPair(directory, AUTHORITY), readPair(directory, FRONT_PROXY_NAME)];
  if (ca === undefined || client === undefined) return undefined;
  const isIssued = new X509Certificate(client.certPem).verify(new X509Certificate(ca.certPem).publicKey);
  return isIssued ? { ca: ca.certPem, cert: client.certPem, key: client.keyPem } : undefined;
}

/**
 * Replaces whatever is missing or no longer valid. That includes a CA whose key is lost, because aggregated servers read the new one from
 * the API.
 */
export function makeFrontProxy(directory: string): FrontProxy {
  const existing = readFrontProxy(directory);
  if (existing !== undefined) return existing;
  const ca = keptOrUndefined(directory) ?? savePair(directory, AUTHORITY, newAuthority());
  const old = readCertificate(readText(join(directory, `${FRONT_PROXY_NAME}.crt`)));
  const { certPem, keyPem } = savePair(directory, FRONT_PROXY_NAME, newClient(ca, lastingLifetime(ca, old)));
  return { ca: ca.certPem, cert: certPem, key: keyPem };
}

/** The CA keeps its old key, which the other masters have too. */
function keptOrUndefined(directory: string): Issued | undefined {
  try {
    const { certPem, keyPem } = keptAuthority(directory, { file: AUTHORITY, commonName: AUTHORITY });
    return keyPem === undefined ? undefined : { certPem, keyPem };
  } catch (error) {
    if (error instanceof KeyDamaged) return undefined;
    throw error;
  }
}

function readPair(directory: string, name: string): Issued | undefined {
  try {
    const [certPem, keyPem] = [`${name}.crt`, `${name}.key`].map((file) => readFileSync(join(directory, file), "utf8")) as [string, string];
    const certificate = new X509Certificate(certPem);
    return isValidForAtLeast(certificate, RENEW_BEFORE_MS) && certificate.checkPrivateKey(createPrivateKey(keyPem))
      ? { certPem, keyPem }
      : undefined;
  } catch {
    return undefined;
  }
}
function savePair(directory: string, name: string, made: Issued): Issued {
  replaceFile(join(directory, `${name}.key`), made.keyPem);
  replaceFile(join(directory, `${name}.crt`), made.certPem);
  return made;
}
