// Turns the scheduler's reasons for rejecting a pod into advice, for the dashboard's page that explains why a pod is pending.

/** By how much a node is too small for a pod, in the form that `trimast why --json` prints. */
export interface Shortage {
  readonly reason: string;
  readonly resource: string;
  /** The amount that the pod requests. Like `free`, `missing` and `allocatable`, it is a formatted quantity such as "500m". */
  readonly asked: string;
  readonly free: string;
  readonly missing: string;
  readonly allocatable: string;
  /** The fraction of the pod's request that is free, from 0 to 1. */
  readonly share: number;
  /** True if the request would not fit even on the empty node. */
  readonly exceedsNode: boolean;
  /** A summary such as "asks for 500m, has 200m free of 4". */
  readonly text: string;
}

/** One scheduler plugin's reasons for rejecting a node. */
export interface PluginRefusal {
  readonly plugin: string;
  readonly reasons: readonly string[];
  readonly shortages?: readonly Shortage[];
}

/** The scheduler's filter results and scores for one node. */
export interface NodeResult {
  readonly node: string;
  readonly refusals: readonly PluginRefusal[];
  readonly scores: readonly { readonly plugin: string; readonly score: number }[];
  readonly total: number;
}

/** Maps each scheduler plugin to the change that would make it accept the pod. */
const REMEDIES: Readonly<Record<string, (node: string) => string>> = {
  TaintToleration: (node) => `tolerate the taint, or remove it: kubectl taint nodes ${node} KEY-`,
  NodeAffinity: () => "add the required labels to a node, or change the pod's nodeSelector or affinity",
  NodeUnschedulable: (node) => `let the node take pods again: kubectl uncordon ${node}`,
  InterPodAffinity: () => "change the pod's affinity to other pods, or start those that it wants to be near",
  PodTopologySpread: () => "add nodes to the zones that have fewer pods, or allow a larger maxSkew",
  NodePorts: () => "use another hostPort, or a service",
  VolumeBinding: () => "provide a volume that fits the claim, or another StorageClass",
  VolumeZone: () => "a volume of this pod is in another zone: add a node there",
  DynamicResources: () => "provide a device that fits the claim",
  NodeName: () => "the pod is pinned to a node: remove spec.nodeName",
};

function adviseOnShortage({ resource, asked, free, missing, allocatable, share, exceedsNode }: Shortage): string {
  if (resource === "pods") return `the node takes ${allocatable} pods and is full: delete one of them, or add a node`;
  const lowerRequestAdvice = share > 0 ? `lower the pod's request of ${resource} from ${asked} to ${free} or less, or ` : "";
  if (exceedsNode)
    return `${lowerRequestAdvice}add a node with at least ${asked} of ${resource}; even empty, this one has only ${allocatable}`;
  return `${lowerRequestAdvice}free ${missing} of ${resource} by deleting other pods there, or add a node`;
}

/** Lists everything that must change for `node` to accept the pod. `node` is empty if the pod was refused for all nodes at once. */
export const listRemedies = (refusals: readonly PluginRefusal[], node: string): readonly string[] =>
  refusals.flatMap(({ plugin, reasons, shortages = [] }) =>
    shortages.length > 0 ? shortages.map(adviseOnShortage) : [REMEDIES[plugin]?.(node) ?? `${plugin} says: ${reasons.join(", ")}`],
  );

/** Returns the node with the fewest reasons for refusing the pod and, among those, the smallest shortage. */
export function closestFittingNode(nodes: readonly NodeResult[]): NodeResult | undefined {
  const countReasons = ({ refusals }: NodeResult): number => refusals.flatMap(({ reasons }) => reasons).length;
  const sumShortages = ({ refusals }: NodeResult): number =>
    refusals.flatMap(({ shortages = [] }) => shortages).reduce((sum, shortage) => sum + weighShortage(shortage), 0);
  return [...nodes].sort((a, b) => countReasons(a) - countReasons(b) || sumShortages(a) - sumShortages(b))[0];
}

/** A shortage weighs more if deleting other pods could not make enough room. */
function weighShortage({ share, exceedsNode }: Shortage): number {
  const missingShare = 1 - share;
  return exceedsNode ? missingShare + 1 : missingShare;
}
