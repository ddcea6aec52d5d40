import { type Pod, RESOURCES, type Volume } from "../../../kube/api/index.ts";
import type { RestClient } from "../../../kube/client/index.ts";
import { type Bytes, utf8 } from "../../../lib/base/index.ts";
import type { Clock } from "../../../lib/host/index.ts";
import { TOKEN_SHARE_MAX } from "./limits.ts";

interface Token {
  readonly bytes: Bytes;
  readonly replaceMs: number;
}
interface TokenAnswer {
  readonly status: { readonly token: string };
}

/** Tokens of one pod's service account, bound to the pod, and replaced in time. */
export class PodTokens {
  readonly #client: RestClient;
  readonly #clock: Clock;
  readonly #tokens = new Map<string, Token>();
  constructor(client: RestClient, clock: Clock) {
    this.#client = client;
    this.#clock = clock;
  }
  of(audience: string | undefined, expirationSeconds: number): Bytes {
    return this.#tokens.get(keyOf(audience, expirationSeconds))?.bytes ?? new Uint8Array(0);
  }
  /** The next `load` replaces each token. */
  expire(): void {
    for (const [key, { bytes }] of this.#tokens) this.#tokens.set(key, { bytes, replaceMs: 0 });
  }
  /** Gets the tokens that a volume needs, where there is none that lives long enough. */
  async load(pod: Pod, volume: Volume): Promise<void> {
    for (const { serviceAccountToken: wanted } of volume.projected?.sources ?? []) {
      if (wanted === undefined) continue;
      const { audience, expirationSeconds } = wanted;
      const key = keyOf(audience, expirationSeconds);
      const nowMs = this.#clock.wallMs();
      if ((this.#tokens.get(key)?.replaceMs ?? 0) > nowMs) continue;
      const bytes = await this.#request(pod, audience, expirationSeconds);
      this.#tokens.set(key, { bytes, replaceMs: nowMs + expirationSeconds * 1_000 * TOKEN_SHARE_MAX });
    }
  }
  async #request(pod: Pod, audience: string | undefined, expirationSeconds: number): Promise<Bytes> {
    const { name, uid, namespace = "" } = pod.metadata;
    const answer = await this.#client
      .resource(RESOURCES.serviceAccounts, namespace)
      .subresource<TokenAnswer>("POST", pod.spec.serviceAccountName ?? "default", "token", {
        apiVersion: "authentication.k8s.io/v1",
        kind: "TokenRequest",
        spec: {
          audiences: audience === undefined ? [] : [audience],
          expirationSeconds,
          boundObjectRef: { apiVersion: "v1", kind: "Pod", name, uid },
        },
      });
    return utf8(answer.status.token);
  }
}
const keyOf = (audience: string | undefined, expirationSeconds: number): string => `${expirationSeconds}/${audience ?? ""}`;
