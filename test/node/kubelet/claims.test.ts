// Needs Linux: local volumes belong to nodes that run containers.
import { existsSync, mkdirSync, mkdtempSync, rmSync, statSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, beforeAll, expect, test } from "vitest";
import { type PersistentVolume, type PersistentVolumeClaim, RESOURCES, type StorageClass } from "../../../src/kube/api/index.ts";
import type { RestClient } from "../../../src/kube/client/index.ts";
import { seededRandom } from "../../../src/lib/base/index.ts";
import { SILENT } from "../../../src/lib/host/index.ts";
import { createNodeClock } from "../../../src/lib/host/node/index.ts";
import { claimsFolder, nodesFolder, volumesIn } from "../../../src/node/kubelet/claims/folder/index.ts";
import {
  hollowVolumeBackend,
  nodeDiskBackend,
  type Provisioner,
  startProvisioner,
  type VolumeBackend,
  volumeFolder,
} from "../../../src/node/kubelet/index.ts";
import { openSecureApi, type SecureApi } from "../../kit/secure-api.ts";
import { until } from "../../kit/until.ts";

const dataDir = mkdtempSync(join(tmpdir(), "claims-"));
const root = claimsFolder(nodesFolder(dataDir), "n1");
let api: SecureApi;
let client: RestClient;
let provisioner: Provisioner;
let hollow: Provisioner;
const provision = (places: VolumeBackend, isHollow: boolean): Promise<Provisioner> =>
  startProvisioner({ client, clock: createNodeClock(), random: seededRandom(1), log: SILENT, backend: places, hollow: isHollow });
beforeAll(async () => {
  api = await openSecureApi();
  client = api.as("admin", ["system:masters"]);
  hollow = await provision(
    hollowVolumeBackend((name) => name === "h1"),
    true,
  );
  provisioner = await provision(
    nodeDiskBackend((name) => (name === "n1" ? volumeFolder(root) : undefined)),
    false,
  );
});
afterAll(async () => {
  await Promise.all([provisioner.stop(), hollow.stop()]);
  await api.stop();
  rmSync(dataDir, { recursive: true, force: true });
});

const claims = () => client.resource<PersistentVolumeClaim>(RESOURCES.persistentVolumeClaims, "default");
const volumes = () => client.resource<PersistentVolume>(RESOURCES.persistentVolumes);
/** As the scheduler and the volume controller leave it. */
const claim = (name: string, node: string): Promise<PersistentVolumeClaim> =>
  claims().create({
    metadata: {
      name,
      annotations: {
        "volume.kubernetes.io/storage-provisioner": "trimast.dev/node-folder",
        ...(node === "" ? {} : { "volume.kubernetes.io/selected-node": node }),
      },
    },
    spec: { accessModes: ["ReadWriteOnce"], storageClassName: "standard", resources: { requests: { storage: "1Gi" } } },
  });

test("a cluster without storage classes gets one; that of hollow nodes makes room for one whose volumes are real", async () => {
  const [storageClass] = (await client.resource<StorageClass>(RESOURCES.storageClasses).listAll()).items;
  expect(storageClass).toMatchObject({ metadata: { name: "standard" }, volumeBindingMode: "WaitForFirstConsumer" });
});

test("a claim whose pod runs here gets a folder that is tied to this node, and loses it when it is released", async () => {
  await claim("elsewhere", "n2");
  const { uid } = (await claim("here", "n1")).metadata;
  const volume = await until("there is a volume", () =>
    volumes()
      .get(`pvc-${uid}`)
      .catch(() => undefined),
  );
  expect(volume.spec).toMatchObject({ capacity: { storage: "1Gi" }, claimRef: { name: "here" }, persistentVolumeReclaimPolicy: "Delete" });
  expect(volume.spec.nodeAffinity?.required?.nodeSelectorTerms[0]?.matchExpressions?.[0]?.values).toEqual(["n1"]);
  const path = volume.spec.local?.path ?? "";
  expect(statSync(path).mode & 0o777).toBe(0o777);
  expect((await volumes().listAll()).items).toHaveLength(1);
  await volumes().patch(`pvc-${uid}`, "merge", { status: { phase: "Released" } }, { subresource: "status" });
  await until("the folder is gone", () => !existsSync(path));
});

test("on a hollow node a claim gets a volume that is only an object, whether its class waits for the pod or not", async () => {
  for (const [name, node] of Object.entries({ chosen: "h1", unchosen: "" })) {
    const { uid } = (await claim(name, node)).metadata;
    const volume = await until(`there is a volume for ${name}`, () =>
      volumes()
        .get(`pvc-${uid}`)
        .catch(() => undefined),
    );
    expect(volume.spec.nodeAffinity?.required?.nodeSelectorTerms[0]?.matchExpressions?.[0]?.key).toBe("trimast.dev/hollow");
    await volumes().patch(`pvc-${uid}`, "merge", { status: { phase: "Released" } }, { subresource: "status" });
    await until("the volume is removed", async () => (await volumes().get(`pvc-${uid}`)).metadata.deletionTimestamp);
  }
});

test("a released volume that names another folder than a node's own loses nothing", async () => {
  const spec = (path: string, node: string) => ({
    capacity: { storage: "1Gi" },
    accessModes: ["ReadWriteOnce"],
    persistentVolumeReclaimPolicy: "Delete",
    local: { path },
    nodeAffinity: {
      required: { nodeSelectorTerms: [{ matchExpressions: [{ key: "kubernetes.io/hostname", operator: "In", values: [node] }] }] },
    },
  });
  const annotations = { "pv.kubernetes.io/provisioned-by": "trimast.dev/node-folder" };
  const uid = (digit: number): string => `pvc-00000000-0000-0000-0000-00000000000${digit}`;
  const cases = [
    { name: "foreign", path: join(root, "foreign"), node: "n1", goes: false },
    { name: uid(1), path: join(root, "elsewhere", uid(1)), node: "n1", goes: false },
    { name: uid(2), path: join(root, uid(2)), node: "n2", goes: false },
    { name: uid(3), path: join(root, uid(3)), node: "n1", goes: true },
    // The data directory was moved.
    { name: uid(4), path: `/former/node/n1/claims/${uid(4)}`, node: "n1", goes: true },
  ];
  for (const { name, path, node } of cases) {
    mkdirSync(join(root, name));
    await volumes().create({ metadata: { name, annotations }, spec: spec(path, node) } as never);
    await volumes().patch(name, "merge", { status: { phase: "Released" } }, { subresource: "status" });
  }
  await until("its own folders are gone", () => cases.every(({ name, goes }) => !goes || !existsSync(join(root, name))));
  expect(cases.filter(({ name }) => existsSync(join(root, name))).map(({ goes }) => goes)).toEqual([false, false, false]);
});

test("a file beside each volume names its claim, also for volumes of earlier releases", async () => {
  const { uid } = (await claim("noted", "n1")).metadata;
  const path = join(root, `pvc-${uid}`);
  const noted = () => volumesIn(dataDir).find(({ name }) => name === `pvc-${uid}`);
  expect(await until("there is a note", () => (existsSync(path) ? noted() : undefined))).toEqual({
    ...{ name: `pvc-${uid}`, node: "n1", claim: "default/noted", path },
  });
  await until("there is a volume", () =>
    volumes()
      .get(`pvc-${uid}`)
      .catch(() => undefined),
  );
  rmSync(`${path}.json`);
  expect(noted()?.claim).toBeUndefined();
  await provisioner.stop();
  provisioner = await provision(
    nodeDiskBackend((name) => (name === "n1" ? volumeFolder(root) : undefined)),
    false,
  );
  await until("it is written again", () => noted()?.claim === "default/noted");
});
