// The loop beside the real API, with a clock that the test sets forward. The test is the driver's attacher.
// Tier change: it is too slow for the quick tier.
import { afterEach, beforeEach, expect, test } from "vitest";
import { UNMOUNT_MS_MAX } from "../../../src/control-plane/controllers/attachdetach/plan.ts";
import { attachDetachRow } from "../../../src/control-plane/controllers/attachdetach/reconcile.ts";
import type { Node, PersistentVolumeClaim, VolumeAttachment } from "../../../src/kube/api/index.ts";
import type { RestClient } from "../../../src/kube/client/index.ts";
import { attachmentName } from "../../../src/kube/csi/names/index.ts";
import { RESOURCES, startCluster, type TestCluster } from "../../../src/testing/cluster/index.ts";
import { until } from "../../kit/until.ts";
import { OneLoop } from "./one-loop.ts";

const DRIVER = "disks.example.com";
const UNIQUE = `kubernetes.io/csi/${DRIVER}^h1`;

let cluster: TestCluster;
let client: RestClient;
let loop: OneLoop;
beforeEach(async () => {
  cluster = await startCluster();
  client = cluster.client;
  await client
    .resource(RESOURCES.serviceAccounts, "default")
    .create({ metadata: { name: "default" } } as never)
    .catch(() => {});
  for (const name of ["n1", "n2"]) {
    await client.resource(RESOURCES.nodes).create({ metadata: { name } } as never);
    await setNode(name, { conditions: [{ type: "Ready", status: "True" }] });
  }
  loop = await OneLoop.start(client, attachDetachRow);
});
afterEach(async () => {
  await loop.stop();
  await cluster.stop();
});

const setNode = (name: string, status: object) =>
  client.resource<Node>(RESOURCES.nodes).patch(name, "merge", { status }, { subresource: "status" });
async function makeVolume(name: string, source: object, accessModes: readonly string[] = ["ReadWriteOnce"]): Promise<void> {
  const common = { accessModes, storageClassName: "" };
  const claims = client.resource<PersistentVolumeClaim>(RESOURCES.persistentVolumeClaims, "default");
  const claim = await claims.create({
    metadata: { name },
    spec: { ...common, volumeName: name, resources: { requests: { storage: "1Gi" } } },
  } as never);
  const claimRef = { namespace: "default", name, uid: claim.metadata.uid };
  await client
    .resource(RESOURCES.persistentVolumes)
    .create({ metadata: { name }, spec: { ...common, capacity: { storage: "1Gi" }, claimRef, ...source } } as never);
  await claims.patch(name, "merge", { status: { phase: "Bound" } }, { subresource: "status" });
}
const makePod = (name: string, nodeName: string, volume: object) =>
  client.resource(RESOURCES.pods, "default").create({
    metadata: { name },
    spec: { nodeName, containers: [{ name: "c", image: "none" }], volumes: [{ name: "v", ...volume }] },
  } as never);
const ofClaim = (claimName: string) => ({ persistentVolumeClaim: { claimName } });
const removePod = (name: string) => client.resource(RESOURCES.pods, "default").delete(name, { gracePeriodSeconds: 0 });
const attachments = () => client.resource<VolumeAttachment>(RESOURCES.volumeAttachments);
/** Nodes that a volume is attached to, or shall be. */
const nodesNow = async (): Promise<readonly string[]> => (await attachments().list()).items.map(({ spec }) => spec.nodeName).sort();
const settles = (what: string, nodes: readonly string[]) =>
  until(what, async () => {
    await loop.turn();
    return (await nodesNow()).join() === nodes.join();
  });
async function attach(nodeName: string): Promise<void> {
  const name = attachmentName({ driver: DRIVER, handle: "h1" }, nodeName);
  await attachments().patch(name, "merge", { status: { attached: true } }, { subresource: "status" });
  await until("the node's status names the volume", async () => {
    await loop.turn();
    const { status } = await client.resource<Node>(RESOURCES.nodes).get(nodeName);
    return status.volumesAttached?.some((one) => one.name === UNIQUE);
  });
}
/** The loop has decided about all that was written: a last change of each collection is in its caches. */
async function changeAndLook(): Promise<void> {
  const stamp = { metadata: { labels: { look: `${loop.clock.monotonicMs()}` } } };
  for (const [of, namespace] of [[RESOURCES.nodes], [RESOURCES.pods, "default"], [RESOURCES.volumeAttachments]] as const) {
    for (const { metadata } of (await client.resource(of, namespace).list()).items) {
      const written = await client.resource(of, namespace).patch(metadata.name, "merge", stamp);
      await until("the cache follows", () => loop.sees(of, written.metadata));
    }
  }
  loop.lookAgain("n1", "n2");
  await loop.turn();
  await loop.turn();
}
const csi = { csi: { driver: DRIVER, volumeHandle: "h1" } };

test("a ReadWriteOnce volume goes from node to node, never to two, also under a new leader", async () => {
  await makeVolume("data", csi);
  await makePod("one", "n1", ofClaim("data"));
  await makePod("two", "n2", ofClaim("data"));
  await settles("one of them gets it", ["n1"]);
  await changeAndLook();
  expect(await nodesNow()).toEqual(["n1"]);
  expect(loop.told).toEqual([]);
  await attach("n1");
  await until("the other pod is told", async () => {
    await loop.turn();
    return loop.told.some((text) => text.startsWith("two"));
  });
  expect(loop.told).toEqual([
    'one SuccessfulAttachVolume: AttachVolume.Attach succeeded for volume "data" ',
    'two FailedAttachVolume: Waiting for detach for volume "data" Volume is already used by pod(s) one',
  ]);

  await loop.stop();
  loop = await OneLoop.start(client, attachDetachRow);
  loop.lookAgain("n2", "n1");
  await changeAndLook();
  expect(await nodesNow()).toEqual(["n1"]);

  await setNode("n1", { volumesInUse: [UNIQUE] });
  await removePod("one");
  await changeAndLook();
  expect(await nodesNow()).toEqual(["n1"]);
  await setNode("n1", { volumesInUse: [] });
  await settles("it moves when the first node has unmounted it", ["n2"]);
});

test("a volume for many nodes is attached to each", async () => {
  await makeVolume("shared", csi, ["ReadWriteMany"]);
  await makePod("one", "n1", ofClaim("shared"));
  await makePod("two", "n2", ofClaim("shared"));
  await settles("both get it", ["n1", "n2"]);
});

/** How a machine is gone that had the volume mounted, and what has to happen before the volume may leave it. */
const GONE = [
  {
    name: "out of service",
    end: () =>
      client
        .resource(RESOURCES.nodes)
        .patch("n1", "merge", { spec: { taints: [{ key: "node.kubernetes.io/out-of-service", effect: "NoExecute" }] } }),
    waitMs: 0,
  },
  { name: "not ready", end: () => setNode("n1", { conditions: [{ type: "Ready", status: "Unknown" }] }), waitMs: UNMOUNT_MS_MAX + 1_000 },
  { name: "deleted", end: () => client.resource(RESOURCES.nodes).delete("n1"), waitMs: UNMOUNT_MS_MAX + 1_000 },
];
test.each(GONE)("a volume leaves a node that is $name, after $waitMs ms", async ({ end, waitMs }) => {
  await makeVolume("data", csi);
  await makePod("one", "n1", ofClaim("data"));
  await settles("it is asked for", ["n1"]);
  await attach("n1");
  await setNode("n1", { volumesInUse: [UNIQUE] });
  await end();
  await removePod("one");
  if (waitMs > 0) {
    await changeAndLook();
    expect(await nodesNow()).toEqual(["n1"]);
    loop.clock.advance(waitMs);
    loop.lookAgain("n1");
  }
  await settles("it is let go", []);
});

test("a cloud's disk is attached by its driver, with a claim and without one", async () => {
  await makeVolume("old", { gcePersistentDisk: { pdName: "disk-1" } });
  await makePod("one", "n1", ofClaim("old"));
  await makePod("two", "n2", { awsElasticBlockStore: { volumeID: "aws://zone/vol-2" } });
  await settles("both are asked for", ["n1", "n2"]);
  const { items } = await attachments().list();
  const specs = items.map(({ spec }) => spec).sort((a, b) => (a.nodeName < b.nodeName ? -1 : 1));
  expect(specs).toMatchObject([
    { attacher: "pd.csi.storage.gke.io", nodeName: "n1", source: { persistentVolumeName: "old" } },
    { attacher: "ebs.csi.aws.com", nodeName: "n2", source: { inlineVolumeSpec: { csi: { volumeHandle: "vol-2" } } } },
  ]);
});
