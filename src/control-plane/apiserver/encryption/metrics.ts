import { createHash } from "node:crypto";
import {
  CounterVec,
  counter,
  exponential,
  type Family,
  gauge,
  Histogram,
  HistogramVec,
  histograms,
  type Labels,
} from "../../../lib/base/index.ts";
import { statusName } from "../../../lib/wire/calls/index.ts";
import { SERIES_MAX } from "./limits.ts";

export type Direction = "from_storage" | "to_storage";
export const NOT_GRPC = "unknown-non-grpc";

/** Go's names of gRPC's statuses. */
export const goStatus = (code: number): string =>
  code === 0
    ? "OK"
    : statusName(code)
        .toLowerCase()
        .replace(/(?:^|_)([a-z])/g, (_, first: string) => first.toUpperCase())
        .replace("Cancelled", "Canceled");

export const hashOf = (text: string): string => (text === "" ? "" : `sha256:${createHash("sha256").update(text).digest("hex")}`);

/** Gauges of times, by their labels. */
class Times {
  readonly #all = new Map<string, readonly [Labels, number]>();
  set(key: string, labels: () => Labels, seconds: number): void {
    const known = this.#all.get(key);
    if (known === undefined && this.#all.size >= SERIES_MAX) return;
    this.#all.set(key, [known?.[0] ?? labels(), seconds]);
  }
  get samples(): readonly (readonly [Labels, number])[] {
    return [...this.#all.values()];
  }
}

/** What Kubernetes' apiservers measure of encryption, under their names. */
export class EncryptionMetrics {
  readonly #apiServer: string;
  readonly #wallMs: () => number;
  readonly #took = new HistogramVec(exponential(5e-6, 2, 25), SERIES_MAX);
  readonly #operations = new CounterVec(SERIES_MAX);
  readonly #calls = new HistogramVec(exponential(0.0001, 2, 20), SERIES_MAX);
  readonly #keyUses = new CounterVec(SERIES_MAX);
  readonly #keyTimes = new Times();
  readonly #statusTimes = new Times();
  readonly #invalidKeys = new CounterVec(SERIES_MAX);
  readonly #keysMade = new Histogram(exponential(5e-6, 2, 14));
  #missed = 0;

  /** `apiServer`: its identity. */
  constructor(of: { readonly apiServer: string; readonly wallMs: () => number }) {
    this.#apiServer = hashOf(of.apiServer);
    this.#wallMs = of.wallMs;
  }

  transformed(direction: Direction, resource: string, prefix: string, outcome: { readonly status: string; readonly ms: number }): void {
    const labels = { transformation_type: direction, transformer_prefix: prefix };
    const { status, ms } = outcome;
    this.#operations.add(`${resource} ${direction} ${prefix} ${status}`, () => ({ resource, ...labels, status }));
    if (status === "OK") this.#took.observe(`${direction} ${prefix}`, () => labels, ms / 1_000);
  }
  called(provider: string, method: string, code: number, ms: number): void {
    const labels = () => ({ provider_name: provider, method_name: method, grpc_status_code: goStatus(code) });
    this.#calls.observe(`${provider} ${method} ${code}`, labels, ms / 1_000);
  }
  usedKey(direction: Direction, provider: string, keyHash: string): void {
    const key = `${direction} ${provider} ${keyHash}`;
    const labels = () => ({ transformation_type: direction, ...this.#keyLabels(provider, keyHash) });
    this.#keyUses.add(key, labels);
    this.#keyTimes.set(key, labels, this.#wallMs() / 1_000);
  }
  toldKey(provider: string, keyHash: string): void {
    this.#statusTimes.set(`${provider} ${keyHash}`, () => this.#keyLabels(provider, keyHash), this.#wallMs() / 1_000);
  }
  invalidKey(provider: string, error: "empty" | "too_long"): void {
    this.#invalidKeys.add(`${provider} ${error}`, () => ({ provider_name: provider, error }));
  }
  madeKey(ms: number): void {
    this.#keysMade.observe(ms / 1_000);
  }
  missedKey(): void {
    this.#missed++;
  }
  #keyLabels(provider: string, keyHash: string): Labels {
    return { provider_name: provider, key_id_hash: keyHash, apiserver_id_hash: this.#apiServer };
  }

  /** `cached`: how many data keys each plugin's provider has in memory. */
  families(cached: readonly (readonly [string, number])[]): readonly Family[] {
    const storage = "apiserver_storage_";
    const envelope = "apiserver_envelope_encryption_";
    return [
      this.#took.family(`${storage}transformation_duration_seconds`, "How long values took to be encrypted or decrypted, in seconds."),
      this.#operations.family(`${storage}transformation_operations_total`, "Values that were encrypted or decrypted, by outcome."),
      counter(`${storage}envelope_transformation_cache_misses_total`, "Data keys that a KMS plugin had to decrypt.", this.#missed),
      histograms(`${storage}data_key_generation_duration_seconds`, "How long new data keys took, in seconds.", [[{}, this.#keysMade]]),
      this.#calls.family(`${envelope}kms_operations_latency_seconds`, "How long calls to KMS plugins took, in seconds."),
      this.#keyUses.family(`${envelope}key_id_hash_total`, "How often each key of a KMS was used."),
      gauge(`${envelope}key_id_hash_last_timestamp_seconds`, "When each key of a KMS was last used.", this.#keyTimes.samples),
      gauge(`${envelope}key_id_hash_status_last_timestamp_seconds`, "When a plugin last named each key.", this.#statusTimes.samples),
      this.#invalidKeys.family(`${envelope}invalid_key_id_from_status_total`, "Names of keys from plugins that cannot be used."),
      gauge(
        `${envelope}dek_source_cache_size`,
        "Decrypted data keys in memory.",
        cached.map(([provider, size]) => [{ provider_name: provider }, size]),
      ),
    ];
  }
}
