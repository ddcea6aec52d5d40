import type { Pod } from "../../../kube/api/index.ts";
import { asWhole, formatQuantity, type JsonObject, podAmounts } from "../../../kube/meta/index.ts";
import { containersOf, wholeOf } from "../config/index.ts";
import { diskBytesOf, type PodLoad } from "../usage/index.ts";

const RESOURCE = "ephemeral-storage";

/** Whether anything of a pod has a limit of what it may write. */
export const hasStorageLimits = (pod: Pod): boolean =>
  (pod.spec.volumes ?? []).some(({ emptyDir }) => emptyDir?.sizeLimit !== undefined && emptyDir.medium !== "Memory") ||
  containersOf(pod).some(({ resources }) => resources?.limits?.[RESOURCE] !== undefined);

export interface StorageFault {
  /** The kubelet's name for the limit. */
  readonly signal: "emptydirfs.limit" | "ephemeralpodfs.limit" | "ephemeralcontainerfs.limit";
  readonly message: string;
}
/** Which limit of local storage a pod has passed, in the kubelet's words. */
export function storageFault(load: PodLoad): StorageFault | undefined {
  const { pod, containers, volumes } = load;
  for (const { name, emptyDir } of pod.spec.volumes ?? []) {
    const used = volumes.find((v) => v.name === name)?.bytes ?? 0;
    const limit = emptyDir?.sizeLimit;
    if (limit !== undefined && wholeOf(limit) > 0 && used > wholeOf(limit))
      return { signal: "emptydirfs.limit", message: `Usage of EmptyDir volume "${name}" exceeds the limit "${limit}". ` };
  }
  const total = podAmounts(pod.spec as unknown as JsonObject, "limits").get(RESOURCE);
  if (total !== undefined && diskBytesOf(load) > Number(asWhole(total)))
    return {
      signal: "ephemeralpodfs.limit",
      message: `Pod ephemeral local storage usage exceeds the total limit of containers ${formatQuantity(total)}. `,
    };
  const greedy = containers.find((c) => {
    const limit = containersOf(pod).find(({ name }) => name === c.name)?.resources?.limits?.[RESOURCE];
    return limit !== undefined && c.diskBytes + c.logBytes > wholeOf(limit);
  });
  if (greedy === undefined) return undefined;
  const limit = containersOf(pod).find(({ name }) => name === greedy.name)?.resources?.limits?.[RESOURCE] ?? "";
  return {
    signal: "ephemeralcontainerfs.limit",
    message: `Container ${greedy.name} exceeded its local ephemeral storage limit "${limit}". `,
  };
}
