import { mkdir, readdir, readFile, rename, rm, writeFile } from "node:fs/promises";
import { dirname, join } from "node:path";
import { type CSIDriver, type CSINode, type Node, type Pod, RESOURCES, type Secret, type VolumeAttachment } from "../../kube/api/index.ts";
import { isNotFound, type RestClient } from "../../kube/client/index.ts";
import { attachmentName, folderName, uniqueName } from "../../kube/csi/names/index.ts";
import type { Clock, Log } from "../../lib/host/index.ts";
import { pause } from "../../lib/host/index.ts";
import { PluginRegistry } from "../plugins/index.ts";
import { type Driver, VOLUME_DRIVERS } from "./driver.ts";
import { ATTACH_LOOK_MS, ATTACH_WAIT_MS } from "./limits.ts";
import { capabilityOf, checkLifecycle, type DriverVolume, needsGroup, nodeDriverOf, podContext, type SecretRef } from "./objects.ts";
import { DriverRoom } from "./room.ts";

export interface DriverVolumesOptions {
  readonly client: RestClient;
  readonly clock: Clock;
  readonly log: Log;
  readonly nodeName: string;
  /** The kubelet's folder. */
  readonly root: string;
  /** Other volumes are in use now. */
  readonly changed: () => void;
}
export interface PublishedVolume {
  readonly path: string;
  /** Its files have to be given to the pod's group. */
  readonly needsGroup: boolean;
  /** Its driver wants to be called again from time to time, or the volume may grow. */
  readonly isRenewed: boolean;
}
export interface GrownVolume {
  readonly volume: DriverVolume;
  /** Where the pod has it. */
  readonly path: string;
  readonly bytes: number;
}
/** What is needed to give a volume back, beside its mount. */
interface VolumeRecord {
  readonly driverName: string;
  readonly volumeHandle: string;
  /** "" where the driver stages nothing. */
  readonly stagingPath: string;
}

const RECORD = "vol_data.json";
const MOUNT = "mount";
const KIND = "kubernetes.io~csi";
const NO_DRIVER = "not found in the list of registered CSI drivers";
type Pairs = readonly { readonly key: string; readonly value: string }[];
const pairs = (map: Readonly<Record<string, string>>): Pairs => Object.entries(map).map(([key, value]) => ({ key, value }));
const unlessGone = (error: unknown): undefined => {
  if (!isNotFound(error)) throw error;
  return undefined;
};

/** The node can take no further volume of a driver: the pod has to go to another one. */
export class NoRoomError extends Error {
  override readonly name = "NoRoomError";
}
/** gRPC's code. */
const RESOURCE_EXHAUSTED = 8;

/** Volumes that drivers mount for the pods of a node. */
export class DriverVolumes {
  readonly #o: DriverVolumesOptions;
  readonly #registry: PluginRegistry<Driver>;
  readonly #room: DriverRoom;
  /** The last call for each volume: drivers need not support concurrent calls for one. */
  readonly #busy = new Map<string, Promise<unknown>>();
  readonly #inUse = new Set<string>();
  /** By this process: after a restart of the machine a volume has to be staged again. */
  readonly #staged = new Set<string>();
  /** Paths in pods that this process had published. */
  readonly #published = new Set<string>();

  constructor(options: DriverVolumesOptions) {
    this.#o = options;
    this.#registry = new PluginRegistry({
      ...options,
      kind: VOLUME_DRIVERS,
      folder: join(options.root, "plugins_registry"),
      changed: (drivers) => this.#publishDrivers(drivers),
    });
    const drivers = (): readonly Driver[] => this.#registry.plugins;
    this.#room = new DriverRoom({ ...options, drivers, changed: () => this.#publishDrivers(drivers()) });
  }
  async start(): Promise<void> {
    for (const record of await recordsIn(this.#o.root)) this.#inUse.add(nameOf(record));
    await this.#registry.start();
    this.#room.start();
  }
  /** Kubernetes' names of the volumes that are mounted here. */
  inUse(): readonly string[] {
    return [...this.#inUse].sort();
  }
  stop(): void {
    this.#room.stop();
    this.#registry.stop();
  }

  /** Makes a volume available in the pod's folder. Idempotent. */
  publish(pod: Pod, podFolder: string, volume: DriverVolume): Promise<PublishedVolume> {
    return this.#inTurn(volume.handle, () => this.#publish(pod, podFolder, volume));
  }
  /** Tells the driver that a volume has become larger: its file system has to follow. False: the driver does nothing there. */
  grow(pod: Pod, grown: GrownVolume): Promise<boolean> {
    return this.#inTurn(grown.volume.handle, () => this.#grow(pod, grown));
  }
  async #grow(pod: Pod, { volume, path, bytes }: GrownVolume): Promise<boolean> {
    const driver = this.#driver(volume.driver);
    if (!driver.can.grows) return false;
    await driver.grow({
      volumeId: volume.handle,
      volumePath: path,
      stagingTargetPath: driver.can.stages ? this.#stagingPath(volume) : "",
      capacityRange: { requiredBytes: bytes },
      volumeCapability: capabilityOf(volume, driver, pod),
      secrets: await this.#secret(volume.growSecret),
    });
    return true;
  }
  /** Gives back all volumes of a pod whose containers have ended. */
  async release(podFolder: string): Promise<void> {
    for (const folder of await volumesIn(podFolder)) {
      const record = await readRecord(folder);
      if (record !== undefined) await this.#inTurn(record.volumeHandle, () => this.#release(folder, record));
    }
  }

  async #publish(pod: Pod, podFolder: string, volume: DriverVolume): Promise<PublishedVolume> {
    const driver = this.#driver(volume.driver);
    const kind = await this.#o.client.resource<CSIDriver>(RESOURCES.csiDrivers).get(volume.driver).catch(unlessGone);
    checkLifecycle(volume, kind);
    const folder = join(podFolder, "volumes", KIND, volume.name);
    const targetPath = join(folder, MOUNT);
    const isRenewed = kind?.spec.requiresRepublish === true;
    const result = {
      path: targetPath,
      needsGroup: needsGroup(volume, driver, kind),
      isRenewed: isRenewed || (driver.can.grows && !volume.isInline),
    };
    if (this.#published.has(targetPath) && !isRenewed) return result;
    const attached = volume.isInline || kind?.spec.attachRequired === false ? {} : await this.#attached(volume, driver, kind);
    const volumeCapability = capabilityOf(volume, driver, pod);
    const publishContext = pairs(attached);
    const stagingPath = driver.can.stages && !volume.isInline ? this.#stagingPath(volume) : "";
    await mkdir(folder, { recursive: true, mode: 0o750 });
    const record: VolumeRecord = { driverName: volume.driver, volumeHandle: volume.handle, stagingPath };
    await writeRecord(folder, record);
    if (!this.#inUse.has(nameOf(record))) {
      this.#inUse.add(nameOf(record));
      this.#o.changed();
    }
    const common = { volumeId: volume.handle, publishContext, volumeCapability };
    if (stagingPath !== "" && !this.#staged.has(stagingPath)) {
      await mkdir(stagingPath, { recursive: true, mode: 0o750 });
      const secrets = await this.#secret(volume.stageSecret);
      await driver.stage({ ...common, stagingTargetPath: stagingPath, secrets, volumeContext: pairs(volume.attributes) });
      this.#staged.add(stagingPath);
    }
    const tokens = await this.#tokens(pod, kind);
    // A driver that can says so: contexts are found in logs.
    const areSecret = kind?.spec.serviceAccountTokenInSecrets === true;
    await driver.publish({
      ...common,
      stagingTargetPath: stagingPath,
      targetPath,
      readonly: volume.readOnly,
      secrets: [...(await this.#secret(volume.publishSecret)), ...(areSecret ? pairs(tokens) : [])],
      volumeContext: pairs({
        ...volume.attributes,
        ...(kind?.spec.podInfoOnMount ? podContext(pod, volume) : {}),
        ...(areSecret ? {} : tokens),
      }),
    });
    this.#published.add(targetPath);
    return result;
  }

  async #release(folder: string, record: VolumeRecord): Promise<void> {
    const { driverName, volumeHandle, stagingPath } = record;
    const driver = this.#driver(driverName);
    this.#published.delete(join(folder, MOUNT));
    await driver.unpublish(volumeHandle, join(folder, MOUNT));
    // Not recursive: what the driver left mounted must not be emptied.
    await rm(join(folder, MOUNT), { force: true, recursive: false }).catch(() => {});
    const users = (await recordsIn(this.#o.root)).filter((other) => nameOf(other) === nameOf(record));
    const isLast = users.length === 1;
    if (isLast && stagingPath !== "") {
      await driver.unstage(volumeHandle, stagingPath);
      this.#staged.delete(stagingPath);
      await rm(dirname(stagingPath), { recursive: true, force: true });
    }
    // The record goes last: without it, a volume whose driver refuses to unstage it would stay attached for good.
    await rm(join(folder, RECORD), { force: true });
    if (!isLast) return;
    this.#inUse.delete(nameOf(record));
    this.#o.changed();
  }

  #driver(name: string): Driver {
    const driver = this.#registry.find(name);
    if (driver === undefined) throw new Error(`driver name ${name} ${NO_DRIVER}`);
    return driver;
  }
  #stagingPath(volume: DriverVolume): string {
    return join(this.#o.root, "plugins/kubernetes.io/csi", volume.driver, folderName(volume), "globalmount");
  }

  /** Waits a while for the volume to be attached to this node. Returns the attacher's metadata for the driver. */
  async #attached(volume: DriverVolume, driver: Driver, kind: CSIDriver | undefined): Promise<Readonly<Record<string, string>>> {
    const { client, clock, nodeName } = this.#o;
    const name = attachmentName(volume, nodeName);
    const untilMs = clock.monotonicMs() + ATTACH_WAIT_MS;
    for (;;) {
      const attachment = await client.resource<VolumeAttachment>(RESOURCES.volumeAttachments).get(name).catch(unlessGone);
      const status = attachment?.status;
      if (status?.attached) return status.attachmentMetadata ?? {};
      if (status?.attachError !== undefined) {
        const { message = "the volume cannot be attached", errorCode } = status.attachError;
        if (errorCode !== RESOURCE_EXHAUSTED || kind?.spec.nodeAllocatableUpdatePeriodSeconds === undefined) throw new Error(message);
        await this.#room.ask(driver).catch(() => {});
        throw new NoRoomError(message);
      }
      if (clock.monotonicMs() >= untilMs) throw new Error(`volume ${volume.name} is not attached to node ${nodeName} yet`);
      await pause(clock, ATTACH_LOOK_MS);
    }
  }
  async #secret(ref: SecretRef | undefined): Promise<Pairs> {
    if (ref?.name === undefined) return [];
    const { data = {} } = await this.#o.client.resource<Secret>(RESOURCES.secrets, ref.namespace).get(ref.name);
    return pairs(Object.fromEntries(Object.entries(data).map(([key, value]) => [key, Buffer.from(value, "base64").toString("utf8")])));
  }
  /** Tokens of the pod that the CSIDriver requests. */
  async #tokens(pod: Pod, kind: CSIDriver | undefined): Promise<Readonly<Record<string, string>>> {
    const requests = kind?.spec.tokenRequests ?? [];
    if (requests.length === 0) return {};
    const tokens = await Promise.all(requests.map((request) => this.#token(pod, request)));
    return { "csi.storage.k8s.io/serviceAccount.tokens": JSON.stringify(Object.fromEntries(tokens)) };
  }
  async #token(pod: Pod, request: { readonly audience: string; readonly expirationSeconds?: number }) {
    const { name, uid, namespace = "" } = pod.metadata;
    const { audience, expirationSeconds } = request;
    const answer = await this.#o.client
      .resource(RESOURCES.serviceAccounts, namespace)
      .subresource<{ readonly status: object }>("POST", pod.spec.serviceAccountName ?? "default", "token", {
        apiVersion: "authentication.k8s.io/v1",
        kind: "TokenRequest",
        spec: {
          audiences: audience === "" ? [] : [audience],
          ...(expirationSeconds === undefined ? {} : { expirationSeconds }),
          boundObjectRef: { apiVersion: "v1", kind: "Pod", name, uid },
        },
      });
    return [audience, answer.status] as const;
  }

  /** The scheduler and attachers read which drivers a node has, and its labels say where their volumes are. */
  async #publishDrivers(drivers: readonly Driver[]): Promise<void> {
    const { client, nodeName } = this.#o;
    const node = await client.resource<Node>(RESOURCES.nodes).get(nodeName);
    const labels = Object.assign({}, ...drivers.map((driver) => driver.node.topology)) as Readonly<Record<string, string>>;
    if (Object.entries(labels).some(([key, value]) => node.metadata.labels?.[key] !== value))
      await client.resource(RESOURCES.nodes).patch(nodeName, "merge", { metadata: { labels } });
    const spec = { drivers: drivers.map(nodeDriverOf) };
    const nodes = client.resource<CSINode>(RESOURCES.csiNodes);
    const now = await nodes.get(nodeName).catch(unlessGone);
    const owner = { apiVersion: "v1", kind: "Node", name: nodeName, uid: node.metadata.uid };
    if (now === undefined) await nodes.create({ metadata: { name: nodeName, ownerReferences: [owner] }, spec });
    // A CSINode that an earlier Node of this name owns would be garbage collected.
    else await nodes.update({ ...now, metadata: { ...now.metadata, ownerReferences: [owner] }, spec });
  }

  #inTurn<T>(handle: string, work: () => Promise<T>): Promise<T> {
    const next = (this.#busy.get(handle) ?? Promise.resolve()).then(work, work);
    const over = next
      .catch(() => {})
      .then(() => {
        if (this.#busy.get(handle) === over) this.#busy.delete(handle);
      });
    this.#busy.set(handle, over);
    return next;
  }
}

const nameOf = ({ driverName: driver, volumeHandle: handle }: VolumeRecord): string => uniqueName({ driver, handle });

/** Records of the volumes of all pods on the node. */
async function recordsIn(root: string): Promise<readonly VolumeRecord[]> {
  const pods = join(root, "pods");
  const folders = await Promise.all((await readdir(pods).catch(() => [])).map((uid) => volumesIn(join(pods, uid))));
  return (await Promise.all(folders.flat().map(readRecord))).filter((record) => record !== undefined);
}
async function volumesIn(podFolder: string): Promise<readonly string[]> {
  const folder = join(podFolder, "volumes", KIND);
  return (await readdir(folder).catch(() => [])).map((name) => join(folder, name));
}
/** Replaces it at once: a crash must not leave half a record of a volume that is mounted. */
async function writeRecord(folder: string, record: VolumeRecord): Promise<void> {
  const path = join(folder, RECORD);
  await writeFile(`${path}.new`, JSON.stringify(record), { flush: true });
  await rename(`${path}.new`, path);
}
/** undefined: given back already, never begun, or unreadable. A mount without a record is removed with the pod's folder. */
async function readRecord(folder: string): Promise<VolumeRecord | undefined> {
  try {
    return JSON.parse(await readFile(join(folder, RECORD), "utf8")) as VolumeRecord;
  } catch {
    return undefined;
  }
}
