import type { PersistentVolumeClaim, Pod, PodTemplateSpec, StatefulSet, Volume } from "../../../kube/api/index.ts";
import { controllerOf } from "../../../kube/client/index.ts";
import { REVISION_HASH } from "../shared/revisions.ts";
import { isJsonEqual } from "../shared/same.ts";

const POD_NAME = "statefulset.kubernetes.io/pod-name";
const POD_INDEX = "apps.kubernetes.io/pod-index";
const RETAIN = "Retain";

export const firstOrdinal = (set: StatefulSet): number => set.spec.ordinals?.start ?? 0;
export const replicasOf = (set: StatefulSet): number => set.spec.replicas ?? 1;
export const wantedOrdinals = (set: StatefulSet): readonly number[] =>
  Array.from({ length: replicasOf(set) }, (_, i) => firstOrdinal(set) + i);
export const podName = (set: StatefulSet, ordinal: number): string => `${set.metadata.name}-${ordinal}`;
/** -1: the name is none of this set's. */
export function ordinalOf(set: StatefulSet, name: string): number {
  const prefix = `${set.metadata.name}-`;
  const text = name.startsWith(prefix) ? name.slice(prefix.length) : "";
  return /^(0|[1-9]\d{0,9})$/.test(text) ? Number(text) : -1;
}
export const isWanted = (set: StatefulSet, ordinal: number): boolean =>
  ordinal >= firstOrdinal(set) && ordinal < firstOrdinal(set) + replicasOf(set);

export const claimName = (set: StatefulSet, template: string, ordinal: number): string => `${template}-${set.metadata.name}-${ordinal}`;
export const isClaimOf = (set: StatefulSet, name: string): boolean =>
  (set.spec.volumeClaimTemplates ?? []).some(
    ({ metadata }) => name.startsWith(`${metadata.name}-`) && ordinalOf(set, name.slice(metadata.name.length + 1)) >= 0,
  );
/** Whether a scale-down gave the claim to a former pod of this ordinal, so that the garbage collector is about to delete it. */
export const isClaimStale = (set: StatefulSet, ordinal: number, claim: PersistentVolumeClaim): boolean =>
  set.spec.persistentVolumeClaimRetentionPolicy?.whenScaled === "Delete" &&
  (claim.metadata.ownerReferences ?? []).some(({ kind, name }) => kind === "Pod" && name === podName(set, ordinal));
export function hasOtherController(set: StatefulSet, pod: Pod, claim: PersistentVolumeClaim): boolean {
  const uid = controllerOf(claim)?.uid;
  return uid !== undefined && uid !== set.metadata.uid && uid !== pod.metadata.uid;
}
/** Claims of one pod, as they are made. */
export const claimsOf = (
  set: StatefulSet,
  ordinal: number,
): readonly { readonly metadata: { readonly name: string }; readonly spec: object }[] =>
  (set.spec.volumeClaimTemplates ?? []).map(({ metadata, spec }) => ({
    metadata: {
      name: claimName(set, metadata.name, ordinal),
      namespace: set.metadata.namespace,
      labels: { ...metadata.labels, ...set.spec.selector.matchLabels },
      ...(metadata.annotations === undefined ? {} : { annotations: metadata.annotations }),
      ...(metadata.finalizers === undefined ? {} : { finalizers: metadata.finalizers }),
      ...(metadata.ownerReferences === undefined ? {} : { ownerReferences: metadata.ownerReferences }),
    },
    spec,
  }));

/** Claims take the place of the template's volumes of their names. */
function volumesOf(set: StatefulSet, ordinal: number, given: readonly Volume[]): readonly Volume[] {
  const templates = set.spec.volumeClaimTemplates ?? [];
  const claimed = new Set(templates.map((t) => t.metadata.name));
  const mounted = templates.map((t) => ({
    name: t.metadata.name,
    persistentVolumeClaim: { claimName: claimName(set, t.metadata.name, ordinal) },
  }));
  return [...mounted, ...given.filter((v) => !claimed.has(v.name))];
}
export function templateOf(set: StatefulSet, template: PodTemplateSpec, ordinal: number, revision: string): PodTemplateSpec {
  const name = podName(set, ordinal);
  const labels = { ...template.metadata?.labels, [POD_NAME]: name, [POD_INDEX]: String(ordinal), [REVISION_HASH]: revision };
  const volumes = volumesOf(set, ordinal, template.spec.volumes ?? []);
  const spec = {
    ...template.spec,
    hostname: name,
    ...(set.spec.serviceName ? { subdomain: set.spec.serviceName } : {}),
    ...(volumes.length === 0 ? {} : { volumes }),
  };
  return { metadata: { ...template.metadata, labels }, spec };
}
/** The labels that identify a pod of the set; undefined if the pod has them already. */
export function mendedLabels(set: StatefulSet, pod: Pod): Readonly<Record<string, string>> | undefined {
  const labels = pod.metadata.labels ?? {};
  const wanted = { [POD_NAME]: pod.metadata.name, [POD_INDEX]: String(ordinalOf(set, pod.metadata.name)) };
  return Object.entries(wanted).every(([key, value]) => labels[key] === value) ? undefined : wanted;
}

export type Reference = { apiVersion: string; kind: string; name: string; uid: string; controller?: boolean; blockOwnerDeletion?: boolean };
/** Returns the owners whose deletion would delete a claim that the policy retains. */
export function outdatedOwners(set: StatefulSet, pod: Pod | undefined, claim: PersistentVolumeClaim): readonly Reference[] {
  const { whenDeleted = RETAIN, whenScaled = RETAIN } = set.spec.persistentVolumeClaimRetentionPolicy ?? {};
  return (claim.metadata.ownerReferences ?? []).filter(({ uid, kind, name }) => {
    if (uid === set.metadata.uid) return whenDeleted === RETAIN;
    return kind === "Pod" && name === pod?.metadata.name && (whenScaled === RETAIN || isWanted(set, ordinalOf(set, name)));
  });
}
/** A claim's owner references according to the set's retention policy; undefined if they are correct. */
export function claimOwners(set: StatefulSet, pod: Pod, claim: PersistentVolumeClaim): readonly Reference[] | undefined {
  const { whenDeleted = RETAIN, whenScaled = RETAIN } = set.spec.persistentVolumeClaimRetentionPolicy ?? {};
  const before = claim.metadata.ownerReferences ?? [];
  const others = before.filter(
    (r) => r.uid !== set.metadata.uid && r.uid !== pod.metadata.uid && !(r.kind === "Pod" && r.name === pod.metadata.name),
  );
  const owned = (kind: string, apiVersion: string, by: StatefulSet | Pod): Reference => ({
    apiVersion,
    kind,
    name: by.metadata.name,
    uid: by.metadata.uid,
    controller: true,
    blockOwnerDeletion: true,
  });
  const isScaledDown = !isWanted(set, ordinalOf(set, pod.metadata.name));
  const after: Reference[] = [...others];
  // A claim with another controller is left unchanged.
  if (!hasOtherController(set, pod, claim)) {
    if (whenScaled === "Delete" && isScaledDown) after.push(owned("Pod", "v1", pod));
    else if (whenDeleted === "Delete") after.push(owned("StatefulSet", "apps/v1", set));
  }
  return isJsonEqual(after, before) ? undefined : after;
}
