// Needs Unix: a KMS listens on a Unix socket.
// Tier change: it is too slow for the quick tier.
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterEach, beforeEach, expect, test } from "vitest";
import { Encryption, encryptedStore, parseEncryption } from "../../../../src/control-plane/apiserver/encryption/index.ts";
import { Cacher, ObjectStore } from "../../../../src/control-plane/apiserver/storage/index.ts";
import { utf8, utf8Text } from "../../../../src/lib/base/index.ts";
import { SILENT } from "../../../../src/lib/host/index.ts";
import { createNodeClock } from "../../../../src/lib/host/node/index.ts";
import { type MemoryMember, openInMemory } from "../../../../src/master/memory/index.ts";
import { rangeRequest } from "../../../../src/store/etcd/api/index.ts";
import { until } from "../../../kit/until.ts";
import { TestKms } from "./kms.ts";

const KEY = "/registry/secrets/default/";
const clock = createNodeClock();
let member: MemoryMember;
let folder: string;
let kms: TestKms;
const stops: (() => void)[] = [];
beforeEach(async () => {
  member = await openInMemory();
  folder = mkdtempSync(join(tmpdir(), "encrypted-"));
  kms = new TestKms(join(folder, "kms.sock"));
  await kms.start();
});
afterEach(async () => {
  for (const stop of stops.splice(0)) stop();
  kms.stop();
  await member.stop();
  rmSync(folder, { recursive: true, force: true });
});

const rulesOf = (...providers: readonly object[]) =>
  parseEncryption(
    JSON.stringify({
      apiVersion: "apiserver.config.k8s.io/v1",
      kind: "EncryptionConfiguration",
      resources: [{ resources: ["secrets"], providers }],
    }),
    "f",
  );
const kmsAt = (endpoint: string, name = "k") => ({ kms: { apiVersion: "v2", name, endpoint, timeout: "500ms" } });
/** An apiserver's view of the store. */
async function view() {
  const encryption = new Encryption({ rules: rulesOf(kmsAt(kms.endpoint), { identity: {} }), apiServer: "a", clock, log: SILENT });
  const store = new ObjectStore(encryptedStore({ etcd: member.api, encryption, clock, log: SILENT }), clock);
  const cacher = new Cacher(store, clock, SILENT);
  stops.push(
    () => cacher.stop(),
    () => encryption.stop(),
  );
  await encryption.start();
  return { store, cacher, encryption };
}
const stored = async (name: string): Promise<string> =>
  utf8Text((await member.api.range({}, rangeRequest({ key: utf8(`${KEY}${name}`) }))).kvs[0]?.value ?? Buffer.alloc(0));
const texts = (cacher: Cacher): readonly string[] => [...cacher.below("/registry/secrets/")].map(({ value }) => utf8Text(value));

test("every way to read shows plain text: one key, a page, a lost write, a cache that fills and one that watches", async () => {
  const one = await view();
  await one.cacher.start();
  await one.store.create(`${KEY}a`, utf8('{"a":1}'));
  expect(await stored("a")).toMatch(/^k8s:enc:kms:v2:k:/);
  expect(await stored("a")).not.toContain('"a"');
  const { found } = await one.store.get(`${KEY}a`);
  expect([utf8Text(found?.value ?? Buffer.alloc(0)), found?.isStale]).toEqual(['{"a":1}', undefined]);
  expect((await one.store.page(KEY, { limit: 9 })).items.map(({ value }) => utf8Text(value))).toEqual(['{"a":1}']);
  const lost = await one.store.create(`${KEY}a`, utf8("{}"));
  expect(lost.kind === "lost" && utf8Text(lost.current?.value ?? Buffer.alloc(0))).toBe('{"a":1}');
  const other = await view();
  await other.cacher.start();
  await other.store.create(`${KEY}b`, utf8('{"b":2}'));
  for (const { cacher } of [one, other]) {
    await cacher.current();
    expect(texts(cacher)).toEqual(['{"a":1}', '{"b":2}']);
  }
});

test("what was stored before, or with an older key, is due to be written again; other resources stay as they are", async () => {
  const { store, encryption } = await view();
  await member.api.put(
    {},
    { kind: "put", key: utf8(`${KEY}plain`), value: utf8("{}"), lease: 0n as never, prevKv: false, ignoreValue: false, ignoreLease: false },
  );
  expect((await store.get(`${KEY}plain`)).found?.isStale).toBe(true);
  await store.create(`${KEY}a`, utf8("{}"));
  expect((await store.get(`${KEY}a`)).found?.isStale).toBeUndefined();
  kms.keyId = "kek-2";
  const next = await view();
  expect((await next.store.get(`${KEY}a`)).found?.isStale).toBe(true);
  await store.create("/registry/pods/default/a", utf8("{}"));
  expect(encryption.decrypt(utf8("{}"), utf8("/registry/pods/default/a"))).toMatchObject({ isStale: false });
});

const PODS = "/registry/pods/default/";
/** A cache that has the secret 1, and a way to write with a data key that it has never seen. */
async function followed() {
  const one = await view();
  await one.cacher.start();
  await one.store.create(`${KEY}a`, utf8("1"));
  const other = await view();
  await one.cacher.current();
  return { one, other };
}
type Views = Awaited<ReturnType<typeof followed>>;
const hasPod = ({ one }: Views, name: string) => until(`the pod ${name} is there`, () => one.cacher.get(`${PODS}${name}`) !== undefined);
const readsAll = ({ one }: Views, ...all: readonly string[]) =>
  until("all secrets can be read", () => texts(one.cacher).join() === all.join());

test("while its plugin is away a value holds back no others, and can be read when it is back", async () => {
  const views = await followed();
  const { one, other } = views;
  let breaks = 0;
  one.cacher.subscribe("/registry/secrets/", { change: () => {}, broken: () => breaks++ });
  const before = one.cacher.revision;
  kms.stop();
  await other.store.create(`${KEY}b`, utf8("2"));
  await other.store.create(`${PODS}p`, utf8("{}"));
  await hasPod(views, "p");
  await expect(one.store.get(`${KEY}b`)).rejects.toThrow("the KMS provider k cannot be reached");
  expect(texts(one.cacher)).toEqual(["1", expect.stringMatching(/^k8s:enc:kms:v2:k:/)]);
  // Watchers have to begin anew, and cannot from before.
  expect([breaks, one.cacher.changesAfter(before, "/registry/secrets/")]).toEqual([1, undefined]);
  expect(one.cacher.changesAfter(before, "/registry/pods/")).toHaveLength(1);
  await one.store.create(`${KEY}c`, utf8("3"));
  await kms.start();
  await readsAll(views, "1", "2", "3");
  expect(breaks).toBe(2);
});

test("a plugin that answers with an error leaves values unreadable as long as it does", async () => {
  const views = await followed();
  const { one, other } = views;
  kms.decrypts = "with an error";
  await other.store.create(`${KEY}b`, utf8("2"));
  await other.store.create(`${PODS}p`, utf8("{}"));
  await hasPod(views, "p");
  expect(texts(one.cacher)).not.toContain("2");
  kms.decrypts = "yes";
  await readsAll(views, "1", "2");
});

test("a plugin that hangs is waited for once, not for each value", async () => {
  const views = await followed();
  const { other } = views;
  kms.decrypts = "never";
  // Half a second for each would be more than the test has.
  for (let i = 0; i < 200; i++) await other.store.create(`${KEY}b${i}`, utf8("2"));
  await other.store.create(`${PODS}p`, utf8("{}"));
  await hasPod(views, "p");
  kms.decrypts = "yes";
  await readsAll(views, "1", ...Array<string>(200).fill("2"));
});

test("another configuration counts at once, unless its plugin is not well", async () => {
  const views = await followed();
  const { one, other } = views;
  const gone = kmsAt(`unix://${join(folder, "gone.sock")}`, "other");
  await expect(one.encryption.use(rulesOf(gone))).rejects.toThrow("the KMS provider other cannot be reached");
  expect(utf8Text((await one.store.get(`${KEY}a`)).found?.value ?? Buffer.alloc(0))).toBe("1");
  const aes = { aesgcm: { keys: [{ name: "new", secret: Buffer.alloc(32).toString("base64") }] } };
  await other.encryption.use(rulesOf(aes, kmsAt(kms.endpoint)));
  expect((await other.store.get(`${KEY}a`)).found?.isStale).toBe(true);
  await other.store.create(`${KEY}b`, utf8("2"));
  expect(await stored("b")).toMatch(/^k8s:enc:aesgcm:v1:new:/);
  // The other apiserver gets the new key later.
  await other.store.create(`${PODS}p`, utf8("{}"));
  await hasPod(views, "p");
  expect(texts(one.cacher)).not.toContain("2");
  await one.encryption.use(rulesOf(kmsAt(kms.endpoint), aes));
  one.cacher.tryKeys();
  await readsAll(views, "1", "2");
});
