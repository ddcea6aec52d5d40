import { generateKeyPair, generateKeyPairSync, type KeyObject, sign } from "node:crypto";
import { promisify } from "node:util";
import type { Bytes } from "../base/index.ts";
import { bits, explicit, integer, OBJECT_IDS, oid, sequence } from "./codec/index.ts";

interface KeyType {
  readonly generate: () => Promise<{ readonly publicKey: KeyObject; readonly privateKey: KeyObject }>;
  readonly hash: string | null;
  /** This is the AlgorithmIdentifier of the signature, as DER. */
  readonly algorithm: Bytes;
}

const generate = promisify(generateKeyPair);
const NULL = Uint8Array.of(5, 0);
const rsa = (modulusLength: number): KeyType => ({
  generate: () => generate("rsa", { modulusLength }),
  hash: "sha256",
  algorithm: sequence(oid("1.2.840.113549.1.1.11"), NULL),
});
const ecdsa = (namedCurve: string, hash: string, id: string): KeyType => ({
  generate: () => generate("ec", { namedCurve }),
  hash,
  algorithm: sequence(oid(id)),
});
/** This takes microseconds, so it needs no other thread. */
const generateEd25519: KeyType["generate"] = async () => generateKeyPairSync("ed25519");
/** The names are those of a pod's `podCertificate.keyType`. */
const KEY_TYPES = new Map<string, KeyType>([
  ["RSA3072", rsa(3072)],
  ["RSA4096", rsa(4096)],
  ["ECDSAP256", ecdsa("P-256", "sha256", OBJECT_IDS.ecdsaWithSha256)],
  ["ECDSAP384", ecdsa("P-384", "sha384", "1.2.840.10045.4.3.3")],
  ["ECDSAP521", ecdsa("P-521", "sha512", "1.2.840.10045.4.3.4")],
  ["ED25519", { generate: generateEd25519, hash: null, algorithm: sequence(oid("1.3.101.112")) }],
]);

export interface StubRequest {
  /** This PKCS #10 request in DER has no names. It only proves possession of the key. */
  readonly der: Bytes;
  /** The private key is in PKCS #8. */
  readonly keyPem: string;
}

/** Generates a key and a request for it. The key is generated in the thread pool, because an RSA key can take seconds. */
export async function makeStubRequest(keyType: string): Promise<StubRequest> {
  const type = KEY_TYPES.get(keyType);
  if (type === undefined) throw new RangeError(`unknown key type ${JSON.stringify(keyType)}`);
  const { publicKey, privateKey } = await type.generate();
  const body = sequence(
    integer(Uint8Array.of(0)),
    sequence(),
    publicKey.export({ type: "spki", format: "der" }),
    explicit(0, Buffer.alloc(0)),
  );
  return {
    der: sequence(body, type.algorithm, bits(sign(type.hash, body, privateKey))),
    keyPem: privateKey.export({ type: "pkcs8", format: "pem" }).toString(),
  };
}
