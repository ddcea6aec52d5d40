// A cluster whose store holds no plain text: keys that change, and a KMS plugin that comes late.
import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { afterEach, beforeEach, expect, test } from "vitest";
import { RELEASE_RECORD_KEY } from "../../src/kube/meta/index.ts";
import { prefixEnd, rangeRequest } from "../../src/store/etcd/api/index.ts";
import { TestKms } from "../control-plane/apiserver/encryption/kms.ts";
import { TestApi } from "../kit/api.ts";
import { Workshop } from "../kit/command-line.ts";
import { connect } from "../kit/etcd.ts";
import { doneInProcess } from "../kit/in-process.ts";
import { freePorts } from "../kit/ports.ts";
import { sumOf } from "../kit/samples.ts";
import { until } from "../kit/until.ts";

const SECRETS = "/api/v1/namespaces/default/secrets";
const NEEDLE = Buffer.from("nobody may read this").toString("base64");
const keyed = (kind: string, ...names: readonly string[]) => ({
  [kind]: { keys: names.map((name) => ({ name, secret: Buffer.alloc(32, name).toString("base64") })) },
});

let at: Workshop;
let kms: TestKms;
let api: TestApi;
beforeEach(() => {
  at = new Workshop();
  kms = new TestKms(at.path("kms.sock"));
});
afterEach(async () => {
  await at.close();
  kms.stop();
});

/** A new cluster with these rules, and one secret. */
async function found(names: readonly string[], ...rules: Rules): Promise<void> {
  const ports = [...(await freePorts(3 * names.length + 1))];
  const port = () => `"127.0.0.1:${ports.pop()}"`;
  const masters = names.map((name) => `{ name: ${name}, client: ${port()}, peer: ${port()}, apiserver: ${port()} }`);
  at.write(
    "c.yaml",
    `apiVersion: trimast.dev/v1alpha1
kind: Cluster
spec:
  encryptionConfig: enc.yaml
  encryptionReload: true
  front: ${port()}
  dashboard: "off"
  roles: [store, apiserver]
  masters: [${masters.join()}]
`,
  );
  await start(...rules);
  expect((await api.request("POST", SECRETS, { metadata: { name: "s" }, data: { s: NEEDLE } })).code).toBe(201);
}

type Rules = readonly (readonly [string, ...unknown[]])[];
function configure(...rules: Rules): void {
  const resources = rules.map(([resource, ...providers]) => ({ resources: [resource], providers }));
  at.write("enc.yaml", JSON.stringify({ apiVersion: "apiserver.config.k8s.io/v1", kind: "EncryptionConfiguration", resources }));
}
async function restart(...rules: Rules): Promise<void> {
  await doneInProcess("down", "--data-dir", at.path("d"));
  await start(...rules);
}
async function start(...rules: Rules): Promise<void> {
  configure(...rules);
  await at.done("up", "--detach", "--config", "c.yaml", "--data-dir", "d");
  api = TestApi.of(at.path("d"));
}
/** What the values below a prefix begin with. */
async function waysIn(prefix: string): Promise<readonly string[]> {
  const store = await connect(api.stores);
  const key = Buffer.from(prefix);
  const { kvs } = await store.api.range({}, rangeRequest({ key, rangeEnd: prefixEnd(key) }));
  await store.close();
  // The record of the release is no object. Masters read it without keys, and it holds only a number.
  const objects = kvs.filter((kv) => Buffer.from(kv.key).toString() !== RELEASE_RECORD_KEY);
  return [...new Set(objects.map(({ value }) => /^k8s:enc:[^:]+:v\d:[^:]+:/.exec(Buffer.from(value).toString("latin1"))?.[0] ?? "plain"))];
}
/** Masters rename and delete files meanwhile. */
const filesWith = (text: string, directory: string): readonly string[] =>
  readdirSync(directory, { recursive: true, withFileTypes: true })
    .filter((entry) => entry.isFile())
    .map((entry) => join(entry.parentPath, entry.name))
    .filter((path) => {
      try {
        return readFileSync(path).includes(text);
      } catch (error) {
        if ((error as NodeJS.ErrnoException).code === "ENOENT") return false;
        throw error;
      }
    });
/** Reads each secret and writes it back as it is. */
async function rewrite(): Promise<readonly string[]> {
  const { items } = (await api.request("GET", SECRETS)).json() as { items: { metadata: { name: string } }[] };
  return Promise.all(
    items.map(async (item) => {
      const { metadata } = (await api.request("PUT", `${SECRETS}/${item.metadata.name}`, item)).json() as {
        metadata: { resourceVersion: string };
      };
      return metadata.resourceVersion;
    }),
  );
}

/** The fewest of any master. */
async function reloads(status: string): Promise<number> {
  const pages = await Promise.all(api.servers.map((server) => api.requestAt(server, "GET", "/metrics", undefined, {})));
  const name = "apiserver_encryption_config_controller_automatic_reloads_total";
  return Math.min(...pages.map(({ text }) => sumOf(text, [name, `status="${status}"`]) ?? 0));
}
const OTHERS = ["*.*", keyed("aesgcm", "a")] as const;

test("no value is stored as plain text; every master reads them, takes another configuration, and refuses a wrong one", async () => {
  await found(["m1", "m2", "m3"], OTHERS);
  expect(await waysIn("/registry/")).toEqual(["k8s:enc:aesgcm:v1:a:"]);
  for (const server of api.servers) expect((await api.requestAt(server, "GET", SECRETS, undefined, {})).text).toContain(NEEDLE);
  expect(filesWith(NEEDLE, at.path("d"))).toEqual([]);

  // A master whose API begins after the first one's would start with the new configuration.
  expect(await reloads("success")).toBe(0);
  configure(["secrets", keyed("aesgcm", "c", "a")], OTHERS);
  await until("all masters use it", async () => (await reloads("success")) === 1);
  await rewrite();
  expect(await waysIn("/registry/secrets/")).toEqual(["k8s:enc:aesgcm:v1:c:"]);
  at.write("enc.yaml", "kind: Nothing");
  await until("all masters refuse it", async () => (await reloads("failure")) === 1);
  expect((await api.request("POST", SECRETS, { metadata: { name: "after" } })).code).toBe(201);
  configure(["secrets", keyed("secretbox", "b"), keyed("aesgcm", "c")], OTHERS);
  await until("all masters use the next one", async () => (await reloads("success")) === 2);
  await rewrite();
  expect(await waysIn("/registry/secrets/")).toEqual(["k8s:enc:secretbox:v1:b:"]);
});

test("a write that changes nothing encrypts with the new first key, once; without that key, all else is served until it is back", async () => {
  await found(["m1"], OTHERS);
  await restart(["secrets", keyed("secretbox", "b"), keyed("aesgcm", "a")], OTHERS);
  expect((await api.request("GET", SECRETS)).text).toContain(NEEDLE);
  expect(await waysIn("/registry/secrets/")).toEqual(["k8s:enc:aesgcm:v1:a:"]);
  const written = await rewrite();
  expect(await waysIn("/registry/secrets/")).toEqual(["k8s:enc:secretbox:v1:b:"]);
  expect(await rewrite()).toEqual(written);

  await restart(["secrets", keyed("aesgcm", "c")], OTHERS);
  expect((await api.request("GET", `${SECRETS}/s`)).json()).toMatchObject({
    code: 500,
    message: expect.stringContaining("encrypted as k8s:enc:secretbox:v1:b:"),
  });
  expect((await api.request("GET", "/api/v1/namespaces")).code).toBe(200);
  configure(["secrets", keyed("aesgcm", "c"), keyed("secretbox", "b")], OTHERS);
  await until("its secrets can be read", async () => (await api.request("GET", SECRETS)).text.includes(NEEDLE));
  await rewrite();
  expect(await waysIn("/registry/secrets/")).toEqual(["k8s:enc:aesgcm:v1:c:"]);
});

test("a master waits for a KMS plugin that has the keys of what is stored", async () => {
  const rules = [["secrets", { kms: { apiVersion: "v2", name: "k", endpoint: kms.endpoint } }, keyed("secretbox", "b")], OTHERS] as const;
  await found(["m1"], ["secrets", keyed("secretbox", "b")], OTHERS);
  await kms.start();
  await restart(...rules);
  await rewrite();
  expect(await waysIn("/registry/secrets/")).toEqual(["k8s:enc:kms:v2:k:"]);
  expect((await api.request("GET", "/readyz/kms-providers")).text).toBe("ok");
  kms.stop();
  const starting = restart(...rules);
  const log = at.path("d", "logs", "m1.log");
  await until("m1 says what it waits for", () => readFileSync(log, "utf8").includes("the API waits for a KMS plugin"));
  await kms.start();
  await starting;
  expect((await api.request("GET", SECRETS)).text).toContain(NEEDLE);
});
