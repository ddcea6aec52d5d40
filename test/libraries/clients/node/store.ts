import { setTimeout as sleep } from "node:timers/promises";
import type { Client } from "@grpc/grpc-js";
import { Etcd3 } from "etcd3";
import { EventEventType } from "../../../../src/lib/wire/gen/etcd-kv.js";
import { KVService, type WatchResponse, WatchService } from "../../../../src/lib/wire/gen/etcd-rpc.js";
import { callUnary, connect, openStream, prefixRange } from "../../store-calls.js";
import { type Follow, PROCESSING_MS, reconnect, type Watcher } from "./watcher.js";

/** As a start revision, 0 means "from now on". */
const NO_REVISION = 0;

interface Session {
  /** The revision up to which the watcher has everything. It is 0 before the first watch. */
  readonly revision: number;
  /** Reads all keys, and returns the revision of the read. */
  read(): Promise<number>;
  /** Settles when the stream has ended. */
  watch(startRevision: number, afterCreation?: () => Promise<unknown>): Promise<void>;
}

function openSession(watcher: Watcher, client: Client, progress: { revision: number }): Session {
  const range = prefixRange(watcher.scope);
  const read = async (): Promise<number> => {
    const revision = (await callUnary(client, KVService.range, range)).header?.revision ?? 0;
    watcher.record("list", revision);
    return revision;
  };
  const watch: Session["watch"] = async (startRevision, afterCreation) => {
    const stream = openStream(client, WatchService.watch);
    stream.write({ createRequest: { ...range, startRevision } });
    try {
      for await (const { created, header, events } of stream as AsyncIterable<WatchResponse>) {
        if (created && progress.revision === 0) progress.revision = header?.revision ?? 0;
        if (created) await afterCreation?.();
        for (const { type, kv } of events) {
          if (kv === undefined) continue;
          progress.revision = kv.modRevision;
          watcher.record(type === EventEventType.DELETE ? "delete" : "put", kv.modRevision, Buffer.from(kv.key).toString());
        }
      }
    } finally {
      stream.on("error", () => {}).cancel();
    }
  };
  return { revision: progress.revision, read, watch };
}

/** Calls `attempt` for each new connection. */
const overGrpc =
  (attempt: (session: Session) => Promise<void>): Follow =>
  (watcher) => {
    const progress = { revision: 0 };
    return reconnect(watcher, (endpoint) => {
      const client = connect(endpoint);
      return attempt(openSession(watcher, client, progress)).finally(() => client.close());
    });
  };

const resumeAfter = (step: number): Follow => overGrpc(({ revision, watch }) => watch(revision === 0 ? NO_REVISION : revision + step));

async function followWithEtcd3({ scope, endpoints, record }: Watcher): Promise<void> {
  const watcher = await new Etcd3({ hosts: [...endpoints] }).watch().prefix(scope).create();
  watcher.on("put", (kv) => record("put", Number(kv.mod_revision), kv.key.toString()));
  watcher.on("delete", (kv) => record("delete", Number(kv.mod_revision), kv.key.toString()));
  watcher.on("error", (error) => console.error(scope, error.message));
}

export const STORE_WAYS = {
  "grpc-js": resumeAfter(1),
  etcd3: followWithEtcd3,
  "store-read-then-watch": overGrpc(async ({ read, watch }) => watch((await read()) + 1)),
  "store-watch-then-read": overGrpc(({ read, watch }) => watch(NO_REVISION, read)),
  "store-no-revision": overGrpc(({ watch }) => watch(NO_REVISION)),
  "store-later-revision": resumeAfter(4),
  "store-read-then-no-revision": overGrpc(async ({ read, watch }) => {
    await read();
    await sleep(PROCESSING_MS);
    await watch(NO_REVISION);
  }),
  "store-never-reconnects": overGrpc(async ({ revision, watch }) => (revision === 0 ? watch(NO_REVISION) : undefined)),
} satisfies Record<string, Follow>;
