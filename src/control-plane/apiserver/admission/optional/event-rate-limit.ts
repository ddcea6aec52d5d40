import { failure, type JsonObject, type KubeObject } from "../../../../kube/meta/index.ts";
import type { AdmissionPlugin, AdmissionRequest } from "../types.ts";

export const EVENT_LIMIT_TYPES = ["Server", "Namespace", "User", "SourceAndObject"] as const;
export interface EventLimit {
  readonly type: (typeof EVENT_LIMIT_TYPES)[number];
  /** Events a second. */
  readonly qps: number;
  /** Events at once. */
  readonly burst: number;
  /** Namespaces, users or sources that are told apart at the same time. */
  readonly cacheSize: number;
}

const text = (object: JsonObject | undefined, field: string): string => String(object?.[field] ?? "");
const KEYS: Readonly<Record<EventLimit["type"], (request: AdmissionRequest) => string>> = {
  Server: () => "",
  Namespace: ({ namespace }) => namespace,
  User: ({ user }) => user.name,
  SourceAndObject: ({ object }) => {
    const event = object as KubeObject;
    const [source, about] = [event["source"], event["involvedObject"]] as (JsonObject | undefined)[];
    const named = ["kind", "namespace", "name", "uid", "apiVersion"].map((field) => text(about, field));
    return [text(source, "component"), text(source, "host"), ...named].join("");
  },
};

/** Tokens by key; the key that was used longest ago is forgotten first, and begins anew. */
class Buckets {
  readonly #limit: EventLimit;
  readonly #all = new Map<string, { tokens: number; atMs: number }>();
  constructor(limit: EventLimit) {
    this.#limit = limit;
  }
  take(key: string, nowMs: number): boolean {
    const { qps, burst, cacheSize } = this.#limit;
    const bucket = this.#all.get(key) ?? { tokens: burst, atMs: nowMs };
    bucket.tokens = Math.min(burst, bucket.tokens + ((nowMs - bucket.atMs) / 1_000) * qps);
    bucket.atMs = nowMs;
    this.#all.delete(key);
    this.#all.set(key, bucket);
    const [oldest] = this.#all.keys();
    if (this.#all.size > cacheSize && oldest !== undefined) this.#all.delete(oldest);
    if (bucket.tokens < 1) return false;
    bucket.tokens--;
    return true;
  }
}

/** Refuses events beyond these rates, so that a noisy client cannot fill the store. */
export function eventRateLimit(limits: readonly EventLimit[], monotonicMs: () => number): AdmissionPlugin {
  const all = limits.map((limit) => ({ ...limit, buckets: new Buckets(limit), keyOf: KEYS[limit.type] }));
  return {
    name: "EventRateLimit",
    concerns: ({ row, operation }) => row.resource === "events" && (operation === "CREATE" || operation === "UPDATE"),
    validate: (request) => {
      if (request.dryRun || request.object === undefined) return;
      const reached = all.flatMap(({ type, buckets, keyOf }) => {
        const key = keyOf(request);
        return buckets.take(key, monotonicMs()) ? [] : [`limit reached on type ${type} for key ${key}`];
      });
      if (reached.length === 0) return;
      const why = reached.length === 1 ? reached[0] : `[${reached.join(", ")}]`;
      throw failure("TooManyRequests", `Too many requests: ${why}`);
    },
  };
}
