import { type Lease, type Node, type Pod, RESOURCES, type ServiceCIDR } from "../../../kube/api/index.ts";
import { type Informer, timeText } from "../../../kube/client/index.ts";
import { type ControllerContext, type ControllerDefinition, type RunningController, type Watch, watching } from "../framework/types.ts";
import { PodRanges, secondRangeOf } from "../nodeipam/plan.ts";
import { ignoreNotFoundError } from "../shared/gone.ts";
import { indexNodes } from "../shared/indexes.ts";
import { conditionOf } from "../shared/pods.ts";
import { ttlPlan } from "../ttl/plan.ts";
import { EVICTION, GRACE_MS, GREET_MS, GREET_MS_MAX, HELD_MS, MONITOR_MS, NODE_WRITES, STARTUP_GRACE_MS } from "./limits.ts";
import {
  countsForZone,
  evictionRate,
  heartbeatFactor,
  labelPlan,
  type NodeChanges,
  nodePatch,
  readyOf,
  silentConditions,
  taintPlan,
  zoneNameOf,
  zoneOf,
} from "./plan.ts";

export const nodeLifecycleRow: ControllerDefinition = {
  name: "nodelifecycle",
  account: "node-controller",
  workers: NODE_WRITES,
  reads: [RESOURCES.nodes, RESOURCES.leases, RESOURCES.pods, RESOURCES.serviceCidrs],
  create: (context) => new NodeLifecycle(context),
};

/** When a heartbeat was last seen, by our own clock: nodes' clocks are not compared. */
interface Heart {
  readonly sign: string;
  readonly seenMs: number;
}
/** The node version for which all work is done, and whether that needed a write. */
interface Done {
  readonly version: string;
  readonly isWritten: boolean;
}
const NODE_LEASES = "kube-node-lease";

/**
 * Detects nodes without heartbeats, taints nodes according to their conditions, and writes events. The same write contains the node's pod
 * range and its cache TTL, because a joining node needs everything at once.
 */
class NodeLifecycle implements RunningController {
  readonly watches: readonly Watch[];
  readonly #x: ControllerContext;
  readonly #nodes: Informer<Node>;
  readonly #leases: Informer<Lease>;
  readonly #pods: Informer<Pod>;
  readonly #serviceRanges: Informer<ServiceCIDR>;
  readonly #hearts = new Map<string, Heart>();
  /** When nodes were first seen whose event is not written yet. */
  readonly #joined = new Map<string, number>();
  #lastJoinedMs = 0;
  /** Nodes that this leader has looked at. */
  readonly #known = new Set<string>();
  /** Nodes that are not ready and whose pods still have to be marked: a write failed, or the leader is new. */
  readonly #unmarked = new Set<string>();
  /** By zone: when the next node's pods may be put out. */
  readonly #nextEviction = new Map<string, number>();
  /** Nodes that are ready and count for their zone. */
  readonly #alive = new Set<string>();
  #isCutOff = false;
  /** The server has shown a Lease of this revision. Until the cache has it too, no node is marked as silent. */
  #leaseRevision = 0n;
  readonly #ranges = new PodRanges();
  readonly #done = new Map<string, Done>();
  /** The last check of each node's health, and whether the node was ready then. */
  readonly #checks = new Map<string, { readonly atMs: number; readonly isReady: boolean }>();

  constructor(context: ControllerContext) {
    this.#x = context;
    this.#nodes = context.informers.of<Node>(RESOURCES.nodes);
    this.#leases = context.informers.of<Lease>(RESOURCES.leases);
    this.#pods = indexNodes(context.informers.of<Pod>(RESOURCES.pods));
    this.#serviceRanges = context.informers.of<ServiceCIDR>(RESOURCES.serviceCidrs);
    this.watches = [
      watching(this.#nodes, (node, { kind }) => {
        this.#follow(node, kind === "delete");
        return [node.metadata.name];
      }),
    ];
  }

  /** Called for every change of a node, so that no reconcile looks at all of them. */
  #follow(node: Node, gone: boolean): void {
    const { metadata, spec } = node;
    const { name } = metadata;
    if (gone || readyOf(node) !== "True" || !countsForZone(node)) this.#alive.delete(name);
    else this.#alive.add(name);
    this.#wasCutOff();
    if (gone) this.#ranges.release(name);
    else if (spec?.podCIDR) this.#ranges.own(spec.podCIDR, name);
  }

  /** When heartbeats return after none arrived, the grace period of all nodes starts again: the others may only be slower. */
  #wasCutOff(): void {
    const isCutOff = this.#alive.size === 0;
    if (this.#isCutOff && !isCutOff) {
      const seenMs = this.#x.clock.monotonicMs();
      for (const [name, heart] of this.#hearts) this.#hearts.set(name, { ...heart, seenMs });
    }
    this.#isCutOff = isCutOff;
  }

  async reconcile(name: string): Promise<number | undefined> {
    const node = this.#nodes.lister.get(name);
    if (node === undefined) {
      this.#gone(name);
      return undefined;
    }
    this.#greet(node);
    const silent = await this.#watchHeart(node);
    await this.#markPods(node, silent);
    const held = silent ? false : await this.#mark(node);
    return held ? HELD_MS : MONITOR_MS;
  }

  /**
   * Registers a new node; its event is written at a later check, as in Kubernetes. So if many join at once, each first gets what it needs.
   */
  #greet(node: Node): void {
    const { name } = node.metadata;
    const now = this.#x.clock.monotonicMs();
    if (!this.#hearts.has(name)) {
      this.#hearts.set(name, { sign: "", seenMs: now });
      this.#joined.set(name, now);
      this.#lastJoinedMs = now;
    }
    const waitedMs = now - (this.#joined.get(name) ?? now);
    if (waitedMs < GREET_MS_MAX && Math.min(waitedMs, now - this.#lastJoinedMs) < GREET_MS) return;
    this.#joined.delete(name);
    this.#event(node, "RegisteredNode", `Node ${name} event: Registered Node ${name} in Controller`);
  }
  #gone(name: string): void {
    if (!this.#hearts.delete(name)) return;
    this.#known.delete(name);
    this.#unmarked.delete(name);
    this.#done.delete(name);
    this.#checks.delete(name);
    // The event for its registration was never written, so write none for its removal.
    if (this.#joined.delete(name)) return;
    const about = { kind: "Node", apiVersion: "v1", name, uid: name };
    this.#x.events.event(about, "Normal", "RemovingNode", `Node ${name} event: Removing Node ${name} from Controller`);
  }
  /** Events about nodes refer to them by name, also in the uid, as in Kubernetes. */
  #event(node: Node, reason: string, message: string): void {
    const { name } = node.metadata;
    this.#x.events.event({ kind: "Node", apiVersion: "v1", name, uid: node.metadata.uid }, "Normal", reason, message);
  }

  /** Returns true if the node's conditions were changed; their taints follow when the change is seen. */
  async #watchHeart(node: Node): Promise<boolean> {
    const { name } = node.metadata;
    const { clock } = this.#x;
    const lease = this.#leases.lister.get(`${NODE_LEASES}/${name}`);
    const ready = conditionOf(node.status?.conditions, "Ready");
    const sign = `${lease?.spec?.renewTime ?? ""} ${ready === undefined ? "no status" : (ready.lastHeartbeatTime ?? "")}`;
    const before = this.#hearts.get(name);
    const now = clock.monotonicMs();
    if (before === undefined || before.sign !== sign) {
      this.#hearts.set(name, { sign, seenMs: now });
      return false;
    }
    const grace = ready === undefined ? STARTUP_GRACE_MS : (this.#x.options.nodeMonitorGraceMs ?? GRACE_MS);
    if (now - before.seenMs <= grace * heartbeatFactor(node, lease)) return false;
    const conditions = silentConditions(node, timeText(clock.wallMs()));
    if (conditions === undefined || (await this.#isLeaseStale(name, lease))) return false;
    await this.#client().unread.patch(name, "strategic", { status: { conditions } }, { subresource: "status" });
    return true;
  }
  /** A cache that lags behind would make every node look silent, so the Lease is read from the server. A failed read is retried. */
  async #isLeaseStale(name: string, cached: Lease | undefined): Promise<boolean> {
    if (BigInt(this.#leases.revision) < this.#leaseRevision) return true;
    const live = await this.#x.client.resource<Lease>(RESOURCES.leases, NODE_LEASES).get(name).catch(ignoreNotFoundError);
    if (live === undefined || live.metadata.resourceVersion === cached?.metadata.resourceVersion) return false;
    const revision = BigInt(live.metadata.resourceVersion);
    if (revision > this.#leaseRevision) this.#leaseRevision = revision;
    return true;
  }
  #client() {
    return this.#x.client.resource<Node>(RESOURCES.nodes);
  }

  /** A node that says itself that it is not ready speaks for its pods too: only those of a silent one are marked here. */
  async #markPods(node: Node, isSilent: boolean): Promise<void> {
    const { name } = node.metadata;
    const ready = readyOf(node);
    const fellSilent = isSilent && ready === "True";
    if (fellSilent) this.#event(node, "NodeNotReady", `Node ${name} status is now: NodeNotReady`);
    // The former leader may not have come to it.
    const isInherited = !this.#known.has(name) && ready !== undefined && ready !== "True";
    this.#known.add(name);
    if (fellSilent || isInherited) this.#unmarked.add(name);
    else if (ready === "True") this.#unmarked.delete(name);
    if (!this.#unmarked.has(name)) return;
    await Promise.all(this.#pods.lister.by("node", name).map((pod) => this.#unready(pod)));
    this.#unmarked.delete(name);
  }
  /** Marks the pod as not ready, so that services send it no more traffic. */
  async #unready(pod: Pod): Promise<void> {
    const ready = conditionOf(pod.status?.conditions, "Ready");
    if (ready?.status !== "True") return;
    const { name, namespace = "", uid } = pod.metadata;
    const condition = { type: "Ready", status: "False", lastTransitionTime: timeText(this.#x.clock.wallMs()) };
    await this.#x.client
      .resource<Pod>(RESOURCES.pods, namespace)
      .unread.patch(name, "strategic", { metadata: { uid }, status: { conditions: [condition] } }, { subresource: "status" })
      .catch(ignoreNotFoundError);
    this.#x.events.event(pod, "Warning", "NodeNotReady", "Node is not ready");
  }

  /** True when a taint was held back. */
  async #mark(node: Node): Promise<boolean> {
    const { name, resourceVersion = "" } = node.metadata;
    const { taints, held } = taintPlan(node, timeText(this.#x.clock.wallMs()), {
      cutOff: this.#alive.size === 0,
      isCheck: this.#beginCheck(node),
      mayEvict: () => this.#mayEvict(node),
    });
    const done = this.#done.get(name);
    // Kubernetes checks these when a node changes, not periodically. Skip changes that this controller wrote itself.
    const isGiven = done?.version === resourceVersion || (done?.isWritten === true && node.spec?.podCIDR !== undefined);
    const given = isGiven ? {} : this.#given(node);
    const patch = nodePatch(node, { taints, labels: labelPlan(node), ...given });
    if (patch !== undefined) await this.#client().unread.patch(name, "merge", patch);
    this.#done.set(name, { version: resourceVersion, isWritten: patch !== undefined });
    return held;
  }
  /** Returns true once per period, and when the node's readiness changes, so that a recovered node need not wait for the period to end. */
  #beginCheck(node: Node): boolean {
    const check = { atMs: this.#x.clock.monotonicMs(), isReady: readyOf(node) === "True" };
    const last = this.#checks.get(node.metadata.name);
    if (last?.isReady === check.isReady && check.atMs - last.atMs < MONITOR_MS) return false;
    this.#checks.set(node.metadata.name, check);
    return true;
  }
  #given(node: Node): Pick<NodeChanges, "annotations" | "podRanges"> {
    const annotations = ttlPlan(node, this.#nodes.lister.size);
    if (node.spec?.podCIDR) return { annotations };
    const { name } = node.metadata;
    const podRange = this.#ranges.give(name);
    if (podRange === undefined)
      this.#x.eventsAs("cidrAllocator").event(node, "Normal", "CIDRNotAvailable", `Node ${name} status is now: CIDRNotAvailable`);
    return { annotations, podRanges: podRange === undefined ? undefined : this.#withSecond(podRange) };
  }
  /** Where services have a second family, nodes do too. */
  #withSecond(range: string): readonly string[] {
    const cidrs = this.#serviceRanges.lister.get("kubernetes")?.spec.cidrs ?? [];
    return cidrs.some((cidr) => cidr.includes(":")) ? [range, secondRangeOf(range)] : [range];
  }
  #mayEvict(node: Node): boolean {
    const rate = evictionRate(zoneOf(node, this.#nodes.lister.list()), EVICTION);
    const now = this.#x.clock.monotonicMs();
    if (rate === 0 || now < (this.#nextEviction.get(zoneNameOf(node)) ?? 0)) return false;
    this.#nextEviction.set(zoneNameOf(node), now + 1_000 / rate);
    return true;
  }
}
