// Correct programs in Node.js.
import { setTimeout as sleep } from "node:timers/promises";
import type { Client } from "@grpc/grpc-js";
import { KVService, type WatchResponse, WatchService } from "../../../src/lib/wire/gen/etcd-rpc.ts";
import { type Context, RETRY_MS, WORK_EVERY_MS } from "../bugs/context.ts";
import { DEADLINE_MS, Masters, PINGS, readResponses, requireLeader } from "../bugs/store-clients.ts";
import { callUnary, connect, openStream, prefixRange } from "../store-calls.ts";

const CHECKPOINT_EVENTS = 5;

/** Yields the revision of each event, and ends at a compaction. */
async function* watchAfter(client: Client, scope: string, revision: number): AsyncGenerator<number> {
  const stream = openStream(client, WatchService.watch, requireLeader());
  stream.write({ createRequest: { ...prefixRange(scope), startRevision: revision + 1 } });
  for await (const { canceled, events } of readResponses<WatchResponse>(stream)) {
    if (canceled) return;
    yield* events.map(({ kv }) => kv?.modRevision ?? 0);
  }
}

/** It saves its position only now and then, resumes from there, and ignores the events that it has handled. */
export async function consumeWithCheckpoints(context: Context): Promise<void> {
  const masters = new Masters(context, PINGS);
  for (;;) {
    let handled = await masters.readRevision(prefixRange(context.scope));
    let [checkpoint, count] = [handled, 0];
    await masters.retry(async (client) => {
      for await (const revision of watchAfter(client, context.scope, checkpoint)) {
        if (revision <= handled) continue;
        handled = revision;
        context.progress();
        if (++count % CHECKPOINT_EVENTS === 0) checkpoint = revision;
      }
    });
  }
}

/** It watches until the watch ends for the first time, and polls from then on. */
export async function fallBackToPolling(context: Context): Promise<void> {
  const { scope, progress } = context;
  const masters = new Masters(context, PINGS);
  const revision = await masters.readRevision(prefixRange(scope));
  const follow = async (client: Client): Promise<void> => {
    for await (const _ of watchAfter(client, scope, revision)) progress();
  };
  await masters.retry((client) => follow(client).catch(() => {}));
  for (; ; await sleep(2 * WORK_EVERY_MS)) await masters.readRevision(prefixRange(scope)).then(progress);
}

/** It takes turns among the masters, and repeats a failed write at the next one. */
export async function writeInTurns({ name, scope, endpoints, progress }: Context): Promise<void> {
  const clients = endpoints.map((url) =>
    connect(url, { ...PINGS, "grpc.primary_user_agent": name, "grpc.max_reconnect_backoff_ms": 2_000 }),
  );
  let turn = 0;
  const write = async (key: Buffer): Promise<void> => {
    const request = { compare: [{ key, version: 0 }], success: [{ requestPut: { key } }] };
    const attempt = () => callUnary(clients[turn++ % clients.length] as Client, KVService.txn, request, DEADLINE_MS, requireLeader());
    while (!(await attempt().catch(() => false))) await sleep(RETRY_MS);
  };
  for (let job = 0; ; job++, await sleep(2 * WORK_EVERY_MS)) {
    for (const step of ["claims", "results", "receipts"]) await write(Buffer.from(`${scope}${step}/${job}`));
    progress();
  }
}
