import { API_WAYS } from "./api.ts";
import { STORE_WAYS } from "./store.ts";
import type { Follow } from "./watcher.ts";

// The first argument selects the watch strategy. The rest are the same for every client (see test/libraries/README.md).
const WAYS: Readonly<Record<string, Follow>> = { ...STORE_WAYS, ...API_WAYS };
const [way = "", ...watchers] = process.argv.slice(2);
const follow = WAYS[way];
if (follow === undefined) throw new Error(`no client ${way}`);
for (const [index, argument] of watchers.entries()) {
  const [scope = "", endpoints = ""] = argument.split("=");
  void follow({
    scope,
    endpoints: endpoints.split(","),
    record: (kind, revision, key = "") => console.log(`${index} ${Date.now()} ${kind} ${revision} ${key}`),
  });
}
process.stdin.on("end", () => process.exit()).resume();
