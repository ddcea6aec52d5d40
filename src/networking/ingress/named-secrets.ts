import { RESOURCES, type Secret } from "../../kube/api/index.ts";
import { type Informer, InformerFactory, type InformerFactoryOptions, pickContext } from "../../kube/client/index.ts";
import { pause } from "../../lib/host/index.ts";

export const TLS_SECRET_SELECTOR = "type=kubernetes.io/tls";
/** The number is limited because each Secret needs its own watch. */
export const WATCHED_SECRETS_MAX = 500;
/** A route update waits at most this long for a Secret. If the Secret arrives later, `onChange` triggers another update. */
const SYNC_TIMEOUT_MS = 2_000;

/**
 * Watches the TLS Secrets that Ingresses refer to, for a node's ingress proxy. Each Secret is watched individually by name,
 * because a node is not authorized to list Secrets.
 */
export class TlsSecretWatcher {
  readonly #options: InformerFactoryOptions;
  readonly #onChange: () => void;
  readonly #watched = new Map<string, { readonly informers: InformerFactory; readonly secrets: Informer<Secret> }>();
  #isClosed = false;
  constructor(options: InformerFactoryOptions, onChange: () => void) {
    this.#options = options;
    this.#onChange = onChange;
  }

  /** Watches exactly the given Secrets, as NAMESPACE/NAME. Resolves when the new watches have synced or timed out. */
  async setWatchedKeys(keys: readonly string[]): Promise<void> {
    const desiredKeys = new Set(this.#isClosed ? [] : [...new Set(keys)].slice(0, WATCHED_SECRETS_MAX));
    for (const [key, { informers }] of this.#watched) {
      if (desiredKeys.has(key)) continue;
      this.#watched.delete(key);
      void informers.stop();
    }
    const added = [...desiredKeys].filter((key) => !this.#watched.has(key)).map((key) => this.#watch(key));
    if (added.length === 0) return;
    const cancelTimeout = new AbortController();
    await Promise.race([Promise.all(added), pause(this.#options.clock, SYNC_TIMEOUT_MS, cancelTimeout.signal)]);
    cancelTimeout.abort();
  }
  close(): void {
    this.#isClosed = true;
    void this.setWatchedKeys([]);
  }
  has(key: string): boolean {
    return this.#watched.has(key);
  }
  get(key: string): Secret | undefined {
    return this.#watched.get(key)?.secrets.lister.get(key);
  }

  #watch(key: string): Promise<void> {
    const [namespace = "", name = ""] = key.split("/");
    const informers = new InformerFactory(pickContext(this.#options));
    const secrets = informers.of<Secret>(RESOURCES.secrets, { namespace, fieldSelector: `metadata.name=${name},${TLS_SECRET_SELECTOR}` });
    secrets.addHandlers({ add: this.#onChange, update: this.#onChange, delete: this.#onChange });
    this.#watched.set(key, { informers, secrets });
    informers.start();
    return informers.syncedOrStopped();
  }
}
