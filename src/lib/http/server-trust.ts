import { X509Certificate } from "node:crypto";
import { checkServerIdentity, type TLSSocket } from "node:tls";
import { certificatePems } from "../pki/codec/index.ts";

export interface ShownServer {
  /** As it was asked for. */
  readonly name: string;
  readonly certificate: X509Certificate | undefined;
}

const OTHER_NAME = "ERR_TLS_CERT_ALTNAME_INVALID";
const SELF_SIGNED = "DEPTH_ZERO_SELF_SIGNED_CERT";

/**
 * Why a server is not trusted; undefined if it is. OpenSSL takes a certificate for self-signed if it has its authority's name and does not identify
 * the authority's key. Go looks at the signature, and operators that are made with knative.dev/pkg sign the certificates of their webhooks so.
 */
export function distrust(secure: TLSSocket, { name, certificate }: ShownServer, authorities: string): Error | undefined {
  if (secure.authorized) return undefined;
  const code = String(secure.authorizationError);
  const isSigned = code === OTHER_NAME || (code === SELF_SIGNED && isSignedByOne(certificate, authorities));
  if (isSigned && certificate !== undefined) return checkServerIdentity(name, certificate.toLegacyObject());
  return Object.assign(new Error(`the server's certificate is refused: ${code}`), { code });
}

function isSignedByOne(certificate: X509Certificate | undefined, bundle: string): boolean {
  const authorities = certificatePems(bundle).map((pem) => new X509Certificate(pem));
  return authorities.some((one) => one.ca && isTimely(one) && certificate?.checkIssued(one) && certificate.verify(one.publicKey));
}
const isTimely = ({ validFrom, validTo }: X509Certificate): boolean =>
  Date.parse(validFrom) <= Date.now() && Date.now() < Date.parse(validTo);
