import { equalJson, type Json, type KubeObject, type LabelSelector } from "../../../kube/meta/index.ts";
import { Changes } from "./changes.ts";
import { DryRuns } from "./dry-runs.ts";
import { KINDS_MAX } from "./limits.ts";
import { NodeInfo } from "./node-info.ts";
import { NodeTable } from "./node-table.ts";
import type { PodInfo } from "./pod-info.ts";
import { PodsByLabel } from "./pods-by-label.ts";
import { Recent } from "./recent.ts";
import { Refusals } from "./refusals.ts";
import { Scratch } from "./scratch.ts";
import type { BudgetShape, Labels } from "./shapes.ts";
import { Tallies } from "./tally.ts";
import { isSaying, TermIndex } from "./term-index.ts";
import { Topologies } from "./topology.ts";
import type { Devices, Rejection } from "./types.ts";
import { type Candidate, worthOf } from "./victims.ts";

/** Objects that plugins read besides nodes and pods, as the API returns them. */
export interface ClusterObjects {
  namespaceLabels(name: string): Labels;
  claim(namespace: string, name: string): KubeObject | undefined;
  volume(name: string): KubeObject | undefined;
  volumes(): Iterable<KubeObject>;
  storageClass(name: string): KubeObject | undefined;
  csiNode(name: string): KubeObject | undefined;
  /** VolumeAttachments of a node. */
  attachments?(node: string): Iterable<object>;
  csiDriver?(name: string): KubeObject | undefined;
  /** CSIStorageCapacity objects: how much storage drivers have, and where. */
  capacities?(): Iterable<object>;
  budgets(): Iterable<KubeObject & BudgetShape>;
  /** Absent: no pod gets devices. */
  readonly devices?: Devices;
  /** The combined selectors of the services and controllers that select this pod; undefined if there are none. */
  ownersSelector(pod: PodInfo): LabelSelector | undefined;
}

const NO_PODS: readonly PodInfo[] = [];

/**
 * The state that a scheduling cycle reads: nodes with their pods, including assumed ones. There is one writer, and reads are synchronous.
 * Derived tables and counts over all nodes are updated with each change.
 */
export class Cluster {
  readonly objects: ClusterObjects;
  readonly table = new NodeTable();
  readonly topologies = new Topologies((slot) => this.table.at(slot)?.labels);
  readonly terms: TermIndex;
  readonly tallies: Tallies;
  /** Results of preemption trials, by kind of pod. */
  readonly dryRuns = new Recent(() => new DryRuns<Candidate | Rejection>(this.#changes, worthOf), KINDS_MAX);
  /** By kind of pod, once one of that kind was rejected by all nodes. */
  readonly refusals = new Recent(() => new Refusals(this.table, this.#changes), KINDS_MAX);
  readonly scratch = new Scratch();
  readonly #changes = new Changes();
  readonly #labeled = new PodsByLabel(this.table);
  readonly #nodes = new Map<string, NodeInfo>();
  /** By name of the node, which may not be known yet. */
  readonly #nominated = new Map<string, readonly PodInfo[]>();
  /** Node by uid of nominated pods. */
  readonly #nominations = new Map<string, string>();
  /** How many nodes have an image, by its name. */
  readonly #images = new Map<string, number>();
  #order: { readonly nodes: readonly NodeInfo[]; readonly slots: Int32Array } | undefined;
  constructor(objects: ClusterObjects) {
    this.objects = objects;
    this.terms = new TermIndex(this.topologies, (namespace) => objects.namespaceLabels(namespace));
    this.tallies = new Tallies(this.table, this.topologies, this.#changes, this.#labeled);
  }

  /** Alternates between the zones, so that the first nodes of a search are spread over them. */
  get nodes(): readonly NodeInfo[] {
    return this.#ordered().nodes;
  }
  /** Their slots, in the same order. */
  get slots(): Int32Array {
    return this.#ordered().slots;
  }
  #ordered() {
    if (this.#order === undefined) {
      const nodes = inTurn([...this.#nodes.values()].filter((n) => n.object !== undefined));
      this.#order = { nodes, slots: Int32Array.from(nodes, (n) => n.slot) };
    }
    return this.#order;
  }
  node(name: string): NodeInfo | undefined {
    const node = this.#nodes.get(name);
    return node?.object === undefined ? undefined : node;
  }
  nodesWithImage(name: string): number {
    return this.#images.get(name) ?? 0;
  }

  setNode(object: KubeObject): void {
    const node = this.#of(object.metadata.name ?? "");
    const [wasThere, zone] = [node.object !== undefined, node.zone];
    this.#change(node, object);
    if (!wasThere || zone !== node.zone) this.#order = undefined;
  }
  removeNode(name: string): void {
    const node = this.#nodes.get(name);
    if (!node) return;
    this.#change(node, undefined);
    this.#order = undefined;
    this.#forgetEmpty(node);
  }
  #change(node: NodeInfo, object: KubeObject | undefined): void {
    const [wasThere, labels, taints] = [node.object !== undefined, node.labels, node.taints];
    this.#countImages(node, -1);
    this.#countTerms(node, -1);
    node.setNode(object);
    this.topologies.set(node.slot, node.labels);
    this.#countTerms(node, 1);
    this.#countImages(node, 1);
    this.table.writeNode(node);
    // Most changes of a node are heartbeats in its status.
    const isAlike = wasThere && object !== undefined && equalJson([labels, taints] as Json, [node.labels, node.taints] as Json);
    this.#changes.add(node.slot, isAlike ? "other" : "node");
  }
  #countImages(node: NodeInfo, by: 1 | -1): void {
    for (const name of node.images.keys()) {
      const nodes = this.nodesWithImage(name) + by;
      if (nodes === 0) this.#images.delete(name);
      else this.#images.set(name, nodes);
    }
  }
  #countTerms(node: NodeInfo, by: 1 | -1): void {
    for (const pod of node.pods.values()) if (isSaying(pod)) this.terms.count(pod, node.slot, by);
  }

  /** Pods may come before their node does. */
  addPod(pod: PodInfo, nodeName: string): void {
    const node = this.#of(nodeName);
    node.addPod(pod);
    this.#labeled.add(pod, node.slot);
    this.#moved(pod, node, 1);
  }
  removePod(uid: string, nodeName: string): void {
    const node = this.#nodes.get(nodeName);
    const pod = node?.removePod(uid);
    if (node === undefined || pod === undefined) return;
    this.#labeled.remove(pod);
    this.#moved(pod, node, -1);
    this.#forgetEmpty(node);
  }
  #moved(pod: PodInfo, node: NodeInfo, by: 1 | -1): void {
    this.table.writeUse(node);
    if (isSaying(pod)) this.terms.count(pod, node.slot, by);
    // Not the pod itself, which would stay in memory for thousands of changes.
    this.#changes.add(node.slot, { namespace: pod.namespace, labels: pod.labels, isTerminating: pod.isTerminating });
  }
  #of(name: string): NodeInfo {
    const known = this.#nodes.get(name);
    if (known) return known;
    const node = new NodeInfo(name);
    this.#nodes.set(name, node);
    this.table.add(node);
    this.topologies.grow(this.table.capacity);
    this.#writeNominated(node);
    return node;
  }
  #forgetEmpty(node: NodeInfo): void {
    if (node.object !== undefined || node.pods.size > 0) return;
    this.#nodes.delete(node.name);
    this.table.remove(node);
  }

  /** Records the node that a preempting pod waits for. Pods of equal or lower priority then count it as if it ran there. */
  nominate(pod: PodInfo, nodeName: string): void {
    this.denominate(pod.uid);
    this.#nominations.set(pod.uid, nodeName);
    this.#setNominated(nodeName, [...(this.#nominated.get(nodeName) ?? NO_PODS), pod]);
  }
  denominate(uid: string): void {
    const nodeName = this.#nominations.get(uid);
    if (nodeName === undefined) return;
    this.#nominations.delete(uid);
    this.#setNominated(
      nodeName,
      this.nominatedTo(nodeName).filter((p) => p.uid !== uid),
    );
  }
  #setNominated(nodeName: string, pods: readonly PodInfo[]): void {
    if (pods.length === 0) this.#nominated.delete(nodeName);
    else this.#nominated.set(nodeName, pods);
    const node = this.#nodes.get(nodeName);
    if (node === undefined) return;
    this.#writeNominated(node);
    this.#changes.add(node.slot, "other");
  }
  #writeNominated(node: NodeInfo): void {
    node.nominated = this.nominatedTo(node.name);
    this.table.setAwaited(node.slot, node.nominated.length > 0);
  }
  isNominated(uid: string): boolean {
    return this.#nominations.has(uid);
  }
  nominatedTo(nodeName: string): readonly PodInfo[] {
    return this.#nominated.get(nodeName) ?? NO_PODS;
  }
}

function inTurn(nodes: readonly NodeInfo[]): readonly NodeInfo[] {
  const zones = new Map<string, NodeInfo[]>();
  for (const node of nodes) {
    const zone = zones.get(node.zone);
    if (zone) zone.push(node);
    else zones.set(node.zone, [node]);
  }
  const all = [...zones.values()];
  const ordered: NodeInfo[] = [];
  for (let i = 0; ordered.length < nodes.length; i++) for (const zone of all) if (i < zone.length) ordered.push(zone[i] as NodeInfo);
  return ordered;
}
