import type { BackupStatus } from "../../cluster/control/index.ts";
import { doubling, Histogram, type Labels, type MemberId } from "../../lib/base/index.ts";
import type { Backend } from "../../store/backend/index.ts";
import type { RpcMethod } from "../../store/etcd/rpc/index.ts";
import type { Wal } from "../../store/wal/index.ts";

const TYPES = { unary: "unary", serverStream: "server_stream", bidi: "bidi_stream" } as const;

export interface Traffic {
  readonly receivedBytes: number;
  readonly sentBytes: number;
}
export const sumTraffic = (all: readonly Traffic[]): Traffic => ({
  receivedBytes: all.reduce((sum, t) => sum + t.receivedBytes, 0),
  sentBytes: all.reduce((sum, t) => sum + t.sentBytes, 0),
});

export interface CallCounts {
  readonly labels: Labels;
  started: number;
  readonly handled: number[];
  readonly seconds: Histogram;
}
/** Those of the Prometheus libraries, which queries expect. */
const CALL_SECONDS = [0.005, 0.01, 0.025, 0.05, 0.1, 0.25, 0.5, 1, 2.5, 5, 10];

/** etcd's default of --warning-apply-duration. */
const SLOW_REQUEST_MS = 100;
/** A disk is judged by this many recent syncs, none older than RECENT_SYNC_MS_MAX. */
const RECENT_SYNCS = 3;
const RECENT_SYNC_MS_MAX = 30_000;

/** Counters that no other part of a master keeps. */
export class Metrics {
  readonly walSync = new Histogram(doubling(0.001, 14));
  readonly backendCommit = new Histogram(doubling(0.001, 14));
  readonly loopLag = new Histogram(doubling(1, 12));
  /** Requests that took longer than etcd's limit for a warning. */
  slowRequests = 0;
  lateHeartbeats = 0;
  readonly health = { success: 0, failures: 0 };
  readonly checks = new Map<string, { readonly labels: Labels; count: number }>();
  /** The value is 1 if the check passed when it last ran. */
  readonly lastChecks = new Map<string, { readonly labels: Labels; readonly value: number }>();
  readonly calls = new Map<string, CallCounts>();
  /** To each other member that was there since the start. */
  readonly roundTrips = new Map<MemberId, Histogram>();
  /** Bytes of all client ports. Set when they are open. */
  traffic: () => Traffic = () => ({ receivedBytes: 0, sentBytes: 0 });
  /** Set if the master saves backups. */
  backups: () => BackupStatus | undefined = () => undefined;

  readonly #syncsMs: number[] = [];
  #syncedAtMs = 0;
  #syncingSinceMs: number | undefined;

  /** The shortest of the latest log syncs, so that one outlier does not count. If the running sync has taken longer, its duration is returned. */
  get syncMs(): number | undefined {
    const now = performance.now();
    const recent = this.#syncsMs.length > 0 && now - this.#syncedAtMs < RECENT_SYNC_MS_MAX ? Math.min(...this.#syncsMs) : undefined;
    return this.#syncingSinceMs === undefined ? recent : Math.max(recent ?? 0, now - this.#syncingSinceMs);
  }

  /** The same methods, counted. */
  counted(methods: readonly RpcMethod[]): readonly RpcMethod[] {
    return methods.map((method) => this.#counted(method, this.calls.get(method.path) ?? this.#countsOf(method)));
  }
  #countsOf(method: RpcMethod): CallCounts {
    const cut = method.path.lastIndexOf("/");
    const labels = { grpc_method: method.path.slice(cut + 1), grpc_service: method.path.slice(1, cut), grpc_type: TYPES[method.kind] };
    const counts: CallCounts = { labels, started: 0, handled: [], seconds: new Histogram(CALL_SECONDS) };
    this.calls.set(method.path, counts);
    return counts;
  }
  #counted(method: RpcMethod, counts: CallCounts): RpcMethod {
    switch (method.kind) {
      case "unary":
        return { ...method, handle: (context, request) => method.handle(context, begun(counts, request)) };
      case "serverStream":
        return { ...method, handle: (context, request) => method.handle(context, begun(counts, request)) };
      case "bidi":
        return { ...method, open: (context, stream) => method.open(context, begun(counts, stream)) };
    }
  }

  /** A call ended; `path` is one of the methods'. */
  handled(path: string, code: number, tookMs?: number): void {
    const counts = this.calls.get(path);
    if (counts === undefined) return;
    counts.handled[code] = (counts.handled[code] ?? 0) + 1;
    if (tookMs === undefined) return;
    counts.seconds.observe(tookMs / 1_000);
    if (tookMs > SLOW_REQUEST_MS && counts.labels["grpc_service"] === "etcdserverpb.KV") this.slowRequests++;
  }
  roundTrip(to: MemberId, ms: number): void {
    const seconds = this.roundTrips.get(to) ?? new Histogram(doubling(0.0001, 16));
    this.roundTrips.set(to, seconds);
    seconds.observe(ms / 1_000);
  }
  checked(type: string, name: string, status: "success" | "error"): void {
    const key = `${type}/${name}/${status}`;
    const row = this.checks.get(key) ?? { labels: { type, name, status }, count: 0 };
    row.count++;
    this.checks.set(key, row);
    this.lastChecks.set(`${type}/${name}`, { labels: { type, name }, value: status === "success" ? 1 : 0 });
  }

  timedWal(wal: Wal): Wal {
    const append = wal.append.bind(wal);
    wal.append = (batch) => (batch.sync ? this.#timeSync(() => append(batch)) : append(batch));
    return wal;
  }
  async #timeSync(append: () => Promise<void>): Promise<void> {
    const beganMs = performance.now();
    this.#syncingSinceMs = beganMs;
    await append();
    this.#syncingSinceMs = undefined;
    this.#syncedAtMs = performance.now();
    this.walSync.observe((this.#syncedAtMs - beganMs) / 1_000);
    if (this.#syncsMs.push(this.#syncedAtMs - beganMs) > RECENT_SYNCS) this.#syncsMs.shift();
  }
  timedBackend(backend: Backend): Backend {
    const checkpoint = backend.checkpoint.bind(backend);
    backend.checkpoint = (meta) => timed(this.backendCommit, () => checkpoint(meta));
    return backend;
  }
}

function begun<T>(counts: CallCounts, what: T): T {
  counts.started++;
  return what;
}

async function timed<T>(histogram: Histogram, run: () => Promise<T>): Promise<T> {
  const began = performance.now();
  const result = await run();
  histogram.observe((performance.now() - began) / 1_000);
  return result;
}
