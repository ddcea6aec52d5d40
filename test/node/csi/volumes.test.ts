// A volume's way to a pod and back: the real API and its controllers, a driver of the test's own, and the node's side between them.
// Needs Linux: a node that runs containers serves its plugins on Unix sockets.
// Tier change: it is too slow for the quick tier.
import { existsSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, beforeAll, expect, test } from "vitest";
import { type CSINode, type Node, type PersistentVolume, type Pod, RESOURCES, type VolumeAttachment } from "../../../src/kube/api/index.ts";
import { fromKubeconfig, httpsTransport, RestClient } from "../../../src/kube/client/index.ts";
import { createNodeClock, createNodeLog } from "../../../src/lib/host/node/index.ts";
import { DriverVolumes, inlineVolume, volumeOfClaim } from "../../../src/node/csi/index.ts";
import { TestApi } from "../../kit/api.ts";
import { until } from "../../kit/until.ts";
import { TestDriver } from "./driver.ts";

const NODE = "n1";
const root = mkdtempSync(join(tmpdir(), "csi-"));
const driver = new TestDriver();
let api: TestApi;
let client: RestClient;
let volumes: DriverVolumes;
const open = (): DriverVolumes =>
  new DriverVolumes({ client, clock: createNodeClock(), log: createNodeLog({ level: "error" }), nodeName: NODE, root, changed: () => {} });
const folderOf = (pod: Pod): string => join(root, "pods", pod.metadata.uid);

beforeAll(async () => {
  api = await TestApi.start(1, { loops: true });
  const access = fromKubeconfig(readFileSync(api.kubeconfig, "utf8"), { directory: api.directory });
  client = new RestClient({ transport: httpsTransport(access), clock: createNodeClock(), userAgent: "test" });
  await client.resource(RESOURCES.nodes).create({ metadata: { name: NODE }, status: {} } as never);
  await driver.start(root);
  volumes = open();
  await volumes.start();
  await until("the driver is registered", () => driver.registered !== undefined);
});
afterAll(async () => {
  volumes.stop();
  driver.stop();
  client.close?.();
  await api.stop();
  rmSync(root, { recursive: true });
});

const container = { name: "c", image: "none" };
async function makePod(name: string, volume: object): Promise<Pod> {
  const pods = client.resource<Pod>(RESOURCES.pods, "default");
  await until("there is an account for pods", () =>
    client
      .resource(RESOURCES.serviceAccounts, "default")
      .get("default")
      .catch(() => false),
  );
  return pods.create({
    metadata: { name },
    spec: { nodeName: NODE, containers: [container], volumes: [{ name: "v", ...volume }] },
  } as never);
}

test("the API hears of the node's driver, and the driver that it is registered", async () => {
  const { spec } = await client.resource<CSINode>(RESOURCES.csiNodes).get(NODE);
  expect(spec.drivers).toEqual([{ name: driver.name, nodeID: "n-1", topologyKeys: ["zone.test/rack"], allocatable: { count: 7 } }]);
  expect((await client.resource<Node>(RESOURCES.nodes).get(NODE)).metadata.labels).toMatchObject({ "zone.test/rack": "r1" });
  expect(driver.registered).toEqual({ pluginRegistered: true, error: "" });
});

test("a claim's volume is attached, staged once for the node, published for each pod, and goes the same way back", async () => {
  driver.calls.length = 0;
  const claimRef = { namespace: "default", name: "data" };
  const sizes = { accessModes: ["ReadWriteOnce"], storageClassName: "" };
  const made = await client.resource<PersistentVolume>(RESOURCES.persistentVolumes).create({
    metadata: { name: "pv" },
    spec: {
      ...sizes,
      capacity: { storage: "1Gi" },
      claimRef,
      csi: { driver: driver.name, volumeHandle: "h1", volumeAttributes: { kind: "fast" } },
    },
  } as never);
  await client.resource(RESOURCES.persistentVolumeClaims, "default").create({
    metadata: { name: "data" },
    spec: { ...sizes, volumeName: "pv", resources: { requests: { storage: "1Gi" } } },
  } as never);
  const [one, two] = [
    await makePod("one", { persistentVolumeClaim: { claimName: "data" } }),
    await makePod("two", { persistentVolumeClaim: { claimName: "data" } }),
  ];
  const volume = volumeOfClaim(made);
  if (volume === undefined) throw new Error("the volume is a driver's");

  const publishing = volumes.publish(one, folderOf(one), volume);
  const attachments = client.resource<VolumeAttachment>(RESOURCES.volumeAttachments);
  const [attachment] = await until("somebody asks for the volume to be attached", async () => {
    const { items } = await attachments.list();
    return items.length > 0 && items;
  });
  expect(attachment?.spec).toEqual({ attacher: driver.name, nodeName: NODE, source: { persistentVolumeName: "pv" } });
  expect(driver.asked()).toEqual([]);
  const status = { attached: true, attachmentMetadata: { device: "sdx" } };
  await attachments.patch(attachment?.metadata.name ?? "", "merge", { status }, { subresource: "status" });

  const { path } = await publishing;
  expect(existsSync(path)).toBe(true);
  await volumes.publish(two, folderOf(two), volume);
  const device = [{ key: "device", value: "sdx" }];
  expect(driver.asked()).toEqual(["nodeStageVolume", "nodePublishVolume", "nodePublishVolume"]);
  expect(driver.calls[1]?.[1]).toMatchObject({ volumeId: "h1", publishContext: device, volumeContext: [{ key: "kind", value: "fast" }] });
  expect(volumes.inUse()).toEqual([`kubernetes.io/csi/${driver.name}^h1`]);

  // A node that was restarted has to know it too.
  volumes.stop();
  driver.registered = undefined;
  volumes = open();
  await volumes.start();
  await until("the driver is found again", () => driver.registered !== undefined);
  driver.calls.length = 0;
  await volumes.release(folderOf(one));
  expect(driver.asked()).toEqual(["nodeUnpublishVolume"]);
  driver.refusals.set("nodeUnstageVolume", "the disk is busy");
  await expect(volumes.release(folderOf(two))).rejects.toThrow("the disk is busy");
  expect(volumes.inUse()).toHaveLength(1);
  driver.refusals.clear();
  driver.calls.length = 0;
  await volumes.release(folderOf(two));
  expect(driver.asked()).toEqual(["nodeUnpublishVolume", "nodeUnstageVolume"]);
  expect(volumes.inUse()).toEqual([]);
  for (const pod of [one, two]) await client.resource(RESOURCES.pods, "default").delete(pod.metadata.name, { gracePeriodSeconds: 0 });
  await until("nobody wants it attached any more", async () => (await attachments.list()).items.length === 0);
});

test("a block volume is asked for as a device, and belongs to no group", async () => {
  driver.calls.length = 0;
  const csi = { driver: driver.name, volumeHandle: "raw" };
  const made = {
    metadata: { name: "raw" },
    spec: { accessModes: ["ReadWriteOnce"], volumeMode: "Block", csi },
  } as unknown as PersistentVolume;
  const pod = await makePod("raw", { emptyDir: {} });
  const volume = volumeOfClaim(made);
  if (volume === undefined) throw new Error("the volume is a driver's");
  await client.resource(RESOURCES.csiDrivers).create({ metadata: { name: driver.name }, spec: { attachRequired: false } } as never);
  expect(await volumes.publish(pod, folderOf(pod), volume)).toMatchObject({ needsGroup: false });
  for (const [name, request] of driver.calls.filter(([name]) => name.endsWith("Volume")))
    expect(request["volumeCapability"], name).toEqual({ block: {}, accessMode: { mode: 1 } });
  await volumes.release(folderOf(pod));
  await client.resource(RESOURCES.csiDrivers).delete(driver.name);
});

const tokensOf = (request: Readonly<Record<string, unknown>>, field: string): readonly string[] =>
  (request[field] as readonly { readonly key: string; readonly value: string }[])
    .filter(({ key }) => key === "csi.storage.k8s.io/serviceAccount.tokens")
    .map(({ value }) => value);

test("a volume in a pod needs a driver that has such, and gets tokens again and again if the driver wants them", async () => {
  const kinds = client.resource(RESOURCES.csiDrivers);
  const pod = await makePod("inline", { csi: { driver: driver.name } });
  const volume = inlineVolume(pod, { name: "v", csi: { driver: driver.name } } as never) as never;
  const publish = () => volumes.publish(pod, folderOf(pod), volume);
  const refusal = `volume mode "Ephemeral" not supported by driver ${driver.name}`;
  await expect(publish()).rejects.toThrow(`${refusal} (no CSIDriver object)`);
  const spec = {
    attachRequired: false,
    tokenRequests: [{ audience: "vault" }],
    requiresRepublish: true,
    serviceAccountTokenInSecrets: true,
  };
  await kinds.create({ metadata: { name: driver.name }, spec } as never);
  await expect(publish()).rejects.toThrow(`${refusal} (only supports ["Persistent"])`);
  await kinds.delete(driver.name);
  await kinds.create({ metadata: { name: driver.name }, spec: { ...spec, volumeLifecycleModes: ["Ephemeral"] } } as never);
  driver.calls.length = 0;
  for (let i = 0; i < 2; i++) expect(await publish()).toMatchObject({ isRenewed: true });
  const published = driver.calls.filter(([name]) => name === "nodePublishVolume").map(([, request]) => request);
  expect(published).toHaveLength(2);
  for (const request of published) {
    expect(JSON.parse(tokensOf(request, "secrets")[0] ?? "{}")).toMatchObject({ vault: { token: expect.any(String) } });
    // Drivers write it to their logs.
    expect(tokensOf(request, "volumeContext")).toEqual([]);
  }
  await volumes.release(folderOf(pod));
  await kinds.delete(driver.name);
});

test("a driver hears what the pod's volume and its CSIDriver say", async () => {
  const kinds = client.resource(RESOURCES.csiDrivers);
  const tokenRequests = [{ audience: "vault", expirationSeconds: 700 }];
  const spec = { attachRequired: false, podInfoOnMount: true, fsGroupPolicy: "File", volumeLifecycleModes: ["Ephemeral"], tokenRequests };
  await kinds.create({ metadata: { name: driver.name }, spec } as never);
  await client.resource(RESOURCES.secrets, "default").create({ metadata: { name: "login" }, data: { user: "bWU=" } } as never);
  const csi = { driver: driver.name, fsType: "xfs", volumeAttributes: { kind: "fast" }, nodePublishSecretRef: { name: "login" } };
  const pod = await makePod("told", { csi });
  const publish = (readOnly: boolean) =>
    volumes.publish(pod, folderOf(pod), inlineVolume(pod, { name: "v", csi: { ...csi, readOnly } } as never) as never);
  driver.calls.length = 0;
  const beganMs = Date.now();
  expect(await publish(false)).toMatchObject({ needsGroup: true });
  const [, request = {}] = driver.calls.find(([name]) => name === "nodePublishVolume") ?? [];
  expect(request).toMatchObject({
    readonly: false,
    secrets: [{ key: "user", value: "me" }],
    volumeCapability: { mount: { fsType: "xfs" } },
  });
  const context = Object.fromEntries((request["volumeContext"] as { key: string; value: string }[]).map(({ key, value }) => [key, value]));
  expect(context).toMatchObject({ kind: "fast", "csi.storage.k8s.io/pod.name": "told", "csi.storage.k8s.io/ephemeral": "true" });
  const { vault } = JSON.parse(context["csi.storage.k8s.io/serviceAccount.tokens"] ?? "{}");
  const lifeSeconds = (Date.parse(vault.expirationTimestamp) - beganMs) / 1_000;
  expect(Math.abs(lifeSeconds - 700)).toBeLessThan(60);
  await volumes.release(folderOf(pod));
  driver.calls.length = 0;
  expect(await publish(true)).toMatchObject({ needsGroup: false });
  expect(driver.calls.find(([name]) => name === "nodePublishVolume")?.[1]).toMatchObject({ readonly: true });
  await volumes.release(folderOf(pod));
  await kinds.delete(driver.name);
});

test("a volume that has grown is told to its driver, with its new size and where the pod has it", async () => {
  const pod = await makePod("grows", { emptyDir: {} });
  const spec = { accessModes: ["ReadWriteOnce"], csi: { driver: driver.name, volumeHandle: "g1" } };
  const volume = volumeOfClaim({ metadata: { name: "grows" }, spec } as unknown as PersistentVolume) as never;
  driver.calls.length = 0;
  expect(await volumes.grow(pod, { volume, path: "/there", bytes: 2 ** 31 })).toBe(true);
  const [, request] = driver.calls.find(([name]) => name === "nodeExpandVolume") ?? [];
  expect(request).toMatchObject({ volumeId: "g1", volumePath: "/there", capacityRange: { requiredBytes: 2 ** 31 } });
});

test("what a driver refuses says why, and a driver that is not there is named", async () => {
  driver.refusals.set("nodePublishVolume", "the disk is full");
  const pod = await makePod("three", { csi: { driver: driver.name } });
  const spec = { attachRequired: false, volumeLifecycleModes: ["Ephemeral"] };
  await client.resource(RESOURCES.csiDrivers).create({ metadata: { name: driver.name }, spec } as never);
  const volume = (name: string) => inlineVolume(pod, { name: "v", csi: { driver: name } } as never) as never;
  await expect(volumes.publish(pod, folderOf(pod), volume(driver.name))).rejects.toThrow(
    "rpc error: code = Internal desc = the disk is full",
  );
  await expect(volumes.publish(pod, folderOf(pod), volume("none.test"))).rejects.toThrow(
    "driver name none.test not found in the list of registered CSI drivers",
  );
  driver.refusals.clear();
});

test("a record that a crash left unreadable does not keep a node from starting", async () => {
  const inUseAfterStart = async (): Promise<readonly string[]> => {
    const restarted = open();
    await restarted.start();
    restarted.stop();
    return restarted.inUse();
  };
  const before = await inUseAfterStart();
  const folder = join(root, "pods/u/volumes/kubernetes.io~csi/v");
  mkdirSync(folder, { recursive: true });
  writeFileSync(join(folder, "vol_data.json"), "");
  expect(await inUseAfterStart()).toEqual(before);
});
