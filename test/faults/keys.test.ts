// Tier quick: it is pure.
import * as fc from "fast-check";
import { expect, test } from "vitest";
import { BODY_BYTES_MAX, findStoreKey, nameStoreMethod } from "../../src/faults/calls/keys.ts";
import { classifyRequest, isProbe } from "../../src/faults/calls/methods.ts";
import { AuthService, KVService, WatchService } from "../../src/lib/wire/gen/etcd-rpc.ts";
import { RUN_SEED } from "../kit/seeds.ts";

const key = Buffer.from("jobs/1");
const value = Buffer.alloc(2_000);
const framed = (message: Uint8Array): Uint8Array => Buffer.concat([Buffer.alloc(5), message]).subarray(0, BODY_BYTES_MAX);

test.each([
  ["Put", KVService.put.request.bytes({ key, value }), "jobs/1"],
  [
    "Txn",
    KVService.txn.request.bytes({ compare: [{ key, target: 2, modRevision: 300 }], success: [{ requestPut: { key: value } }] }),
    "jobs/1",
  ],
  ["Txn", KVService.txn.request.bytes({ success: [{ requestPut: { key, value } }] }), "jobs/1"],
  ["Txn", KVService.txn.request.bytes({}), ""],
  ["Watch", WatchService.watch.request.bytes({ createRequest: { key } }), "jobs/1"],
  ["Authenticate", AuthService.authenticate.request.bytes({ name: "root", password: "secret" }), ""],
])("the key of %s, case %#", (method, message, expected) => {
  expect(findStoreKey({ method, isGrpc: true }, framed(message))).toBe(expected);
});

test.each([
  ["kv/put", `{"value": "eA==", "key" : "${btoa("jobs/10")}"}`, "jobs/10"],
  ["auth/authenticate", '{"name":"root","password":"secret"}', ""],
])("the key of the gateway's %s", (method, body, expected) => {
  expect(findStoreKey({ method, isGrpc: false }, Buffer.from(body))).toBe(expected);
});

test.each([
  [{ success: [{ requestRange: { key } }] }, "Txn (read)"],
  [{ success: [{ requestPut: { key, value } }] }, "Txn"],
  [{ compare: [{ key, version: 0 }], success: [{ requestRange: { key } }, { requestPut: { key } }] }, "Txn"],
])("the reads of an STM are another method than its commits, case %#", (request, expected) => {
  expect(nameStoreMethod({ method: "Txn" }, framed(KVService.txn.request.bytes(request)))).toBe(expected);
});

test("no body makes the search throw or hang", async () => {
  const calls = fc.record({ method: fc.constantFrom("Txn", "Watch", "kv/put"), isGrpc: fc.boolean() });
  const property = fc.property(
    calls,
    fc.uint8Array({ maxLength: 60 }),
    (call, body) => typeof findStoreKey(call, framed(body)) === "string",
  );
  await fc.assert(property, { seed: RUN_SEED, numRuns: 2_000 });
});

test.each([
  ["api", "/api/v1/namespaces/shop/pods/web/status", "GET pods/status", "shop/web", false],
  ["api", "/readyz/etcd", "GET /readyz", "", true],
  ["store", "/v3/maintenance/status", "maintenance/status", "", true],
  ["store", "/health?serializable=true", "/health", "", true],
] as const)("%s %s", (side, target, ...expected) => {
  const { method, key } = classifyRequest(side, { method: "GET", target, header: () => undefined });
  expect([method, key, isProbe(method, key)]).toEqual(expected);
});
