import { expect, onTestFinished, test } from "vitest";
import { RESOURCES } from "../../../../src/kube/api/index.ts";
import { LATEST_RELEASE, PREVIOUS_RELEASE, RELEASE_RECORD_KEY } from "../../../../src/kube/meta/index.ts";
import { utf8 } from "../../../../src/lib/base/index.ts";
import { putRequest, rangeRequest } from "../../../../src/store/etcd/api/index.ts";
import { startCluster } from "../../../../src/testing/cluster/index.ts";
import { openSecureApi } from "../../../kit/secure-api.ts";
import { until } from "../../../kit/until.ts";

const NEW_KINDS = [
  RESOURCES.clusterTrustBundles,
  RESOURCES.podCertificateRequests,
  RESOURCES.storageVersionMigrations,
  RESOURCES.deviceTaintRules,
];
const MIGRATION_API = "v1.storagemigration.k8s.io";
const CRD = `
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata: { name: things.example.com }
spec:
  group: example.com
  scope: Cluster
  names: { plural: things, kind: Thing }
  versions: [{ name: v1, served: true, storage: true, schema: { openAPIV3Schema: { type: object } } }]
`;

async function open(...args: Parameters<typeof openSecureApi>) {
  const server = await openSecureApi(...args);
  onTestFinished(() => server.stop());
  return { ...server, admin: server.as("admin", ["system:masters"]) };
}
type Client = Awaited<ReturnType<typeof open>>["admin"];
const get = <T>(client: Client, path: string) => client.json<T>({ method: "GET", path });

async function describeApi(client: Client) {
  const lists = await Promise.allSettled(NEW_KINDS.map((kind) => client.resource(kind).list()));
  const { items } = await client.resource(RESOURCES.apiServices).list();
  const { groups } = await get<{ groups: { name: string }[] }>(client, "/apis");
  const { paths } = await get<{ paths: object }>(client, "/openapi/v3");
  return {
    version: (await get<{ gitVersion: string }>(client, "/version")).gitVersion,
    kinds: lists.filter(({ status }) => status === "fulfilled").length,
    traces: [
      items.some(({ metadata }) => metadata.name === MIGRATION_API),
      groups.some(({ name }) => name === "storagemigration.k8s.io"),
      "apis/storagemigration.k8s.io/v1" in paths,
    ],
  };
}
const PREVIOUS = { version: "v1.36.0+trimast", kinds: 0, traces: [false, false, false] };
const LATEST = { version: "v1.37.0+trimast", kinds: 4, traces: [true, true, true] };

test("a running server follows when another one raises the release, and keeps its custom resources", async () => {
  const first = await open({ release: PREVIOUS_RELEASE });
  await first.admin.apply(CRD);
  expect(await describeApi(first.admin)).toEqual(PREVIOUS);

  const follower = await open({ etcd: first.etcd });
  expect(await describeApi(follower.admin)).toEqual(PREVIOUS);
  await first.etcd.put({}, putRequest({ key: utf8(RELEASE_RECORD_KEY), value: utf8('{"minor":37,"isChosen":false}') }));
  for (const { admin } of [first, follower]) {
    await until("it serves all of the latest release", async () => expect(await describeApi(admin)).toEqual(LATEST) ?? true);
    expect(await get(admin, "/apis/example.com/v1/things")).toMatchObject({ items: [] });
  }
});

test("a server refuses to lower the release, to pass the cap, and to guess", async () => {
  const { etcd } = await open();
  const lower = await open({ etcd, release: PREVIOUS_RELEASE }, { waits: false });
  await expect(lower.api.ready).rejects.toThrow("cannot go back to 1.36");
  const capped = await open({ release: LATEST_RELEASE, newestRelease: async () => PREVIOUS_RELEASE }, { waits: false });
  await expect(capped.api.ready).rejects.toThrow("only after `trimast finish-upgrade`");
  await capped.etcd.put({}, putRequest({ key: utf8(RELEASE_RECORD_KEY), value: utf8("?") }));
  await expect((await open({ etcd: capped.etcd }, { waits: false })).api.ready).rejects.toThrow("is damaged");
  expect(await describeApi((await open({ etcd: capped.etcd, release: LATEST_RELEASE })).admin)).toEqual(LATEST);
});

test("a running server stores a deleted record again, so the next start keeps the release", async () => {
  const { etcd } = await open();
  const key = utf8(RELEASE_RECORD_KEY);
  await etcd.deleteRange({}, { kind: "deleteRange", key, rangeEnd: new Uint8Array(), prevKv: false });
  await until("the record is back", async () => (await etcd.range({}, rangeRequest({ key }))).kvs.length === 1);
  expect(await describeApi((await open({ etcd })).admin)).toEqual(LATEST);
});

test("without a record, a cluster of Kubernetes is served as the latest release, unless Trimast has served it before", async () => {
  const openWith = async (objects: Record<string, Uint8Array>) => {
    // A server that refuses to start leaves an empty store.
    const { etcd, api } = await open({ release: LATEST_RELEASE, newestRelease: async () => PREVIOUS_RELEASE }, { waits: false });
    await expect(api.ready).rejects.toThrow();
    for (const [key, value] of Object.entries(objects)) await etcd.put({}, putRequest({ key: utf8(key), value }));
    return (await get<{ gitVersion: string }>((await open({ etcd })).admin, "/version")).gitVersion;
  };
  // This is Kubernetes' protobuf envelope around a Namespace with the name "default".
  const namespace = Buffer.from("k8s\0\n\x0f\n\x02v1\x12\tNamespace\x12\x0b\n\t\n\x07default", "latin1");
  const imported = { "/registry/namespaces/default": namespace };
  const lease = { apiVersion: "coordination.k8s.io/v1", kind: "Lease", metadata: { name: "apiserver-a", namespace: "kube-system" } };
  expect(await openWith(imported)).toBe(LATEST.version);
  expect(await openWith({ ...imported, "/registry/leases/kube-system/apiserver-a": utf8(JSON.stringify(lease)) })).toBe(PREVIOUS.version);
});

test("a test cluster serves the chosen release with its controllers, and so do its clones", async () => {
  await using cluster = await startCluster({ kubernetes: "1.36", loops: true, nodes: 1 });
  expect(await describeApi(cluster.client)).toEqual(PREVIOUS);
  const pods = cluster.client.resource(RESOURCES.pods, "default");
  await until("the pod is admitted", () => pods.create({ metadata: { name: "p" }, spec: { containers: [{ name: "c", image: "i" }] } }));
  await until("the pod runs", async () => (await pods.get("p")).status?.phase === "Running");

  await using clone = await cluster.clone();
  expect(await describeApi(clone.client)).toEqual(PREVIOUS);
  await expect(cluster.clone({ kubernetes: "1.37" })).rejects.toThrow("a clone must serve Kubernetes 1.36");
  await expect(startCluster({ kubernetes: "1.35" })).rejects.toThrow('kubernetes must be "1.36" or "1.37"');
});
