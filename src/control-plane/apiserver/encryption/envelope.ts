import { createHmac, randomBytes } from "node:crypto";
import { internalError } from "../../../kube/meta/index.ts";
import { type Bytes, NO_BYTES } from "../../../lib/base/index.ts";
import { type Clock, DelayedTask, type Log, type Soon } from "../../../lib/host/index.ts";
import { EncryptedObject, type StatusResponse } from "../../../lib/wire/gen/kms-kms.ts";
import { Reader } from "../../../lib/wire/index.ts";
import { aesGcm, bufferOf, type Cipher } from "./ciphers.ts";
import { KeysAway } from "./errors.ts";
import { KmsPlugin, type KmsProvider } from "./kms-plugin.ts";
import {
  ANNOTATIONS_BYTES_MAX,
  DATA_KEYS_MAX,
  ENCRYPTED_KEY_BYTES_MAX,
  HEALTHY_FOR_MS,
  KEY_ID_BYTES_MAX,
  PROBE_AGAIN_MS,
  PROBE_MS,
  UNHEALTHY_FOR_MS,
  WRITE_KEY_MS_MAX,
} from "./limits.ts";
import { type EncryptionMetrics, hashOf } from "./metrics.ts";
import type { KeyedCipher, Plain } from "./providers.ts";

const SEED_BYTES = 32;
/** Random bytes before each value, from which its own key is derived. */
const INFO_BYTES = 32;
/** What the plugin's plain text is: the key itself, or a seed for one key a value. We write the second, as Kubernetes does. */
const SOURCE = { key: 0, seed: 1 } as const;
const VERSIONS = ["v2", "v2beta1"];

/** HKDF-Expand with SHA-256 (RFC 5869), of one block. */
const derived = (seed: Bytes, info: Bytes): Buffer => createHmac("sha256", seed).update(info).update(Uint8Array.of(1)).digest();

/** AES-GCM with a key for each value: random nonces never wear it out. */
const seeded = (seed: Bytes): Cipher => ({
  encrypt: (value, at) => {
    const info = randomBytes(INFO_BYTES);
    return Buffer.concat([info, aesGcm(derived(seed, info)).encrypt(value, at)]);
  },
  decrypt: (data, at) => aesGcm(derived(seed, data.subarray(0, INFO_BYTES))).decrypt(data.subarray(INFO_BYTES), at),
});

/** What stands beside the encrypted value: all that the plugin needs to tell the data key. */
type Source = Pick<EncryptedObject, "keyId" | "encryptedDEKSource" | "annotations" | "encryptedDEKSourceType">;
interface DataKey {
  readonly cipher: Cipher;
  readonly keyHash: string;
}
interface WriteKey extends DataKey {
  readonly source: Source;
  /** On the monotonic clock. */
  readonly untilMs: number;
}

function refuseSource({ keyId, encryptedDEKSource, annotations, encryptedDEKSourceType }: Source): void {
  const annotated = annotations.reduce((sum, { key, value }) => sum + Buffer.byteLength(key) + value.length, 0);
  if (encryptedDEKSourceType !== SOURCE.key && encryptedDEKSourceType !== SOURCE.seed)
    throw new Error("the kind of its data key is unknown");
  if (encryptedDEKSource.length === 0 || encryptedDEKSource.length > ENCRYPTED_KEY_BYTES_MAX)
    throw new Error(`an encrypted data key has 1 to ${ENCRYPTED_KEY_BYTES_MAX} bytes, not ${encryptedDEKSource.length}`);
  if (keyIdError(keyId) !== undefined) throw new Error(`the name of a key has 1 to ${KEY_ID_BYTES_MAX} bytes`);
  if (annotated > ANNOTATIONS_BYTES_MAX) throw new Error(`annotations have at most ${ANNOTATIONS_BYTES_MAX} bytes, not ${annotated}`);
}
const keyIdError = (keyId: string): "empty" | "too_long" | undefined =>
  keyId === "" ? "empty" : Buffer.byteLength(keyId) > KEY_ID_BYTES_MAX ? "too_long" : undefined;

interface EnvelopeParts {
  readonly clock: Clock;
  readonly log: Log;
  readonly metrics: EncryptionMetrics;
}

/**
 * Values whose data keys a KMS plugin encrypts (KMS v2). The plugin is asked when an apiserver starts, when its key changes, and once for each
 * data key that others made: never for a single value.
 */
export class Envelope implements KeyedCipher {
  readonly #plugin: KmsPlugin;
  readonly #x: EnvelopeParts;
  readonly #probing: DelayedTask;
  readonly #keys = new Map<string, Soon<DataKey>>();
  #write: WriteKey | undefined;
  #version: string | undefined;
  /** The last answer on its health. */
  #told: { readonly error: Error | undefined; readonly untilMs: number } | undefined;
  #asking: Promise<Error | undefined> | undefined;

  constructor(provider: KmsProvider, parts: EnvelopeParts) {
    this.#x = parts;
    this.#plugin = new KmsPlugin(provider, parts);
    this.#probing = new DelayedTask({
      clock: parts.clock,
      rerunDelayMs: PROBE_AGAIN_MS,
      onError: (error) =>
        parts.log.warn("KMS plugin is unhealthy, retrying", {
          provider: provider.name,
          why: error instanceof KeysAway ? error.why : error.message,
        }),
      run: async () => {
        const error = await this.health();
        if (error !== undefined) throw error;
        this.#probing.scheduleAfter(PROBE_MS);
        return true;
      },
    });
  }
  get name(): string {
    return this.#plugin.name;
  }
  /** Data keys in memory. */
  get size(): number {
    return this.#keys.size;
  }
  /** Resolves once the plugin has been asked for the first time, whatever it answers. */
  async start(): Promise<void> {
    const error = await this.health();
    this.#probing.scheduleAfter(error === undefined ? PROBE_MS : 0);
  }
  stop(): void {
    this.#probing.stop();
    this.#plugin.close();
  }

  /** What is wrong with the plugin, if anything. All that ask at a time share one question. */
  health(): Promise<Error | undefined> {
    const { clock } = this.#x;
    if (this.#told !== undefined && clock.monotonicMs() < this.#told.untilMs) return Promise.resolve(this.#told.error);
    this.#asking ??= this.#probe()
      .then(
        () => undefined,
        (error: Error) => error,
      )
      .then((error) => {
        this.#told = { error, untilMs: clock.monotonicMs() + (error === undefined ? HEALTHY_FOR_MS : UNHEALTHY_FOR_MS) };
        this.#asking = undefined;
        return error;
      });
    return this.#asking;
  }
  async #probe(): Promise<void> {
    // Counted from before the question: the limit holds however long the plugin takes.
    const untilMs = this.#x.clock.monotonicMs() + WRITE_KEY_MS_MAX;
    const status = await this.#plugin.status();
    this.#refuseKey(status);
    if (this.#write?.source.keyId === status.keyId) this.#write = { ...this.#write, untilMs };
    else this.#write = await this.#newKey(status.keyId, untilMs);
    if (status.healthz !== "ok") throw new Error(`its status is ${JSON.stringify(status.healthz)} instead of "ok"`);
    if (!VERSIONS.includes(status.version)) throw new Error(`it speaks version ${JSON.stringify(status.version)} instead of v2`);
    this.#version ??= status.version;
    if (this.#version !== status.version) throw new Error(`it spoke version ${this.#version} before, and now ${status.version}`);
  }
  #refuseKey({ keyId }: StatusResponse): void {
    const error = keyIdError(keyId);
    if (error === undefined) return this.#x.metrics.toldKey(this.name, hashOf(keyId));
    this.#x.metrics.invalidKey(this.name, error);
    throw new Error(`the name of its key is ${error === "empty" ? "empty" : `longer than ${KEY_ID_BYTES_MAX} bytes`}`);
  }
  async #newKey(keyId: string, untilMs: number): Promise<WriteKey> {
    const began = this.#x.clock.monotonicMs();
    const seed = randomBytes(SEED_BYTES);
    this.#x.metrics.madeKey(this.#x.clock.monotonicMs() - began);
    const answer = await this.#plugin.encrypt(seed);
    const { annotations, ciphertext: encryptedDEKSource } = answer;
    const source = { keyId: answer.keyId, encryptedDEKSource, annotations, encryptedDEKSourceType: SOURCE.seed };
    refuseSource(source);
    if (answer.keyId !== keyId) throw new Error("it encrypted with another key than its status names; it is asked again");
    const key: DataKey = { cipher: seeded(seed), keyHash: hashOf(keyId) };
    this.#keep(idOf(source), key);
    return { ...key, source, untilMs };
  }

  encrypt(value: Bytes, at: Bytes): Buffer {
    const key = this.#write;
    if (key === undefined) throw internalError(`the KMS provider ${this.name} has not given a key yet`);
    if (this.#x.clock.monotonicMs() > key.untilMs)
      throw internalError(
        `the KMS provider ${this.name} was last well more than ${WRITE_KEY_MS_MAX / 60_000} minutes ago: nothing is written`,
      );
    this.#x.metrics.usedKey("to_storage", this.name, key.keyHash);
    return bufferOf(EncryptedObject.bytes({ ...key.source, encryptedData: key.cipher.encrypt(value, at) }));
  }

  decrypt(data: Buffer, at: Bytes): Soon<Plain> {
    const object = EncryptedObject.decode(Reader.create(data));
    refuseSource(object);
    const id = idOf(object);
    const key = this.#keys.get(id) ?? this.#ask(id, object);
    const read = ({ cipher, keyHash }: DataKey): Plain => {
      this.#x.metrics.usedKey("from_storage", this.name, keyHash);
      const now = this.#write?.source;
      const isStale = now?.keyId !== object.keyId || now.encryptedDEKSourceType !== object.encryptedDEKSourceType;
      return { value: cipher.decrypt(bufferOf(object.encryptedData), at), isStale };
    };
    return key instanceof Promise ? key.then(read) : read(key);
  }
  /** Values with the same data key wait for one answer. */
  #ask(id: string, { keyId, encryptedDEKSource, annotations, encryptedDEKSourceType }: Source): Promise<DataKey> {
    this.#x.metrics.missedKey();
    // Copies: the values may be views of a large answer of the store.
    const kept = annotations.map(({ key, value }) => ({ key, value: Buffer.from(value) }));
    const asked = this.#plugin.decrypt({ ciphertext: Buffer.from(encryptedDEKSource), keyId, annotations: kept }).then(
      (plain) => {
        const secret = Buffer.from(plain);
        const key = { cipher: encryptedDEKSourceType === SOURCE.seed ? seeded(secret) : aesGcm(secret), keyHash: hashOf(keyId) };
        this.#keep(id, key);
        return key;
      },
      (error: unknown) => {
        this.#keys.delete(id);
        throw error;
      },
    );
    this.#keep(id, asked);
    return asked;
  }
  #keep(id: string, key: Soon<DataKey>): void {
    this.#keys.delete(id);
    this.#keys.set(id, key);
    if (this.#keys.size > DATA_KEYS_MAX) this.#keys.delete(this.#keys.keys().next().value as string);
  }
}

/** All but the value. */
const idOf = ({ keyId, encryptedDEKSource, annotations, encryptedDEKSourceType }: Source): string =>
  bufferOf(EncryptedObject.bytes({ keyId, encryptedDEKSource, annotations, encryptedDEKSourceType, encryptedData: NO_BYTES })).toString(
    "latin1",
  );
