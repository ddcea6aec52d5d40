import { readdirSync, readFileSync, statSync } from "node:fs";
import { delimiter, join } from "node:path";
import tls, { type SecureContext } from "node:tls";
import { tlsTrustOptions } from "../../base/index.ts";

/** Where systems keep the authorities that their administrators trust. Source: Go's crypto/x509/root_linux.go. */
const BUNDLES = [
  "/etc/ssl/certs/ca-certificates.crt",
  "/etc/pki/tls/certs/ca-bundle.crt",
  "/etc/ssl/ca-bundle.pem",
  "/etc/pki/tls/cacert.pem",
  "/etc/pki/ca-trust/extracted/pem/tls-ca-bundle.pem",
  "/etc/ssl/cert.pem",
];
const DIRECTORIES = ["/etc/ssl/certs", "/etc/pki/tls/certs"];
const CERTIFICATE = /-----BEGIN CERTIFICATE-----[^-]+-----END CERTIFICATE-----/g;

type Variables = Readonly<Record<string, string | undefined>>;

interface Trust {
  readonly version: string;
  readonly certificates: string[];
  context?: SecureContext;
}
let cached: Trust | undefined;

/** Returns the machine's CAs beside those of Node.js. They are read again when a bundle or a directory has changed. */
function loadTrust({ SSL_CERT_FILE, SSL_CERT_DIR, NODE_EXTRA_CA_CERTS }: Variables): Trust {
  const bundles = [SSL_CERT_FILE || BUNDLES.find((path) => versionOf(path) !== ""), NODE_EXTRA_CA_CERTS].flatMap((path) => path || []);
  const directories = SSL_CERT_DIR ? SSL_CERT_DIR.split(delimiter) : DIRECTORIES;
  const version = [...bundles, ...directories].map((path) => `${path} ${versionOf(path)}`).join();
  if (cached?.version === version) return cached;
  const files = [...bundles, ...directories.flatMap(listFiles)];
  const texts = [...listRuntimeCertificates(), ...files.map((path) => orElse("", () => readFileSync(path, "latin1")))];
  // Most CAs are in several sources, with different line breaks, and OpenSSL would parse each copy.
  const unique = new Map(texts.flatMap((text) => text.match(CERTIFICATE) ?? []).map((pem) => [pem.replace(/\s/g, ""), pem]));
  cached = { version, certificates: [...unique.values()] };
  return cached;
}

/** macOS and Windows keep their CAs in a store instead of files. Some releases of Bun and Deno lack the function that reads it. */
function listRuntimeCertificates(): readonly string[] {
  const sources = process.platform === "linux" ? (["default"] as const) : (["default", "system"] as const);
  return sources.flatMap((source) => tls.getCACertificates?.(source) ?? tls.rootCertificates);
}

/** Returns a shared context that trusts the machine's CAs, and has no client certificate. */
export function machineTrust(variables: Variables = process.env): SecureContext {
  const trust = loadTrust(variables);
  trust.context ??= tls.createSecureContext(tlsTrustOptions(trust.certificates));
  return trust.context;
}

interface ClientPems {
  readonly ca?: string | Buffer | undefined;
  readonly cert?: unknown;
}
interface ClientTrustOptions {
  readonly ca?: string | Buffer | string[];
  readonly allowPartialTrustChain?: true;
  readonly secureContext?: SecureContext;
}

/** Returns the options of `tls.connect` that trust the client's `ca`, or else the machine's CAs. */
export function clientTrustOptions({ ca, cert }: ClientPems): ClientTrustOptions {
  if (ca !== undefined) return tlsTrustOptions(ca);
  // Node.js ignores `cert` if it gets a context.
  return cert === undefined ? { secureContext: machineTrust() } : tlsTrustOptions(loadTrust(process.env).certificates);
}

const listFiles = (directory: string): readonly string[] => orElse([], () => readdirSync(directory)).map((name) => join(directory, name));

const versionOf = (path: string): string =>
  orElse("", () => {
    const { size, mtimeMs } = statSync(path);
    return `${size} ${mtimeMs}`;
  });

/** As in Go, a path that cannot be read adds no CA. */
function orElse<T>(fallback: T, read: () => T): T {
  try {
    return read();
  } catch {
    return fallback;
  }
}
