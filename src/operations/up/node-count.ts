import { listVolumes, localVolumes } from "../../cluster/directory/index.ts";
import * as CLUSTER_LIMITS from "../../cluster/limits/index.ts";
import { containerNodeNames } from "../../cluster/processes/index.ts";
import type { ClusterSpec } from "../../cluster/settings/index.ts";
import { OperationError } from "../base/index.ts";

/** Such nodes need a runtime; and one that is no longer asked for may have volumes that exist nowhere else. */
export function validateContainerNodes(dataDir: string, { runtime, containerNodes: count = runtime && 1 }: ClusterSpec): void {
  if (count === undefined) return;
  if (runtime === undefined)
    throw new OperationError("wrongValue", `${count} nodes that run containers need a runtime`, {
      fix: "add --runtime containers",
    });
  const all = containerNodeNames(dataDir, CLUSTER_LIMITS.CONTAINER_NODES_MAX);
  const lost = localVolumes(dataDir).filter(({ node }) => all.indexOf(node) >= count);
  const last = Math.max(...lost.map(({ node }) => all.indexOf(node) + 1));
  if (lost.length > 0)
    throw new OperationError("wrongValue", `${all[last - 1]} would not come back, and has ${listVolumes(lost)}`, {
      fix: `trimast up --container-nodes ${last}, then delete these claims, or leave it so`,
    });
}
