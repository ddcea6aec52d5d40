import type { Bytes, Family } from "../../../lib/base/index.ts";
import type { Clock, Log, Soon } from "../../../lib/host/index.ts";
import type { Rule } from "./config.ts";
import { KeysAway } from "./errors.ts";
import { Keyring } from "./keyring.ts";
import { OLD_KEYS_MS } from "./limits.ts";
import { EncryptionMetrics } from "./metrics.ts";
import type { Plain } from "./providers.ts";

interface EncryptionParts {
  readonly rules: readonly Rule[];
  /** The identity of this apiserver. */
  readonly apiServer: string;
  readonly clock: Clock;
  readonly log: Log;
}

/** Encrypts and decrypts the values of the store by their keys, as the configuration says. */
export class Encryption {
  readonly #x: EncryptionParts;
  readonly #metrics: EncryptionMetrics;
  #keyring: Keyring;

  constructor(parts: EncryptionParts) {
    this.#x = parts;
    this.#metrics = new EncryptionMetrics({ apiServer: parts.apiServer, wallMs: () => parts.clock.wallMs() });
    this.#keyring = this.#made(parts.rules);
  }
  #made(rules: readonly Rule[]): Keyring {
    return new Keyring(rules, { clock: this.#x.clock, log: this.#x.log, metrics: this.#metrics });
  }

  /** Resolves once each KMS plugin was asked for the first time. */
  start(): Promise<void> {
    return this.#keyring.start();
  }
  stop(): void {
    this.#keyring.stop();
  }
  /** Other rules from now on. Rejects where a KMS plugin of theirs is not well: those before stay in force. */
  async use(rules: readonly Rule[]): Promise<void> {
    const next = this.#made(rules);
    await next.start();
    const [error] = await next.errors();
    if (error !== undefined) {
      next.stop();
      throw error instanceof KeysAway ? new Error(error.why) : error;
    }
    const before = this.#keyring;
    this.#keyring = next;
    // Values that are being decrypted may still need its plugins.
    this.#x.clock.after(OLD_KEYS_MS, () => before.stop());
  }
  get usesKms(): boolean {
    return this.#keyring.usesKms;
  }
  /** All KMS plugins are well. */
  async isWell(): Promise<boolean> {
    return (await this.#keyring.errors()).length === 0;
  }
  families(): readonly Family[] {
    return this.#metrics.families(this.#keyring.sizes);
  }

  encrypt(value: Bytes, at: Bytes): Bytes {
    return this.#keyring.of(at)?.encrypt(value, at) ?? value;
  }
  /** undefined: it is stored as it is, and should be. Throws, or rejects, with KeysAway or Unreadable. */
  decrypt(value: Bytes, at: Bytes): Soon<Plain> | undefined {
    return this.#keyring.of(at)?.decrypt(value, at);
  }
}
