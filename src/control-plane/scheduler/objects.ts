import { RESOURCES, type Service, type VolumeAttachment } from "../../kube/api/index.ts";
import { type ApiObject, controllerOf, type InformerFactory, type Lister } from "../../kube/client/index.ts";
import { encodeJson, type KubeObject, type LabelSelector } from "../../kube/meta/index.ts";
import { type BudgetShape, type ClusterObjects, type Labels, type PodInfo, selectorOf } from "./cycle/index.ts";
import type { DeviceFinder } from "./devices/index.ts";
import type { StorageKind } from "./hints/index.ts";
import type { VolumeBinder } from "./volume-binder.ts";

export const asKube = (object: ApiObject): KubeObject => object as unknown as KubeObject;
const found = (object: ApiObject | undefined): KubeObject | undefined => (object === undefined ? undefined : asKube(object));
const NO_LABELS: Labels = {};

/** What storage plugins read; a change of any of them may let a pod go. */
export const STORAGE: Readonly<Record<StorageKind, Parameters<InformerFactory["of"]>[0]>> = {
  persistentvolumeclaims: RESOURCES.persistentVolumeClaims,
  persistentvolumes: RESOURCES.persistentVolumes,
  storageclasses: RESOURCES.storageClasses,
  csinodes: RESOURCES.csiNodes,
  csidrivers: RESOURCES.csiDrivers,
  csistoragecapacities: RESOURCES.csiStorageCapacities,
};

/** Owners whose selector spreads their pods, by kind. */
const OWNERS = {
  ReplicationController: RESOURCES.replicationControllers,
  ReplicaSet: RESOURCES.replicaSets,
  StatefulSet: RESOURCES.statefulSets,
} as const;
type OwnerKind = keyof typeof OWNERS;

/** The objects that plugins read, from informers. */
export function clusterObjects(
  informers: InformerFactory,
  { devices, volumes: { claims, volumes } }: { readonly devices: DeviceFinder; readonly volumes: VolumeBinder },
): ClusterObjects {
  const lister = (of: Parameters<InformerFactory["of"]>[0]): Lister<ApiObject> => informers.of(of).lister;
  const namespaces = lister(RESOURCES.namespaces);
  const classes = lister(RESOURCES.storageClasses);
  const csiNodes = lister(RESOURCES.csiNodes);
  const drivers = lister(RESOURCES.csiDrivers);
  const attachments = indexAttachments(informers);
  const capacities = lister(RESOURCES.csiStorageCapacities);
  const budgets = lister(RESOURCES.podDisruptionBudgets);
  const selectorFor = ownersSelectors(informers);
  return {
    namespaceLabels: (name) => namespaces.get(name)?.metadata.labels ?? NO_LABELS,
    claim: (namespace, name) => found(claims.get(`${namespace}/${name}`)),
    volume: (name) => found(volumes.get(name)),
    volumes: () => volumes.list().map(asKube),
    storageClass: (name) => found(classes.get(name)),
    csiNode: (name) => found(csiNodes.get(name)),
    attachments: (node) => attachments.by("node", node),
    csiDriver: (name) => found(drivers.get(name)),
    capacities: () => capacities.list(),
    budgets: () => budgets.list().map((b) => asKube(b) as KubeObject & BudgetShape),
    ownersSelector: selectorFor,
    devices,
  };
}

function indexAttachments(informers: InformerFactory): Lister<VolumeAttachment> {
  const informer = informers.of<VolumeAttachment>(RESOURCES.volumeAttachments);
  informer.addIndex("node", ({ spec }) => [spec.nodeName]);
  return informer.lister;
}

/** Services that select the pod, and the selector of what made it, all together. */
function ownersSelectors(informers: InformerFactory): (pod: PodInfo) => LabelSelector | undefined {
  const services = informers.of<Service>(RESOURCES.services).lister;
  const owners = new Map(Object.entries(OWNERS).map(([kind, of]) => [kind, informers.of(of).lister]));
  return (pod) => {
    const requirements = new Map<string, LabelSelector[number]>();
    const add = (selector: LabelSelector): void => {
      for (const r of selector) requirements.set(encodeJson(r), r);
    };
    for (const service of services.inNamespace(pod.namespace)) {
      const selector = service.spec?.selector ?? NO_LABELS;
      const pairs = Object.entries(selector);
      if (pairs.length > 0 && pairs.every(([key, value]) => pod.labels[key] === value)) add(equalities(selector));
    }
    const owner = controllerOf(pod.object as unknown as ApiObject);
    const object = owner && owners.get(owner.kind)?.get(`${pod.namespace}/${owner.name}`);
    if (owner && object?.metadata.uid === owner.uid) add(ownSelector(owner.kind as OwnerKind, object));
    return requirements.size === 0 ? undefined : [...requirements.values()];
  };
}
const equalities = (labels: Labels): LabelSelector =>
  Object.entries(labels).map(([key, value]) => ({ key, operator: "=", values: [value] }));
function ownSelector(kind: OwnerKind, object: ApiObject): LabelSelector {
  const { spec = {} } = object as ApiObject & { readonly spec?: { readonly selector?: Labels } };
  return kind === "ReplicationController" ? equalities(spec.selector ?? NO_LABELS) : (selectorOf(spec.selector as never) ?? []);
}
