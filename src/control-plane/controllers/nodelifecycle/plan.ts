import type { Condition, Lease, Node, Taint } from "../../../kube/api/index.ts";
import { lookupTable } from "../../../lib/base/index.ts";
import { KUBELET_LEASE_SECONDS } from "./limits.ts";

const HEALTH_CONDITIONS = ["Ready", "MemoryPressure", "DiskPressure", "PIDPressure"] as const;
const NOT_READY = "node.kubernetes.io/not-ready";
const UNREACHABLE = "node.kubernetes.io/unreachable";
/** Conditions whose status True keeps new pods away. */
const PRESSURES: Readonly<Record<string, string>> = lookupTable({
  MemoryPressure: "node.kubernetes.io/memory-pressure",
  DiskPressure: "node.kubernetes.io/disk-pressure",
  PIDPressure: "node.kubernetes.io/pid-pressure",
  NetworkUnavailable: "node.kubernetes.io/network-unavailable",
});
const CORDONED = "node.kubernetes.io/unschedulable";
const OURS: ReadonlySet<string> = new Set([NOT_READY, UNREACHABLE, CORDONED, ...Object.values(PRESSURES)]);

export const readyOf = (node: Node): Condition["status"] | undefined => node.status?.conditions?.find((c) => c.type === "Ready")?.status;

/** The conditions of a node without heartbeats; undefined if they are up to date. */
export function silentConditions(node: Node, now: string): readonly object[] | undefined {
  const there = (node.status?.conditions ?? []).map((c) => c.type);
  // In the order in which they stand, then the missing ones: a patch would move them.
  const placeOf = (type: string): number => (there.includes(type) ? there.indexOf(type) : there.length);
  const types = [...HEALTH_CONDITIONS].sort((a, b) => placeOf(a) - placeOf(b));
  const changed = types.flatMap((type) => {
    const before = node.status?.conditions?.find((c) => c.type === type);
    if (before?.status === "Unknown") return [];
    const words =
      before === undefined
        ? { reason: "NodeStatusNeverUpdated", message: "Kubelet never posted node status." }
        : { reason: "NodeStatusUnknown", message: "Kubelet stopped posting node status." };
    const lastHeartbeatTime = before?.lastHeartbeatTime ?? node.metadata.creationTimestamp;
    return [{ type, status: "Unknown", ...words, lastHeartbeatTime, lastTransitionTime: now }];
  });
  return changed.length === 0 ? undefined : changed;
}

/** The taints that follow from a node's conditions. */
function wanted(node: Node): readonly Pick<Taint, "key" | "effect">[] {
  const taints: Pick<Taint, "key" | "effect">[] = [];
  for (const { type, status } of node.status?.conditions ?? []) {
    const pressure = PRESSURES[type];
    if (pressure !== undefined && status === "True") taints.push({ key: pressure, effect: "NoSchedule" });
    if (type !== "Ready" || status === "True") continue;
    const key = status === "False" ? NOT_READY : UNREACHABLE;
    taints.push({ key, effect: "NoSchedule" }, { key, effect: "NoExecute" });
  }
  if (node.spec?.unschedulable === true) taints.push({ key: CORDONED, effect: "NoSchedule" });
  return taints;
}
const same = (a: Pick<Taint, "key" | "effect">, b: Pick<Taint, "key" | "effect">): boolean => a.key === b.key && a.effect === b.effect;

interface TaintPlan {
  /** The whole list that the node should have; undefined: it has it. */
  readonly taints: readonly Taint[] | undefined;
  /** An evicting taint has to be added or removed later: the eviction rate did not allow it, or no check is due. */
  readonly held: boolean;
}
interface Evictions {
  /** No node of the cluster sends heartbeats. Then this controller is cut off, and taints that evict pods are removed. */
  readonly cutOff: boolean;
  /** Whether this is a check of the node's health. Only those remove evicting taints from a ready node (monitorNodeHealth). */
  readonly isCheck: boolean;
  /** Called only if an evicting taint would be added. */
  readonly mayEvict: () => boolean;
}
/** Taints of others are left alone. */
export function taintPlan(node: Node, now: string, { cutOff, isCheck, mayEvict }: Evictions): TaintPlan {
  const has = node.spec?.taints ?? [];
  const meant = wanted(node);
  const want = cutOff ? meant.filter((t) => t.effect !== "NoExecute") : meant;
  const added: Taint[] = [];
  let held = false;
  for (const taint of want) {
    if (has.some((t) => same(t, taint))) continue;
    // The node has one of the two evicting taints already, so only its key changes.
    const evicts = has.some((t) => t.effect === "NoExecute" && (t.key === NOT_READY || t.key === UNREACHABLE));
    if (taint.effect === "NoExecute" && !evicts && !mayEvict()) held = true;
    else added.push({ ...taint, timeAdded: now });
  }
  const stale = has.filter((t) => OURS.has(t.key) && !want.some((w) => same(w, t)));
  const removed = isCheck || readyOf(node) !== "True" ? stale : stale.filter((t) => t.effect !== "NoExecute");
  const kept = has.filter((t) => !removed.includes(t));
  return { taints: added.length + removed.length === 0 ? undefined : [...kept, ...added], held: held || removed.length < stale.length };
}

/** Labels of the old names follow the new ones. */
const FOLLOWING = [
  ["kubernetes.io/os", "beta.kubernetes.io/os"],
  ["kubernetes.io/arch", "beta.kubernetes.io/arch"],
] as const;
export function labelPlan(node: Node): Readonly<Record<string, string>> | undefined {
  const labels = node.metadata.labels ?? {};
  const changed = FOLLOWING.filter(([from, to]) => labels[from] !== undefined && labels[to] !== labels[from]);
  return changed.length === 0 ? undefined : Object.fromEntries(changed.map(([from, to]) => [to, labels[from] as string]));
}

/** What a node should have besides; undefined: it has it. */
export interface NodeChanges {
  readonly taints?: readonly Taint[] | undefined;
  readonly labels?: Readonly<Record<string, string>> | undefined;
  readonly annotations?: Readonly<Record<string, string>> | undefined;
  /** One a family. */
  readonly podRanges?: readonly string[] | undefined;
}
/** All of it in one write; undefined: nothing is to be written. */
export function nodePatch({ metadata: { resourceVersion } }: Node, changes: NodeChanges): object | undefined {
  const { taints, labels, annotations, podRanges } = changes;
  if ([taints, labels, annotations, podRanges].every((change) => change === undefined)) return undefined;
  return {
    // A patch replaces the whole list: the resourceVersion prevents the loss of a taint that was added meanwhile.
    metadata: { ...(taints && { resourceVersion }), ...(labels && { labels }), ...(annotations && { annotations }) },
    spec: {
      ...(taints && { taints: taints.length === 0 ? null : taints }),
      ...(podRanges !== undefined && { podCIDR: podRanges[0], podCIDRs: podRanges }),
    },
  };
}

export interface Zone {
  readonly nodes: number;
  readonly notReady: number;
}
export interface EvictionLimits {
  readonly perSecond: number;
  readonly secondaryPerSecond: number;
  readonly unhealthyShare: number;
  readonly largeZone: number;
}
const ZONE = "topology.kubernetes.io/zone";
const REGION = "topology.kubernetes.io/region";
const EXCLUDED = "node.kubernetes.io/exclude-disruption";
/** Whether the node is included in its zone's health. */
export const countsForZone = ({ metadata: { labels = {} } }: Node): boolean => labels[EXCLUDED] === undefined;
export const zoneNameOf = ({ metadata: { labels = {} } }: Node): string => `${labels[REGION] ?? ""}/${labels[ZONE] ?? ""}`;
/** Health of a node's zone. */
export function zoneOf(node: Node, all: readonly Node[]): Zone {
  const name = zoneNameOf(node);
  const nodes = all.filter((other) => countsForZone(other) && zoneNameOf(other) === name);
  return { nodes: nodes.length, notReady: nodes.filter((other) => readyOf(other) !== "True").length };
}

/** Nodes per second whose pods may be evicted in a zone, as long as other zones send heartbeats. */
export function evictionRate(zone: Zone, limits: EvictionLimits): number {
  if (zone.notReady === zone.nodes) return limits.perSecond;
  if (zone.notReady > 2 && zone.notReady / zone.nodes >= limits.unhealthyShare)
    return zone.nodes > limits.largeZone ? limits.secondaryPerSecond : 0;
  return limits.perSecond;
}

/** A hollow node with slower heartbeats has a longer Lease, and its grace period grows with it. Kubernetes ignores a Lease's duration. */
export function heartbeatFactor(node: Node, lease: Lease | undefined): number {
  if (node.metadata.labels?.["trimast.dev/hollow"] !== "true") return 1;
  return Math.max(1, (lease?.spec?.leaseDurationSeconds ?? 0) / KUBELET_LEASE_SECONDS);
}
