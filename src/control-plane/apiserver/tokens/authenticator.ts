import type { KeyObject } from "node:crypto";
import type { Family } from "../../../lib/base/index.ts";
import type { ApiRequest, CredentialNotes } from "../chain/index.ts";
import { TOKEN_PROTOCOL, userOf } from "../chain/index.ts";
import type { ObjectReader, User } from "../resources/index.ts";
import { bindingFault } from "./bindings.ts";
import { isOfSecret, type SecretTokenClaims, type TokenClaims, type TokenKey } from "./jwt.ts";
import { type MarkUsed, partsOf, SecretTokens } from "./secret-tokens.ts";

export const ISSUER = "https://kubernetes.default.svc.cluster.local";

/** Configures service account tokens, like kube-apiserver's --service-account-* flags and --api-audiences. */
export interface TokenSettings {
  /** New tokens name the first issuer, and all of them are accepted. */
  readonly issuers: readonly [string, ...string[]];
  /** A request's token must have one of these audiences, which are the API's own. */
  readonly audiences: readonly string[];
  /** Keys that are trusted besides the signing key. */
  readonly publicKeys?: readonly KeyObject[];
  /** A longer requested lifetime is shortened to this. */
  readonly lifetimeSecondsMax?: number | undefined;
  /** Whether tokens that are injected into pods stay valid for a year. */
  readonly extendsPodTokenLifetime: boolean;
}
export const USUAL_TERMS: TokenSettings = { issuers: [ISSUER], audiences: [ISSUER], extendsPodTokenLifetime: true };

/** Masters' clocks differ a little: a token that another master has just signed must be valid at once. */
const CLOCK_SKEW_SECONDS = 60;

export type TokenAnswer =
  | {
      readonly kind: "valid";
      readonly user: User;
      /** Those of the question that the token is for. */
      readonly audiences: readonly string[];
      /** When the token expires (milliseconds since 1970), if that ends its streams too. */
      readonly untilMs?: number;
      readonly notes?: CredentialNotes;
    }
  | { readonly kind: "invalid"; readonly why: string; readonly notes?: CredentialNotes };

/** The token that a request brings, wherever it stands. */
export const bearerToken = (request: ApiRequest): string | undefined =>
  /^bearer\s+(\S.*)$/is.exec((request.header("authorization") ?? "").trim())?.[1] ?? protocolToken(request);
/** Browsers cannot set headers for a WebSocket, so the token is sent as an additional protocol name. */
function protocolToken(request: ApiRequest): string | undefined {
  if (request.header("upgrade")?.toLowerCase() !== "websocket") return undefined;
  const protocols = (request.header("sec-websocket-protocol") ?? "").split(",").map((p) => p.trim());
  const tokens = protocols.filter((p) => p.startsWith(TOKEN_PROTOCOL));
  if (tokens.length === 0) return undefined;
  // Two tokens, or a token without another protocol, are invalid.
  if (tokens.length > 1 || protocols.length < 2) return "";
  return Buffer.from((tokens[0] as string).slice(TOKEN_PROTOCOL.length), "base64url").toString("utf8");
}

/**
 * Authenticates service account tokens: signed by this cluster, not expired, for this audience, and bound to an account (and pod or node)
 * that still exists with the same uid.
 */
export class ServiceAccountTokens {
  readonly #key: Pick<TokenKey, "verify">;
  readonly #reader: ObjectReader;
  readonly #nowMs: () => number;
  readonly #ofSecrets: SecretTokens;
  readonly #terms: TokenSettings;

  constructor(key: Pick<TokenKey, "verify">, reader: ObjectReader, nowMs: () => number, markUsed: MarkUsed, terms = USUAL_TERMS) {
    this.#terms = terms;
    this.#key = key;
    this.#reader = reader;
    this.#nowMs = nowMs;
    this.#ofSecrets = new SecretTokens(reader, nowMs, markUsed);
  }

  families(): readonly Family[] {
    return this.#ofSecrets.families();
  }

  /** For TokenReview: `audiences` empty means the API's own. */
  async check(token: string, audiences: readonly string[]): Promise<TokenAnswer> {
    const invalid = (why: string): TokenAnswer => ({ kind: "invalid", why });
    const claims = this.#key.verify(token);
    if (!claims) return invalid("invalid bearer token");
    if (isOfSecret(claims)) {
      const own = this.#terms.audiences;
      const common = audiences.length === 0 ? own : audiences.filter((a) => own.includes(a));
      if (common.length === 0) return invalid("invalid bearer token, token audiences do not match");
      const { fault, ...notes } = await this.#ofSecrets.judge(token, claims);
      return fault === undefined
        ? { kind: "valid", user: secretUser(claims), audiences: common, ...notes }
        : { ...invalid(`invalid bearer token, ${fault}`), ...notes };
    }
    if (!this.#terms.issuers.includes(claims.iss)) return invalid("invalid bearer token");
    const now = this.#nowMs() / 1_000;
    if (claims.exp <= now) return invalid("invalid bearer token, service account token has expired");
    if (claims.nbf > now + CLOCK_SKEW_SECONDS) return invalid("invalid bearer token, service account token is not valid yet");
    const common = claims.aud.filter((a) => audiences.includes(a));
    if (common.length === 0) {
      const list = (l: readonly string[]): string => `[${l.map((a) => JSON.stringify(a)).join(" ")}]`;
      return invalid(`invalid bearer token, token audiences ${list(claims.aud)} is invalid for the target audiences ${list(audiences)}`);
    }
    const gone = await bindingFault(this.#reader, claims, this.#nowMs());
    return gone ? invalid(`invalid bearer token, ${gone}`) : { kind: "valid", user: rememberedUser(claims), audiences: common };
  }
}

const groupsOf = (namespace: string): readonly string[] => ["system:serviceaccounts", `system:serviceaccounts:${namespace}`];

function secretUser(claims: SecretTokenClaims): User {
  const { namespace, account, uid } = partsOf(claims);
  return userOf(`system:serviceaccount:${namespace}:${account}`, groupsOf(namespace), { uid });
}

/** By the claims that the key remembers: clients send the same token with each request. */
const accounts = new WeakMap<TokenClaims, User>();
function rememberedUser(claims: TokenClaims): User {
  const known = accounts.get(claims);
  if (known !== undefined) return known;
  const user = accountUser(claims);
  accounts.set(claims, user);
  return user;
}

export function accountUser(claims: TokenClaims): User {
  const { namespace, serviceaccount, pod, node } = claims["kubernetes.io"];
  const extra = new Map<string, readonly string[]>([["authentication.kubernetes.io/credential-id", [`JTI=${claims.jti}`]]]);
  if (pod) {
    extra.set("authentication.kubernetes.io/pod-name", [pod.name]);
    extra.set("authentication.kubernetes.io/pod-uid", [pod.uid]);
  }
  if (node) {
    extra.set("authentication.kubernetes.io/node-name", [node.name]);
    if (node.uid) extra.set("authentication.kubernetes.io/node-uid", [node.uid]);
  }
  return userOf(`system:serviceaccount:${namespace}:${serviceaccount.name}`, groupsOf(namespace), { uid: serviceaccount.uid, extra });
}
