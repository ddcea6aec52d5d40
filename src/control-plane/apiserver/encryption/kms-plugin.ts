import { randomUUID } from "node:crypto";
import type { Bytes } from "../../../lib/base/index.ts";
import type { Clock } from "../../../lib/host/index.ts";
import { shortSocketPath } from "../../../lib/http/index.ts";
import { type ServiceError, SocketCalls, STATUS } from "../../../lib/wire/calls/index.ts";
import {
  type Annotation,
  type EncryptResponse,
  KeyManagementServiceService as SERVICE,
  type StatusResponse,
} from "../../../lib/wire/gen/kms-kms.ts";
import type { Provider } from "./config.ts";
import { KeysAway } from "./errors.ts";
import { ANSWER_BYTES_MAX } from "./limits.ts";
import type { EncryptionMetrics } from "./metrics.ts";

/** An answer of the plugin that is an error. */
class CallFailed extends Error {
  readonly code: number;
  constructor({ code, details, message }: ServiceError) {
    super(details || message);
    this.code = code;
  }
}
/** Status codes of a plugin that was not reached or did not answer in time. */
const AWAY: ReadonlySet<number> = new Set([STATUS.UNAVAILABLE, STATUS.DEADLINE_EXCEEDED, STATUS.CANCELLED]);

export type KmsProvider = Extract<Provider, { readonly kind: "kms" }>;
type Method = (typeof SERVICE)[keyof typeof SERVICE];

/** Calls to a KMS plugin, each with a deadline. They reject with KeysAway where the plugin cannot be reached. */
export class KmsPlugin {
  readonly name: string;
  readonly #calls: SocketCalls;
  readonly #clock: Clock;
  readonly #metrics: EncryptionMetrics;
  readonly #release: () => void;
  constructor({ name, socketPath, timeoutMs }: KmsProvider, of: { readonly clock: Clock; readonly metrics: EncryptionMetrics }) {
    const place = shortSocketPath(socketPath);
    this.name = name;
    this.#calls = new SocketCalls(place.path, { answerBytesMax: ANSWER_BYTES_MAX, timeoutMs, errorOf: (error) => new CallFailed(error) });
    this.#release = () => place.close();
    this.#clock = of.clock;
    this.#metrics = of.metrics;
  }
  status(): Promise<StatusResponse> {
    return this.#measured(SERVICE.status, () => this.#calls.unary(SERVICE.status, {}));
  }
  encrypt(plaintext: Bytes): Promise<EncryptResponse> {
    return this.#measured(SERVICE.encrypt, () => this.#calls.unary(SERVICE.encrypt, { plaintext, uid: randomUUID() }));
  }
  async decrypt(of: { readonly ciphertext: Bytes; readonly keyId: string; readonly annotations: readonly Annotation[] }): Promise<Bytes> {
    const request = { ...of, uid: randomUUID() };
    return (await this.#measured(SERVICE.decrypt, () => this.#calls.unary(SERVICE.decrypt, request))).plaintext;
  }
  close(): void {
    this.#calls.close();
    this.#release();
  }

  async #measured<T>({ path }: Method, call: () => Promise<T>): Promise<T> {
    const began = this.#clock.monotonicMs();
    const took = (code: number): void => this.#metrics.called(this.name, path, code, this.#clock.monotonicMs() - began);
    try {
      const answer = await call();
      took(STATUS.OK);
      return answer;
    } catch (error) {
      const code = error instanceof CallFailed ? error.code : STATUS.UNKNOWN;
      took(code);
      throw AWAY.has(code) ? new KeysAway(this.name, error as Error) : error;
    }
  }
}
