// Four correct gRPC clients. Each `bug` changes one decision of a client.
import { setTimeout as sleep } from "node:timers/promises";
import { type ChannelOptions, type Client, type ClientReadableStream, Metadata } from "@grpc/grpc-js";
import { EventEventType } from "../../../src/lib/wire/gen/etcd-kv.ts";
import {
  CompareCompareTarget,
  KVService,
  type LeaseKeepAliveResponse,
  LeaseService,
  type RangeRequestInit,
  type TxnRequestInit,
  type WatchResponse,
  WatchService,
} from "../../../src/lib/wire/gen/etcd-rpc.ts";
import { callUnary, connect, openStream, prefixRange } from "../store-calls.ts";
import { type Context, LEASE_SECONDS, RETRY_MS, WORK_EVERY_MS } from "./context.ts";

export const DEADLINE_MS = 3_000;
export const PINGS = { "grpc.keepalive_time_ms": 6_000, "grpc.keepalive_timeout_ms": DEADLINE_MS };
const FLOOD = { pauseMs: 5, attemptsPerSecond: 20 };

/** The channels of one client, which stays with a master until that one fails. */
export class Masters {
  pauseMs = RETRY_MS;
  deadlineMs = DEADLINE_MS;
  readonly #clients: readonly Client[];
  #failures = 0;

  constructor({ name, endpoints }: Pick<Context, "name" | "endpoints">, options: ChannelOptions = {}) {
    this.#clients = endpoints.map((endpoint) =>
      connect(endpoint, { ...options, "grpc.primary_user_agent": name, "grpc.max_reconnect_backoff_ms": 2_000 }),
    );
  }

  async retry<T>(attempt: (client: Client) => Promise<T>): Promise<T> {
    for (; ; await sleep(this.pauseMs)) {
      const tried = this.#failures;
      try {
        return await attempt(this.#clients[tried % this.#clients.length] as Client);
      } catch {
        this.#failures = Math.max(this.#failures, tried + 1);
      }
    }
  }

  async readRevision(request: RangeRequestInit): Promise<number> {
    return (await this.retry((client) => callUnary(client, KVService.range, request, this.deadlineMs))).header?.revision ?? 0;
  }

  commit(createRequest: () => TxnRequestInit) {
    return this.retry((client) => callUnary(client, KVService.txn, createRequest(), this.deadlineMs));
  }
}

export function requireLeader(): Metadata {
  const metadata = new Metadata();
  metadata.set("hasleader", "true");
  return metadata;
}

/** Throws when the stream ends. The first response has a deadline, because there are no pings until a connection is made. */
export async function* readResponses<Response>(stream: ClientReadableStream<Response>): AsyncGenerator<Response> {
  const deadline = setTimeout(() => stream.cancel(), DEADLINE_MS);
  try {
    for await (const response of stream) {
      clearTimeout(deadline);
      yield response;
    }
    throw new Error("the stream ended");
  } finally {
    clearTimeout(deadline);
    stream.on("error", () => {}).cancel();
  }
}

type WatcherBug =
  | "no-revision"
  | "other-header"
  | "count-header"
  | "created-header"
  | "one-early"
  | "never-reconnects"
  | "ignores-compaction"
  | "one-endpoint"
  | "no-leader";
type WatcherContext = Pick<Context<WatcherBug>, "name" | "bug" | "scope" | "endpoints" | "record">;

async function chooseResumption({ bug, scope, name }: WatcherContext, masters: Masters, seen: number): Promise<number> {
  switch (bug) {
    case "no-revision":
      return 0;
    case "other-header":
      return (await masters.readRevision({ key: Buffer.from(`settings/${name}`) })) + 1;
    case "count-header":
      return (await masters.readRevision({ ...prefixRange(scope), countOnly: true })) + 1;
    case "one-early":
      return seen;
    case "never-reconnects":
      return new Promise(() => {});
    default:
      return seen + 1;
  }
}

export async function watchKeys(context: WatcherContext): Promise<void> {
  const { bug, name, scope, endpoints, record } = context;
  const masters = new Masters({ name, endpoints: bug === "one-endpoint" ? endpoints.slice(0, 1) : endpoints }, PINGS);
  for (;;) {
    let seen = await masters.readRevision(prefixRange(scope));
    let isResuming = false;
    record("list", seen);
    await masters.retry(async (client) => {
      const startRevision = isResuming ? await chooseResumption(context, masters, seen) : seen + 1;
      const stream = openStream(client, WatchService.watch, bug === "no-leader" ? undefined : requireLeader());
      stream.write({ createRequest: { ...prefixRange(scope), startRevision } });
      for await (const { created, canceled, header, events } of readResponses<WatchResponse>(stream)) {
        isResuming = true;
        if (canceled && bug === "ignores-compaction") throw new Error("the watch was canceled");
        if (canceled) return;
        if (created && bug === "created-header") seen = header?.revision ?? 0;
        for (const { type, kv } of events) {
          seen = kv?.modRevision ?? seen;
          record(type === EventEventType.DELETE ? "delete" : "put", seen, Buffer.from(kv?.key ?? []).toString());
        }
      }
    });
  }
}

export async function pollKey(context: Context<"no-deadline" | "serializable">): Promise<void> {
  const { bug, scope } = context;
  const masters = new Masters(context);
  if (bug === "no-deadline") masters.deadlineMs = Number.POSITIVE_INFINITY;
  for (; ; await sleep(WORK_EVERY_MS)) {
    const knownRevision = context.knownRevision();
    const revision = await masters.readRevision({ key: Buffer.from(scope), serializable: bug === "serializable" });
    if (revision < knownRevision) context.harm("stale read");
    context.progress();
  }
}

/** Each transaction also counts the copies of its job. */
export async function enqueueJobs(context: Context<"repeats-write" | "no-backoff">): Promise<void> {
  const { bug, scope } = context;
  const masters = new Masters(context);
  if (bug === "no-backoff") masters.pauseMs = FLOOD.pauseMs;
  for (let job = 0; ; job++, await sleep(WORK_EVERY_MS)) {
    const attemptsMs: number[] = [];
    const count = { requestRange: { ...prefixRange(`${scope}${job}/`), countOnly: true } };
    const { responses } = await masters.commit(() => {
      attemptsMs.push(Date.now());
      if (Date.now() - (attemptsMs.at(-FLOOD.attemptsPerSecond) ?? 0) < 1_000) context.harm("flooded");
      const key = Buffer.from(`${scope}${job}/${bug === "repeats-write" ? attemptsMs.length : 1}`);
      const compare = bug === "repeats-write" ? [] : [{ key, version: 0 }];
      return { compare, success: [{ requestPut: { key, value: Buffer.from(`job ${job}`) } }, count], failure: [count] };
    });
    if (Number(responses.at(-1)?.responseRange?.count) > 1) context.harm("stored twice");
    context.progress();
  }
}

type HolderContext = Context<"lost-keep-alive" | "no-fence">;

/** Resolves when the store reports that the lease has ended. */
function keepAlive({ bug }: HolderContext, masters: Masters, id: bigint): Promise<void> {
  let wasRenewed = false;
  return masters.retry(async (client) => {
    if (wasRenewed && bug === "lost-keep-alive") await new Promise(() => {});
    const stream = openStream(client, LeaseService.leaseKeepAlive, requireLeader());
    stream.write({ id });
    const timer = setInterval(() => stream.write({ id }), (LEASE_SECONDS * 1_000) / 4);
    try {
      for await (const { ttl } of readResponses<LeaseKeepAliveResponse>(stream)) {
        if (ttl <= 0) return;
        wasRenewed = true;
      }
    } finally {
      clearInterval(timer);
    }
  });
}

/** Each write also reads the lock, to learn whether it was held. Both bugs rely on the keep-alive stream alone to report a loss. */
export async function writeUnderLock(context: HolderContext): Promise<void> {
  const masters = new Masters(context, PINGS);
  const [key, dataKey] = [Buffer.from(`${context.scope}lock`), Buffer.from(`${context.scope}data`)];
  const readLock = { requestRange: { key } };
  for (let count = 0; ; await sleep(RETRY_MS)) {
    const lease = await masters.retry(async (client) => {
      const { id } = await callUnary(client, LeaseService.leaseGrant, { ttl: LEASE_SECONDS }, DEADLINE_MS);
      const acquire = { compare: [{ key, version: 0 }], success: [{ requestPut: { key, lease: id } }] };
      return (await callUnary(client, KVService.txn, acquire, DEADLINE_MS)).succeeded ? id : undefined;
    });
    if (lease === undefined) continue;
    let isHeld = true;
    void keepAlive(context, masters, lease).then(() => (isHeld = false));
    const compare = context.bug === undefined ? [{ key, target: CompareCompareTarget.LEASE, lease }] : [];
    for (; isHeld; await sleep(WORK_EVERY_MS)) {
      const { succeeded, responses } = await masters.commit(() => ({
        compare,
        success: [readLock, { requestPut: { key: dataKey, value: Buffer.from(`${count++}`) } }],
      }));
      if (!succeeded) break;
      if (responses[0]?.responseRange?.kvs[0]?.lease !== lease) context.harm("wrote without its lock");
      context.progress();
    }
  }
}
