import { type DeviceClass, type DeviceTaintRule, type PodStatus, RESOURCES, type ResourceClaim } from "../../kube/api/index.ts";
import type { ApiObject, Handlers, InformerFactory, Resource } from "../../kube/client/index.ts";
import { equalJson, type Json, type KubeObject } from "../../kube/meta/index.ts";
import { Cluster, isOver, type PodInfo, podInfo } from "./cycle/index.ts";
import type { DeviceBinder } from "./device-binder.ts";
import { aspectsOf, type ClusterEvent, type StorageKind } from "./hints/index.ts";
import { asKube, clusterObjects, STORAGE } from "./objects.ts";
import type { VolumeBinder } from "./volume-binder.ts";

interface TrackerParts {
  readonly informers: InformerFactory;
  readonly devices: Pick<DeviceBinder, "finder" | "hasTaintRules">;
  readonly volumes: VolumeBinder;
}
/** Receives pods without a node, and changes that may make them schedulable. */
interface Watching {
  pending(pod: PodInfo, changed: boolean): void;
  gone(uid: string): void;
  event(event: ClusterEvent): void;
}

/**
 * Keeps the cluster's state from informer events. It includes assumed pods: those that were bound, but whose node is not visible in the API
 * yet.
 */
export class Tracker {
  readonly cluster: Cluster;
  readonly #informers: InformerFactory;
  readonly #hasTaintRules: boolean;
  readonly #removals: (() => void)[] = [];
  readonly #watching: Watching;
  /** Node by uid of pods that are counted on one. */
  readonly #placed = new Map<string, { readonly pod: PodInfo; readonly node: string; readonly assumed: boolean }>();
  readonly #isOurs: (pod: PodInfo) => boolean;

  constructor({ informers, devices, volumes }: TrackerParts, isOurs: (pod: PodInfo) => boolean, watching: Watching) {
    this.cluster = new Cluster(clusterObjects(informers, { devices: devices.finder, volumes }));
    this.#hasTaintRules = devices.hasTaintRules;
    this.#watching = watching;
    this.#isOurs = isOurs;
    this.#informers = informers;
  }

  /** Reads what the informers already hold, and follows their changes until `stop`. */
  start(): void {
    const watching = this.#watching;
    // Watches all pods: to select only running ones, the server would have to decode each pod, for every standby too.
    this.#follow(RESOURCES.pods, {
      add: (o) => this.#setPod(asKube(o), undefined),
      update: (old, o) => this.#setPod(asKube(o), asKube(old)),
      delete: (o) => this.#removePod(o.metadata.uid),
    });
    this.#follow(RESOURCES.nodes, {
      add: (o) => this.#addNode(asKube(o)),
      update: (old, o) => this.#updateNode(asKube(old), asKube(o)),
      delete: (o) => this.#removeNode(asKube(o)),
    });
    const changed = (kind: "detached" | "resourceSlice" | "namespace") => () => watching.event({ kind });
    for (const of of Object.keys(STORAGE) as StorageKind[])
      this.#follow(STORAGE[of], {
        add: (object) => watching.event({ kind: "storage", of, object: asKube(object) }),
        update: (old, object) => watching.event({ kind: "storage", of, object: asKube(object), old: asKube(old) }),
      });
    this.#follow(RESOURCES.volumeAttachments, { delete: changed("detached") });
    this.#follow<ResourceClaim>(RESOURCES.resourceClaims, {
      add: (claim) => watching.event({ kind: "claim", claim }),
      update: (old, claim) => watching.event({ kind: "claim", claim, old }),
      // Its devices are free, whether or not they were given back before.
      delete: (old) => watching.event({ kind: "claim", claim: { ...old, status: {} }, old }),
    });
    this.#follow<DeviceClass>(RESOURCES.deviceClasses, {
      add: (deviceClass) => watching.event({ kind: "deviceClass", deviceClass }),
      update: (old, deviceClass) => watching.event({ kind: "deviceClass", deviceClass, old }),
    });
    this.#follow(RESOURCES.resourceSlices, { add: changed("resourceSlice"), update: changed("resourceSlice") });
    // A rule that changes or goes may take its taint from a device, which is like a change of its slice.
    if (this.#hasTaintRules)
      this.#follow<DeviceTaintRule>(RESOURCES.deviceTaintRules, {
        update: (old, rule) => old.metadata.generation !== rule.metadata.generation && watching.event({ kind: "resourceSlice" }),
        delete: changed("resourceSlice"),
      });
    this.#follow(RESOURCES.namespaces, { add: changed("namespace"), update: changed("namespace") });
  }
  stop(): void {
    for (const remove of this.#removals.splice(0)) remove();
  }
  #follow<T extends ApiObject>(resource: Resource, handlers: Handlers<T>): void {
    this.#removals.push(this.#informers.of<T>(resource).addHandlers(handlers));
  }

  isPlaced(uid: string): boolean {
    return this.#placed.has(uid);
  }
  /** From now on the pod counts on this node. */
  assume(pod: PodInfo, node: string): void {
    this.#place(pod, node, true);
    this.cluster.denominate(pod.uid);
  }
  /** The binding failed. */
  forget(uid: string): void {
    const placed = this.#placed.get(uid);
    if (!placed?.assumed) return;
    this.#unplace(uid);
    this.#watching.event({ kind: "podGone", pod: placed.pod });
  }

  #place(pod: PodInfo, node: string, assumed: boolean): void {
    const before = this.#placed.get(pod.uid);
    if (before !== undefined) this.cluster.removePod(pod.uid, before.node);
    this.#placed.set(pod.uid, { pod, node, assumed });
    this.cluster.addPod(pod, node);
  }
  #unplace(uid: string): void {
    const placed = this.#placed.get(uid);
    if (!placed) return;
    this.#placed.delete(uid);
    this.cluster.removePod(uid, placed.node);
  }

  #setPod(object: KubeObject, old: KubeObject | undefined): void {
    const pod = podInfo(object);
    const node = pod.spec.nodeName ?? "";
    // It occupies nothing any more.
    if (isOver(pod)) this.#removePod(pod.uid);
    else if (node === "") this.#pending(pod, old);
    else this.#assigned(pod, node);
  }
  #pending(pod: PodInfo, old: KubeObject | undefined): void {
    if (this.#placed.get(pod.uid)?.assumed) return;
    const nominated = pod.status.nominatedNodeName ?? "";
    if (nominated === "") this.cluster.denominate(pod.uid);
    else this.cluster.nominate(pod, nominated);
    if (this.#isOurs(pod)) this.#watching.pending(pod, old !== undefined && isDifferentFor(old, pod.object));
  }
  #assigned(pod: PodInfo, node: string): void {
    const before = this.#placed.get(pod.uid);
    this.#place(pod, node, false);
    this.cluster.denominate(pod.uid);
    this.#watching.gone(pod.uid);
    if (before?.assumed === true) return;
    if (before === undefined) this.#watching.event({ kind: "podAdded", pod });
    else this.#watching.event({ kind: "podChanged", old: before.pod, pod });
  }
  #removePod(uid: string): void {
    this.cluster.denominate(uid);
    this.#watching.gone(uid);
    const placed = this.#placed.get(uid);
    this.#unplace(uid);
    if (placed) this.#watching.event({ kind: "podGone", pod: placed.pod });
  }

  #addNode(node: KubeObject): void {
    this.cluster.setNode(node);
    this.#watching.event({ kind: "nodeAdded", node });
  }
  #updateNode(old: KubeObject, node: KubeObject): void {
    this.cluster.setNode(node);
    const aspects = aspectsOf(old, node);
    if (aspects.size > 0) this.#watching.event({ kind: "nodeChanged", old, node, aspects });
  }
  #removeNode(node: KubeObject): void {
    this.cluster.removeNode(node.metadata.name ?? "");
    this.#watching.event({ kind: "nodeGone", node });
  }
}

/** The names of claims that were made for it. */
const claimsMade = ({ status }: KubeObject & { readonly status?: PodStatus }) => (status?.resourceClaimStatuses ?? []) as unknown as Json;
/** Ignores fields that the scheduler itself writes. */
const isDifferentFor = (old: KubeObject, now: KubeObject): boolean =>
  !equalJson(claimsMade(old), claimsMade(now)) ||
  !equalJson(old["spec"], now["spec"]) ||
  !equalJson(old.metadata.labels, now.metadata.labels) ||
  !equalJson(old.metadata.annotations, now.metadata.annotations);
