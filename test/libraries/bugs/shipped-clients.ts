// The clients that the package ships, used as their documentation shows.
import { resolve } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import {
  connectCluster,
  createNodeClock,
  createNodeLog,
  createNodeRandom,
  InformerFactory,
  RESOURCES,
} from "../../../src/library/entries/client.ts";
import { connect, type Hold } from "../../../src/library/entries/kv.ts";
import { startClientProcess } from "../client-process.ts";
import { readTlsFiles } from "../store-calls.ts";
import { LIVE_OBJECTS } from "../writers.ts";
import { type Context, RETRY_MS, WORK_EVERY_MS } from "./context.ts";

export function connectKv(endpoints: readonly string[]) {
  const { STORE_USER: name, STORE_PASSWORD: password = "" } = process.env;
  const tls = readTlsFiles();
  return connect({ endpoints, ...(tls && { tls }), ...(name && { user: { name, password } }) }).kv;
}

export async function watchWithKv({ scope, endpoints, record }: Context): Promise<void> {
  for await (const change of connectKv(endpoints).watch(scope, { prefix: true, initial: true }))
    if (change.type === "reset") record("list", change.revision);
    else record(change.type, change.revision, change.key);
}

export async function lockWithKv({ scope, endpoints, progress, harm }: Context): Promise<void> {
  const kv = connectKv(endpoints);
  let count = 0;
  const work = async (hold: Hold): Promise<void> => {
    for (; !hold.signal.aborted; await sleep(WORK_EVERY_MS)) {
      await kv.put(`${scope}${++count}`, `${count}`, { ifHeld: hold });
      progress();
      const entry = await kv.get(`${scope}${count}`);
      if (entry?.revision !== entry?.createRevision) harm("stored twice");
    }
  };
  for (; ; await sleep(RETRY_MS)) await kv.lock(`${scope}lock`, work).catch(() => {});
}

type PrintedChange =
  | { readonly type: "reset"; readonly revision: number }
  | { readonly type: "put" | "delete"; readonly kv: { readonly key: string; readonly modRevision: number } };

export async function watchWithCommand({ name, scope, endpoints, record }: Context): Promise<void> {
  const flags = ["--prefix", "--resync", "-o", "json", "--endpoints", endpoints.join()];
  startClientProcess(name, [process.execPath, resolve("dist/trimast.js"), "kv", "watch", scope, ...flags], (line) => {
    const change = JSON.parse(line) as PrintedChange;
    if (change.type === "reset") record("list", change.revision);
    else record(change.type, change.kv.modRevision, change.kv.key);
  });
}

/** An informer does not show its lists. If it had skipped a deletion, its cache would have more objects than the namespace ever has. */
export async function watchWithInformer({ name, scope, progress, harm }: Context): Promise<void> {
  const client = await connectCluster({ userAgent: name });
  const informers = new InformerFactory({
    client,
    clock: createNodeClock(),
    random: createNodeRandom(),
    log: createNodeLog({ level: "error" }),
  });
  const informer = informers.of(RESOURCES.configMaps, { namespace: scope });
  informer.addHandlers({ add: progress, update: progress, delete: progress });
  informers.start();
  for (; ; await sleep(WORK_EVERY_MS)) if (informer.lister.size > LIVE_OBJECTS + 1) harm("skipped");
}

export async function createWithClient({ name, scope, progress }: Context): Promise<void> {
  const configMaps = (await connectCluster({ userAgent: name })).resource(RESOURCES.configMaps, scope);
  for (let job = 0; ; job++, await sleep(WORK_EVERY_MS))
    await configMaps.create({ metadata: { generateName: `job-${job}-` } }).then(progress, () => {});
}
