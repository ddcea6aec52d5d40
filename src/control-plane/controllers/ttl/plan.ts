import type { Node } from "../../../kube/api/index.ts";

/**
 * How long kubelets may keep secrets and config maps, by the number of nodes. The steps overlap: a cluster whose size moves a little around one
 * of them does not write to all its nodes each time. Source: the ttl controller's steps.
 */
const STEPS = [
  { from: 0, to: 100, seconds: 0 },
  { from: 90, to: 500, seconds: 15 },
  { from: 450, to: 1_000, seconds: 30 },
  { from: 900, to: 2_000, seconds: 60 },
  { from: 1_800, to: Number.POSITIVE_INFINITY, seconds: 300 },
] as const;

const ANNOTATION = "node.alpha.kubernetes.io/ttl";
/** Tells kubelets by an annotation how long they may keep what they read; undefined: it says so already. */
export function ttlPlan(node: Node, nodes: number): Readonly<Record<string, string>> | undefined {
  const said = node.metadata.annotations?.[ANNOTATION];
  if (STEPS.some(({ from, to, seconds }) => String(seconds) === said && from <= nodes && nodes <= to)) return undefined;
  return { [ANNOTATION]: String(STEPS.find(({ to }) => nodes <= to)?.seconds) };
}
