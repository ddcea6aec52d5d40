import { createPrivateKey, createPublicKey, type KeyObject, sign, X509Certificate } from "node:crypto";
import type { Bytes } from "../base/index.ts";
import { endingWith, type Issued, keyPemOf, newKeyPair } from "./authority.ts";
import { authorityKeyIdOf, type Subject, subjectOf, type Validity, writeCertificate, writeName } from "./certificate.ts";
import {
  alternativeNamesOf,
  bits,
  explicit,
  hasPlainAlternativeNames,
  hasPlainSubject,
  integer,
  OBJECT_IDS,
  oid,
  parseRequest,
  type RequestedNames,
  requestedNames,
  sequence,
  set,
  writePem,
} from "./codec/index.ts";
import {
  type AlternativeNames,
  alternativeNames,
  authorityKeyId,
  basicConstraints,
  usageExtensions,
  writeAlternativeNames,
} from "./extensions.ts";

/** A certificate request that can be signed. Subject and alternative names go into the certificate byte for byte. */
export interface ReadRequest {
  readonly asked: RequestedNames;
  /** The name, as DER. */
  readonly subject: Bytes;
  readonly key: KeyObject;
  /** GeneralNames, as DER; undefined if there are none. */
  readonly names: Bytes | undefined;
}

/**
 * Reads a request in PEM; undefined if it cannot be signed. Its own signature is not verified here: the API does it before it stores a
 * request, with `signatureFault`.
 */
export function readRequest(pem: string): ReadRequest | undefined {
  const request = parseRequest(pem);
  if (request.kind === "wrong" || !hasPlainSubject(request) || !hasPlainAlternativeNames(request)) return undefined;
  try {
    const key = createPublicKey({ key: Buffer.from(request.publicKey), format: "der", type: "spki" });
    return { asked: requestedNames(request), subject: request.subject.whole, key, names: alternativeNamesOf(request) };
  } catch {
    return undefined;
  }
}

/** `usages` have Kubernetes' names: "digital signature", "client auth". Unknown ones are ignored. `to` is limited by the authority's end. */
export interface Terms extends Validity {
  readonly usages: readonly string[];
}

/** Signs a client's or a server's request with the names that it asks for; returns PEM. Throws RangeError if the authority has expired. */
export function signRequest(ca: Issued, request: ReadRequest, terms: Terms): string {
  const authority = new X509Certificate(ca.certPem);
  if (terms.from >= new Date(authority.validTo)) throw new RangeError(`the signer has expired: NotAfter=${authority.validTo}`);
  const hasSubject = request.subject.length > sequence().length;
  return writeCertificate({
    subject: request.subject,
    issuer: subjectOf(authority),
    key: request.key,
    signer: createPrivateKey(ca.keyPem),
    validity: endingWith(authority, terms),
    extensions: [
      ...usageExtensions(terms.usages),
      basicConstraints("none"),
      authorityKeyId(authorityKeyIdOf(authority)),
      ...alternativeNames(request.names, { critical: !hasSubject }),
    ],
  });
}

/** A certificate signing request as PEM, with its key. */
export interface MadeRequest {
  readonly requestPem: string;
  /** PKCS #8. */
  readonly keyPem: string;
}
/** `keyPem` must be an ECDSA key. If it is omitted, a new key is generated. */
export function makeRequest(names: Subject & AlternativeNames, keyPem?: string): MadeRequest {
  const pair = keyPem === undefined ? newKeyPair() : { privateKey: createPrivateKey(keyPem), publicKey: createPublicKey(keyPem) };
  const extensions = alternativeNames(writeAlternativeNames(names), { critical: false });
  const attributes = extensions.length === 0 ? [] : [sequence(oid(OBJECT_IDS.extensionRequest), set(sequence(...extensions)))];
  const body = sequence(
    integer(Uint8Array.of(0)),
    writeName(names),
    pair.publicKey.export({ type: "spki", format: "der" }),
    explicit(0, Buffer.concat(attributes)),
  );
  const request = sequence(body, sequence(oid(OBJECT_IDS.ecdsaWithSha256)), bits(sign("sha256", body, pair.privateKey)));
  return { requestPem: writePem("CERTIFICATE REQUEST", request), keyPem: keyPemOf(pair) };
}
