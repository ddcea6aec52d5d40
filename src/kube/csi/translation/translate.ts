import type { CSIPersistentVolumeSource, PersistentVolume, PersistentVolumeSpec, Volume } from "../../api/index.ts";

type Source = Omit<CSIPersistentVolumeSource, "driver">;
type Modes = NonNullable<PersistentVolumeSpec["accessModes"]>;
/** What a handle needs beside the cloud's own fields. */
interface Around {
  /** The volume's name. */
  readonly name: string;
  /** Namespace of the claim or pod that uses it; "" if unknown. */
  readonly namespace: string;
  readonly labels: Readonly<Record<string, string>>;
  readonly annotations: Readonly<Record<string, string>>;
}
export type CloudField =
  "gcePersistentDisk" | "awsElasticBlockStore" | "cinder" | "azureDisk" | "azureFile" | "vsphereVolume" | "portworxVolume";
interface Translation<Field extends CloudField> {
  readonly driver: string;
  /** The part of Kubernetes that the driver took over: a provisioner's name in StorageClasses. */
  readonly plugin: string;
  /** The driver's own label for a node's zone. */
  readonly zoneLabel?: string;
  /** Its volumes do not count towards the driver's limit on a node. */
  readonly isUnlimited?: true;
  /** undefined: the driver does not support this volume. */
  source(cloud: NonNullable<PersistentVolumeSpec[Field] | Volume[Field]>, around: Around): Source | undefined;
  /** Access modes of a volume that a pod names without a claim. Default: ReadWriteOnce. */
  readonly inlineModes?: (isReadOnly: boolean) => Modes;
}

const UNSPECIFIED = "UNSPECIFIED";
const ZONE_LABELS = ["failure-domain.beta.kubernetes.io/zone", "topology.kubernetes.io/zone"] as const;
export const MANY_ZONES = "__";

/** The disk's place is its zone, or its region if it is in several. */
function gceHandle(name: string, { labels }: Around): string | undefined {
  const label = ZONE_LABELS.map((key) => labels[key]).find((value) => value) ?? "";
  const zones = label.split(MANY_ZONES);
  if (zones.length === 1) return `projects/${UNSPECIFIED}/zones/${label === "" ? UNSPECIFIED : label}/disks/${name}`;
  const regions = new Set(zones.map((zone) => zone.split("-").slice(0, 2).join("-")));
  const isOne = regions.size === 1 && zones.every((zone) => zone.split("-").length === 3);
  return isOne ? `projects/${UNSPECIFIED}/regions/${[...regions][0]}/disks/${name}` : undefined;
}
/** `aws://ZONE/vol-ID`, `aws:///vol-ID` or the id alone. */
function awsHandle(id: string): string | undefined {
  if (!id.startsWith("aws://")) return id;
  const path = id.slice("aws://".length);
  const handle = path.slice(path.indexOf("/") + 1).replaceAll("/", "");
  return path.includes("/") && handle.startsWith("vol-") ? handle : undefined;
}
/** Secrets are named `azure-storage-account-ACCOUNT-secret`. */
function azureAccount(secret: string): string {
  const [before, after] = ["azure-storage-account-", "-secret"];
  return secret.startsWith(before) && secret.endsWith(after) ? secret.slice(before.length, -after.length) : secret;
}
const READ_ONCE: Modes = ["ReadWriteOnce"];
const byReading = (isReadOnly: boolean): Modes => (isReadOnly ? ["ReadOnlyMany"] : READ_ONCE);

export const TRANSLATIONS: { readonly [Field in CloudField]: Translation<Field> } = {
  gcePersistentDisk: {
    driver: "pd.csi.storage.gke.io",
    plugin: "kubernetes.io/gce-pd",
    zoneLabel: "topology.gke.io/zone",
    source: ({ pdName, partition, readOnly = false, fsType = "" }, around) =>
      withHandle(gceHandle(pdName, around), { readOnly, fsType, volumeAttributes: { partition: partition ? `${partition}` : "" } }),
    inlineModes: byReading,
  },
  awsElasticBlockStore: {
    driver: "ebs.csi.aws.com",
    plugin: "kubernetes.io/aws-ebs",
    zoneLabel: "topology.ebs.csi.aws.com/zone",
    source: ({ volumeID, partition = 0, readOnly = false, fsType = "" }) =>
      withHandle(awsHandle(volumeID), { readOnly, fsType, volumeAttributes: { partition: `${partition}` } }),
  },
  cinder: {
    driver: "cinder.csi.openstack.org",
    plugin: "kubernetes.io/cinder",
    zoneLabel: "topology.cinder.csi.openstack.org/zone",
    source: ({ volumeID, readOnly = false, fsType = "" }) => ({ volumeHandle: volumeID, readOnly, fsType, volumeAttributes: {} }),
  },
  azureDisk: {
    driver: "disk.csi.azure.com",
    plugin: "kubernetes.io/azure-disk",
    source: ({ diskURI, kind, cachingMode, fsType, readOnly }) =>
      withHandle(kind === undefined || kind === "Managed" ? diskURI : undefined, {
        readOnly,
        fsType,
        volumeAttributes: { kind: "Managed", ...(cachingMode && { cachingmode: cachingMode }), ...(fsType && { fstype: fsType }) },
      }),
  },
  azureFile: {
    driver: "file.csi.azure.com",
    plugin: "kubernetes.io/azure-file",
    isUnlimited: true,
    source: (share, { name, namespace, annotations }) => {
      const { secretName, shareName, readOnly = false } = share;
      const secretNamespace = ("secretNamespace" in share ? share.secretNamespace : undefined) ?? namespace;
      const group = annotations["kubernetes.io/azure-file-resource-group"] ?? "";
      const handle = [group, azureAccount(secretName), shareName, name, secretNamespace].join("#");
      return withHandle(secretNamespace === "" ? undefined : handle, {
        readOnly,
        volumeAttributes: { sharename: shareName },
        nodeStageSecretRef: { name: secretName, namespace: secretNamespace },
      });
    },
    inlineModes: () => ["ReadWriteMany"],
  },
  vsphereVolume: {
    driver: "csi.vsphere.vmware.com",
    plugin: "kubernetes.io/vsphere-volume",
    isUnlimited: true,
    source: ({ volumePath, fsType = "", storagePolicyName: policy }) => ({
      volumeHandle: volumePath,
      fsType,
      volumeAttributes: policy ? { storagepolicyname: policy } : {},
    }),
  },
  portworxVolume: {
    driver: "pxd.portworx.com",
    plugin: "kubernetes.io/portworx-volume",
    source: ({ volumeID, fsType = "" }, { annotations }) => {
      const [name, namespace] = [annotations["openstorage.io/auth-secret-name"], annotations["openstorage.io/auth-secret-namespace"]];
      const secret = name === undefined || namespace === undefined ? undefined : { name, namespace };
      return { volumeHandle: volumeID, fsType, volumeAttributes: {}, ...(secret && secretsOf(secret)) };
    },
    inlineModes: byReading,
  },
};
const withHandle = (volumeHandle: string | undefined, rest: Omit<Source, "volumeHandle">): Source | undefined =>
  volumeHandle === undefined ? undefined : { volumeHandle, ...rest };
const secretsOf = (secret: { readonly name: string; readonly namespace: string }): Partial<Source> => ({
  controllerPublishSecretRef: secret,
  nodeStageSecretRef: secret,
  nodePublishSecretRef: secret,
  controllerExpandSecretRef: secret,
  nodeExpandSecretRef: secret,
});
export const FIELDS = Object.keys(TRANSLATIONS) as readonly CloudField[];

interface Translated {
  readonly field: CloudField;
  readonly csi: CSIPersistentVolumeSource;
  readonly inlineModes: Modes;
}
function translate(source: Pick<PersistentVolumeSpec | Volume, CloudField>, around: Around): Translated | undefined {
  const field = FIELDS.find((name) => source[name] !== undefined);
  if (field === undefined) return undefined;
  // Each row gets the value of its own field.
  const row = TRANSLATIONS[field] as Translation<CloudField>;
  const cloud = source[field] as Parameters<typeof row.source>[0];
  const csi = row.source(cloud, around);
  if (csi === undefined) return undefined;
  const isReadOnly = "readOnly" in cloud && cloud.readOnly === true;
  return { field, csi: { driver: row.driver, ...csi }, inlineModes: row.inlineModes?.(isReadOnly) ?? READ_ONCE };
}

/** Kubernetes' own code attached every such disk to one node, whatever its modes said. */
const gceModes = (modes: Modes): Modes => (modes.length === 1 && modes[0] === "ReadOnlyMany" ? modes : READ_ONCE);

/** The volume with the driver that has it now; the same object if it is not one of a cloud. */
export function volumeOfDriver(volume: PersistentVolume): PersistentVolume {
  const { metadata, spec } = volume;
  if (spec.csi !== undefined) return volume;
  const { name, labels = {}, annotations = {} } = metadata;
  const found = translate(spec, { name, namespace: spec.claimRef?.namespace ?? "", labels, annotations });
  if (found === undefined) return volume;
  const { [found.field]: _, accessModes, ...rest } = spec;
  const modes = accessModes && found.field === "gcePersistentDisk" ? gceModes(accessModes) : accessModes;
  return { ...volume, spec: { ...rest, ...(modes && { accessModes: modes }), csi: found.csi } };
}

/** What a PersistentVolume would say of a cloud's volume that a pod names without a claim; undefined: it names none. */
export function volumeInPod(volume: Volume, namespace: string): PersistentVolumeSpec | undefined {
  const found = translate(volume, { name: volume.name, namespace, labels: {}, annotations: {} });
  return found && { csi: found.csi, accessModes: found.inlineModes, volumeMode: "Filesystem" };
}
