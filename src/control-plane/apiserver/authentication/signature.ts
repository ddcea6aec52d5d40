import { flattenedVerify, importJWK, type JWK } from "jose";
import type { ReadJwt } from "../../../lib/pki/codec/index.ts";

/** Only these JWK parameters are imported. Others, such as `key_ops`, would make WebCrypto reject keys that kube-apiserver accepts. */
const PUBLIC_PARAMETERS: ReadonlySet<string> = new Set(["kty", "crv", "x", "y", "n", "e"]);

/** Returns whether one of the keys signed the token with the algorithm `alg`. `jwt` has been parsed, but not verified yet. */
export async function isSignedByAny(keys: readonly JWK[], alg: string, jwt: ReadJwt): Promise<boolean> {
  // `signed` is the part of the token that the signature covers: "HEADER.PAYLOAD".
  const [header = "", payload = ""] = jwt.signed.split(".");
  const jws = { protected: header, payload, signature: Buffer.from(jwt.signature).toString("base64url") };
  for (const key of keys) {
    const publicKey = Object.fromEntries(Object.entries(key).filter(([name]) => PUBLIC_PARAMETERS.has(name)));
    try {
      await flattenedVerify(jws, await importJWK(publicKey, alg), { algorithms: [alg] });
      return true;
    } catch {
      // The signature is wrong, or the key's type does not fit the algorithm. Try the next key.
    }
  }
  return false;
}
