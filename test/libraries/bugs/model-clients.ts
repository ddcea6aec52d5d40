// Clients on examples/model-client.mjs. They load none of Trimast, so a process with only these starts quickly.
import { resolve } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { pathToFileURL } from "node:url";
import { type Context, RETRY_MS, WORK_EVERY_MS } from "./context.ts";

interface ModelLock {
  readonly signal: AbortSignal;
}
interface ModelHandlers {
  onReset(kvs: unknown, revision: string): void;
  onEvent(event: { readonly type: string; readonly kv: { readonly key: Buffer; readonly modRevision: string } }): void;
}
interface ModelClient {
  get(key: string): Promise<{ readonly version: string } | undefined>;
  put(key: string, value: string, lock: ModelLock): Promise<boolean>;
  watch(folder: string, handlers: ModelHandlers): Promise<void>;
  withLock(key: string, work: (lock: ModelLock) => Promise<void>): Promise<void>;
}
const importModel = (): Promise<ModelClient> => import(pathToFileURL(resolve("examples/model-client.mjs")).href);

export async function watchWithModel({ scope, record }: Pick<Context, "scope" | "record">): Promise<void> {
  await (await importModel()).watch(scope.slice(0, -1), {
    onReset: (_, revision) => record("list", Number(revision)),
    onEvent: ({ type, kv }) => record(type === "DELETE" ? "delete" : "put", Number(kv.modRevision), kv.key.toString()),
  });
}

export async function lockWithModel({ scope, progress, harm }: Context): Promise<void> {
  const { get, put, withLock } = await importModel();
  let count = 0;
  const work = async (lock: ModelLock): Promise<void> => {
    for (; !lock.signal.aborted; await sleep(WORK_EVERY_MS)) {
      if (await put(`${scope}${++count}`, `${count}`, lock)) progress();
      if (Number((await get(`${scope}${count}`))?.version) > 1) harm("stored twice");
    }
  };
  for (; ; await sleep(RETRY_MS)) await withLock(`${scope}lock`, work).catch(() => {});
}
