import { existsSync, mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterEach, beforeEach, expect, test } from "vitest";
import { SILENT } from "../../../src/lib/host/index.ts";
import { startRegistry } from "../../../src/master/loops/registry.ts";
import { type MemoryMember, openInMemory } from "../../../src/master/memory/index.ts";
import { Catalog } from "../../../src/node/registry/catalog/index.ts";
import { MovableClock } from "../../kit/movable-clock.ts";
import { until } from "../../kit/until.ts";

const URL_OF_M1 = "https://127.0.0.1:1";
let store: MemoryMember;
let directory: string;
const clock = new MovableClock();
beforeEach(async () => {
  store = await openInMemory();
  directory = join(mkdtempSync(join(tmpdir(), "trimast-registry-")), "images");
});
afterEach(async () => {
  await store.stop();
  rmSync(join(directory, ".."), { recursive: true });
});
const start = (etcd = store.api): { stop(): Promise<void> } =>
  startRegistry({
    api: { ready: Promise.resolve(), serve: () => {}, server: {} as never },
    host: { clock, log: SILENT },
    name: "m1",
    place: { etcd, directory, tls: {}, url: URL_OF_M1 },
  });

test("a master tells the others its address, again if the store did not answer, and makes no files without images", async () => {
  const catalog = new Catalog(store.api, clock);
  let failures = 0;
  const etcd = new Proxy(store.api, {
    get: (target, key) => {
      if (key === "put" && failures++ === 0) return () => Promise.reject(new Error("no leader"));
      const value: unknown = Reflect.get(target, key, target);
      return typeof value === "function" ? value.bind(target) : value;
    },
  });
  const registry = start(etcd);
  await until("the store did not answer", () => failures === 1);
  await until("it is told", async () => {
    clock.advance(10_000);
    return (await catalog.masters()).get("m1")?.origin === URL_OF_M1;
  });
  await registry.stop();
  expect(existsSync(directory)).toBe(false);
});

test("where there are images it is open without a request, so that lost copies are replaced", async () => {
  await new Catalog(store.api, clock).recordBlob(`sha256:${"0".repeat(64)}`, 1, ["m1"]);
  const registry = start();
  await until("it is open", () => existsSync(join(directory, "uploads")));
  await registry.stop();
});
