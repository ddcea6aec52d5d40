// Tier change: it is cheap for its folder.
import { spawn } from "node:child_process";
import { once } from "node:events";
import { mkdirSync, readFileSync, symlinkSync } from "node:fs";
import { join, resolve } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { connect } from "../../src/library/entries/kv.ts";
import { Workshop } from "../kit/command-line.ts";
import { leaderFirst } from "../kit/leaders.ts";

const ROOT = resolve(import.meta.dirname, "../..");
const PATIENCE = { timeout: 60_000 };

test("the gRPC client of docs/guide/tutorial.md sees each event once across a killed leader", async () => {
  const shop = new Workshop();
  onTestFinished(() => shop.close());
  const [, code = ""] = /^```js title="watch.mjs"\n([\s\S]*?)^```$/m.exec(readFileSync(join(ROOT, "docs/guide/tutorial.md"), "utf8")) ?? [];
  shop.write("watch.mjs", code);
  mkdirSync(shop.path("node_modules"));
  symlinkSync(ROOT, shop.path("node_modules/trimast"));
  symlinkSync(join(ROOT, "node_modules/@grpc"), shop.path("node_modules/@grpc"));
  await shop.done("up", "--detach", "--roles", "store", "--ports", "auto", "--data-dir", "data");
  const masters = shop.clusterFile("data").spec.masters.map(({ name, clientUrls: [url = ""] }) => ({ name, host: new URL(url).host }));
  const endpoints = await leaderFirst(masters.map(({ host }) => host));
  const store = connect({ endpoints: endpoints.slice(1) });
  onTestFinished(() => store.close());

  const watcher = spawn(process.execPath, ["watch.mjs"], {
    cwd: shop.directory,
    env: { ...process.env, ETCD_ENDPOINTS: endpoints.join() },
  });
  const closed = once(watcher, "close");
  onTestFinished(async () => {
    watcher.kill("SIGKILL");
    await closed;
  });
  const output = { events: "", log: "" };
  watcher.stdout.on("data", (text: Buffer) => (output.events += text.toString()));
  watcher.stderr.on("data", (text: Buffer) => (output.log += text.toString()));
  await expect.poll(() => output.log, PATIENCE).toContain("watching");
  await store.kv.put("jobs/before", "");
  await expect.poll(() => output.events, PATIENCE).toBe("PUT jobs/before\n");

  // While it is paused it cannot reconnect, so the next event can only come from the history.
  watcher.kill("SIGSTOP");
  await shop.done("kill", masters.find(({ host }) => host === endpoints[0])?.name ?? "", "--data-dir", "data");
  await store.kv.put("jobs/between", "");
  watcher.kill("SIGCONT");
  await expect.poll(() => output.log, PATIENCE).toContain("watching\nwatching");
  await store.kv.delete("jobs/before");
  await expect.poll(() => output.events, PATIENCE).toBe("PUT jobs/before\nPUT jobs/between\nDELETE jobs/before\n");
}, 180_000);
