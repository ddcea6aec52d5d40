import { type ApiObject, RESOURCES, type Resource } from "../../../src/kube/api/index.ts";
import { isExpired, type RestClient } from "../../../src/kube/client/index.ts";
import { pause } from "../../../src/lib/host/index.ts";
import { insist } from "../../chaos/loops/workload.ts";
import { type Change, type Kind, revisionOf, scopeOf } from "../checker/history.ts";

export const SCOPE_PREFIX = "history-";
export const BUILT_IN: Readonly<Record<Exclude<Kind, "Thing">, Resource>> = {
  ConfigMap: RESOURCES.configMaps,
  CronJob: RESOURCES.cronJobs,
  DaemonSet: RESOURCES.daemonSets,
  Deployment: RESOURCES.deployments,
  Job: RESOURCES.jobs,
  Namespace: RESOURCES.namespaces,
  Node: RESOURCES.nodes,
  PersistentVolume: RESOURCES.persistentVolumes,
  PersistentVolumeClaim: RESOURCES.persistentVolumeClaims,
  Pod: RESOURCES.pods,
  PodDisruptionBudget: RESOURCES.podDisruptionBudgets,
  ReplicaSet: RESOURCES.replicaSets,
  ResourceQuota: RESOURCES.resourceQuotas,
  Service: RESOURCES.services,
  StatefulSet: RESOURCES.statefulSets,
};
const RETRY_MS = 200;

/** Control planes publish their CAs in each namespace, and differ in which. */
const isRecorded = (object: ApiObject): boolean => scopeOf(object).startsWith(SCOPE_PREFIX) && !object.metadata.name.endsWith("-ca.crt");

/** Records every change of the histories' objects. Unlike an informer, it reports a gap instead of skipping it. */
export class Recorder {
  readonly gaps: string[] = [];
  readonly #client: RestClient;
  readonly #changes: Change[] = [];
  readonly #byScope = new Map<string, Map<string, ApiObject>>();
  /** The revision of each existing object, by its resource and its UID. */
  readonly #known = new Map<Resource, Map<string, number>>();
  readonly #lastRevisions = new Map<string, number>();
  readonly #stops: AbortController[] = [];

  constructor(client: RestClient) {
    this.#client = client;
  }
  /** Call this before a history creates an object of the resource. */
  async follow(resource: Resource): Promise<void> {
    this.#known.set(resource, new Map());
    const stop = new AbortController();
    this.#stops.push(stop);
    this.#watch(resource, await this.#catchUp(resource), stop.signal).catch((error: Error) => this.gaps.push(error.message));
  }
  objects(scope: string): readonly ApiObject[] {
    return [...(this.#byScope.get(scope)?.values() ?? [])];
  }
  hasSeen(object: ApiObject): boolean {
    return (this.#lastRevisions.get(object.metadata.uid) ?? 0) >= revisionOf(object);
  }
  /** Returns the changes up to a revision that all watches have passed. */
  async changes(): Promise<readonly Change[]> {
    const last = this.#changes.reduce((most, { object }) => Math.max(most, revisionOf(object)), 0);
    await Promise.all([...this.#known.keys()].map((resource) => this.#catchUp(resource)));
    return this.#changes.filter(({ object }) => revisionOf(object) <= last);
  }
  stop(): void {
    for (const stop of this.#stops) stop.abort();
  }

  /** Waits until a list equals what was recorded, and returns the list's revision. */
  #catchUp(resource: Resource): Promise<string> {
    const compare = async (): Promise<string> => {
      const { items, resourceVersion } = await this.#client.metadata(resource).listAll();
      const [listed, known] = [items.filter(isRecorded), this.#known.get(resource)];
      if (listed.length === known?.size && listed.every((each) => known.get(each.metadata.uid) === revisionOf(each)))
        return resourceVersion;
      throw new Error("the watch has missed changes");
    };
    return insist(`record ${resource.resource}`, compare, this.#client.clock);
  }
  async #watch(resource: Resource, from: string, signal: AbortSignal): Promise<void> {
    for (let resourceVersion = from; !signal.aborted; await pause(this.#client.clock, RETRY_MS, signal)) {
      try {
        for await (const { type, object } of await this.#client.resource(resource).watch({ resourceVersion, signal })) {
          resourceVersion = object.metadata.resourceVersion;
          if (type !== "BOOKMARK" && isRecorded(object)) this.#record(resource, type, object);
        }
      } catch (error) {
        // Kubernetes drops the events of a custom resource when its definition changes.
        if (isExpired(error)) resourceVersion = await this.#catchUp(resource);
      }
    }
  }
  #record(resource: Resource, type: Change["type"], whole: ApiObject): void {
    const { managedFields: _, ...metadata } = whole.metadata;
    const object = { ...whole, metadata };
    this.#changes.push({ type, object, atMs: this.#client.clock.wallMs() });
    const objects = this.#byScope.get(scopeOf(object)) ?? new Map<string, ApiObject>();
    this.#byScope.set(scopeOf(object), objects.set(metadata.uid, object));
    this.#lastRevisions.set(metadata.uid, revisionOf(object));
    this.#known.get(resource)?.set(metadata.uid, revisionOf(object));
    if (type !== "DELETED") return;
    objects.delete(metadata.uid);
    this.#known.get(resource)?.delete(metadata.uid);
  }
}
