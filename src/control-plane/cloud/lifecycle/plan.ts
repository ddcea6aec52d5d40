import type { Node, Taint } from "../../../kube/api/index.ts";

const SHUTDOWN = "node.cloudprovider.kubernetes.io/shutdown";

export const isReady = ({ status }: Node): boolean => status?.conditions?.find(({ type }) => type === "Ready")?.status === "True";

/** Keeps new pods away from a node whose instance is stopped; undefined: the node's taints say it already. */
export function shutdownPatch({ metadata, spec }: Node, isStopped: boolean): object | undefined {
  const taints: readonly Taint[] = spec?.taints ?? [];
  const others = taints.filter(({ key }) => key !== SHUTDOWN);
  if (others.length < taints.length === isStopped) return undefined;
  const wanted = isStopped ? [...others, { key: SHUTDOWN, effect: "NoSchedule" }] : others;
  // As in `initialPatch`.
  return { metadata: { resourceVersion: metadata.resourceVersion }, spec: { taints: wanted.length === 0 ? null : wanted } };
}
