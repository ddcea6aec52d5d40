import type { JsonObject } from "../../../kube/meta/index.ts";
import type { Clock, Log } from "../../../lib/host/index.ts";
import { readJwt } from "../../../lib/pki/codec/index.ts";
import { type Judged, termsFault, userFrom } from "./claims.ts";
import type { IssuerConfig } from "./config.ts";
import { DistributedClaims } from "./distributed.ts";
import { AuthenticationConfigError } from "./errors.ts";
import { IssuerKeys } from "./keys.ts";

export interface OidcParts {
  readonly clock: Pick<Clock, "monotonicMs" | "wallMs">;
  readonly log: Log;
}

interface Issuer {
  readonly config: IssuerConfig;
  readonly keys: IssuerKeys;
  readonly distributed: DistributedClaims;
}

/** Tokens of OpenID Connect: each is checked by the issuer that it names, and by no other. */
export class OidcTokens {
  readonly #parts: OidcParts;
  #issuers: ReadonlyMap<string, Issuer> = new Map();

  constructor(issuers: readonly IssuerConfig[], parts: OidcParts) {
    this.#parts = parts;
    this.#issuers = this.#reached(issuers);
  }
  /**
   * Accepts tokens of these issuers, and of no others, from now on. The keys of new ones are read first: if one does not answer, this rejects
   * and all stays as it was, for users must not be locked out by a wrong address. Issuers that stay may be away at the moment.
   */
  async use(issuers: readonly IssuerConfig[]): Promise<void> {
    const next = this.#reached(issuers);
    const fresh = [...next.values()].filter(({ config, keys }) => this.#issuers.get(config.url)?.keys !== keys);
    const faults = await Promise.all(fresh.map(({ config, keys }) => keys.refresh().then(() => [], faultOf(config))));
    if (faults.flat().length > 0) throw new AuthenticationConfigError(faults.flat().join("; "));
    this.#issuers = next;
  }
  /** Issuers that stay at their address keep their keys. */
  #reached(issuers: readonly IssuerConfig[]): ReadonlyMap<string, Issuer> {
    const keysOf = (config: IssuerConfig): IssuerKeys => {
      const known = this.#issuers.get(config.url);
      const isSame = known !== undefined && known.config.discoveryUrl === config.discoveryUrl && known.config.ca === config.ca;
      return isSame ? known.keys : new IssuerKeys(config, this.#parts.clock);
    };
    return new Map(
      issuers.map((config) => [
        config.url,
        { config, keys: keysOf(config), distributed: new DistributedClaims(config, this.#parts.clock) },
      ]),
    );
  }

  /** Undefined: no token of these issuers. */
  async check(token: string): Promise<Judged | undefined> {
    const jwt = readJwt(token, { spelling: "any" });
    const claims = jwt?.claims() as JsonObject | undefined;
    const issuer = this.#issuers.get(issuerIn(claims));
    if (jwt === undefined || claims === undefined || issuer === undefined) return undefined;
    if (issuer.config.algorithms?.includes(String(jwt.header["alg"])) === false)
      return { kind: "refused", why: "oidc: verify token: id token signed with unsupported algorithm" };
    try {
      if (!(await issuer.keys.verify(jwt))) return { kind: "refused", why: "oidc: verify token: failed to verify id token signature" };
    } catch (error) {
      const why = (error as Error).message;
      this.#parts.log.warn("cannot fetch a token issuer's keys", { issuer: issuer.config.url, why });
      return { kind: "refused", why: `oidc: verify token: ${why}` };
    }
    const nowMs = this.#parts.clock.wallMs();
    // A token that counts for nothing causes no request.
    if (termsFault(claims, issuer.config, nowMs) !== undefined) return userFrom(claims, issuer.config, nowMs);
    try {
      return userFrom(await issuer.distributed.expand(claims, Buffer.from(jwt.signature).toString("base64")), issuer.config, nowMs);
    } catch (error) {
      const why = (error as Error).message;
      this.#parts.log.warn("cannot fetch the groups of a token", { issuer: issuer.config.url, why });
      return { kind: "refused", why: `oidc: could not expand distributed claims: ${why}` };
    }
  }
}

const faultOf =
  ({ url }: IssuerConfig) =>
  (error: Error): readonly string[] => [`the keys of the issuer ${url} cannot be read: ${error.message}`];

/** Google's tokens may name it without https. Source: OpenID Connect Core 1.0, section 15.6.2. */
function issuerIn(claims: JsonObject | undefined): string {
  const issuer = String(claims?.["iss"]);
  return issuer === "accounts.google.com" ? `https://${issuer}` : issuer;
}
