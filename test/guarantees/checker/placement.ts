import type { Node, NodeSelectorRequirement, Pod, PodAffinityTerm, TopologySpreadConstraint } from "../../../src/kube/api/index.ts";
import { hasEnded, hasLabels, isActive, milliCpuOf, selects, sum, thousandthsOf } from "./objects.ts";
import { existing } from "./past.ts";
import { demand, on, type Rule, type Verdict } from "./rule.ts";

interface Binding {
  readonly pod: Pod;
  readonly node: Node;
  readonly nodes: readonly Node[];
  /** The other pods that hold a place now. */
  readonly placed: readonly Pod[];
  /** The other pods that the scheduler may count. Bindings are stored out of order, so it may have placed an unbound one anywhere. */
  readonly assumed: readonly Pod[];
}
const onBinding = (judge: (binding: Binding) => Verdict | undefined): Rule =>
  on("bind", "Pod", (pod, past) => {
    const nodes = past.all("Node", pod).map(({ now }) => now);
    const node = nodes.findLast(({ metadata }) => metadata.name === pod.now.spec.nodeName);
    if (node === undefined) return demand(false, `${pod.now.spec.nodeName} is not among the nodes that it selects`);
    const others = past.all("Pod", pod).filter((each) => each !== pod);
    const placed = existing(others).filter((each) => each.spec.nodeName !== undefined && !hasEnded(each));
    const assumed = others.flatMap((each) => past.recent(each).slice(-1));
    return judge({ pod: pod.now, node, nodes, placed, assumed });
  });

const neighborsOf = ({ pod, placed }: Binding): readonly Pod[] => placed.filter(({ spec }) => spec.nodeName === pod.spec.nodeName);
const domainOf = ({ nodes }: Binding, pod: Pod, key: string): string | undefined =>
  nodes.find(({ metadata }) => metadata.name === pod.spec.nodeName)?.metadata.labels?.[key];
const isNear = (binding: Binding, other: Pod, { topologyKey }: { readonly topologyKey: string }): boolean =>
  domainOf(binding, other, topologyKey) === binding.node.metadata.labels?.[topologyKey];
const hostPortsOf = (pod: Pod): readonly string[] =>
  pod.spec.containers.flatMap(({ ports = [] }) =>
    ports.filter(({ hostPort }) => hostPort).map((port) => `${port.hostPort}/${port.protocol}`),
  );
const termsOf = (pod: Pod, kind: "podAffinity" | "podAntiAffinity"): readonly PodAffinityTerm[] =>
  pod.spec.affinity?.[kind]?.requiredDuringSchedulingIgnoredDuringExecution ?? [];

function meets({ metadata }: Node, { key, operator, values = [] }: NodeSelectorRequirement): boolean {
  if (operator !== "In" && operator !== "NotIn") throw new Error(`the checker cannot read the operator ${operator}`);
  return values.includes((key === "metadata.name" ? metadata.name : metadata.labels?.[key]) ?? "") === (operator === "In");
}

function isSpread(binding: Binding, constraint: TopologySpreadConstraint): boolean {
  const { topologyKey, labelSelector, maxSkew } = constraint;
  const here = [binding.pod, ...binding.placed].filter(
    (pod) => isActive(pod) && selects(labelSelector, pod) && isNear(binding, pod, constraint),
  );
  const counted = [binding.pod, ...binding.assumed].filter((pod) => selects(labelSelector, pod));
  const countIn = (domain: string | undefined): number => counted.filter((pod) => domainOf(binding, pod, topologyKey) === domain).length;
  const domains = new Set(binding.nodes.map(({ metadata }) => metadata.labels?.[topologyKey]));
  const lacking = sum([...domains].map((domain) => Math.max(0, here.length - maxSkew - countIn(domain))));
  return lacking <= countIn(undefined);
}

export const PLACEMENT_RULES = {
  "node capacity": onBinding((binding) => {
    const pods = [binding.pod, ...neighborsOf(binding)];
    const { cpu, pods: places } = binding.node.status?.allocatable ?? {};
    const used = sum(pods.map(milliCpuOf));
    return demand(
      used <= thousandthsOf(cpu) && pods.length <= Number(places),
      `its node has ${pods.length} of ${places} pods, with ${used}m of ${cpu} CPUs`,
    );
  }),

  "host port": onBinding((binding) => {
    const ports = hostPortsOf(binding.pod);
    const taken = neighborsOf(binding)
      .flatMap(hostPortsOf)
      .find((port) => ports.includes(port));
    return ports.length === 0 ? undefined : demand(taken === undefined, `${taken} is taken on its node`);
  }),

  "node affinity": onBinding(({ pod, node }) => {
    const terms = pod.spec.affinity?.nodeAffinity?.requiredDuringSchedulingIgnoredDuringExecution?.nodeSelectorTerms;
    const fits = terms?.some(({ matchExpressions = [], matchFields = [] }) =>
      [...matchExpressions, ...matchFields].every((each) => meets(node, each)),
    );
    return demand(fits !== false && hasLabels(node, pod.spec.nodeSelector), `it does not select ${node.metadata.name}`);
  }),

  "pod affinity": onBinding((binding) => {
    const { pod, placed, assumed } = binding;
    const terms = termsOf(pod, "podAffinity");
    const isFirst = ({ labelSelector }: PodAffinityTerm): boolean =>
      selects(labelSelector, pod) && !placed.some((each) => selects(labelSelector, each));
    const isMet = (term: PodAffinityTerm): boolean =>
      assumed.some((each) => selects(term.labelSelector, each) && (each.spec.nodeName === undefined || isNear(binding, each, term)));
    return terms.length === 0
      ? undefined
      : demand(
          terms.every((term) => isFirst(term) || isMet(term)),
          "no pod that it requires is near",
        );
  }),

  "pod anti-affinity": onBinding((binding) => {
    const against = (a: Pod, b: Pod) => termsOf(a, "podAntiAffinity").filter(({ labelSelector }) => selects(labelSelector, b));
    const pairs = binding.placed.flatMap((other) =>
      [...against(binding.pod, other), ...against(other, binding.pod)].map((term) => ({ other, term })),
    );
    const clash = pairs.find(({ other, term }) => isNear(binding, other, term));
    return pairs.length === 0 ? undefined : demand(clash === undefined, `it is placed near ${clash?.other.metadata.name}`);
  }),

  "topology spread": onBinding((binding) => {
    const required = binding.pod.spec.topologySpreadConstraints?.filter(({ whenUnsatisfiable }) => whenUnsatisfiable === "DoNotSchedule");
    return (
      required &&
      demand(
        required.every((each) => isSpread(binding, each)),
        `it exceeds maxSkew on ${binding.node.metadata.name}`,
      )
    );
  }),
} satisfies Record<string, Rule>;
