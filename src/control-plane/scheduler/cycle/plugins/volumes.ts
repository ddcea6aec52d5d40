import type { CSIDriver, CSINode, CSINodeDriver, CSIPersistentVolumeSource, VolumeAttachment } from "../../../../kube/api/index.ts";
import { limitedDriverOf, limitedInPod, limitedVolume } from "../../../../kube/csi/translation/index.ts";
import type { KubeObject } from "../../../../kube/meta/index.ts";
import { classOf } from "../../../../kube/volumes/index.ts";
import { listKey } from "../../../../lib/base/index.ts";
import type { Cluster } from "../cluster.ts";
import type { NodeInfo } from "../node-info.ts";
import type { PodInfo } from "../pod-info.ts";
import type { VolumeShape } from "../shapes.ts";
import type { CyclePlugin, FilterStage, Rejection } from "../types.ts";
import { asClass, asVolume, type Claim, claimObjects } from "./claims.ts";

const reject = (plugin: string, canPreempt: boolean, reason: string): Rejection => ({ plugin, canPreempt, reasons: [reason] });

const DISK_TAKEN = reject("VolumeRestrictions", true, "node(s) had no available disk");
const CLAIM_TAKEN = reject(
  "VolumeRestrictions",
  true,
  "node(s) unavailable due to PersistentVolumeClaim with ReadWriteOncePod access mode already in-use by another pod",
);

/** Disks that can be attached to one node only: when two are the same, and whether several readers may share them. */
const DISKS: readonly { readonly source: string; readonly isSame: (a: Disk, b: Disk) => boolean; readonly sharedForReading: boolean }[] = [
  { source: "gcePersistentDisk", isSame: (a, b) => a.pdName === b.pdName, sharedForReading: true },
  { source: "awsElasticBlockStore", isSame: (a, b) => a.volumeID === b.volumeID, sharedForReading: false },
  { source: "iscsi", isSame: (a, b) => a.iqn === b.iqn, sharedForReading: true },
  {
    source: "rbd",
    // Pods may name some of a cluster's monitors only.
    isSame: (a, b) => a.pool === b.pool && a.image === b.image && (a.monitors ?? []).some((monitor) => b.monitors?.includes(monitor)),
    sharedForReading: true,
  },
];
interface Disk {
  readonly pdName?: string;
  readonly volumeID?: string;
  readonly iqn?: string;
  readonly monitors?: readonly string[];
  readonly pool?: string;
  readonly image?: string;
  readonly readOnly?: boolean;
}
const isDisk = (volume: VolumeShape): boolean => DISKS.some(({ source }) => volume[source] !== undefined);
function conflict(a: VolumeShape, b: VolumeShape): boolean {
  return DISKS.some(({ source, isSame, sharedForReading }) => {
    const [x, y] = [a[source] as Disk | undefined, b[source] as Disk | undefined];
    if (!x || !y || !isSame(x, y)) return false;
    return !(sharedForReading && x.readOnly === true && y.readOnly === true);
  });
}

/** Whether two pods have a disk that only one node can have. */
export const conflicts = (a: PodInfo, b: PodInfo): boolean =>
  (a.spec.volumes ?? []).some((one) => isDisk(one) && (b.spec.volumes ?? []).some((other) => conflict(one, other)));

const exclusive = (claims: readonly Claim[]): readonly string[] =>
  claims.filter((c) => (c.spec.accessModes ?? []).includes("ReadWriteOncePod")).map((c) => c.metadata.name ?? "");
const usesOf = (pod: PodInfo, names: readonly string[]): number =>
  (pod.spec.volumes ?? []).filter((v) => v.persistentVolumeClaim && names.includes(v.persistentVolumeClaim.claimName)).length;

function restrictions(pod: PodInfo, names: readonly string[], disks: readonly VolumeShape[], inUse: number): FilterStage {
  let uses = inUse;
  const used = (other: PodInfo): number => (other.namespace === pod.namespace ? usesOf(other, names) : 0);
  return {
    filter: (node) => {
      if (disks.length > 0)
        for (const other of node.pods.values())
          if ((other.spec.volumes ?? []).some((v) => disks.some((d) => conflict(d, v)))) return DISK_TAKEN;
      return uses > 0 ? CLAIM_TAKEN : undefined;
    },
    addPod: (other) => {
      uses += used(other);
    },
    removePod: (other) => {
      uses -= used(other);
    },
    copy: () => restrictions(pod, names, disks, uses),
  };
}
export const volumeRestrictions: CyclePlugin = {
  name: "VolumeRestrictions",
  startFilter: (pod, cluster) => {
    const disks = (pod.spec.volumes ?? []).filter(isDisk);
    const names = exclusive(claimObjects(pod, cluster));
    if (disks.length === 0 && names.length === 0) return undefined;
    let inUse = 0;
    if (names.length > 0)
      for (const node of cluster.nodes)
        for (const other of node.pods.values()) if (other.namespace === pod.namespace) inUse += usesOf(other, names);
    return restrictions(pod, names, disks, inUse);
  },
};

/** The CSI driver and volume of each claim; a claim that is not bound yet counts as a volume of its own. */
function attachments(pod: PodInfo, cluster: Cluster): Map<string, string> {
  const found = new Map<string, string>();
  const add = (volume: CSIPersistentVolumeSource | undefined): void => {
    if (volume !== undefined) found.set(listKey([volume.driver, volume.volumeHandle]), volume.driver);
  };
  for (const volume of pod.spec.volumes ?? []) add(limitedInPod(volume));
  for (const claim of claimObjects(pod, cluster)) {
    const volume = asVolume(cluster.objects.volume(claim.spec.volumeName ?? ""));
    if (volume !== undefined) add(limitedVolume(volume));
    else {
      const driver = limitedDriverOf(asClass(cluster.objects.storageClass(classOf(claim)))?.provisioner ?? "");
      if (driver) found.set(listKey([driver, claim.metadata.namespace ?? "", claim.metadata.name ?? ""]), driver);
    }
  }
  return found;
}
const TOO_MANY = reject("NodeVolumeLimits", true, "node(s) exceed max volume count");
export const nodeVolumeLimits: CyclePlugin = {
  name: "NodeVolumeLimits",
  startFilter: (pod, cluster) => {
    const wanted = attachments(pod, cluster);
    if (wanted.size === 0) return undefined;
    const required = requiredDrivers(wanted.values(), cluster);
    return {
      filter: (node) => {
        const drivers = (cluster.objects.csiNode(node.name) as CSINode | undefined)?.spec?.drivers ?? [];
        const missing = required.find(({ driver }) => !drivers.some(({ name }) => name === driver));
        return missing?.rejection ?? (hasRoom(node, drivers, wanted, cluster) ? undefined : TOO_MANY);
      },
    };
  },
};
/** Returns the drivers whose CSIDriver keeps pods away from nodes on which they are not installed. */
const requiredDrivers = (drivers: Iterable<string>, cluster: Cluster): readonly { driver: string; rejection: Rejection }[] =>
  [...new Set(drivers)]
    .filter((driver) => (cluster.objects.csiDriver?.(driver) as CSIDriver | undefined)?.spec.preventPodSchedulingIfMissing === true)
    .map((driver) => ({ driver, rejection: reject("NodeVolumeLimits", true, `${driver} CSI driver is not installed on the node`) }));
function hasRoom(node: NodeInfo, drivers: readonly CSINodeDriver[], wanted: ReadonlyMap<string, string>, cluster: Cluster): boolean {
  const limits = new Map(drivers.flatMap((d) => (d.allocatable?.count === undefined ? [] : [[d.name, d.allocatable.count] as const])));
  if (limits.size === 0) return true;
  const attached = stillAttached(node.name, cluster);
  for (const pod of node.pods.values()) for (const [volume, driver] of attachments(pod, cluster)) attached.set(volume, driver);
  const added = [...wanted].filter(([volume]) => !attached.has(volume)).map(([, driver]) => driver);
  const counts = new Map<string, number>();
  for (const driver of [...attached.values(), ...added]) counts.set(driver, (counts.get(driver) ?? 0) + 1);
  return added.every((driver) => (counts.get(driver) ?? 0) <= (limits.get(driver) ?? Number.POSITIVE_INFINITY));
}
/** Volumes on a node, with their drivers, also where no pod uses them any more. */
function stillAttached(node: string, cluster: Cluster): Map<string, string> {
  const found = new Map<string, string>();
  for (const { spec } of (cluster.objects.attachments?.(node) ?? []) as Iterable<VolumeAttachment>) {
    const csi = asVolume(cluster.objects.volume(spec.source.persistentVolumeName ?? ""))?.spec.csi;
    if (csi) found.set(listKey([spec.attacher, csi.volumeHandle]), spec.attacher);
  }
  return found;
}

/** Labels of volumes that say where they can be reached; several values are joined by "__". */
const PLACES = [
  "topology.kubernetes.io/zone",
  "topology.kubernetes.io/region",
  "failure-domain.beta.kubernetes.io/zone",
  "failure-domain.beta.kubernetes.io/region",
];
/** The values of these labels, in one order. */
export const placesOf = ({ metadata: { labels = {} } }: KubeObject): readonly (string | null)[] => PLACES.map((key) => labels[key] ?? null);
const current = (key: string): string => key.replace("failure-domain.beta.kubernetes.io", "topology.kubernetes.io");
const NO_ZONE = reject("VolumeZone", false, "node(s) had no available volume zone");
export const volumeZone: CyclePlugin = {
  name: "VolumeZone",
  startFilter: (pod, cluster) => {
    const places: { key: string; values: ReadonlySet<string> }[] = [];
    for (const claim of claimObjects(pod, cluster)) {
      const labels = cluster.objects.volume(claim.spec.volumeName ?? "")?.metadata.labels ?? {};
      for (const key of PLACES) if (labels[key] !== undefined) places.push({ key, values: new Set(labels[key].split("__")) });
    }
    if (places.length === 0) return undefined;
    return {
      isStatic: true,
      filter: (node) => {
        // In a cluster with a single zone, nodes may lack these labels.
        if (!PLACES.some((key) => node.labels[key] !== undefined)) return undefined;
        const isThere = places.every(({ key, values }) => values.has(node.labels[key] ?? node.labels[current(key)] ?? "\0"));
        return isThere ? undefined : NO_ZONE;
      },
    };
  },
};
