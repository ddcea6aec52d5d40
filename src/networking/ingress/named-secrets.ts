import { RESOURCES, type Secret } from "../../kube/api/index.js";
import { type Informer, InformerFactory, type InformerFactoryOptions, pause } from "../../kube/client/index.js";

export const TLS_SECRETS = "type=kubernetes.io/tls";
/** The number is limited because each Secret needs its own watch. */
export const NAMED_SECRETS_MAX = 500;
/** Routes wait at most this long for a Secret. If it arrives later, that counts as a change. */
const READ_MS_MAX = 2_000;

/**
 * Watches the TLS Secrets that Ingresses refer to, for a node's ingress proxy. Each has its own watch, because a node
 * may not list Secrets.
 */
export class NamedSecrets {
  readonly #options: InformerFactoryOptions;
  readonly #changed: () => void;
  readonly #watched = new Map<string, { readonly informers: InformerFactory; readonly secrets: Informer<Secret> }>();
  #isClosed = false;
  constructor(options: InformerFactoryOptions, changed: () => void) {
    this.#options = options;
    this.#changed = changed;
  }

  /** `keys` lists all Secrets that are needed from now on, as NAMESPACE/NAME. */
  async follow(keys: readonly string[]): Promise<void> {
    const wanted = new Set(this.#isClosed ? [] : [...new Set(keys)].slice(0, NAMED_SECRETS_MAX));
    for (const [key, { informers }] of this.#watched) {
      if (wanted.has(key)) continue;
      this.#watched.delete(key);
      void informers.stop();
    }
    const added = [...wanted].filter((key) => !this.#watched.has(key)).map((key) => this.#watch(key));
    if (added.length === 0) return;
    const read = new AbortController();
    await Promise.race([Promise.all(added), pause(this.#options.clock, READ_MS_MAX, read.signal)]);
    read.abort();
  }
  close(): void {
    this.#isClosed = true;
    void this.follow([]);
  }
  has(key: string): boolean {
    return this.#watched.has(key);
  }
  get(key: string): Secret | undefined {
    return this.#watched.get(key)?.secrets.lister.get(key);
  }

  #watch(key: string): Promise<void> {
    const [namespace = "", name = ""] = key.split("/");
    const informers = new InformerFactory(this.#options);
    const secrets = informers.of<Secret>(RESOURCES.secrets, { namespace, fieldSelector: `metadata.name=${name},${TLS_SECRETS}` });
    secrets.addHandlers({ add: this.#changed, update: this.#changed, delete: this.#changed });
    this.#watched.set(key, { informers, secrets });
    informers.start();
    return informers.synced();
  }
}
