import {
  constants,
  createHmac,
  createPrivateKey,
  createPublicKey,
  type KeyObject,
  sign as signRaw,
  timingSafeEqual,
  verify as verifyRaw,
} from "node:crypto";
import { promisify } from "node:util";
import type { Bytes } from "../base/index.ts";

/** What one of JWT's algorithms (RFC 7518, RFC 8037) does with bytes. */
export interface JwtSigner {
  /** Undefined if there is only a public key. */
  readonly sign: ((data: Bytes) => Buffer) | undefined;
  /** The same on another thread: an RSA signature takes a millisecond. */
  readonly signAside: ((data: Bytes) => Promise<Buffer>) | undefined;
  verify(data: Bytes, signature: Bytes): boolean;
}
export interface JwtKeys {
  /** PEM; for HMAC the private one is the secret itself. */
  readonly publicKey: Bytes | undefined;
  readonly privateKey: Bytes | undefined;
}
export type JwtKeyFault = "unknown algorithm" | "no key" | "unreadable key" | "keys of different pairs" | "key of another algorithm";
export class JwtKeyError extends Error {
  override readonly name = "JwtKeyError";
  readonly fault: JwtKeyFault;
  constructor(fault: JwtKeyFault, options?: ErrorOptions) {
    super(fault, options);
    this.fault = fault;
  }
}

interface Scheme {
  readonly type: "hmac" | "rsa" | "ec" | "ed25519";
  readonly hash: string | null;
  readonly pss?: boolean;
  readonly curve?: string;
}
const SCHEMES: ReadonlyMap<string, Scheme> = new Map<string, Scheme>([
  ["EdDSA", { type: "ed25519", hash: null }],
  ...["256", "384", "512"].flatMap((bits): [string, Scheme][] => {
    const hash = `sha${bits}`;
    return [
      [`HS${bits}`, { type: "hmac", hash }],
      [`RS${bits}`, { type: "rsa", hash }],
      [`PS${bits}`, { type: "rsa", hash, pss: true }],
    ];
  }),
  ["ES256", { type: "ec", hash: "sha256", curve: "prime256v1" }],
  ["ES384", { type: "ec", hash: "sha384", curve: "secp384r1" }],
  ["ES512", { type: "ec", hash: "sha512", curve: "secp521r1" }],
]);
const asyncSign = promisify(signRaw);

/** Throws JwtKeyError if the keys do not fit the algorithm, or each other. */
export function createJwtSigner(algorithm: string, keys: JwtKeys): JwtSigner {
  const scheme = SCHEMES.get(algorithm);
  if (scheme === undefined) throw new JwtKeyError("unknown algorithm");
  if (scheme.type === "hmac") return hmacSigner(keys, scheme.hash as string);
  const { publicKey, privateKey } = readKeys(keys);
  const fits = publicKey.asymmetricKeyType === scheme.type && publicKey.asymmetricKeyDetails?.namedCurve === scheme.curve;
  if (!fits) throw new JwtKeyError("key of another algorithm");
  return asymmetricSigner(scheme, publicKey, privateKey);
}

/** Accepts a private or a public key. The key is not validated, so that clusters with an externally created service account key keep working. */
export function jwtSignerOf(algorithm: string, key: KeyObject): JwtSigner {
  const scheme = SCHEMES.get(algorithm);
  if (scheme === undefined) throw new JwtKeyError("unknown algorithm");
  return key.type === "private" ? asymmetricSigner(scheme, createPublicKey(key), key) : asymmetricSigner(scheme, key, undefined);
}

function hmacSigner({ privateKey }: JwtKeys, hash: string): JwtSigner {
  if (privateKey === undefined || privateKey.length === 0) throw new JwtKeyError("no key");
  const sign = (data: Bytes): Buffer => createHmac(hash, privateKey).update(data).digest();
  return {
    sign,
    signAside: async (data) => sign(data),
    verify: (data, signature) => {
      const expected = sign(data);
      return signature.length === expected.length && timingSafeEqual(signature, expected);
    },
  };
}

function asymmetricSigner({ type, hash, pss }: Scheme, publicKey: KeyObject, privateKey: KeyObject | undefined): JwtSigner {
  const options = {
    ...(pss ? { padding: constants.RSA_PKCS1_PSS_PADDING } : {}),
    ...(type === "ec" ? { dsaEncoding: "ieee-p1363" as const } : {}),
  };
  const saltOf = (saltLength: number) => (pss ? { saltLength } : {});
  const verifying = { key: publicKey, ...options, ...saltOf(constants.RSA_PSS_SALTLEN_AUTO) };
  const signing = privateKey && { key: privateKey, ...options, ...saltOf(constants.RSA_PSS_SALTLEN_DIGEST) };
  return {
    sign: signing && ((data) => signRaw(hash, data, signing)),
    signAside: signing && ((data) => asyncSign(hash, data, signing)),
    verify: (data, signature) => verifyRaw(hash, data, verifying, signature),
  };
}

function readKeys(keys: JwtKeys): { readonly publicKey: KeyObject; readonly privateKey: KeyObject | undefined } {
  const privateKey = keys.privateKey && readKey(createPrivateKey, keys.privateKey);
  const publicKey = keys.publicKey && readKey(createPublicKey, keys.publicKey);
  const derived = privateKey && createPublicKey(privateKey);
  if (derived && publicKey && !derived.equals(publicKey)) throw new JwtKeyError("keys of different pairs");
  const verifying = derived ?? publicKey;
  if (verifying === undefined) throw new JwtKeyError("no key");
  return { privateKey, publicKey: verifying };
}
function readKey(read: (pem: Buffer) => KeyObject, pem: Bytes): KeyObject {
  try {
    return read(Buffer.from(pem));
  } catch (cause) {
    throw new JwtKeyError("unreadable key", { cause });
  }
}
