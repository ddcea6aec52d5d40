import { IMAGE_MAX_BYTES_PER_CONTAINER, IMAGE_MIN_BYTES, MAX_NODE_SCORE } from "../limits.ts";
import type { NodeInfo } from "../node-info.ts";
import type { CyclePlugin } from "../types.ts";

/** Prefers nodes that have the pod's images. Images on only a few nodes count less, or those nodes would get all pods. */
export const imageLocality: CyclePlugin = {
  name: "ImageLocality",
  scoreAll: ({ images, containers, spec }, cluster, slots, scores) => {
    if (!images.some((name) => cluster.nodesWithImage(name) > 0)) return false;
    const total = cluster.nodes.length;
    const imageVolumes = (spec.volumes ?? []).filter(({ image }) => image !== undefined).length;
    const most = IMAGE_MAX_BYTES_PER_CONTAINER * (containers + imageVolumes);
    const spread = new Map(images.map((name) => [name, cluster.nodesWithImage(name) / total]));
    slots.forEach((slot, i) => {
      const node = cluster.table.at(slot) as NodeInfo;
      let bytes = 0;
      for (const name of images) bytes += Math.trunc((node.images.get(name) ?? 0) * (spread.get(name) ?? 0));
      const within = Math.min(Math.max(bytes, IMAGE_MIN_BYTES), most);
      scores[i] = Math.trunc((MAX_NODE_SCORE * (within - IMAGE_MIN_BYTES)) / (most - IMAGE_MIN_BYTES));
    });
    return true;
  },
};
