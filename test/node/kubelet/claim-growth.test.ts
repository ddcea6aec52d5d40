// Needs Linux: local volumes belong to nodes that run containers.
// Tier change: it is too slow for the quick tier.
import { mkdtempSync, readFileSync, rmSync, statSync, truncateSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, afterEach, beforeAll, expect, onTestFinished, test } from "vitest";
import { type PersistentVolume, type PersistentVolumeClaim, RESOURCES, type StorageClass } from "../../../src/kube/api/index.ts";
import type { RestClient } from "../../../src/kube/client/index.ts";
import { seededRandom } from "../../../src/lib/base/index.ts";
import { SILENT } from "../../../src/lib/host/index.ts";
import { createNodeClock } from "../../../src/lib/host/node/index.ts";
import { claimsFolder, nodesFolder } from "../../../src/node/kubelet/claims/folder/index.ts";
import { PROVISIONER, STANDARD_CLASS, volumeFor, volumeNameOf } from "../../../src/node/kubelet/claims/objects.ts";
import { nodeDiskBackend, type Provisioner, startProvisioner, volumeFolder } from "../../../src/node/kubelet/index.ts";
import { startCluster } from "../../../src/testing/cluster/index.ts";
import { openSecureApi, type SecureApi } from "../../kit/secure-api.ts";
import { until } from "../../kit/until.ts";

const MIB = 1024 * 1024;
const dataDir = mkdtempSync(join(tmpdir(), "growth-"));
const root = claimsFolder(nodesFolder(dataDir), "n1");
const places = nodeDiskBackend((name) => (name === "n1" ? volumeFolder(root) : undefined));
let api: SecureApi;
let client: RestClient;
let provisioner: Provisioner | undefined;
beforeAll(async () => {
  api = await openSecureApi();
  client = api.as("admin", ["system:masters"]);
  await classes().create({ ...STANDARD_CLASS, allowVolumeExpansion: true });
});
afterEach(async () => {
  await provisioner?.stop();
  provisioner = undefined;
});
afterAll(async () => {
  await api.stop();
  rmSync(dataDir, { recursive: true, force: true });
});

async function start(): Promise<void> {
  provisioner = await startProvisioner({
    client,
    clock: createNodeClock(),
    random: seededRandom(1),
    log: SILENT,
    backend: places,
    hollow: false,
  });
}
const classes = () => client.resource<StorageClass>(RESOURCES.storageClasses);
const claims = (of = client) => of.resource<PersistentVolumeClaim>(RESOURCES.persistentVolumeClaims, "default");
const volumes = (of = client) => of.resource<PersistentVolume>(RESOURCES.persistentVolumes);
const sized = (storage: string) => ({ resources: { requests: { storage } } });
const request = (name: string, storage: string, of = client) => claims(of).patch(name, "merge", { spec: sized(storage) });
const setStatus = (name: string, status: object) => claims().patch(name, "merge", { status }, { subresource: "status" });

/** Creates a PVC of 1Mi and binds it as the volume controller would. Returns the name of its PV. */
async function bind(name: string, volumeMode: "Block" | "Filesystem", node = "n1"): Promise<string> {
  const spec = { accessModes: ["ReadWriteOnce" as const], storageClassName: "standard", volumeMode, ...sized("1Mi") };
  const claim = await claims().create({ metadata: { name }, spec });
  const volumeName = volumeNameOf(claim);
  const path = join(root, volumeName);
  await volumeFolder(root).create(volumeName, { claim: `default/${name}`, bytes: 0n, isBlockDevice: false });
  // The test creates the backing file itself, because a node creates block volumes only if it can attach them.
  if (volumeMode === "Block") {
    rmSync(path, { recursive: true });
    writeFileSync(path, "data");
    truncateSync(path, MIB);
  }
  await volumes().create(volumeFor(claim, await classes().get("standard"), { path, label: ["kubernetes.io/hostname", node] }));
  await claims().patch(name, "merge", { spec: { volumeName } });
  await setStatus(name, { phase: "Bound", capacity: { storage: "1Mi" } });
  return volumeName;
}
async function expectGrown(name: string, storage: string, of = client): Promise<void> {
  await until(`${name} has ${storage}`, async () => (await claims(of).get(name)).status?.capacity?.["storage"] === storage);
  const { spec, status } = await claims(of).get(name);
  expect((status?.conditions ?? []).filter(({ type }) => type !== "Unused")).toEqual([]);
  expect(status?.allocatedResourceStatuses).toBeUndefined();
  expect(status?.allocatedResources).toEqual({ storage });
  expect((await volumes(of).get(spec.volumeName ?? "")).spec.capacity).toEqual({ storage });
}

test("a folder's claim grows and cannot shrink; that of another node is left to it", async () => {
  await bind("other", "Filesystem", "n2");
  await bind("folder", "Filesystem");
  await start();
  await request("other", "2Mi");
  for (const storage of ["2Mi", "1Gi"]) {
    await request("folder", storage);
    await expectGrown("folder", storage);
  }
  await expect(request("folder", "2Mi")).rejects.toThrow("field can not be less than status.capacity");
  expect((await claims().get("other")).status).toEqual({ phase: "Bound", capacity: { storage: "1Mi" } });
});

test.each([
  { name: "marked", file: 1, volume: "1Mi", requested: "4Mi", ends: "4Mi" },
  { name: "file-grown", file: 4, volume: "1Mi", requested: "4Mi", ends: "4Mi" },
  { name: "volume-grown", file: 4, volume: "4Mi", requested: "4Mi", ends: "4Mi" },
  { name: "file-grown-then-lowered", file: 4, volume: "1Mi", requested: "2Mi", ends: "2Mi" },
  { name: "volume-grown-then-lowered", file: 4, volume: "4Mi", requested: "2Mi", ends: "4Mi" },
])("a disk's growth is completed after a crash: $name", async ({ name, file, volume, requested, ends }) => {
  const volumeName = await bind(name, "Block");
  const path = join(root, volumeName);
  await request(name, requested);
  await setStatus(name, {
    allocatedResources: { storage: "4Mi" },
    allocatedResourceStatuses: { storage: "ControllerResizeInProgress" },
    conditions: [{ type: "Resizing", status: "True" }],
  });
  truncateSync(path, file * MIB);
  await volumes().patch(volumeName, "merge", { spec: { capacity: { storage: volume } } });
  await start();
  await expectGrown(name, ends);
  expect(statSync(path).size).toBe(4 * MIB);
  expect(readFileSync(path).toString("utf8", 0, 4)).toBe("data");
});

test("a disk that cannot grow says why, and recovers with a smaller request", async () => {
  const volumeName = await bind("huge", "Block");
  await start();
  await request("huge", "1Ei");
  const why = `Cannot grow volume ${volumeName} to 1Ei on n1: a file cannot be that large; request less`;
  await until("the claim says why", async () => (await claims().get("huge")).status?.conditions?.some(({ message }) => message === why));
  await until("an event says why", async () => {
    const { items } = await client.resource(RESOURCES.events, "default").listAll();
    return items.some(({ reason, message }) => reason === "VolumeResizeFailed" && message === why);
  });
  expect((await volumes().get(volumeName)).spec.capacity).toEqual({ storage: "1Mi" });
  await request("huge", "2Mi");
  await expectGrown("huge", "2Mi");
});

test.each([
  { what: "of an earlier release allows growth", has: {}, allows: true },
  { what: "that forbids growth still does", has: { allowVolumeExpansion: false }, allows: false },
  {
    what: "of hollow nodes hands on the user's choice",
    has: { allowVolumeExpansion: false, volumeBindingMode: "Immediate" as const },
    allows: false,
  },
  { what: "of another provisioner is left alone", has: { provisioner: "example.com/other" }, allows: undefined },
])("a class `standard` $what", async ({ has, allows }) => {
  await classes().delete("standard");
  await classes().create({ metadata: { name: "standard" }, provisioner: PROVISIONER, volumeBindingMode: "WaitForFirstConsumer", ...has });
  await start();
  expect((await classes().get("standard")).allowVolumeExpansion).toBe(allows);
});

test("the claim of a StatefulSet on hollow nodes grows", async () => {
  const cluster = await startCluster({ loops: true, nodes: 1 });
  onTestFinished(() => cluster.stop());
  const labels = { app: "db" };
  await cluster.client.resource(RESOURCES.statefulSets, "default").create({
    metadata: { name: "db" },
    spec: {
      selector: { matchLabels: labels },
      template: { metadata: { labels }, spec: { containers: [{ name: "c", image: "db" }] } },
      volumeClaimTemplates: [{ metadata: { name: "data" }, spec: { accessModes: ["ReadWriteOnce"], ...sized("1Gi") } }],
    },
  });
  await until("it is bound", async () => (await claims(cluster.client).listAll()).items[0]?.status?.phase === "Bound");
  await request("data-db-0", "3Gi", cluster.client);
  await expectGrown("data-db-0", "3Gi", cluster.client);
});
