import type { Node, Toleration } from "../../../kube/api/index.ts";
import { tolerates } from "../../../kube/meta/index.ts";

/**
 * How long a pod may stay on a node with NoExecute taints, in milliseconds: 0 for no longer, undefined for ever. Of the tolerations that
 * fit a taint, the first decides; of several taints, the least time. Source: GetMatchingTolerations, getMinTolerationTime.
 */
export function staysMs(tolerations: readonly Toleration[], node: Node): number | undefined {
  const taints = (node.spec?.taints ?? []).filter((t) => t.effect === "NoExecute");
  let least: number | undefined;
  for (const taint of taints) {
    const used = tolerations.find((t) => tolerates(t, taint));
    if (used === undefined) return 0;
    if (used.tolerationSeconds === undefined) continue;
    const ms = Math.max(0, Number(used.tolerationSeconds) * 1_000);
    least = Math.min(least ?? ms, ms);
  }
  return least;
}

/** A pod that leaves at a time. */
export interface Leaving {
  readonly uid: string;
  readonly atMs: number;
}
/**
 * When a pod leaves, counted from when it was first seen under a taint and not from when the taint was added: a pod that came later has its
 * whole time. Other taints that follow do not begin the time again.
 */
export const leaving = (uid: string, forMs: number, nowMs: number, known: Leaving | undefined): Leaving => ({
  uid,
  atMs: Math.min(nowMs + forMs, known?.uid === uid ? known.atMs : Number.POSITIVE_INFINITY),
});
