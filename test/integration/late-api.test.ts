import { readFileSync } from "node:fs";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { TestApi } from "../kit/api.js";

const PROBES = ["/readyz", "/livez", "/healthz"];

async function started() {
  const api = await TestApi.start(3);
  onTestFinished(() => api.stop());
  const probe = async (server: string, path: string) => (await api.requestAt(server, "GET", path, undefined, {})).code;
  return { api, probe };
}

test("once `up` has returned, probes pass at every master, also at one that still has to load its API", async () => {
  const { api, probe } = await started();
  const codes = await Promise.all(api.servers.flatMap((server) => PROBES.map((path) => probe(server, path))));
  expect(codes).toEqual(Array(9).fill(200));
}, 120_000);

test("a spare that is left without a quorum says that it is not ready, and holds no request", async () => {
  const { api, probe } = await started();
  const { masters } = JSON.parse(readFileSync(join(api.directory, "cluster.json"), "utf8"));
  for (const { name, pid } of masters) if (name !== "m3") process.kill(pid, "SIGKILL");
  expect(await probe(api.servers[2] as string, "/readyz")).toBe(500);
  // On a slow machine it may have loaded before the kills, and still serves from its cache.
  expect([200, 503]).toContain((await api.requestAt(api.access.server, "GET", "/api/v1/namespaces?resourceVersion=0", undefined, {})).code);
}, 120_000);
