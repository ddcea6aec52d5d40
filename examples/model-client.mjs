// A client of etcd's API in plain grpc-js, with a put, a watch and a lock. It passes every fault of `trimast run --chaos`. See README.md.
// It needs `npm install @grpc/grpc-js @grpc/proto-loader`.
import { setTimeout as sleep } from "node:timers/promises";
import { fileURLToPath } from "node:url";
import { promisify } from "node:util";
import grpc from "@grpc/grpc-js";
import { loadSync } from "@grpc/proto-loader";

const DEADLINE_MS = 2_000;
const RETRY_MS = 250;
const LOCK_TTL_MS = 10_000;
const TRANSIENT_CODES = ["UNAVAILABLE", "DEADLINE_EXCEEDED", "CANCELLED", "RESOURCE_EXHAUSTED", "INTERNAL"];
const CHANNEL_OPTIONS = {
  // A watch has no deadline, so only pings reveal that its master is frozen. etcd allows one every 5 s.
  "grpc.keepalive_time_ms": 10_000,
  "grpc.keepalive_timeout_ms": 3_000,
  // By default, gRPC waits for up to two minutes before it connects again after a long outage.
  "grpc.max_reconnect_backoff_ms": 2_000,
  "grpc.primary_user_agent": "model-client",
  "grpc.enable_http_proxy": 0,
};

const includeDirs = [fileURLToPath(new URL("proto", import.meta.resolve("trimast/package.json")))];
const definition = loadSync("etcd/rpc.proto", { includeDirs, longs: String, enums: String, defaults: true });
const api = grpc.loadPackageDefinition(definition).etcdserverpb;
const masters = process.env.ETCD_ENDPOINTS.split(",").map((url) => {
  const connect = (Service) => new Service(new URL(url).host, grpc.credentials.createInsecure(), CHANNEL_OPTIONS);
  return { kv: connect(api.KV), watch: connect(api.Watch), lease: connect(api.Lease) };
});
let current = 0;

// With this, a master that is cut off from the others refuses calls and ends streams. Otherwise a watch there stays silent.
const requireLeader = new grpc.Metadata();
requireLeader.set("hasleader", "true");
const withDeadline = () => ({ deadline: Date.now() + DEADLINE_MS });

/** Tries one master after the other, with a pause. An attempt that failed may have been applied, so it must be safe to repeat. */
async function retry(attempt, signal) {
  for (; ; await sleep(RETRY_MS * (1 + Math.random()), undefined, { signal })) {
    const tried = current;
    try {
      return await attempt(masters[tried]);
    } catch (error) {
      if (!TRANSIENT_CODES.includes(grpc.status[error.code])) throw error;
      if (current === tried) current = (tried + 1) % masters.length;
    }
  }
}

const call = (service, method, request, signal) =>
  retry(({ [service]: client }) => promisify(client[method]).call(client, request, requireLeader, withDeadline()), signal);

export const get = async (name, signal) => (await call("kv", "range", { key: Buffer.from(name) }, signal)).kvs[0];

/** Stores the value at most once, and only while `lock`, if given, is held. Returns whether the key now has this value. */
export async function put(name, text, lock) {
  const [key, value] = [Buffer.from(name), Buffer.from(text)];
  // If the response is lost, this comparison keeps the next attempt from storing the value again, perhaps over a newer one.
  const unchanged = { key, target: "MOD", modRevision: (await get(name, lock?.signal))?.modRevision ?? 0 };
  const compare = lock ? [unchanged, lock.fence] : [unchanged];
  const request = { compare, success: [{ requestPut: { key, value } }], failure: [{ requestRange: { key } }] };
  const { succeeded, responses } = await call("kv", "txn", request, lock?.signal);
  return succeeded || responses[0].responseRange.kvs.some((kv) => kv.value.equals(value));
}

/** Calls `onReset` with all keys below `folder/`, then `onEvent` with each change. After a compaction, it starts over. */
export async function watch(folder, { onReset, onEvent }) {
  const range = { key: Buffer.from(`${folder}/`), rangeEnd: Buffer.from(`${folder}0`) };
  for (; ; await sleep(RETRY_MS)) {
    const { kvs, header } = await call("kv", "range", range);
    onReset(kvs, header.revision);
    let seen = header.revision;
    await retry(async (master) => {
      // Pings begin only once there is a connection.
      const isReady = await new Promise((resolve) => master.watch.waitForReady(Date.now() + DEADLINE_MS, (error) => resolve(!error)));
      if (!isReady) throw Object.assign(new Error("no connection"), { code: grpc.status.UNAVAILABLE });
      const stream = master.watch.watch(requireLeader).on("error", () => {});
      stream.write({ createRequest: { ...range, startRevision: String(BigInt(seen) + 1n) } });
      try {
        for await (const { canceled, events } of stream) {
          if (canceled) return;
          for (const event of events) onEvent(event);
          // The revision in a response's header can be ahead of the events that were sent.
          seen = events.at(-1)?.kv.modRevision ?? seen;
        }
      } finally {
        stream.cancel();
      }
    });
  }
}

/** Renews the lease until `ended` aborts. It aborts `ended` itself as soon as the lease may have expired. */
async function keepAlive(ID, ended) {
  let expiry = setTimeout(() => ended.abort(), LOCK_TTL_MS - DEADLINE_MS).unref();
  const renew = (master) => master.lease.leaseKeepAlive(requireLeader, withDeadline()).end({ ID }).toArray();
  for (; ; await sleep(LOCK_TTL_MS / 5, undefined, { signal: ended.signal })) {
    const [{ TTL }] = await retry(renew, ended.signal);
    if (Number(TTL) <= 0) return ended.abort();
    clearTimeout(expiry);
    expiry = setTimeout(() => ended.abort(), LOCK_TTL_MS - DEADLINE_MS).unref();
  }
}

/** Waits for the lock, and calls `work` with it. If the lock may be lost, `lock.signal` aborts, and this rejects. */
export async function withLock(name, work) {
  const [key, ended] = [Buffer.from(name), new AbortController()];
  const { signal } = ended;
  const { ID } = await call("lease", "leaseGrant", { TTL: LOCK_TTL_MS / 1_000 });
  keepAlive(ID, ended).catch((error) => ended.abort(error));
  try {
    const acquire = { compare: [{ key, target: "CREATE", createRevision: 0 }], success: [{ requestPut: { key, lease: ID } }] };
    for (; ; await sleep(RETRY_MS, undefined, { signal })) {
      await call("kv", "txn", acquire, signal);
      // The key tells who holds the lock, also if the response to an earlier attempt was lost.
      if ((await get(name, signal))?.lease === ID) break;
    }
    // A paused process learns too late that its lock is gone, so the store must check that with each write.
    const result = await work({ signal, fence: { key, target: "LEASE", lease: ID } });
    signal.throwIfAborted();
    return result;
  } finally {
    ended.abort();
    // If this fails, the lease expires.
    await call("lease", "leaseRevoke", { ID }, AbortSignal.timeout(DEADLINE_MS)).catch(() => {});
  }
}
