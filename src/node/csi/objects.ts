import type { CSIDriver, CSINodeDriver, PersistentVolume, PersistentVolumeSpec, Pod, Volume } from "../../kube/api/index.ts";
import { inlineHandle, type VolumeOfDriver } from "../../kube/csi/names/index.ts";
import { volumeInPod, volumeOfDriver } from "../../kube/csi/translation/index.ts";
import type { VolumeCapabilityInit } from "../../lib/wire/gen/csi-csi.ts";
import type { Driver } from "./driver.ts";

/** A volume of a driver: of a PersistentVolume, or written in the pod itself. */
export interface DriverVolume extends VolumeOfDriver {
  /** Name of the PersistentVolume, or of the pod's volume. */
  readonly name: string;
  readonly isInline: boolean;
  /** The driver gives a device instead of a folder. */
  readonly isBlock: boolean;
  readonly readOnly: boolean;
  readonly fsType: string;
  readonly mountFlags: readonly string[];
  readonly accessModes: readonly string[];
  readonly attributes: Readonly<Record<string, string>>;
  readonly stageSecret?: SecretRef | undefined;
  readonly publishSecret?: SecretRef | undefined;
  readonly growSecret?: SecretRef | undefined;
}
export interface SecretRef {
  readonly name?: string;
  readonly namespace?: string;
}

/** undefined: another kind of volume. */
export function volumeOfClaim(volume: PersistentVolume): DriverVolume | undefined {
  return fromSpec(volume.metadata.name, volumeOfDriver(volume).spec);
}
function fromSpec(name: string, spec: PersistentVolumeSpec): DriverVolume | undefined {
  const { csi } = spec;
  if (csi === undefined) return undefined;
  return {
    name,
    driver: csi.driver,
    handle: csi.volumeHandle,
    isInline: false,
    isBlock: spec.volumeMode === "Block",
    readOnly: csi.readOnly === true,
    fsType: csi.fsType ?? "",
    mountFlags: spec.mountOptions ?? [],
    accessModes: spec.accessModes ?? [],
    attributes: csi.volumeAttributes ?? {},
    stageSecret: csi.nodeStageSecretRef,
    publishSecret: csi.nodePublishSecretRef,
    growSecret: csi.nodeExpandSecretRef,
  };
}
/** A volume that is written in the pod itself. One of a driver lives as long as the pod; a cloud's disk is attached like any other. */
export function inlineVolume({ metadata }: Pod, volume: Volume): DriverVolume | undefined {
  const { name, csi } = volume;
  if (csi === undefined) {
    const disk = volumeInPod(volume, metadata.namespace ?? "");
    return disk && fromSpec(name, disk);
  }
  const { nodePublishSecretRef: secret } = csi;
  return {
    name,
    driver: csi.driver,
    handle: inlineHandle(metadata.uid, name),
    isInline: true,
    isBlock: false,
    readOnly: csi.readOnly === true,
    fsType: csi.fsType ?? "",
    mountFlags: [],
    accessModes: ["ReadWriteOnce"],
    attributes: csi.volumeAttributes ?? {},
    publishSecret: secret === undefined ? undefined : { ...secret, namespace: metadata.namespace ?? "" },
  };
}

/** Numbers of the interface. Drivers that distinguish single and multiple writers on a node (`sharesOnNode`) get the finer ones. */
function accessMode(modes: readonly string[], isFine: boolean): number {
  if (modes.includes("ReadWriteMany")) return 5;
  if (modes.includes("ReadOnlyMany")) return modes.includes("ReadWriteOnce") ? 4 : 3;
  if (modes.includes("ReadWriteOncePod")) return isFine ? 6 : 1;
  return isFine ? 7 : 1;
}
export function capabilityOf(volume: DriverVolume, { can }: Pick<Driver, "can">, { spec }: Pod): VolumeCapabilityInit {
  const group = spec.securityContext?.fsGroup;
  const access = { accessMode: { mode: accessMode(volume.accessModes, can.sharesOnNode) } };
  if (volume.isBlock) return { block: {}, ...access };
  const mount = {
    fsType: volume.fsType,
    mountFlags: [...volume.mountFlags],
    ...(can.setsGroup && group !== undefined ? { volumeMountGroup: String(group) } : {}),
  };
  return { mount, ...access };
}

/** Volumes that are written in a pod need a driver that says that it has such. Source: pkg/volume/csi/csi_mounter.go. */
export function checkLifecycle({ isInline, driver }: DriverVolume, kind: CSIDriver | undefined): void {
  const modes = kind?.spec.volumeLifecycleModes ?? [];
  const mode = isInline ? "Ephemeral" : "Persistent";
  if (kind === undefined ? !isInline : modes.includes(mode)) return;
  const why = kind === undefined ? "no CSIDriver object" : `only supports [${modes.map((one) => JSON.stringify(one)).join(" ")}]`;
  throw new Error(`volume mode "${mode}" not supported by driver ${driver} (${why})`);
}

/** Whether the kubelet changes the group of a volume's files: some drivers do it themselves, and a CSIDriver may forbid it. */
export function needsGroup(volume: DriverVolume, { can }: Pick<Driver, "can">, kind: CSIDriver | undefined): boolean {
  if (can.setsGroup || volume.readOnly || volume.isBlock) return false;
  const policy = kind?.spec.fsGroupPolicy ?? "ReadWriteOnceWithFSType";
  if (policy !== "ReadWriteOnceWithFSType") return policy === "File";
  return volume.fsType !== "" && volume.accessModes.some((mode) => mode.startsWith("ReadWriteOnce"));
}

/** The volume context of drivers whose CSIDriver sets `podInfoOnMount`. */
export function podContext({ metadata, spec }: Pod, { isInline }: Pick<DriverVolume, "isInline">): Readonly<Record<string, string>> {
  return {
    "csi.storage.k8s.io/pod.name": metadata.name,
    "csi.storage.k8s.io/pod.namespace": metadata.namespace ?? "",
    "csi.storage.k8s.io/pod.uid": metadata.uid,
    "csi.storage.k8s.io/serviceAccount.name": spec.serviceAccountName ?? "",
    "csi.storage.k8s.io/ephemeral": String(isInline),
  };
}

export const nodeDriverOf = ({ name, node }: Driver): CSINodeDriver => ({
  name,
  nodeID: node.nodeId,
  topologyKeys: Object.keys(node.topology).sort(),
  ...(node.volumesMax > 0 ? { allocatable: { count: node.volumesMax } } : {}),
});
