import { DROPPED, elsewhere, noDriver, type Outcomes, tested, translated, volume } from "./outcomes.ts";

const API = "src/control-plane/apiserver";
const CSI = "test/node/csi/volumes.test.ts";
const FILES = "test/node/kubelet/config/files.test.ts";
const CERTIFICATES = tested("test/node/kubelet/certificates.test.ts");
const VOLUMES = "test/node/kubelet/volumes.test.ts";
const filled = (items: object[]): object => ({ configMap: { name: "conf", items } });
const projected = (source: object): object => ({ projected: { sources: [source] } });
const downward = (item: object): object => ({ downwardAPI: { items: [{ path: "p", fieldRef: { fieldPath: "metadata.name" }, ...item }] } });

/** Fields of volumes. What is in one that no node here has a driver for is not looked at. */
export const VOLUME_FIELDS: Readonly<Record<string, Outcomes>> = {
  Volume: {
    name: volume({ emptyDir: {} }, { configMap: { name: "conf" } }),
    hostPath: volume({ hostPath: { path: "/" } }),
    emptyDir: volume({ emptyDir: {} }, { hostPath: { path: "/" } }),
    gcePersistentDisk: translated({ gcePersistentDisk: { pdName: "d" } }),
    awsElasticBlockStore: translated({ awsElasticBlockStore: { volumeID: "d" } }),
    gitRepo: noDriver({ gitRepo: { repository: "r" } }),
    secret: volume({ secret: { secretName: "hidden" } }),
    nfs: tested(VOLUMES),
    iscsi: noDriver({ iscsi: { targetPortal: "192.0.2.1", iqn: "iqn.2026-01.example:a", lun: 1 } }),
    glusterfs: noDriver({ glusterfs: { endpoints: "e", path: "p" } }),
    persistentVolumeClaim: tested(VOLUMES),
    rbd: noDriver({ rbd: { monitors: ["192.0.2.1"], image: "i" } }),
    flexVolume: noDriver({ flexVolume: { driver: "example.com/d" } }),
    cinder: translated({ cinder: { volumeID: "d" } }),
    cephfs: noDriver({ cephfs: { monitors: ["192.0.2.1"] } }),
    flocker: noDriver({ flocker: { datasetName: "d" } }),
    downwardAPI: volume(downward({})),
    fc: noDriver({ fc: { targetWWNs: ["5000"], lun: 1 } }),
    azureFile: translated({ azureFile: { secretName: "s", shareName: "n" } }),
    configMap: volume({ configMap: { name: "conf" } }),
    vsphereVolume: translated({ vsphereVolume: { volumePath: "p" } }),
    quobyte: noDriver({ quobyte: { registry: "r:1", volume: "v" } }),
    azureDisk: translated({ azureDisk: { diskName: "d", diskURI: "/subscriptions/1", kind: "Managed" } }),
    photonPersistentDisk: noDriver({ photonPersistentDisk: { pdID: "d" } }),
    projected: volume(projected({ configMap: { name: "conf" } })),
    portworxVolume: translated({ portworxVolume: { volumeID: "d" } }),
    scaleIO: noDriver({ scaleIO: { gateway: "g", system: "s", volumeName: "v", secretRef: { name: "s" } } }),
    storageos: noDriver({ storageos: { volumeName: "v" } }),
    csi: tested(CSI),
    ephemeral: elsewhere("src/control-plane/controllers"),
    image: volume({ image: { reference: "files" } }),
  },
  HostPathVolumeSource: {
    path: volume({ hostPath: { path: "/tmp" } }, { hostPath: { path: "/" } }),
    type: volume({ hostPath: { path: "/no/such", type: "Directory" } }, { hostPath: { path: "/", type: "Directory" } }),
  },
  EmptyDirVolumeSource: {
    mode: DROPPED,
    medium: volume({ emptyDir: { medium: "Memory" } }),
    sizeLimit: tested("test/node/kubelet/eviction.test.ts"),
  },
  SecretVolumeSource: {
    defaultUser: DROPPED,
    secretName: volume({ secret: { secretName: "hidden" } }),
    items: volume({ secret: { secretName: "hidden", items: [{ key: "key", path: "other" }] } }, { secret: { secretName: "hidden" } }),
    defaultMode: volume({ secret: { secretName: "hidden", defaultMode: 0o400 } }, { secret: { secretName: "hidden" } }),
    optional: volume({ secret: { secretName: "none", optional: true } }, { secret: { secretName: "none" } }),
  },
  ConfigMapVolumeSource: {
    defaultUser: DROPPED,
    name: volume({ configMap: { name: "conf" } }, { configMap: { name: "more" } }),
    items: volume(filled([{ key: "key", path: "other" }]), { configMap: { name: "conf" } }),
    defaultMode: volume({ configMap: { name: "conf", defaultMode: 0o400 } }, { configMap: { name: "conf" } }),
    optional: volume({ configMap: { name: "none", optional: true } }, { configMap: { name: "none" } }),
  },
  KeyToPath: {
    user: DROPPED,
    key: volume(filled([{ key: "other", path: "p" }]), filled([{ key: "key", path: "p" }])),
    path: volume(filled([{ key: "key", path: "q" }]), filled([{ key: "key", path: "p" }])),
    mode: volume(filled([{ key: "key", path: "p", mode: 0o400 }]), filled([{ key: "key", path: "p" }])),
  },
  NFSVolumeSource: { server: tested(VOLUMES), path: tested(VOLUMES), readOnly: tested(VOLUMES) },
  PersistentVolumeClaimVolumeSource: { claimName: tested(VOLUMES), readOnly: tested(VOLUMES) },
  DownwardAPIVolumeSource: {
    defaultUser: DROPPED,
    items: volume(downward({})),
    defaultMode: volume(
      { downwardAPI: { defaultMode: 0o400, items: [{ path: "p", fieldRef: { fieldPath: "metadata.uid" } }] } },
      downward({ fieldRef: { fieldPath: "metadata.uid" } }),
    ),
  },
  DownwardAPIVolumeFile: {
    user: DROPPED,
    path: volume(downward({ path: "q" }), downward({})),
    fieldRef: volume(downward({ fieldRef: { fieldPath: "metadata.uid" } }), downward({})),
    resourceFieldRef: volume(
      { downwardAPI: { items: [{ path: "p", resourceFieldRef: { containerName: "c", resource: "limits.cpu" } }] } },
      downward({}),
    ),
    mode: volume(downward({ mode: 0o400 }), downward({})),
  },
  ProjectedVolumeSource: {
    defaultUser: DROPPED,
    sources: volume(projected({ configMap: { name: "conf" } })),
    defaultMode: volume(
      { projected: { defaultMode: 0o400, sources: [{ configMap: { name: "conf" } }] } },
      projected({ configMap: { name: "conf" } }),
    ),
  },
  VolumeProjection: {
    secret: volume(projected({ secret: { name: "hidden" } })),
    downwardAPI: volume(projected({ downwardAPI: { items: [{ path: "p", fieldRef: { fieldPath: "metadata.name" } }] } })),
    configMap: volume(projected({ configMap: { name: "conf" } })),
    serviceAccountToken: volume(projected({ serviceAccountToken: { path: "token" } })),
    clusterTrustBundle: CERTIFICATES,
    podCertificate: CERTIFICATES,
  },
  ClusterTrustBundleProjection: {
    name: CERTIFICATES,
    signerName: CERTIFICATES,
    labelSelector: CERTIFICATES,
    optional: CERTIFICATES,
    path: CERTIFICATES,
    user: DROPPED,
  },
  LabelSelector: { matchLabels: CERTIFICATES, matchExpressions: elsewhere("src/kube/meta/label-selector.ts") },
  PodCertificateProjection: {
    signerName: CERTIFICATES,
    keyType: CERTIFICATES,
    maxExpirationSeconds: CERTIFICATES,
    credentialBundlePath: CERTIFICATES,
    keyPath: CERTIFICATES,
    certificateChainPath: CERTIFICATES,
    userAnnotations: CERTIFICATES,
    user: DROPPED,
  },
  SecretProjection: {
    name: volume(projected({ secret: { name: "hidden" } })),
    items: volume(projected({ secret: { name: "hidden", items: [{ key: "key", path: "q" }] } }), projected({ secret: { name: "hidden" } })),
    optional: volume(projected({ secret: { name: "none", optional: true } }), projected({ secret: { name: "none" } })),
  },
  ConfigMapProjection: {
    name: volume(projected({ configMap: { name: "conf" } })),
    items: volume(
      projected({ configMap: { name: "conf", items: [{ key: "key", path: "q" }] } }),
      projected({ configMap: { name: "conf" } }),
    ),
    optional: volume(projected({ configMap: { name: "none", optional: true } }), projected({ configMap: { name: "none" } })),
  },
  DownwardAPIProjection: {
    items: volume(projected({ downwardAPI: { items: [{ path: "p", fieldRef: { fieldPath: "metadata.name" } }] } })),
  },
  ServiceAccountTokenProjection: {
    user: DROPPED,
    audience: tested(FILES),
    expirationSeconds: tested(FILES),
    path: volume(projected({ serviceAccountToken: { path: "token" } })),
  },
  CSIVolumeSource: {
    driver: tested(CSI),
    readOnly: tested(CSI),
    fsType: tested(CSI),
    volumeAttributes: tested(CSI),
    nodePublishSecretRef: tested(CSI),
  },
  ImageVolumeSource: {
    reference: volume({ image: { reference: "files" } }, { image: { reference: "others" } }),
    pullPolicy: volume(
      { image: { reference: "absent/x:1", pullPolicy: "Never" } },
      { image: { reference: "absent/x:1", pullPolicy: "Always" } },
    ),
  },
  LocalObjectReference: { name: elsewhere(API) },
  CSIDriverSpec: {
    attachRequired: elsewhere("src/control-plane/controllers"),
    podInfoOnMount: tested(CSI),
    volumeLifecycleModes: tested(CSI),
    storageCapacity: elsewhere("src/control-plane/scheduler"),
    fsGroupPolicy: tested(CSI),
    tokenRequests: tested(CSI),
    requiresRepublish: tested(CSI),
    seLinuxMount: { kind: "as Kubernetes", why: "volumes have labels only on a machine with SELinux" },
    nodeAllocatableUpdatePeriodSeconds: tested("test/node/csi/room.test.ts"),
    serviceAccountTokenInSecrets: tested(CSI),
    preventPodSchedulingIfMissing: elsewhere("src/control-plane/scheduler"),
  },
  TokenRequest: { audience: tested(CSI), expirationSeconds: tested(CSI) },
};
