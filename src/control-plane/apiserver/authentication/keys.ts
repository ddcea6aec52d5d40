import type { JWK } from "jose";
import { encodeJson, parseJson } from "../../../kube/meta/index.ts";
import type { Clock } from "../../../lib/host/index.ts";
import { HttpClient } from "../../../lib/http/index.ts";
import type { ReadJwt } from "../../../lib/pki/codec/index.ts";
import type { IssuerConfig } from "./config.ts";
import { readFromIssuer } from "./issuer-request.ts";
import { KEYS_MS_MAX, KEYS_PAUSE_MS } from "./limits.ts";

/** Only asymmetric algorithms are accepted, because a shared secret would let each of the issuer's clients sign tokens. */
const ALGORITHMS: ReadonlySet<string> = new Set(["RS256", "RS384", "RS512", "ES256", "ES384", "ES512", "PS256", "PS384", "PS512", "EdDSA"]);

/** The signing keys of one issuer: read when a token needs them, and again when one names a key that is not known. */
export class IssuerKeys {
  readonly #config: Pick<IssuerConfig, "url" | "discoveryUrl" | "ca">;
  readonly #clock: Pick<Clock, "monotonicMs">;
  readonly #client = new HttpClient();
  #keys: readonly JWK[] = [];
  #readMs = Number.NEGATIVE_INFINITY;
  #reading: Promise<void> | undefined;

  constructor(config: Pick<IssuerConfig, "url" | "discoveryUrl" | "ca">, clock: Pick<Clock, "monotonicMs">) {
    this.#config = config;
    this.#clock = clock;
  }

  /** Whether one of the issuer's keys signed this. Rejects when the keys cannot be read. */
  async verify(jwt: ReadJwt): Promise<boolean> {
    const { alg, kid } = jwt.header;
    if (typeof alg !== "string" || !ALGORITHMS.has(alg)) return false;
    // Most clusters have no issuer, and never load jose.
    const { isSignedByAny } = await import("./signature.ts");
    const isSignedBy = (keys: readonly JWK[]): Promise<boolean> =>
      isSignedByAny(
        keys.filter((key) => fits(key, alg, kid)),
        alg,
        jwt,
      );
    const cachedKeys = this.#keys;
    const isValid = await isSignedBy(cachedKeys);
    const ageMs = this.#clock.monotonicMs() - this.#readMs;
    if (isValid) {
      // Refresh in the background, so that an unreachable issuer does not lock out users whose keys are cached.
      if (ageMs >= KEYS_MS_MAX) this.refresh().catch(() => {});
      return true;
    }
    if (ageMs >= KEYS_PAUSE_MS) await this.refresh();
    // Another request may have refreshed the keys during the first check.
    return this.#keys !== cachedKeys && isSignedBy(this.#keys);
  }
  /** Reads the keys now; concurrent calls share one request. Rejects when they cannot be read. */
  refresh(): Promise<void> {
    this.#reading ??= this.#read().finally(() => {
      this.#reading = undefined;
    });
    return this.#reading;
  }

  async #read(): Promise<void> {
    const { url, discoveryUrl } = this.#config;
    try {
      const about = (await this.#get(discoveryUrl)) as { readonly issuer?: unknown; readonly jwks_uri?: unknown };
      if (about.issuer !== url) throw new Error(`${discoveryUrl} is of the issuer ${encodeJson(about.issuer)}, not ${url}`);
      if (typeof about.jwks_uri !== "string") throw new Error(`${discoveryUrl} names no jwks_uri`);
      const { keys } = (await this.#get(about.jwks_uri)) as { readonly keys?: unknown };
      if (!Array.isArray(keys)) throw new Error(`${about.jwks_uri} has no keys`);
      this.#keys = keys as readonly JWK[];
    } finally {
      // Also after a failure: tokens that cannot be checked must not become requests to the issuer.
      this.#readMs = this.#clock.monotonicMs();
    }
  }

  async #get(address: string): Promise<object> {
    const text = await readFromIssuer(this.#client, { address, ca: this.#config.ca, accept: "application/json" });
    const value: unknown = parseJson(text);
    return typeof value === "object" && value !== null ? value : {};
  }
}

/** A key without a name or algorithm may be meant for all. */
const fits = (key: JWK, alg: string, kid: unknown): boolean =>
  (kid === undefined || key.kid === undefined || key.kid === kid) &&
  (key.alg === undefined || key.alg === alg) &&
  (key.use ?? "sig") === "sig";
