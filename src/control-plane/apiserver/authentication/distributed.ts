import { isObject, type Json, type JsonObject } from "../../../kube/meta/index.ts";
import type { Clock } from "../../../lib/host/index.ts";
import { HttpClient } from "../../../lib/http/index.ts";
import { readJwt } from "../../../lib/pki/codec/index.ts";
import { termsFault } from "./claims.ts";
import type { IssuerConfig } from "./config.ts";
import { readFromIssuer } from "./issuer-request.ts";
import { IssuerKeys } from "./keys.ts";
import { CLAIM_MS_MAX, CLAIMS_MAX, ISSUERS_MAX } from "./limits.ts";

interface Source {
  readonly endpoint: string;
  readonly token: string | undefined;
}
/** Where a claim is that a token only refers to (OpenID Connect Core 1.0, section 5.6.2); undefined: the token refers to none. */
function sourceOf(claims: JsonObject, claim: string): Source | undefined {
  const names = claims["_claim_names"];
  if (Object.hasOwn(claims, claim) || names === undefined) return undefined;
  if (!isObject(names)) throw new Error("error parsing distributed claim names");
  const sources = claims["_claim_sources"];
  if (!isObject(sources)) throw new Error("no claim sources");
  const name = names[claim];
  if (typeof name !== "string") return undefined;
  const source = sources[name];
  if (!isObject(source)) throw new Error(`id token _claim_names contained a source ${name} missing in _claims_sources`);
  const { endpoint, access_token: token } = source;
  // One without an endpoint holds its claims itself, which Kubernetes does not read.
  if (typeof endpoint !== "string" || endpoint === "") return undefined;
  return { endpoint, token: typeof token === "string" && token !== "" ? token : undefined };
}

/** Fetches the claim with a user's groups where a token has too many of them to carry. */
export class DistributedClaims {
  readonly #config: IssuerConfig;
  readonly #clock: Pick<Clock, "monotonicMs" | "wallMs">;
  readonly #client = new HttpClient();
  readonly #keys = new Map<string, IssuerKeys>();
  /** By the token's signature: a client uses its token for many requests. */
  readonly #known = new Map<string, { readonly value: Json; readonly untilMs: number }>();

  constructor(config: IssuerConfig, clock: Pick<Clock, "monotonicMs" | "wallMs">) {
    this.#config = config;
    this.#clock = clock;
  }

  /** The claims of a verified token with its groups. Rejects where they cannot be had. */
  async expand(claims: JsonObject, signature: string): Promise<JsonObject> {
    const { groups } = this.#config;
    const source = groups?.kind === "claim" ? sourceOf(claims, groups.claim) : undefined;
    if (groups?.kind !== "claim" || source === undefined) return claims;
    const known = this.#known.get(signature);
    const nowMs = this.#clock.monotonicMs();
    if (known !== undefined && known.untilMs > nowMs) return { ...claims, [groups.claim]: known.value };
    const value = await this.#fetch(source, groups.claim);
    remember(this.#known, signature, { value, untilMs: nowMs + CLAIM_MS_MAX }, CLAIMS_MAX);
    return { ...claims, [groups.claim]: value };
  }

  async #fetch({ endpoint, token }: Source, claim: string): Promise<Json> {
    const asked = { address: endpoint, ca: this.#config.ca, accept: "application/jwt", ...(token === undefined ? {} : { token }) };
    const jwt = readJwt((await readFromIssuer(this.#client, asked)).trim(), { spelling: "any" });
    const claims = jwt?.claims() as JsonObject | undefined;
    if (jwt === undefined || claims === undefined) throw new Error(`${endpoint} answers with no token`);
    const issuer = String(claims["iss"]);
    if (!(await this.#keysOf(issuer).verify(jwt))) throw new Error(`verify distributed claim token: ${issuer} did not sign it`);
    const fault = termsFault(claims, this.#config, this.#clock.wallMs());
    if (fault !== undefined) throw new Error(`verify distributed claim token: ${fault}`);
    const value = claims[claim];
    if (value === undefined) throw new Error(`jwt returned by distributed claim endpoint "${endpoint}" did not contain claim: ${claim}`);
    return value;
  }
  #keysOf(issuer: string): IssuerKeys {
    const known = this.#keys.get(issuer);
    if (known !== undefined) return known;
    const discoveryUrl = `${issuer.replace(/\/$/, "")}/.well-known/openid-configuration`;
    const keys = new IssuerKeys({ url: issuer, discoveryUrl, ca: this.#config.ca }, this.#clock);
    remember(this.#keys, issuer, keys, ISSUERS_MAX);
    return keys;
  }
}
function remember<T>(known: Map<string, T>, key: string, value: T, most: number): void {
  known.delete(key);
  known.set(key, value);
  const [oldest] = known.keys();
  if (known.size > most && oldest !== undefined) known.delete(oldest);
}
