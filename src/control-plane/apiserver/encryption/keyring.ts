import { type Bytes, utf8Text } from "../../../lib/base/index.ts";
import type { Clock, Log } from "../../../lib/host/index.ts";
import { aesCbc, aesGcm, type Cipher, secretbox } from "./ciphers.ts";
import { nameOf, type Provider, type Rule } from "./config.ts";
import { Envelope } from "./envelope.ts";
import type { EncryptionMetrics } from "./metrics.ts";
import { AS_IT_IS, local, Providers, type Way } from "./providers.ts";
import { resourceAt, ruleFor } from "./resources.ts";

interface KeyringParts {
  readonly clock: Clock;
  readonly log: Log;
  readonly metrics: EncryptionMetrics;
}
const CIPHERS: Readonly<Record<"aesgcm" | "aescbc" | "secretbox", (key: Bytes) => Cipher>> = { aesgcm: aesGcm, aescbc: aesCbc, secretbox };

/** The keys and KMS plugins of one configuration. */
export class Keyring {
  readonly #x: KeyringParts;
  readonly #envelopes: Envelope[] = [];
  /** By the resources' names, "*" included. */
  readonly #ways = new Map<string, readonly Way[]>();
  /** Made at the first value of a resource. */
  readonly #providers = new Map<string, Providers>();

  constructor(rules: readonly Rule[], parts: KeyringParts) {
    this.#x = parts;
    for (const { resources, providers } of rules) {
      const ways = providers.flatMap((provider) => this.#waysOf(provider));
      for (const name of resources.map(nameOf)) this.#ways.set(name, [...(this.#ways.get(name) ?? []), ...ways]);
    }
  }
  #waysOf(provider: Provider): readonly Way[] {
    if (provider.kind === "identity") return [AS_IT_IS];
    if (provider.kind === "kms") {
      const envelope = new Envelope(provider, this.#x);
      this.#envelopes.push(envelope);
      const prefix = `k8s:enc:kms:v2:${provider.name}:`;
      return [{ prefix: Buffer.from(prefix), labels: [prefix], cipher: envelope }];
    }
    const begin = `k8s:enc:${provider.kind}:v1:`;
    return provider.keys.map(({ name, secret }) => ({
      prefix: Buffer.from(`${begin}${name}:`),
      labels: [begin, `${name}:`],
      cipher: local(CIPHERS[provider.kind](secret)),
    }));
  }

  /** Resolves once each KMS plugin was asked for the first time. */
  async start(): Promise<void> {
    await Promise.all(this.#envelopes.map((envelope) => envelope.start()));
  }
  stop(): void {
    for (const envelope of this.#envelopes) envelope.stop();
  }
  get usesKms(): boolean {
    return this.#envelopes.length > 0;
  }
  /** What is wrong with KMS plugins. */
  async errors(): Promise<readonly Error[]> {
    const errors = await Promise.all(this.#envelopes.map((envelope) => envelope.health()));
    return errors.filter((error) => error !== undefined);
  }
  /** Data keys in memory, by the names of plugins. */
  get sizes(): readonly (readonly [string, number])[] {
    return this.#envelopes.map(({ name, size }) => [name, size]);
  }

  /** undefined: it belongs to no resource, and is stored as it is. */
  of(key: Bytes): Providers | undefined {
    const resource = resourceAt(utf8Text(key));
    if (resource === undefined) return undefined;
    const name = nameOf(resource);
    const known = this.#providers.get(name);
    if (known !== undefined) return known;
    const made = new Providers(name, ruleFor(this.#ways, resource) ?? [AS_IT_IS], this.#x);
    this.#providers.set(name, made);
    return made;
  }
}
