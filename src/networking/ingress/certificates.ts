import { createSecureContext } from "node:tls";
import { RESOURCES, type Secret } from "../../kube/api/index.ts";
import type { Informer, InformerFactory } from "../../kube/client/index.ts";
import type { ServerCertificate } from "./front/index.ts";
import { TLS_SECRET_SELECTOR, type TlsSecretWatcher, WATCHED_SECRETS_MAX } from "./named-secrets.ts";

type Read = { readonly certificate: ServerCertificate } | { readonly problem: string };

/** Certificates of secrets. These are read only once something names one. */
export class Certificates {
  readonly #informers: InformerFactory;
  readonly #read = new WeakMap<Secret, Read>();
  readonly #changed: () => void;
  readonly #named: TlsSecretWatcher | undefined;
  #secrets: Informer<Secret> | undefined;
  /** `named` is given for a node that may not read all Secrets. */
  constructor(informers: InformerFactory, changed: () => void, named?: TlsSecretWatcher) {
    this.#informers = informers;
    this.#changed = changed;
    this.#named = named;
  }
  /** Call this before looking up these Secrets, which are given as NAMESPACE/NAME. */
  async follow(keys: readonly string[]): Promise<void> {
    if (this.#named !== undefined) await this.#named.setWatchedKeys(keys);
    else if (keys.length > 0) await this.load();
  }
  /** Loads all TLS Secrets. Call this before looking up arbitrary ones. */
  async load(): Promise<void> {
    if (this.#secrets === undefined) {
      this.#secrets = this.#informers.of<Secret>(RESOURCES.secrets, { fieldSelector: TLS_SECRET_SELECTOR });
      this.#secrets.addHandlers({ add: this.#changed, update: this.#changed, delete: this.#changed });
    }
    await this.#secrets.syncedOrStopped();
  }
  close(): void {
    this.#named?.close();
  }

  /** The certificate in a secret, by NAMESPACE/NAME. */
  certificate(key: string): ServerCertificate | undefined {
    const read = this.#of(key);
    return "certificate" in read ? read.certificate : undefined;
  }
  problem(key: string): string | undefined {
    const read = this.#of(key);
    return "problem" in read ? read.problem : undefined;
  }
  #of(key: string): Read {
    if (this.#named?.has(key) === false)
      return { problem: `the secret ${key} is not read: a node that joined with a token reads at most ${WATCHED_SECRETS_MAX}` };
    const secret = (this.#named ?? this.#secrets?.lister)?.get(key);
    if (secret === undefined) return { problem: `there is no secret ${key} of the type kubernetes.io/tls` };
    const read = this.#read.get(secret) ?? readCertificate(key, secret);
    this.#read.set(secret, read);
    return read;
  }
}

function readCertificate(key: string, { data }: Secret): Read {
  const [cert = "", keyText = ""] = ["tls.crt", "tls.key"].map((name) => Buffer.from(data?.[name] ?? "", "base64").toString());
  const missing = cert === "" ? "tls.crt" : keyText === "" ? "tls.key" : undefined;
  if (missing !== undefined) return { problem: `the secret ${key} has no ${missing}` };
  try {
    createSecureContext({ cert, key: keyText });
    return { certificate: { cert, key: keyText } };
  } catch (error) {
    return { problem: `the certificate of the secret ${key} cannot be used: ${(error as Error).message}` };
  }
}
