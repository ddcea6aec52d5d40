import { readFileSync, statSync } from "node:fs";
import { createSecureContext, rootCertificates, type SecureContext } from "node:tls";
import { tlsTrustOptions } from "../base/index.js";

/** Where systems keep the authorities that their administrators trust. Source: Go's crypto/x509/root_linux.go. */
const BUNDLES = [
  "/etc/ssl/certs/ca-certificates.crt",
  "/etc/pki/tls/certs/ca-bundle.crt",
  "/etc/ssl/ca-bundle.pem",
  "/etc/pki/tls/cacert.pem",
  "/etc/pki/ca-trust/extracted/pem/tls-ca-bundle.pem",
  "/etc/ssl/cert.pem",
];

let known: { readonly version: string; readonly context: SecureContext } | undefined;

/**
 * The authorities of the machine, beside those that Node.js brings: a company's own is among them, and every other program there trusts it. Read again when the
 * files have changed.
 */
export function machineTrust(variables: Readonly<Record<string, string | undefined>> = process.env): SecureContext {
  const { SSL_CERT_FILE: own, NODE_EXTRA_CA_CERTS: extra } = variables;
  const bundle = own === undefined ? BUNDLES.find((path) => versionOf(path) !== "") : own;
  const files = [bundle, extra].filter((path) => path !== undefined && path !== "") as readonly string[];
  const version = files.map((path) => `${path} ${versionOf(path)}`).join();
  if (known?.version !== version) {
    const texts = files.flatMap((path) => textOf(path) ?? []);
    known = { version, context: createSecureContext(tlsTrustOptions([...rootCertificates, ...texts])) };
  }
  return known.context;
}

function versionOf(path: string): string {
  const found = statSync(path, { throwIfNoEntry: false });
  return found === undefined ? "" : `${found.size} ${found.mtimeMs}`;
}
function textOf(path: string): string | undefined {
  try {
    return readFileSync(path, "utf8");
  } catch {
    // As for other programs: a file that cannot be read adds no authority.
    return undefined;
  }
}
