import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, beforeAll, expect, test } from "vitest";
import { encodeProtobuf, kindSchema } from "../../../src/kube/schema/index.ts";
import { assertDefined, utf8 } from "../../../src/lib/base/index.ts";
import { putRequest, rangeRequest } from "../../../src/store/etcd/api/index.ts";
import { startCluster, type TestCluster } from "../../../src/testing/cluster/index.ts";

const folder = mkdtempSync(join(tmpdir(), "trimast-from-"));
const from = join(folder, "prepared.db");
const SAVED_MASTER_KEY = utf8("/registry/masterleases/198.51.100.7");
let savedCa: string;

const configMap = (name: string): string =>
  JSON.stringify({ apiVersion: "v1", kind: "ConfigMap", metadata: { name, namespace: "default" } });
const listNames = async ({ client }: TestCluster): Promise<readonly string[]> =>
  (
    await client.json<{ items: { metadata: { name: string } }[] }>({ method: "GET", path: "/api/v1/namespaces/default/configmaps" })
  ).items.map(({ metadata }) => metadata.name);
const readMinor = async ({ client }: TestCluster): Promise<string> =>
  (await client.json<{ minor: string }>({ method: "GET", path: "/version" })).minor;
const readCa = async (cluster: TestCluster): Promise<string> =>
  /certificate-authority-data"?: *"?([^\s"]+)/.exec((await cluster.https()).kubeconfig)?.[1] ?? "";

async function save({ etcd }: TestCluster, file: string): Promise<void> {
  writeFileSync(file, Buffer.concat(await Array.fromAsync(etcd.snapshot({}), ({ blob }) => Buffer.from(blob))));
}

beforeAll(async () => {
  await using source = await startCluster({ kubernetes: "1.36" });
  await source.client.apply(configMap("saved"));
  await source.client.apply(configMap("kube-root-ca.crt"));
  await source.etcd.put({}, putRequest({ key: SAVED_MASTER_KEY, value: utf8("{}") }));
  savedCa = await readCa(source);
  await save(source, from);
});
afterAll(() => rmSync(folder, { recursive: true }));

test("a cluster from a backup has its data and release, but its own CA and masters", async () => {
  await using cluster = await startCluster({ from, masters: 3 });
  expect(await listNames(cluster)).toEqual(["saved"]);
  expect(await readMinor(cluster)).toBe("36");
  expect(await readCa(cluster)).not.toBe(savedCa);
  expect((await cluster.etcd.range({}, rangeRequest({ key: SAVED_MASTER_KEY }))).count).toBe(0);
  await cluster.client.json({ method: "GET", path: "/api/v1/namespaces/default/endpoints/kubernetes" });
  await cluster.kill("leader");
  await cluster.client.apply(configMap("later"));
  await using clone = await cluster.clone();
  expect(await listNames(clone)).toEqual(["later", "saved"]);
  await clone.record(join(folder, "clone.recording.gz"));
  await expect(cluster.clone({ from })).rejects.toThrow("clone() has no option from");
});

test("a cluster from a backup has no address of the saved kubelets, whether their Nodes are JSON or protobuf", async () => {
  await using source = await startCluster();
  const status = { addresses: [{ type: "InternalIP", address: "127.0.0.1" }], capacity: { cpu: "2" } };
  const node = (name: string) => ({ apiVersion: "v1", kind: "Node", metadata: { name }, status });
  await source.client.apply(JSON.stringify(node("json")));
  const schema = assertDefined(kindSchema({ group: "", version: "v1", kind: "Node" }), "the schema of Node");
  await source.etcd.put({}, putRequest({ key: utf8("/registry/minions/protobuf"), value: encodeProtobuf(node("protobuf"), schema) }));
  const metadata = { name: "hollow-metrics", namespace: "kube-system" };
  const spec = { type: "ExternalName", externalName: "localhost" };
  await source.client.apply(JSON.stringify({ apiVersion: "v1", kind: "Service", metadata, spec }));
  await save(source, join(folder, "nodes.db"));
  await using copy = await startCluster({ from: join(folder, "nodes.db") });
  for (const name of ["json", "protobuf"]) {
    const path = `/api/v1/nodes/${name}`;
    expect(await source.client.json({ method: "GET", path })).toMatchObject({ status });
    const copied = await copy.client.json({ method: "GET", path });
    expect(copied).toMatchObject({ status: { capacity: status.capacity } });
    expect(copied).not.toHaveProperty("status.addresses");
  }
  const servicePath = `/api/v1/namespaces/${metadata.namespace}/services/${metadata.name}`;
  await expect(copy.client.json({ method: "GET", path: servicePath })).rejects.toThrow("not found");
});

test("in virtual time, the same backup and seed give the same trace", async () => {
  const play = async (): Promise<string> => {
    await using cluster = await startCluster({ from, time: "virtual", loops: true });
    await cluster.until(async () => (await listNames(cluster)).includes("kube-root-ca.crt"), "10s");
    return cluster.trace();
  };
  expect(await play()).toBe(await play());
});

test("the release can be raised, but not lowered", async () => {
  await using raised = await startCluster({ from, kubernetes: "1.37" });
  expect(await readMinor(raised)).toBe("37");
  await save(raised, join(folder, "raised.db"));
  await expect(startCluster({ from: join(folder, "raised.db"), kubernetes: "1.36" })).rejects.toThrow("cannot go back to 1.36");
});

test("a backup that is missing, damaged or encrypted is refused", async () => {
  await expect(startCluster({ from: join(folder, "none.db") })).rejects.toThrow("none.db cannot be read");
  writeFileSync(join(folder, "text.db"), "no backup");
  await expect(startCluster({ from: join(folder, "text.db") })).rejects.toThrow("does not begin as a backup");
  await using source = await startCluster();
  await source.etcd.put({}, putRequest({ key: utf8("/registry/secrets/default/a"), value: utf8("k8s:enc:aesgcm:v1:spring:data") }));
  await save(source, join(folder, "encrypted.db"));
  await expect(startCluster({ from: join(folder, "encrypted.db") })).rejects.toThrow("is encrypted with the key aesgcm:v1:spring");
});
