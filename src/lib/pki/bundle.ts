import { createHash, createPublicKey, type KeyObject, X509Certificate } from "node:crypto";
import { certificatePems, pemBlocks, writePem } from "./codec/index.ts";

/** The certificates of a PEM bundle, in order. Damaged ones are skipped. */
export function readBundle(pem: string): readonly X509Certificate[] {
  return certificatePems(pem).flatMap((certificate) => {
    try {
      return [new X509Certificate(certificate)];
    } catch {
      return [];
    }
  });
}
export const writeBundle = (certificates: readonly X509Certificate[]): string =>
  certificates.map((certificate) => certificate.toString()).join("");

/** Returns the SHA-256 of a bundle's text in hex. */
export const bundleHash = (pem: string): string => createHash("sha256").update(pem).digest("hex");

/** Each private key of a PEM file, in order. */
export const privateKeyPems = (pem: string): readonly string[] =>
  pemBlocks(pem).flatMap(({ type, bytes }) => (type.endsWith("PRIVATE KEY") ? [writePem(type, bytes)] : []));

/** Returns the SHA-256 of the public key in hex, which stays the same when a CA's certificate is renewed. `source` may be a key in PEM. */
export function publicKeyHash(source: X509Certificate | KeyObject | string): string {
  const keyOrPem = source instanceof X509Certificate ? source.publicKey : source;
  const key = typeof keyOrPem === "string" ? createPublicKey(keyOrPem) : keyOrPem;
  return createHash("sha256")
    .update(key.export({ type: "spki", format: "der" }))
    .digest("hex");
}

/** Returns the CA among `authorities` that has signed the certificate, or undefined. */
export const findIssuer = (certificate: X509Certificate, authorities: readonly X509Certificate[]): X509Certificate | undefined =>
  authorities.find((authority) => certificate.checkIssued(authority) && certificate.verify(authority.publicKey));
