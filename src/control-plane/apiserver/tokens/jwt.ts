import { createHash, createPrivateKey, createPublicKey, type KeyObject } from "node:crypto";
import { type JwtPart, jwtText, readJwt, signedJwt } from "../../../lib/pki/codec/index.ts";
import { type JwtSigner, jwtSignerOf, privateKeyPems } from "../../../lib/pki/index.ts";

/** Claims of a service account's token (RFC 7519, and Kubernetes' private ones). Times in seconds since 1970. */
export interface TokenClaims {
  readonly iss: string;
  readonly sub: string;
  readonly aud: readonly string[];
  readonly exp: number;
  readonly iat: number;
  readonly nbf: number;
  readonly jti: string;
  readonly "kubernetes.io": {
    readonly namespace: string;
    readonly serviceaccount: { readonly name: string; readonly uid: string };
    readonly pod?: { readonly name: string; readonly uid: string };
    readonly node?: { readonly name: string; readonly uid?: string };
    readonly secret?: { readonly name: string; readonly uid: string };
    readonly warnafter?: number;
  };
}

/** Issuer of tokens that are kept in secrets: they have no times, audience or id. */
export const SECRET_ISSUER = "kubernetes/serviceaccount";
export interface SecretTokenClaims {
  readonly iss: typeof SECRET_ISSUER;
  readonly sub: string;
  readonly "kubernetes.io/serviceaccount/namespace": string;
  readonly "kubernetes.io/serviceaccount/secret.name": string;
  readonly "kubernetes.io/serviceaccount/service-account.name": string;
  readonly "kubernetes.io/serviceaccount/service-account.uid": string;
}
export const isOfSecret = (claims: AnyClaims): claims is SecretTokenClaims => claims.iss === SECRET_ISSUER;
export type AnyClaims = TokenClaims | SecretTokenClaims;

const TOKEN_BYTES_MAX = 64 * 1024;
/** Tokens whose valid signature is cached: a verification costs as much as the rest of a small read. */
const REMEMBERED_MAX = 1_000;
const REMEMBERED_BYTES_MAX = 4 * 1024;

const ALGORITHM_OF_CURVE: Readonly<Record<string, string>> = { prime256v1: "ES256", secp384r1: "ES384", secp521r1: "ES512" };
/** Returns the algorithm that Kubernetes uses with such a key, or undefined if it does not support the key. */
export const tokenAlgorithmOf = (key: KeyObject): string | undefined =>
  key.asymmetricKeyType === "rsa" ? "RS256" : ALGORITHM_OF_CURVE[key.asymmetricKeyDetails?.namedCurve ?? ""];

interface Verifier {
  readonly id: string;
  readonly algorithm: string;
  readonly key: KeyObject;
  readonly signer: JwtSigner;
}
function toVerifier(key: KeyObject): Verifier {
  const algorithm = tokenAlgorithmOf(key) ?? "ES256";
  const id = createHash("sha256")
    .update(key.export({ type: "spki", format: "der" }))
    .digest("base64url");
  return { id, algorithm, key, signer: jwtSignerOf(algorithm, key) };
}

/** Signs with one key that all masters have, and verifies with that key and any others that are trusted. */
export class TokenKey {
  readonly #algorithm: string;
  readonly #sign: (data: Uint8Array) => Buffer;
  readonly #verifiers: readonly Verifier[];
  /** Cache of tokens with a valid signature, oldest first. All other conditions are checked each time. */
  readonly #good = new Map<string, AnyClaims>();
  readonly id: string;

  /** The first key in `pem` signs, and any further ones are only trusted. */
  constructor(pem: string, publicKeys: readonly KeyObject[] = []) {
    const key = createPrivateKey(pem);
    const own = toVerifier(createPublicKey(key));
    const others = [...privateKeyPems(pem).map((one) => createPublicKey(one)), ...publicKeys];
    this.#verifiers = [...new Map([own, ...others.map(toVerifier)].map((one) => [one.id, one])).values()];
    this.#algorithm = own.algorithm;
    this.#sign = jwtSignerOf(own.algorithm, key).sign as (data: Uint8Array) => Buffer;
    this.id = own.id;
  }

  sign(claims: object): string {
    const text = jwtText({ alg: this.#algorithm, kid: this.id }, claims);
    return signedJwt(text, this.#sign(Buffer.from(text)));
  }

  /** undefined: no token of this key. Says nothing about its time. */
  verify(token: string): AnyClaims | undefined {
    const cached = this.#good.get(token);
    if (cached) return cached;
    const claims = this.#checked(token);
    if (claims && token.length <= REMEMBERED_BYTES_MAX) this.#remember(token, claims);
    return claims;
  }
  #remember(token: string, claims: AnyClaims): void {
    const [oldest] = this.#good.keys();
    if (this.#good.size >= REMEMBERED_MAX && oldest !== undefined) this.#good.delete(oldest);
    this.#good.set(token, claims);
  }
  #checked(token: string): AnyClaims | undefined {
    if (token.length > TOKEN_BYTES_MAX) return undefined;
    const jwt = readJwt(token, { spelling: "canonical" });
    if (jwt === undefined) return undefined;
    const isSigner = ({ algorithm, signer }: Verifier): boolean =>
      jwt.header["alg"] === algorithm && signer.verify(Buffer.from(jwt.signed), jwt.signature);
    return this.#verifiers.some(isSigner) ? claimsOf(jwt.claims()) : undefined;
  }

  /** The public keys as a JSON Web Key Set (RFC 7517), for clients that verify tokens themselves. */
  jwks(): { readonly keys: readonly { readonly alg: string }[] } {
    const keys = this.#verifiers.map(({ id, algorithm, key }) => {
      const { kty, crv, x, y, n, e } = key.export({ format: "jwk" });
      return { use: "sig", kty, kid: id, ...(kty === "RSA" ? { alg: algorithm, n, e } : { crv, alg: algorithm, x, y }) };
    });
    return { keys };
  }
}

function claimsOf(value: JwtPart | undefined): AnyClaims | undefined {
  if (value?.["iss"] === SECRET_ISSUER) return value as unknown as SecretTokenClaims;
  const c = (value ?? {}) as Partial<TokenClaims>;
  const k = c["kubernetes.io"];
  const whole =
    typeof c.sub === "string" && Array.isArray(c.aud) && typeof c.exp === "number" && typeof k?.serviceaccount?.name === "string";
  return whole ? (c as TokenClaims) : undefined;
}
