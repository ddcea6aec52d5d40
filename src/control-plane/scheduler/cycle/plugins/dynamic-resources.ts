import type { PodInfo } from "../pod-info.ts";
import { normalize } from "../scores.ts";
import type { CyclePlugin, DeviceSearch, Rejection } from "../types.ts";

const NAME = "DynamicResources";
const rejected = (reason: string): Rejection => ({ plugin: NAME, canPreempt: false, reasons: [reason] });
/** The latest search for each pod: its scores come from what its filter found. */
const searches = new WeakMap<PodInfo, DeviceSearch>();

/** A pod runs on a node that has the devices its claims request, best the first of its alternatives. */
export const dynamicResources: CyclePlugin = {
  name: NAME,
  startFilter: (pod, cluster) => {
    const search = cluster.objects.devices?.start(pod);
    if (search === undefined) return undefined;
    if (typeof search === "string") return rejected(search);
    searches.set(pod, search);
    return {
      filter: (node) => {
        const found = search.on(node);
        return typeof found === "string" ? rejected(found) : undefined;
      },
      reservations: (node) => {
        const found = search.on(node);
        return typeof found === "string" ? [] : found;
      },
      release: () => search.releasable,
    };
  },
  startScore: (pod) => {
    const search = searches.get(pod);
    if (search?.hasAlternatives !== true) return undefined;
    return {
      score: (node) => search.scoreOn(node),
      normalize: (scores) => {
        const all = Float64Array.from(scores);
        normalize(all, false);
        scores.length = all.length;
        for (const [i, score] of all.entries()) scores[i] = score;
      },
    };
  },
};
