import type { Container, EphemeralContainer, PersistentVolume, Pod, Volume } from "../../../kube/api/index.ts";
import { isObject, type JsonObject, type KubeObject } from "../../../kube/meta/index.ts";
import { secretsOfPod } from "../admission/index.ts";

/** Kinds of objects that a node may read because a pod of its refers to them. */
export type ReferencedResource = "secrets" | "configmaps" | "persistentvolumeclaims" | "resourceclaims" | "serviceaccounts";

const MIRROR = "kubernetes.io/config.mirror";
export const isMirror = ({ metadata }: Pod): boolean => metadata.annotations?.[MIRROR] !== undefined;

const present = (names: readonly (string | undefined)[]): readonly string[] =>
  names.filter((n): n is string => n !== undefined && n !== "");

const containersOf = ({ spec }: Pod): readonly (Container | EphemeralContainer)[] => [
  ...(spec.initContainers ?? []),
  ...(spec.containers ?? []),
  ...(spec.ephemeralContainers ?? []),
];
const ofContainer = ({ env = [], envFrom = [] }: Container | EphemeralContainer) => [
  ...env.map((variable) => variable.valueFrom?.configMapKeyRef?.name),
  ...envFrom.map((source) => source.configMapRef?.name),
];
const ofVolume = (volume: Volume) => [volume.configMap?.name, ...(volume.projected?.sources ?? []).map((source) => source.configMap?.name)];

/** The claim behind a volume: the pod's own one has a name made of both. */
export const claimOf = (pod: Pod, volume: Volume): string | undefined =>
  volume.ephemeral === undefined ? volume.persistentVolumeClaim?.claimName : `${pod.metadata.name}-${volume.name}`;

function resourceClaimsOf({ spec, status }: Pod): readonly string[] {
  const made = new Map((status?.resourceClaimStatuses ?? []).map((s) => [s.name, s.resourceClaimName]));
  const named = (spec.resourceClaims ?? []).map((claim) => claim.resourceClaimName ?? made.get(claim.name));
  return present([...named, status?.extendedResourceClaimStatus?.resourceClaimName]);
}

const REFERENCES: { readonly [Resource in ReferencedResource]: (pod: Pod) => readonly string[] } = {
  secrets: (pod) => secretsOfPod(pod as unknown as KubeObject),
  configmaps: (pod) => present([...containersOf(pod).flatMap(ofContainer), ...(pod.spec.volumes ?? []).flatMap(ofVolume)]),
  persistentvolumeclaims: (pod) => present((pod.spec.volumes ?? []).map((volume) => claimOf(pod, volume))),
  resourceclaims: resourceClaimsOf,
  serviceaccounts: (pod) => present([pod.spec.serviceAccountName]),
};

/** Names of the objects of a kind, in the pod's namespace, that its node needs. A mirror pod gives none: its node made it itself. */
export const referencesOf = (pod: Pod, resource: ReferencedResource): readonly string[] => (isMirror(pod) ? [] : REFERENCES[resource](pod));

/** Whose namespace counts where a reference names none. */
type Fallback = "the claim's" | "none";
/** References to secrets that a node needs to mount a volume. Those of drivers' controllers are not among them: Kubernetes' VisitPVSecretNames. */
const MOUNTED_WITH: readonly (readonly [source: string, reference: string, namespace: Fallback])[] = [
  ["cephfs", "secretRef", "the claim's"],
  ["cinder", "secretRef", "none"],
  ["flexVolume", "secretRef", "the claim's"],
  ["rbd", "secretRef", "the claim's"],
  ["scaleIO", "secretRef", "the claim's"],
  ["iscsi", "secretRef", "the claim's"],
  ["storageos", "secretRef", "none"],
  ["csi", "nodePublishSecretRef", "none"],
  ["csi", "nodeStageSecretRef", "none"],
  ["csi", "nodeExpandSecretRef", "none"],
];

/** "namespace/name" of each secret that a node may read for a volume. */
export function secretsOfVolume(volume: PersistentVolume): ReadonlySet<string> {
  const spec = volume.spec as unknown as JsonObject;
  const claimed = volume.spec.claimRef?.namespace ?? "";
  const { secretName, secretNamespace } = part(spec, "azureFile");
  const references = MOUNTED_WITH.map(([source, reference, fallback]) => {
    const { name, namespace } = part(part(spec, source), reference);
    return [namespace || (fallback === "none" ? "" : claimed), name] as const;
  });
  const named = [[secretNamespace || claimed, secretName] as const, ...references].filter(([, name]) => name);
  return new Set(named.map(([namespace, name]) => `${namespace}/${name}`));
}
const part = (object: JsonObject, field: string): JsonObject => (isObject(object[field]) ? (object[field] as JsonObject) : {});

/** What a pod that its own node makes must not refer to; undefined when nothing of the API is in it. */
export function apiObjectIn(pod: Pod): string | undefined {
  if (pod.spec.serviceAccountName) return "serviceaccounts";
  if (REFERENCES.secrets(pod).length > 0) return "secrets";
  if (REFERENCES.configmaps(pod).length > 0) return "configmaps";
  if ((pod.spec.resourceClaims ?? []).length > 0) return "resourceclaims";
  return (
    (pod.spec.volumes ?? []).flatMap((volume) => VOLUME_KINDS.filter(([field]) => volume[field] !== undefined))[0]?.[1] ?? projectedIn(pod)
  );
}
const VOLUME_KINDS: readonly (readonly [field: keyof Volume, name: string])[] = [
  ["configMap", "configmaps (via configmap volumes)"],
  ["secret", "secrets (via secret volumes)"],
  ["csi", "csidrivers (via CSI volumes)"],
  ["glusterfs", "endpoints (via glusterFS volumes)"],
  ["persistentVolumeClaim", "persistentvolumeclaims"],
  ["ephemeral", "persistentvolumeclaims (via ephemeral volumes)"],
  ["azureFile", "secrets (via azureFile volumes)"],
];
function projectedIn(pod: Pod): string | undefined {
  const sources = (pod.spec.volumes ?? []).flatMap((volume) => volume.projected?.sources ?? []);
  if (sources.some((s) => s.serviceAccountToken !== undefined)) return "serviceaccounts (via projected volumes)";
  if (sources.some((s) => s.clusterTrustBundle !== undefined)) return "clustertrustbundles";
  return sources.some((s) => s.podCertificate !== undefined) ? "podcertificates" : undefined;
}
