// The clients of the store that the package ships, used as their documentation shows.
import { spawn } from "node:child_process";
import { resolve } from "node:path";
import { createInterface } from "node:readline";
import { setTimeout as sleep } from "node:timers/promises";
import { connect, type Hold } from "../../../src/library/entries/kv.ts";
import { readTlsFiles } from "../store-calls.ts";
import { type Context, RETRY_MS, WORK_EVERY_MS } from "./context.ts";

function connectKv(endpoints: readonly string[]) {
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

export async function watchWithCommand({ scope, endpoints, record }: Context): Promise<void> {
  const flags = ["--prefix", "--resync", "-o", "json", "--endpoints", endpoints.join()];
  const { stdout } = spawn(process.execPath, [resolve("dist/trimast.js"), "kv", "watch", scope, ...flags], {
    stdio: ["ignore", "pipe", "inherit"],
  });
  for await (const line of createInterface(stdout)) {
    const change = JSON.parse(line) as PrintedChange;
    if (change.type === "reset") record("list", change.revision);
    else record(change.type, change.kv.modRevision, change.kv.key);
  }
  throw new Error("the command has ended");
}

/** It only puts, so all reads on its connections are the library's probes. */
export async function putWithKv({ scope, endpoints, progress }: Context): Promise<void> {
  const kv = connectKv(endpoints);
  for (let count = 0; ; count++, await sleep(WORK_EVERY_MS)) await kv.put(`${scope}${count}`, `${count}`).then(progress, () => {});
}
