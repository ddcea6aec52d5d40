import { setTimeout as sleep } from "node:timers/promises";
import type { Client } from "@grpc/grpc-js";
import { Etcd3 } from "etcd3";
import { EventEventType } from "../../../../src/lib/wire/gen/etcd-kv.ts";
import { KVService, type WatchResponse, WatchService } from "../../../../src/lib/wire/gen/etcd-rpc.ts";
import { watchKeys } from "../../bugs/store-clients.ts";
import { callUnary, connect, openStream, prefixRange } from "../../store-calls.ts";
import { type Follow, IS_HARDENED, PROCESSING_MS, reconnect, type Watcher } from "./watcher.ts";

/** As a start revision, 0 means "from now on". */
const NO_REVISION = 0;
const PROBE_MS = 2_000;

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

/** The library cannot require a leader. A linearizable read at the watch's master reveals that it is frozen or cut off. */
const followWithHardenedEtcd3: Follow = (watcher) =>
  reconnect(watcher, async (endpoint) => {
    const { scope, record } = watcher;
    const client = new Etcd3({
      hosts: endpoint,
      grpcOptions: { "grpc.use_local_subchannel_pool": 1 },
      defaultCallOptions: ({ isStream }) => (isStream ? {} : { deadline: Date.now() + PROBE_MS }),
    });
    try {
      const revision = Number((await client.getAll().prefix(scope).exec()).header.revision);
      record("list", revision);
      let isOpen = true;
      const watching = client
        .watch()
        .prefix(scope)
        .startRevision(`${revision + 1}`)
        .watcher();
      watching.on("put", (kv) => record("put", Number(kv.mod_revision), kv.key.toString()));
      watching.on("delete", (kv) => record("delete", Number(kv.mod_revision), kv.key.toString()));
      const stop = (): void => {
        isOpen = false;
        void watching.cancel().catch(() => {});
      };
      watching.on("error", () => (isOpen = false));
      // The library would resume after the revision in the header of "created", which can be ahead of the events.
      watching.on("disconnected", stop);
      try {
        for (; isOpen; await sleep(PROBE_MS)) await client.get("health");
      } finally {
        stop();
      }
    } finally {
      client.close();
    }
  });

export const STORE_WAYS = {
  "grpc-js": IS_HARDENED ? (watcher) => watchKeys({ ...watcher, name: "grpc-node-js" }) : resumeAfter(1),
  etcd3: IS_HARDENED ? followWithHardenedEtcd3 : followWithEtcd3,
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
