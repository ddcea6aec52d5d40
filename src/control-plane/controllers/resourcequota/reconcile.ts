import { type PersistentVolumeClaim, type Pod, RESOURCES, type ResourceQuota, type Service } from "../../../kube/api/index.js";
import { type ApiObject, Informer, keyOf, type Resource } from "../../../kube/client/index.js";
import {
  type ControllerContext,
  type ControllerDefinition,
  type Enqueue,
  type RunningController,
  type Watch,
  watching,
} from "../framework/types.js";
import { discover } from "../shared/discovery.js";
import { ignoreNotFoundError } from "../shared/gone.js";
import { isOver } from "../shared/pods.js";
import { type Counted, nextHangingMs, plan, resourcesOf } from "./plan.js";

export const resourceQuotaRow: ControllerDefinition = {
  name: "resourcequota",
  account: "resourcequota-controller",
  workers: 5,
  reads: [
    ...[RESOURCES.resourceQuotas, RESOURCES.pods, RESOURCES.services, RESOURCES.persistentVolumeClaims],
    ...[RESOURCES.resourceClaims, RESOURCES.deviceClasses],
  ],
  create: (context) => new ResourceQuotas(context),
};

/** Interval at which all quotas are recalculated. Source: --resource-quota-sync-period. */
const RESYNC_MS = 300_000;
/** A pod hangs once its time has passed, not when it comes. */
const LATE_MS = 100;

/** These kinds are always watched, because other controllers cache them anyway. Others are watched only once a quota counts them. */
const WATCHED: readonly Resource[] = [
  RESOURCES.pods,
  RESOURCES.services,
  RESOURCES.persistentVolumeClaims,
  RESOURCES.resourceClaims,
  RESOURCES.replicationControllers,
  RESOURCES.deployments,
  RESOURCES.replicaSets,
  RESOURCES.statefulSets,
  RESOURCES.daemonSets,
  RESOURCES.jobs,
  RESOURCES.cronJobs,
  RESOURCES.secrets,
];

const nameOf = (of: Pick<Resource, "group" | "resource">): string => `${of.group}/${of.resource}`;

/** Recalculates quota usage. Admission charges new objects; this releases deleted ones, and corrects wrong charges. */
class ResourceQuotas implements RunningController {
  readonly watches: readonly Watch[];
  readonly #x: ControllerContext;
  readonly #quotas: Informer<ResourceQuota>;
  readonly #classes: Informer<ApiObject>;
  readonly #caches: ReadonlyMap<string, Informer<ApiObject>>;
  /** Kinds beside those, because a quota counts them. They are not shared, because each takeover waits for the shared informers. */
  readonly #others = new Map<string, Informer<ApiObject>>();
  #enqueue: Enqueue | undefined;

  constructor(context: ControllerContext) {
    this.#x = context;
    this.#quotas = context.informers.of<ResourceQuota>(RESOURCES.resourceQuotas);
    this.#classes = context.informers.of<ApiObject>(RESOURCES.deviceClasses);
    this.#caches = new Map(WATCHED.map((of) => [nameOf(of), context.informers.of<ApiObject>(of)]));
    this.watches = [
      watching(this.#quotas, (quota, { kind, old }) =>
        kind === "delete" || (old !== undefined && JSON.stringify(old.spec) === JSON.stringify(quota.spec)) ? undefined : [keyOf(quota)],
      ),
      ...[...this.#caches].map(([name, informer]) =>
        watching(informer, (object, { kind, old }) => {
          const quotas = this.#around(object);
          return quotas.length > 0 && (kind === "delete" || freed(name, old, object)) ? quotas : undefined;
        }),
      ),
    ];
  }
  begin(enqueue: Enqueue): void {
    this.#enqueue = enqueue;
  }
  stop(): void {
    // A count that is under way must not add a watch after this.
    this.#enqueue = undefined;
    for (const informer of this.#others.values()) void informer.stop();
  }
  #around(object: ApiObject): readonly string[] {
    return this.#quotas.lister.inNamespace(object.metadata.namespace ?? "").map(keyOf);
  }

  async reconcile(key: string): Promise<number | undefined> {
    const quota = this.#quotas.lister.get(key);
    if (quota === undefined) return undefined;
    const { namespace = "" } = quota.metadata;
    const asked = await Promise.all(this.#resourcesOf(quota).map((of) => this.#count(of, namespace)));
    const counted = asked.filter((c): c is Counted => c !== undefined);
    const nowMs = this.#x.clock.wallMs();
    const status = plan(quota, counted, nowMs, this.#classes.lister.list());
    if (status !== undefined) await this.#write(quota, status);
    const hanging = nextHangingMs(counted, nowMs);
    return hanging === undefined ? RESYNC_MS : Math.min(RESYNC_MS, hanging - nowMs + LATE_MS);
  }
  #resourcesOf(quota: ResourceQuota): readonly { readonly group: string; readonly resource: string }[] {
    const found = new Map<string, { readonly group: string; readonly resource: string }>();
    for (const of of Object.keys(quota.spec?.hard ?? {}).flatMap(resourcesOf)) found.set(nameOf(of), of);
    return [...found.values()];
  }

  /** Returns undefined if no server has this resource. */
  async #count(of: { readonly group: string; readonly resource: string }, namespace: string): Promise<Counted | undefined> {
    const cache = this.#caches.get(nameOf(of)) ?? this.#onDemand(of);
    if (cache?.hasSynced) return { of, objects: cache.lister.inNamespace(namespace) };
    const { resources } = await discover(this.#x.client);
    const served = resources.find((r) => r.group === of.group && r.resource === of.resource && r.namespaced);
    if (served?.version !== this.#others.get(nameOf(of))?.of.version) this.#unwatch(nameOf(of));
    if (served === undefined) return undefined;
    this.#watchToo(served);
    const list = await this.#x.client.metadata(served, namespace).listAll();
    return { of, objects: list.items };
  }
  /** ConfigMaps are always served, so their cache can be trusted. The caches of other kinds may outlive their CRD. */
  #onDemand(of: { readonly group: string; readonly resource: string }): Informer<ApiObject> | undefined {
    return nameOf(of) === nameOf(RESOURCES.configMaps) ? this.#watchToo(RESOURCES.configMaps) : undefined;
  }
  /** What is deleted frees its place at once. */
  #watchToo(of: Resource): Informer<ApiObject> | undefined {
    const enqueue = this.#enqueue;
    if (enqueue === undefined || this.#others.has(nameOf(of))) return this.#others.get(nameOf(of));
    const { client, clock, random, log } = this.#x;
    const informer = new Informer<ApiObject>({ client: client.metadata(of), clock, random: random.fork(nameOf(of)), log });
    this.#others.set(nameOf(of), informer);
    watching(informer, (object, { kind }) => (kind === "delete" ? this.#around(object) : undefined)).start(enqueue);
    informer.start();
    // An object that is deleted between a count and the cache's initial sync causes no event.
    void informer.synced().then(() => {
      for (const quota of this.#quotas.lister.list()) if (this.#resourcesOf(quota).map(nameOf).includes(nameOf(of))) enqueue(keyOf(quota));
    });
    return informer;
  }
  #unwatch(name: string): void {
    void this.#others.get(name)?.stop();
    this.#others.delete(name);
  }
  async #write(quota: ResourceQuota, status: NonNullable<ResourceQuota["status"]>): Promise<void> {
    const of = this.#x.client.resource<ResourceQuota>(RESOURCES.resourceQuotas, quota.metadata.namespace);
    // If admission charged the quota meanwhile, the write conflicts: the key is retried with the new state.
    await of.updateStatus({ ...quota, status }).catch(ignoreNotFoundError);
  }
}

/** Parts of objects that decide how much they take, and from which quotas. A pod's generation changes with its deletion and its deadline. */
const DECIDING: Readonly<Record<string, (object: ApiObject) => unknown>> = {
  "/pods": (object) => {
    const { metadata, status } = object as Pod;
    const statuses = [...(status?.containerStatuses ?? []), ...(status?.initContainerStatuses ?? [])];
    return [metadata.generation, statuses.map(({ resources }) => resources)];
  },
  "/services": (object) => (object as Service).spec,
  "/persistentvolumeclaims": (object) => {
    const { spec, status } = object as PersistentVolumeClaim;
    return [spec, status?.allocatedResources, status?.currentVolumeAttributesClassName, status?.modifyVolumeStatus];
  },
};
/** What an object takes may have become less. */
function freed(name: string, old: ApiObject | undefined, now: ApiObject): boolean {
  const deciding = DECIDING[name];
  if (old === undefined || deciding === undefined) return false;
  if (name === "/pods" && isOver(now as Pod) && !isOver(old as Pod)) return true;
  return JSON.stringify(deciding(old)) !== JSON.stringify(deciding(now));
}
