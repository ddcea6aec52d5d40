import type { Log } from "../../lib/host/index.ts";
import type { RpcMethod } from "../../store/etcd/rpc/index.ts";

/** When the store is slow, all its clients wait: logging must not add to that. */
const LINES_MAX = 10;
const PERIOD_MS = 1_000;

/** Warns of requests that took longer. Streams are meant to last. */
export function createSlowRequestLogger(methods: readonly RpcMethod[], { slowMs, log }: { readonly slowMs: number; readonly log: Log }) {
  const unary = new Set(methods.flatMap(({ kind, path }) => (kind === "unary" ? [path] : [])));
  let began = 0;
  let lines = 0;
  return (path: string, tookMs: number): void => {
    if (tookMs < slowMs || !unary.has(path)) return;
    const now = performance.now();
    if (now - began > PERIOD_MS) {
      began = now;
      lines = 0;
    }
    if (lines++ < LINES_MAX)
      log.warn("request stats", { method: path, "time spent": `${tookMs.toFixed(3)}ms`, more: "the request was slow" });
  };
}
