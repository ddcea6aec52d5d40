import { RESOURCES, type ResourceQuota } from "../../../kube/api/index.ts";
import { type ApiObject, Informer, keyOf, type Resource } from "../../../kube/client/index.ts";
import { encodeJson } from "../../../kube/meta/index.ts";
import {
  type ControllerContext,
  type ControllerDefinition,
  type Enqueue,
  type RunningController,
  type Watch,
  watching,
} from "../framework/types.ts";
import { discover } from "../shared/discovery.ts";
import { ignoreNotFoundError } from "../shared/gone.ts";
import { type Counted, chargeText, nextHangingMs, plan, raisesUsage, resourcesOf } from "./plan.ts";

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
/** For a work queue key with this prefix, the quota is recounted only if its `status.used` is below the usage of the cached objects. */
const CHECK_PREFIX = "check:";
/** The check waits this long, so that the quota's cache catches up and a burst of creations needs few checks. */
const CHECK_DELAY_MS = 1_000;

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
        kind === "delete" || (old !== undefined && encodeJson(old.spec) === encodeJson(quota.spec)) ? undefined : [keyOf(quota)],
      ),
      ...WATCHED.map((of) => this.#watchUsage(of, context.informers.of<ApiObject>(of))),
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
  /**
   * A recount drops the charges of creations that the caches have not seen yet, which lets further ones exceed the quota. So a quota is
   * recounted only for the changes that concern it.
   */
  #watchUsage(of: Resource, informer: Informer<ApiObject>): Watch {
    return watching(informer, (object, { kind, old }) => {
      const quotas = this.#quotas.lister.inNamespace(object.metadata.namespace ?? "").filter((quota) => this.#counts(quota, of));
      if (kind === "delete") return quotas.map(keyOf);
      if (kind === "add") for (const quota of quotas) this.#enqueue?.after(CHECK_PREFIX + keyOf(quota), CHECK_DELAY_MS);
      if (quotas.length === 0) return undefined;
      const [oldReleaseMs, releaseMs] = [old, object].map((version) => version && nextHangingMs([{ of, objects: [version] }], 0));
      if (releaseMs !== undefined && releaseMs !== oldReleaseMs)
        for (const quota of quotas) this.#enqueue?.after(keyOf(quota), releaseMs - this.#x.clock.wallMs() + LATE_MS);
      return old && quotas.filter((quota) => chargeText(quota, of, old) !== chargeText(quota, of, object)).map(keyOf);
    });
  }
  #counts(quota: ResourceQuota, of: Resource): boolean {
    return this.#resourcesOf(quota).map(nameOf).includes(nameOf(of));
  }

  #recountIfUndercharged(key: string): undefined {
    const quota = this.#quotas.lister.get(key);
    if (quota === undefined) return;
    const counted = this.#resourcesOf(quota).flatMap((of) => {
      const cache = this.#caches.get(nameOf(of)) ?? this.#others.get(nameOf(of));
      return cache === undefined ? [] : [{ of, objects: cache.lister.inNamespace(quota.metadata.namespace ?? "") }];
    });
    if (raisesUsage(quota, plan(quota, counted, this.#x.clock.wallMs(), this.#classes.lister.list()))) this.#enqueue?.(key);
  }

  async reconcile(key: string): Promise<number | undefined> {
    if (key.startsWith(CHECK_PREFIX)) return this.#recountIfUndercharged(key.slice(CHECK_PREFIX.length));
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
    const informer = new Informer<ApiObject>({ client: client.metadata(of), clock, random: random.fork(nameOf(of)), log, mayVanish: true });
    this.#others.set(nameOf(of), informer);
    this.#watchUsage(of, informer).start(enqueue);
    informer.start();
    // An object that is deleted between a count and the cache's initial sync causes no event.
    void informer.syncedOrStopped().then(() => {
      for (const quota of this.#quotas.lister.list()) if (this.#counts(quota, of)) enqueue(keyOf(quota));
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
