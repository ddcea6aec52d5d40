import type { Bytes } from "../../base/index.ts";
import { BIT_STRING, type DerElement, DerError, INTEGER, OBJECT_ID, objectIdText, readDer, readFields, SEQUENCE } from "./der-read.ts";
import { pemBlocks } from "./pem.ts";

/** The parts of a certificate request (PKCS #10). */
export interface CertificateRequest {
  readonly kind: "request";
  /** The bytes that the signature covers. */
  readonly signed: Bytes;
  readonly subject: DerElement;
  /** SubjectPublicKeyInfo, as DER. */
  readonly publicKey: Bytes;
  /** What follows the key. The parser does not look into it. */
  readonly attributes: Bytes;
  /** "1.2.840.10045.4.3.2" */
  readonly algorithm: string;
  /** Parameters of the algorithm, as DER; empty if there are none. */
  readonly parameters: Bytes;
  readonly signature: Bytes;
}
/** `why` has the words of Kubernetes and of Go. */
export type ParsedRequest = CertificateRequest | { readonly kind: "wrong"; readonly why: string };

const ALGORITHM = SEQUENCE("AlgorithmIdentifier");
const PARTS = [SEQUENCE("tbsCertificateRequest"), ALGORITHM, BIT_STRING] as const;

/** Parses the first block of a PEM text. The signature is not verified (`signatureFault` does it). */
export function parseRequest(pem: string): ParsedRequest {
  const [block] = pemBlocks(pem);
  if (block?.type !== "CERTIFICATE REQUEST") return { kind: "wrong", why: "PEM block type must be CERTIFICATE REQUEST" };
  return parseDerRequest(block.bytes);
}
export function parseDerRequest(der: Bytes): ParsedRequest {
  try {
    return parseDer(der);
  } catch (error) {
    if (error instanceof DerError) return { kind: "wrong", why: error.message };
    throw error;
  }
}
function parseDer(bytes: Bytes): CertificateRequest {
  const request = readDer(bytes, SEQUENCE("certificateRequest"));
  const [signed, algorithm, signature] = readFields(request.content, ...PARTS) as [DerElement, DerElement, DerElement];
  const head = readFields(signed.content, INTEGER, undefined, SEQUENCE("publicKeyInfo")) as [DerElement, DerElement, DerElement];
  const [, subject, key] = head;
  readFields(key.content, ALGORITHM, BIT_STRING);
  const [id] = readFields(algorithm.content, OBJECT_ID) as [DerElement];
  if (request.whole.length < bytes.length) throw new DerError("asn1: syntax error: trailing data");
  return {
    kind: "request",
    signed: signed.whole,
    subject,
    publicKey: key.whole,
    attributes: signed.content.subarray(head.reduce((sum, { whole }) => sum + whole.length, 0)),
    algorithm: objectIdText(id.content),
    parameters: algorithm.content.subarray(id.whole.length),
    signature: signature.content.subarray(1),
  };
}
