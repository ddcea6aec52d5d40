import { unreachable } from "../../../lib/base/index.ts";
import { jwtText, readJwt, signedJwt } from "../../../lib/pki/codec/index.ts";
import { createJwtSigner, JwtKeyError, type JwtKeyFault, type JwtKeys, type JwtSigner } from "../../../lib/pki/index.ts";
import { EtcdError } from "../../../store/etcd/api/index.ts";
import type { Tokens } from "../../../store/etcd/member/index.ts";

type Signed = Extract<Tokens, { readonly kind: "signed" }>;
type Identity = Parameters<Signed["sign"]>[0];

/** Keys, method or options that no token can be made or checked with. The words are etcd's. */
export class AuthOptionsError extends Error {
  override readonly name = "AuthOptionsError";
}

export interface JwtOptions extends JwtKeys {
  /** RS256, ES384, ... */
  readonly method: string;
  readonly ttlMs: number;
}
interface Verified {
  readonly identity: Identity;
  readonly fromMs: number;
  readonly untilMs: number;
}

const VERIFIED_MAX = 4_096;

/** Tokens that carry user and auth revision under a signature: RFC 7519 with the one method that is configured, whatever a token says. */
export function createJwt(options: JwtOptions, nowMs: () => number = Date.now): Signed {
  const signer = signerOf(options);
  const cache = new Map<string, Verified>();
  const header = { alg: options.method, typ: "JWT" };
  return {
    kind: "signed",
    sign: async ({ user, revision }) => {
      if (signer.signAside === undefined) throw new EtcdError("verifyOnly");
      const exp = Math.floor((nowMs() + options.ttlMs) / 1_000);
      const text = jwtText(header, { exp, revision, username: user });
      return signedJwt(text, await signer.signAside(Buffer.from(text)));
    },
    verify: (token) => {
      const verified = cache.get(token) ?? verifyToken(token, options.method, signer);
      if (verified === undefined) return undefined;
      if (!cache.has(token)) {
        if (cache.size >= VERIFIED_MAX) cache.delete(cache.keys().next().value ?? "");
        cache.set(token, verified);
      }
      const now = nowMs();
      return now < verified.untilMs && now >= verified.fromMs ? verified.identity : undefined;
    },
  };
}

function verifyToken(token: string, method: string, signer: JwtSigner): Verified | undefined {
  const jwt = readJwt(token, { spelling: "any" });
  if (jwt?.header["alg"] !== method || !signer.verify(Buffer.from(jwt.signed), jwt.signature)) return undefined;
  const { username, revision, exp, nbf } = jwt.claims() ?? {};
  if (typeof username !== "string" || typeof revision !== "number") return undefined;
  if (!isTime(exp) || !isTime(nbf)) return undefined;
  return {
    identity: { user: username, revision },
    fromMs: nbf === undefined ? 0 : nbf * 1_000,
    untilMs: exp === undefined ? Number.POSITIVE_INFINITY : exp * 1_000,
  };
}
const isTime = (value: unknown): value is number | undefined => value === undefined || typeof value === "number";

function signerOf(options: JwtOptions): JwtSigner {
  try {
    return createJwtSigner(options.method, options);
  } catch (error) {
    if (!(error instanceof JwtKeyError)) throw error;
    throw new AuthOptionsError(keyFaultText(error.fault, options.method), { cause: error.cause });
  }
}
function keyFaultText(fault: JwtKeyFault, method: string): string {
  switch (fault) {
    case "unknown algorithm":
      return "auth: invalid auth options";
    case "no key":
      return "auth: missing key data";
    case "unreadable key":
      return "auth: a key cannot be read: it must be PEM";
    case "keys of different pairs":
      return "auth: public and private keys don't match";
    case "key of another algorithm":
      return `auth: the key does not fit sign-method ${method}`;
    default:
      return unreachable(fault);
  }
}
