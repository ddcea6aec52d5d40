import { describe, expect, test } from "vitest";
import { HEALTH_CHECKS, type HealthFacts, healthPaths, isHealthPath } from "../../../src/control-plane/apiserver/health.ts";
import { indexPath, issuerPaths } from "../../../src/control-plane/apiserver/paths.ts";
import type { User } from "../../../src/control-plane/apiserver/resources/index.ts";
import { builtinRows, ResourceTable } from "../../../src/control-plane/apiserver/resources/index.ts";
import { readSurface } from "../../oracle/surface.ts";
import { answered, asked } from "./asked.ts";

const USER: User = { name: "u", uid: "", groups: [], extra: new Map() };
const FINE: HealthFacts = { isReady: () => true, isStopping: () => false, storeAnswers: () => Promise.resolve(true) };
async function probe(url: string, facts: Partial<HealthFacts> = {}) {
  const { request, info } = asked(url);
  return answered(await healthPaths({ ...FINE, ...facts })(request, info, USER));
}
const recorded = readSurface();

describe("beside Kubernetes", () => {
  test.each(["healthz", "livez", "readyz"] as const)("%s has the checks that probes know by name, in their order", (root) => {
    const names = HEALTH_CHECKS[root].map((c) => c.name);
    expect(names).toEqual(recorded.checks[root]);
  });
});
test("the index lists what the original's lists", async () => {
  const { request, info } = asked("/");
  const made = answered(await indexPath(new ResourceTable(builtinRows))(request, info, USER));
  const { paths } = JSON.parse(made.text) as { paths: string[] };
  expect(paths).toEqual(recorded.paths);
});

test("who is well says ok, and more only when asked", async () => {
  expect(await probe("/livez")).toMatchObject({ code: 200, text: "ok" });
  const { text } = await probe("/livez?verbose");
  expect(text.split("\n")[0]).toBe("[+]ping ok");
  expect(text).toMatch(/\nlivez check passed\n$/);
});
test("who is not well says in which point, and never why", async () => {
  const sick = await probe("/livez", { storeAnswers: () => Promise.resolve(false) });
  expect(sick.code).toBe(500);
  expect(sick.text).toContain("[-]etcd failed: reason withheld\n");
  expect(sick.text).toMatch(/\nlivez check failed\n$/);
});
test("checks can be left out, and unknown ones are named", async () => {
  const { code, text } = await probe("/livez?exclude=etcd&exclude=b&exclude=a&verbose", { storeAnswers: () => Promise.resolve(false) });
  expect(code).toBe(200);
  expect(text).toContain("[+]etcd excluded: ok\n");
  expect(text).toContain('warn: some health checks cannot be excluded: no matches for "a","b"\n');
});
test("one check can be asked for alone", async () => {
  expect((await probe("/healthz/etcd")).text).toBe("ok");
  expect((await probe("/healthz/poststarthook/rbac/bootstrap-roles", { isReady: () => false })).code).toBe(500);
  expect((await probe("/healthz/nothing")).code).toBe(404);
});
test("a server that stops, or whose store has no quorum, is not ready", async () => {
  expect((await probe("/readyz")).code).toBe(200);
  expect((await probe("/readyz", { isStopping: () => true })).text).toContain("[-]shutdown failed");
  expect((await probe("/readyz", { storeAnswers: () => Promise.resolve(false) })).code).toBe(500);
});
test.each(["/readyz/etcd", "/readyz/etcd-readiness", "/livez/etcd", "/healthz/etcd"])("%s follows the store", async (path) => {
  expect(await probe(path)).toMatchObject({ code: 200, text: "ok" });
  expect((await probe(path, { storeAnswers: () => Promise.resolve(false) })).code).toBe(500);
});
test("readiness without the store's two checks does not depend on the store, and with them asks it once", async () => {
  let questions = 0;
  const away = { storeAnswers: () => Promise.resolve(++questions < 0) };
  expect((await probe("/readyz", away)).text).toContain("[+]log ok\n[-]etcd failed: reason withheld\n[-]etcd-readiness failed");
  expect(questions).toBe(1);
  expect((await probe("/readyz?exclude=etcd", away)).code).toBe(500);
  expect((await probe("/readyz?exclude=etcd&exclude=etcd-readiness", { ...away, isSick: () => true })).code).toBe(200);
});
test("probes are known before anything else is", () => {
  expect(["/livez", "/readyz/ping", "/healthz"].every(isHealthPath)).toBe(true);
  expect(["/livezz", "/api", "/"].some(isHealthPath)).toBe(false);
});

test("the token issuer's keys are found from its own document", async () => {
  const handler = issuerPaths({ issuer: "https://issuer", address: "https://10.0.0.1:6443", keys: { keys: [] } });
  const document = asked("/.well-known/openid-configuration");
  const said = answered(await handler(document.request, document.info, USER));
  expect(JSON.parse(said.text)).toMatchObject({ issuer: "https://issuer", jwks_uri: "https://10.0.0.1:6443/openid/v1/jwks" });
  const keys = asked("/openid/v1/jwks");
  const found = answered(await handler(keys.request, keys.info, USER));
  expect([found.header("content-type"), found.header("cache-control")]).toEqual(["application/jwk-set+json", "public, max-age=3600"]);
});
