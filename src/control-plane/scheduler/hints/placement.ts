import type { Node, Taint } from "../../../kube/api/index.ts";
import { type KubeObject, matchesLabels } from "../../../kube/meta/index.ts";
import {
  type AffinityTerm,
  fits,
  isTolerated,
  type Labels,
  NodeInfo,
  type PodInfo,
  type SpreadConstraint,
  termSelects,
} from "../cycle/index.ts";
import { areSame, type ClusterEvent } from "./events.ts";
import type { HintContext } from "./hints.ts";

const CORDONED: Taint = { key: "node.kubernetes.io/unschedulable", effect: "NoSchedule" };
const specOf = (node: KubeObject): NonNullable<Node["spec"]> => (node as unknown as Node).spec ?? {};
const labelsOf = ({ metadata: { labels = {} } }: KubeObject): Labels => labels;
const hasNewTolerations = (event: ClusterEvent): boolean =>
  event.kind === "updated" && (event.old.spec.tolerations ?? []).length !== (event.pod.spec.tolerations ?? []).length;

export const nameHint = (event: ClusterEvent): boolean => event.kind === "nodeAdded";

export function cordonHint(event: ClusterEvent, pod: PodInfo): boolean {
  if (event.kind === "updated") return hasNewTolerations(event) && isTolerated(CORDONED, pod.spec.tolerations ?? []);
  const isOpen = (node: KubeObject): boolean => specOf(node).unschedulable !== true;
  return event.kind === "nodeAdded" ? isOpen(event.node) : event.kind === "nodeChanged" && isOpen(event.node) && !isOpen(event.old);
}
export function taintHint(event: ClusterEvent, pod: PodInfo): boolean {
  const admits = (node: KubeObject): boolean =>
    (specOf(node).taints ?? []).every((taint) => taint.effect === "PreferNoSchedule" || isTolerated(taint, pod.spec.tolerations ?? []));
  if (event.kind === "nodeAdded") return admits(event.node);
  if (event.kind === "nodeChanged") return event.aspects.has("taints") && admits(event.node) && !admits(event.old);
  return hasNewTolerations(event);
}
export function selectorHint(event: ClusterEvent, pod: PodInfo): boolean {
  const selects = (node: KubeObject): boolean => pod.requiredNodes?.({ name: node.metadata.name ?? "", labels: labelsOf(node) }) ?? true;
  if (event.kind === "nodeAdded") return selects(event.node);
  // A pod without a selector was rejected by one of the scheduler's profile, which may select the node now.
  const wasSelected = (node: KubeObject): boolean => pod.requiredNodes !== undefined && selects(node);
  return event.kind === "nodeChanged" && event.aspects.has("labels") && selects(event.node) && !wasSelected(event.old);
}
export function portsHint(event: ClusterEvent, pod: PodInfo): boolean {
  if (event.kind !== "podGone" || event.pod.ports.length === 0) return event.kind === "nodeAdded";
  const node = new NodeInfo("");
  node.addPod(event.pod);
  return pod.ports.some((port) => node.isPortTaken(port));
}

/** Read once for all pods that wait. */
const empty = new WeakMap<KubeObject, NodeInfo>();
function emptyNode(object: KubeObject): NodeInfo {
  const known = empty.get(object);
  if (known !== undefined) return known;
  const info = new NodeInfo(object.metadata.name ?? "");
  info.setNode(object);
  empty.set(object, info);
  return info;
}
/** Amounts of what the pod asks for, in one order. */
function amountsFor({ requests: { actual } }: PodInfo, of: NodeInfo["allocatable"]): readonly number[] {
  const usual = (["milliCpu", "memory", "ephemeralStorage"] as const).map((name) => (actual[name] > 0 ? of[name] : 0));
  return [...usual, ...[...actual.others].map(([name, amount]) => (amount > 0 ? (of.others.get(name) ?? 0) : 0))];
}
const isMore = (now: readonly number[], before: readonly number[]): boolean => now.some((amount, i) => amount > (before[i] as number));
export function fitHint(event: ClusterEvent, pod: PodInfo, { isDevice }: HintContext): boolean {
  switch (event.kind) {
    case "podGone":
      return true;
    case "podChanged":
      return isMore(amountsFor(pod, event.old.requests.actual), amountsFor(pod, event.pod.requests.actual));
    case "updated":
      return isMore(amountsFor(event.old, event.old.requests.actual), amountsFor(event.old, event.pod.requests.actual));
    case "nodeAdded":
      return fits(pod, emptyNode(event.node), isDevice) === undefined;
    case "nodeChanged": {
      if (!event.aspects.has("allocatable")) return false;
      const [was, is] = [emptyNode(event.old), emptyNode(event.node)];
      if (fits(pod, is, isDevice) !== undefined) return false;
      const isGivenByClaim = [...pod.requests.actual.others.keys()].some(
        (name) => (is.allocatable.others.get(name) ?? 0) === 0 && isDevice(name),
      );
      return is.maxPods > was.maxPods || isGivenByClaim || isMore(amountsFor(pod, is.allocatable), amountsFor(pod, was.allocatable));
    }
    default:
      return false;
  }
}

/** Pods without constraints of their own were rejected by those of the profile, which every pod and node may concern. */
export function spreadHint(event: ClusterEvent, pod: PodInfo): boolean {
  const hard = pod.spread.filter(({ isHard }) => isHard);
  const counts = ({ selector }: SpreadConstraint, { labels }: PodInfo): boolean =>
    selector !== undefined && matchesLabels(selector, labels);
  switch (event.kind) {
    case "podAdded":
    case "podGone":
      return event.pod.namespace === pod.namespace && (hard.length === 0 || hard.some((constraint) => counts(constraint, event.pod)));
    case "podChanged":
    case "updated":
      if (event.pod.namespace !== pod.namespace) return false;
      if (hasNewTolerations(event) && hard.some(({ honorsTaints }) => honorsTaints)) return true;
      if (areSame(event.old.labels, event.pod.labels)) return false;
      return hard.length === 0 || hard.some((constraint) => counts(constraint, event.old) !== counts(constraint, event.pod));
    case "nodeAdded":
    case "nodeGone":
      return hasKeys(event.node, hard);
    case "nodeChanged": {
      if (hasKeys(event.old, hard) !== hasKeys(event.node, hard)) return true;
      const isMoved = hard.length === 0 || hard.some(({ topologyKey: key }) => labelsOf(event.old)[key] !== labelsOf(event.node)[key]);
      return (
        hasKeys(event.node, hard) &&
        ((event.aspects.has("labels") && isMoved) || !areSame(specOf(event.old).taints, specOf(event.node).taints))
      );
    }
    default:
      return false;
  }
}
const hasKeys = (node: KubeObject, constraints: readonly SpreadConstraint[]): boolean =>
  constraints.every(({ topologyKey }) => labelsOf(node)[topologyKey] !== undefined);

export function affinityHint(event: ClusterEvent, pod: PodInfo, { labelsOf: ofNamespace }: HintContext): boolean {
  const all = (terms: readonly AffinityTerm[], other: PodInfo): boolean =>
    terms.length > 0 && terms.every((term) => termSelects(term, other, ofNamespace));
  switch (event.kind) {
    case "podAdded":
      return all(pod.affinity, event.pod);
    case "podGone":
      return all(pod.antiAffinity, event.pod) || all(event.pod.antiAffinity, pod);
    case "podChanged":
      return (
        (!all(pod.affinity, event.old) && all(pod.affinity, event.pod)) ||
        (all(pod.antiAffinity, event.old) && !all(pod.antiAffinity, event.pod))
      );
    case "updated":
      return !areSame(event.old.labels, event.pod.labels);
    case "nodeAdded":
      return pod.antiAffinity.length > 0 || pod.affinity.some(({ topologyKey }) => labelsOf(event.node)[topologyKey] !== undefined);
    case "nodeChanged":
      return event.aspects.has("labels") && isOtherDomain(event.old, event.node, pod);
    default:
      return event.kind === "namespace";
  }
}
/** The node joined a domain that the pod looks for, or left one that it avoids. */
function isOtherDomain(old: KubeObject, node: KubeObject, { affinity, antiAffinity }: PodInfo): boolean {
  const values = ({ topologyKey }: AffinityTerm) => [labelsOf(old)[topologyKey], labelsOf(node)[topologyKey]] as const;
  const joins = affinity.map(values).some(([was, is]) => is !== undefined && is !== was);
  return joins || antiAffinity.map(values).some(([was, is]) => was !== undefined && is !== was);
}
