import { afterAll, beforeAll, expect, test } from "vitest";
import { Cacher, ObjectStore } from "../../../../src/control-plane/apiserver/storage/index.ts";
import { PAGE_BYTES_MAX, PAGE_KEYS_FIRST } from "../../../../src/control-plane/apiserver/storage/limits.ts";
import { RESOURCES } from "../../../../src/kube/api/index.ts";
import { revision, utf8 } from "../../../../src/lib/base/index.ts";
import { SILENT } from "../../../../src/lib/host/index.ts";
import { createNodeClock } from "../../../../src/lib/host/node/index.ts";
import { type MemoryMember, openInMemory } from "../../../../src/master/memory/index.ts";
import { type EtcdApi, EtcdError, GRPC, putRequest, RemoteError, rangeRequest } from "../../../../src/store/etcd/api/index.ts";
import { openSecureApi } from "../../../kit/secure-api.ts";

const clock = createNodeClock();
const [SMALL, LARGE, LARGE_BYTES] = [200, 40, 200_000];
const SECRETS = "/registry/secrets/";
const deadline = (): Error => new RemoteError(GRPC.deadlineExceeded, "Deadline exceeded");

/** Simulates a slow link to the store without waiting: a range fails if its transfer would exceed the call's deadline. */
function behindLink({ api }: MemoryMember, bytesPerMs: number) {
  const link = { bytesPerMs, timeouts: 0, bytesMax: 0, failures: [] as Error[] };
  const range: EtcdApi["range"] = async (context, request) => {
    const leftMs = (context.deadlineMonotonicMs ?? Number.POSITIVE_INFINITY) - clock.monotonicMs();
    if (request.limit > 0 && link.failures.length > 0) throw link.failures.shift();
    const answer = await api.range(context, request);
    const bytes = answer.kvs.reduce((sum, { value }) => sum + value.length, 0);
    link.bytesMax = Math.max(link.bytesMax, bytes);
    if (bytes / link.bytesPerMs <= leftMs) return answer;
    link.timeouts++;
    throw deadline();
  };
  const get = (own: EtcdApi, name: PropertyKey) => (name === "range" ? range : Reflect.get(own, name)?.bind(own));
  return { link, etcd: new Proxy(api, { get }) };
}

let member: MemoryMember;
beforeAll(async () => {
  member = await openInMemory();
  const put = (key: string, bytes: number) => member.api.put({}, putRequest({ key: utf8(key), value: utf8("x".repeat(bytes)) }));
  await Promise.all(Array.from({ length: SMALL }, (_, i) => put(`/registry/leases/a/${i}`, 100)));
  await put("/registry/of-no-resource", 1);
  for (let i = 0; i < LARGE; i++) await put(`${SECRETS}a/${i}`, LARGE_BYTES);
  // Without a compaction, the cache would start at an earlier revision and get these objects from its watch instead of in pages.
  const { header } = await member.api.range({}, rangeRequest({ key: utf8(SECRETS) }));
  await member.api.compact({}, { kind: "compact", revision: revision(header.revision), physical: false });
});
afterAll(() => member.stop());

async function filled(bytesPerMs: number, late: readonly string[] = []) {
  const { link, etcd } = behindLink(member, bytesPerMs);
  const cacher = new Cacher(new ObjectStore(etcd, clock), clock, SILENT, { late });
  try {
    await cacher.start();
    await cacher.loading(SECRETS);
    expect(cacher.size).toBe(SMALL + 1 + LARGE);
    return link;
  } finally {
    cacher.stop();
  }
}

test("pages are bounded in bytes, also where large objects follow many small ones", async () => {
  const { bytesMax } = await filled(Number.POSITIVE_INFINITY);
  expect(bytesMax).toBeLessThanOrEqual(PAGE_BYTES_MAX);
  expect(bytesMax).toBeGreaterThan(PAGE_KEYS_FIRST * LARGE_BYTES);
});
test.each([
  ["at its start", []],
  ["in a late load", [SECRETS]],
])("pages shrink after a timeout, %s", async (_name, late) => {
  // The single key after the first timeout may be a small one.
  expect([1, 2]).toContain((await filled(100, late)).timeouts);
});
test("a single object may take longer than a call", async () => {
  expect((await filled(10)).timeouts).toBeGreaterThan(0);
});

test("an API outlasts a deadline and a compaction at its start, and lists from the store over a slow link", async () => {
  const own = await openInMemory();
  const { link, etcd } = behindLink(own, Number.POSITIVE_INFINITY);
  // A page times out, and so does its retry with a single key. Then every revision at which the cache tries to start is compacted.
  link.failures.push(deadline(), deadline(), ...Array.from({ length: 8 }, () => new EtcdError("compacted")));
  const at = await openSecureApi({ etcd });
  try {
    const client = at.as("root", ["system:masters"]);
    const maps = client.resource(RESOURCES.configMaps, "default");
    for (const name of "abcdef") await maps.create({ metadata: { name }, data: { text: "x".repeat(LARGE_BYTES) } } as never);
    link.bytesPerMs = 60;
    // The continue token of an expired list makes the server read the rest from the store, at the current revision.
    const token = Buffer.from(JSON.stringify({ v: "meta.k8s.io/v1", rv: -1, start: "a" })).toString("base64url");
    const path = "/api/v1/namespaces/default/configmaps";
    const list = await client.json({ method: "GET", path, query: { limit: 5, continue: token } });
    expect(list).toMatchObject({ metadata: { remainingItemCount: 1 }, items: [..."abcde"].map((name) => ({ metadata: { name } })) });
    expect(link.timeouts).toBe(1);
  } finally {
    await at.stop();
    await own.stop();
  }
});
