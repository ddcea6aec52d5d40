import { RESOURCES } from "../../../kube/api/index.ts";
import { type ApiObject, Informer, isNotFound, type Resource, type ResourceClient } from "../../../kube/client/index.ts";
import { apiVersionOf, type OwnerReference, StatusError } from "../../../kube/meta/index.ts";
import { pause } from "../../../lib/host/index.ts";
import type { ControllerContext, ControllerDefinition, Enqueue, RunningController } from "../framework/types.ts";
import { deleteDependent } from "../shared/delete-dependent.ts";
import { type Discovered, discover } from "../shared/discovery.ts";
import { blocks, FOREGROUND, isForeground, isOrphaning, type Node, nodeOf, ORPHAN, OwnerGraph, type Wanted } from "./graph.ts";
import { OwnerKinds } from "./kinds.ts";
import { type OwnerState, plan } from "./plan.ts";

export const garbageCollectorController: ControllerDefinition = {
  name: "garbage-collector",
  account: "generic-garbage-collector",
  component: "garbage-collector-controller",
  workers: 20,
  reads: [RESOURCES.customResourceDefinitions],
  create: (context) => new GarbageCollector(context),
};

/** Kinds come and go: the server is asked this often, and soon after a definition changed. */
const REDISCOVER_MS = 30_000;
const DEFINITION_SETTLE_MS = 500;
/** If a kind's server does not answer, the garbage collection of all other kinds continues after this time. */
const MONITOR_SYNC_MS = 30_000;
/** The first discovery is retried after this delay if it fails. */
const DISCOVER_AGAIN_MS = 1_000;
/** An owner that exists but that no watch has shown is looked up this often. */
const UNSEEN_OWNER_MS = 30_000;
/** Events have no owners and there are many. */
const isIgnored = (r: Resource): boolean => r.resource === "events" && (r.group === "" || r.group === "events.k8s.io");

/** Deletes objects without remaining owners, and blocks the deletion of owners that wait for their dependents. */
class GarbageCollector implements RunningController {
  readonly #x: ControllerContext;
  readonly #graph = new OwnerGraph();
  readonly #monitors = new Map<string, { readonly informer: Informer<ApiObject>; readonly resource: Discovered }>();
  /** The UIDs that each stopped watch left in the graph. These objects may still exist, and block their owners. */
  readonly #unwatched = new Map<Discovered, readonly string[]>();
  readonly #kinds = new OwnerKinds();
  #enqueue: Enqueue | undefined;
  #ready: Promise<void> | undefined;
  #stopped = false;
  readonly watches;

  constructor(context: ControllerContext) {
    this.#x = context;
    this.watches = [
      {
        start: () => {
          const again = (): void => void context.clock.after(DEFINITION_SETTLE_MS, () => void this.#rediscover());
          return context.informers
            .of(RESOURCES.customResourceDefinitions)
            .addHandlers({ add: (_, initial) => (initial ? undefined : again()), update: again, delete: again });
        },
      },
    ];
  }
  begin(enqueue: Enqueue): void {
    this.#enqueue = enqueue;
    const { clock } = this.#x;
    const later = (): void => {
      if (!this.#stopped) clock.after(REDISCOVER_MS, () => void this.#rediscover().then(later));
    };
    // Keys wait for the graph, because an owner that seems to have no dependents would lose its finalizer. As in Kubernetes, they do not
    // wait for a group whose server is down, nor longer than MONITOR_SYNC_MS.
    const first = async (): Promise<void> => {
      while (!(await this.#rediscover()) && !this.#stopped) await pause(clock, DISCOVER_AGAIN_MS);
      const timeout = pause(clock, MONITOR_SYNC_MS);
      // Another discovery may have begun some of these watches a moment ago.
      await Promise.race([Promise.all([...this.#monitors.values()].map(({ informer }) => informer.syncedOrStopped())), timeout]);
      later();
    };
    this.#ready = first();
  }
  stop(): void {
    this.#stopped = true;
    for (const { informer } of this.#monitors.values()) void informer.stop();
  }

  /** Watches the kinds that are currently served. Returns false if discovery failed. */
  async #rediscover(): Promise<boolean> {
    if (this.#stopped) return false;
    try {
      const { resources, failures } = await discover(this.#x.client);
      // Watches started now would never be stopped.
      if (this.#stopped) return false;
      const wanted = resources.filter((r) => ["list", "watch", "delete"].every((v) => r.verbs.has(v)) && !isIgnored(r));
      this.#kinds.setServedResources(resources);
      for (const resource of wanted) if (!this.#monitors.has(monitorKey(resource))) this.#monitor(resource);
      const known = new Set(wanted.map(monitorKey));
      for (const [key, { informer, resource }] of this.#monitors) {
        // If a group's server does not answer, its kinds still exist.
        if (known.has(key) || failures.some((f) => f.startsWith(`${resource.group}/`))) continue;
        this.#monitors.delete(key);
        void informer.stop();
        this.#unwatched.set(
          resource,
          informer.lister.list().map(({ metadata }) => metadata.uid),
        );
      }
      this.#forgetUnwatched();
      return true;
    } catch (error) {
      this.#x.log.warn("cannot discover resources", { why: (error as Error).message });
      return false;
    }
  }
  /** Forgets the objects of a stopped watch once the list of another version has come without them, or their kind no longer exists. */
  #forgetUnwatched(): void {
    if (this.#stopped) return;
    const definitions = this.#x.informers.of(RESOURCES.customResourceDefinitions).lister;
    for (const [resource, uids] of this.#unwatched) {
      const name = qualifiedName(resource);
      const successor = [...this.#monitors.values()].find((monitor) => qualifiedName(monitor.resource) === name);
      // A CRD that serves no version still keeps its objects. The next leader cannot list them, and releases their owners.
      const isKnown = successor?.informer.hasSynced ?? definitions.named("", name) === undefined;
      if (!isKnown) continue;
      this.#unwatched.delete(resource);
      for (const uid of uids) if (this.#graph.get(uid)?.resource === resource) this.#gone(uid);
    }
  }
  #monitor(resource: Discovered): void {
    const { client, clock, random, log } = this.#x;
    const informer = new Informer<ApiObject>({
      client: client.metadata(resource),
      clock,
      random: random.fork(monitorKey(resource)),
      log,
      mayVanish: true,
      transform: ({ apiVersion, kind, metadata }) => ({ apiVersion, kind, metadata: slim(metadata) }),
    });
    const take = (object: ApiObject): void => this.#wanted(this.#graph.set(nodeOf(resource, object)));
    informer.addHandlers({ add: take, update: (_, now) => take(now), delete: (last) => this.#deleted(last.metadata.uid) });
    informer.start();
    void informer.syncedOrStopped().then(() => this.#forgetUnwatched());
    this.#monitors.set(monitorKey(resource), { informer, resource });
  }
  #wanted({ look, elsewhere }: Wanted): void {
    for (const uid of look) this.#enqueue?.(uid);
    for (const { node, owner } of elsewhere) {
      const text = `[${owner.apiVersion}/${owner.kind}, namespace: ${node.namespace}, name: ${owner.name}, uid: ${owner.uid}]`;
      const about = { ...referenceOf(node), namespace: node.namespace };
      this.#x.events.event(
        about,
        "Warning",
        "OwnerRefInvalidNamespace",
        `ownerRef ${text} does not exist in namespace "${node.namespace}"`,
      );
    }
  }
  /** The object is certainly gone, and may be the last thing that is ever heard of its kind. */
  #deleted(uid: string): void {
    const node = this.#graph.get(uid);
    if (node !== undefined) this.#graph.setAbsent(node);
    this.#gone(uid);
  }
  /** Nothing is known of the object any more. */
  #gone(uid: string): void {
    for (const look of this.#graph.delete(uid)) this.#enqueue?.(look);
  }

  async reconcile(uid: string): Promise<undefined> {
    await this.#ready;
    if (this.#stopped) return undefined;
    const node = this.#graph.get(uid);
    if (node === undefined) return this.#unseenOwner(uid);
    if (isOrphaning(node)) return this.#orphan(node);
    if (node.isDeleting && !isForeground(node)) return undefined;
    // A new leader may list dependents before their owners. Asking the server about each would cost two requests for every pod.
    if (!node.isDeleting && this.#graph.isKeptByOwners(node)) return undefined;
    const client = this.#client(node);
    const object = await client.get(node.name).catch(ifObjectGone);
    if (object === undefined || object.metadata.uid !== uid) {
      this.#deleted(uid);
      return undefined;
    }
    if (isForeground(node)) return this.#foreground(node, object, client);
    return this.#collect(node, object, client);
  }
  /** An owner that is deleted before the watch has reported it causes no event, so the collector must look it up at the server. */
  async #unseenOwner(uid: string): Promise<undefined> {
    const dependents = this.#graph.dependents(uid).filter((dependent) => !dependent.isDeleting);
    const [first] = dependents;
    const reference = first?.owners.find((owner) => owner.uid === uid);
    if (first === undefined || reference === undefined) return undefined;
    const state = await this.#stateOf(first, reference);
    if (state !== "solid") for (const dependent of dependents) this.#enqueue?.(dependent.uid);
    return undefined;
  }
  #client(node: Node): ResourceClient<ApiObject> {
    return this.#x.client.metadata(node.resource, node.namespace);
  }

  async #collect(node: Node, object: ApiObject, client: ResourceClient<ApiObject>): Promise<undefined> {
    const owners: { reference: Readonly<OwnerReference>; state: OwnerState }[] = [];
    for (const reference of object.metadata.ownerReferences ?? []) {
      const state = await this.#stateOf(node, reference);
      // A cluster-scoped object refers to a namespaced owner, which is invalid: do nothing.
      if (state === undefined) return undefined;
      owners.push({ reference, state });
    }
    const dependents = this.#graph.dependents(node.uid);
    const action = plan({ object, owners, hasDependents: dependents.length > 0, dependentWaits: dependents.some(isForeground) });
    switch (action.kind) {
      case "none":
        return undefined;
      case "setOwners":
        await this.#patch(client, object, "ownerReferences", action.owners);
        return undefined;
      case "delete": {
        const current = action.unblock === undefined ? object : await this.#patch(client, object, "ownerReferences", action.unblock);
        if (current !== undefined) await deleteDependent(client, current, action.policy).catch(ifObjectGone);
        return undefined;
      }
    }
  }
  /**
   * Asks the server: what is missing in a cache may only be late. An owner of a kind that is not served counts as gone only if it was seen to go: the
   * kind's server may just not be registered now.
   */
  async #stateOf(node: Node, reference: Readonly<OwnerReference>): Promise<OwnerState | undefined> {
    const found = this.#kinds.lookUp(this.#graph, node, reference);
    if (found.kind === "unmapped") throw new Error(`unable to get REST mapping for ${reference.apiVersion}/${reference.kind}.`);
    if (found.kind === "absent") return "dangling";
    if (found.kind === "invalid") return undefined;
    const { resource: known, namespace } = found;
    const owner = await this.#x.client.metadata(known, namespace).get(reference.name).catch(ifObjectGone);
    if (owner === undefined || owner.metadata.uid !== reference.uid) {
      this.#graph.setAbsent({ uid: reference.uid, name: reference.name, namespace, resource: known });
      return "dangling";
    }
    if (this.#graph.get(reference.uid) === undefined) this.#enqueue?.after(reference.uid, UNSEEN_OWNER_MS);
    return isForeground(nodeOf(known, owner)) ? "waiting" : "solid";
  }

  async #foreground(node: Node, object: ApiObject, client: ResourceClient<ApiObject>): Promise<undefined> {
    const blocking = this.#graph.dependents(node.uid).filter((d) => blocks(d, node.uid));
    if (blocking.length === 0) {
      await this.#without(client, object, FOREGROUND);
      return undefined;
    }
    for (const dependent of blocking) if (!isForeground(dependent)) this.#enqueue?.(dependent.uid);
    return undefined;
  }

  async #orphan(node: Node): Promise<undefined> {
    const results = await Promise.allSettled(
      this.#graph.dependents(node.uid).map(async (dependent) => {
        const client = this.#client(dependent);
        const object = await client.get(dependent.name).catch(ifObjectGone);
        if (object === undefined || object.metadata.uid !== dependent.uid) return;
        const owners = object.metadata.ownerReferences ?? [];
        const kept = owners.filter((o) => o.uid !== node.uid);
        if (kept.length < owners.length) await this.#patch(client, object, "ownerReferences", kept);
      }),
    );
    const failed = results.find((r) => r.status === "rejected");
    if (failed !== undefined) throw failed.reason;
    const client = this.#client(node);
    const object = await client.get(node.name).catch(ifObjectGone);
    if (object?.metadata.uid === node.uid) await this.#without(client, object, ORPHAN);
    return undefined;
  }
  async #without(client: ResourceClient<ApiObject>, object: ApiObject, finalizer: string): Promise<void> {
    const finalizers = object.metadata.finalizers ?? [];
    if (finalizers.includes(finalizer))
      await this.#patch(
        client,
        object,
        "finalizers",
        finalizers.filter((f) => f !== finalizer),
      );
  }
  /** The patch only applies while the field is as it was checked. Other changes do not matter, so a busy object cannot starve it. */
  #patch(
    client: ResourceClient<ApiObject>,
    { metadata }: ApiObject,
    field: "ownerReferences" | "finalizers",
    value: readonly unknown[],
  ): Promise<ApiObject | undefined> {
    const path = `/metadata/${field}`;
    const operations = [
      { op: "test", path: "/metadata/uid", value: metadata.uid },
      { op: "test", path, value: metadata[field] },
      { op: "replace", path, value },
    ];
    return client.patch(metadata.name, "json", operations).catch(ifObjectGone);
  }
}

/** A 404 that names no object comes from a proxy, or from a server that does not know the kind now. It is no proof that the object is gone. */
function ifObjectGone(error: unknown): undefined {
  if (isNotFound(error) && error instanceof StatusError && error.status.details?.name) return undefined;
  throw error;
}

const monitorKey = (r: Resource): string => `${r.group}/${r.version}/${r.resource}`;
const qualifiedName = (r: Resource): string => `${r.resource}.${r.group}`;
const slim = ({ managedFields: _, annotations: __, labels: ___, ...metadata }: ApiObject["metadata"]): ApiObject["metadata"] => metadata;
const referenceOf = (node: Node): { apiVersion: string; kind: string; name: string; uid: string } => ({
  apiVersion: apiVersionOf(node.resource),
  kind: node.resource.kind,
  name: node.name,
  uid: node.uid,
});
