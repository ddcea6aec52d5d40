import { constants, createPublicKey, verify } from "node:crypto";
import { lookupTable } from "../base/index.ts";
import { type CertificateRequest, explicit, integer, oid, sequence } from "./codec/index.ts";

/** "unknown algorithm", or the kind of key whose signature is wrong. */
export type SignatureFault = "unknown algorithm" | KeyKind;
type KeyKind = "rsa" | "ecdsa" | "ed25519";

interface Algorithm {
  readonly hash: string | null;
  readonly kind: KeyKind;
  /** RSA-PSS: the salt is as long as the hash. */
  readonly saltBytes?: number;
}
/** By the signature's object identifier (RFC 8017, RFC 5758, RFC 8410). */
const ALGORITHMS: Readonly<Record<string, Algorithm>> = lookupTable({
  "1.2.840.113549.1.1.5": { hash: "sha1", kind: "rsa" },
  "1.2.840.113549.1.1.11": { hash: "sha256", kind: "rsa" },
  "1.2.840.113549.1.1.12": { hash: "sha384", kind: "rsa" },
  "1.2.840.113549.1.1.13": { hash: "sha512", kind: "rsa" },
  "1.2.840.10045.4.1": { hash: "sha1", kind: "ecdsa" },
  "1.2.840.10045.4.3.2": { hash: "sha256", kind: "ecdsa" },
  "1.2.840.10045.4.3.3": { hash: "sha384", kind: "ecdsa" },
  "1.2.840.10045.4.3.4": { hash: "sha512", kind: "ecdsa" },
  "1.3.101.112": { hash: null, kind: "ed25519" },
});

const RSA_PSS = "1.2.840.113549.1.1.10";
const MGF1 = oid("1.2.840.113549.1.1.8");
const NULL = Uint8Array.of(5, 0);
/**
 * RSA-PSS, identified by its parameters (RFC 4055 3.1). Like Go, accepts only parameters whose mask uses the same hash and whose salt has
 * the hash's length. The hashes may contain a NULL or not.
 */
const PSS: ReadonlyMap<string, Algorithm> = new Map(
  [
    { hash: "sha256", id: oid("2.16.840.1.101.3.4.2.1"), saltBytes: 32 },
    { hash: "sha384", id: oid("2.16.840.1.101.3.4.2.2"), saltBytes: 48 },
    { hash: "sha512", id: oid("2.16.840.1.101.3.4.2.3"), saltBytes: 64 },
  ].flatMap(({ hash, id, saltBytes }) => {
    const forms = [sequence(id), sequence(id, NULL)];
    const salt = explicit(2, integer(Uint8Array.of(saltBytes)));
    return forms.flatMap((ofHash) =>
      forms.map((ofMask): [string, Algorithm] => {
        const parameters = sequence(explicit(0, ofHash), explicit(1, sequence(MGF1, ofMask)), salt);
        return [parameters.toString("hex"), { hash, kind: "rsa", saltBytes }];
      }),
    );
  }),
);

function algorithmOf({ algorithm, parameters }: CertificateRequest): Algorithm | undefined {
  if (algorithm === RSA_PSS) return PSS.get(Buffer.from(parameters).toString("hex"));
  const entry = ALGORITHMS[algorithm];
  // RFC 8410 section 3: Ed25519 has no parameters.
  return entry?.kind === "ed25519" && parameters.length > 0 ? undefined : entry;
}

/**
 * Verifies that a request is signed with its own key, so that clients get certificates only for keys they have. Returns undefined if it is.
 * Accepts the algorithms that Go's x509 accepts.
 */
export function signatureFault(request: CertificateRequest): SignatureFault | undefined {
  const algorithm = algorithmOf(request);
  if (algorithm === undefined) return "unknown algorithm";
  const { hash, kind, saltBytes } = algorithm;
  const padding = saltBytes === undefined ? {} : { padding: constants.RSA_PKCS1_PSS_PADDING, saltLength: saltBytes };
  try {
    const key = createPublicKey({ key: Buffer.from(request.publicKey), format: "der", type: "spki" });
    return verify(hash, request.signed, { key, ...padding }, request.signature) ? undefined : kind;
  } catch {
    // OpenSSL could not read the key.
    return kind;
  }
}
