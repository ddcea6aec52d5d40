import type { Taint } from "../../../kube/api/index.ts";
import { tolerates } from "../../../kube/meta/index.ts";
import type { TolerationShape } from "./shapes.ts";

export const isTolerated = (taint: Taint, tolerations: readonly TolerationShape[]): boolean => tolerations.some((t) => tolerates(t, taint));

/** The first taint that keeps a pod away; those that only prefer something else are left out. */
export const untolerated = (taints: readonly Taint[], tolerations: readonly TolerationShape[]): Taint | undefined =>
  taints.find((taint) => taint.effect !== "PreferNoSchedule" && !isTolerated(taint, tolerations));
