import type { Bytes } from "../../base/index.ts";
import { elementsIn, objectIdText, readElements } from "./der-read.ts";
import { TAG } from "./der-write.ts";

/** The algorithm and size of a public key. Curves have the names that Go prints. */
export type KeyParameters =
  | { readonly kind: "rsa"; readonly bits: number }
  | { readonly kind: "ecdsa"; readonly curve: string }
  | { readonly kind: "ed25519" }
  | { readonly kind: "unknown" };

const [RSA, EC, ED25519] = ["1.2.840.113549.1.1.1", "1.2.840.10045.2.1", "1.3.101.112"];
const ED25519_KEY_BYTES = 32;
const UNCOMPRESSED_POINT = 4;
const CURVES = new Map([
  ["1.3.132.0.33", { name: "P-224", coordinateBytes: 28 }],
  ["1.2.840.10045.3.1.7", { name: "P-256", coordinateBytes: 32 }],
  ["1.3.132.0.34", { name: "P-384", coordinateBytes: 48 }],
  ["1.3.132.0.35", { name: "P-521", coordinateBytes: 66 }],
]);

/** Reads a SubjectPublicKeyInfo. Returns undefined for a key that Go's x509 package cannot parse, such as one on another curve. */
export function readKeyParameters(publicKey: Bytes): KeyParameters | undefined {
  const [algorithm, bitString] = elementsIn(readElements(publicKey)?.[0]);
  const [id, parameters] = elementsIn(algorithm);
  if (id?.tag !== TAG.oid || bitString?.tag !== TAG.bits) return undefined;
  const key = bitString.content.subarray(1);
  switch (objectIdText(id.content)) {
    case RSA: {
      const [modulus] = elementsIn(readElements(key)?.[0]);
      if (modulus?.tag !== TAG.integer) return undefined;
      return { kind: "rsa", bits: 8 * (modulus.content.length - (modulus.content[0] === 0 ? 1 : 0)) };
    }
    case EC: {
      const curve = parameters?.tag === TAG.oid ? CURVES.get(objectIdText(parameters.content)) : undefined;
      if (curve === undefined || key[0] !== UNCOMPRESSED_POINT || key.length !== 1 + 2 * curve.coordinateBytes) return undefined;
      return { kind: "ecdsa", curve: curve.name };
    }
    case ED25519:
      return parameters === undefined && key.length === ED25519_KEY_BYTES ? { kind: "ed25519" } : undefined;
    default:
      return { kind: "unknown" };
  }
}
