import { chmod, mkdir, stat } from "node:fs/promises";
import type { EmptyDirVolumeSource, Pod } from "../../../kube/api/index.ts";
import { minOf } from "../../../lib/base/index.ts";
import { containersOf, hugePageSize, wholeOf } from "../config/index.ts";
import { mountHugePages, mountMemory } from "./mounts.ts";
import { giveTo } from "./ownership.ts";

/** A folder that lives as long as the pod, on the disk or in memory. All users may write there, or the pod's group. */
export async function prepareEmptyDir(path: string, pod: Pod, { medium, sizeLimit }: EmptyDirVolumeSource): Promise<void> {
  await mkdir(path, { recursive: true });
  const pageSize = hugePageSize(medium, pod);
  if (pageSize !== undefined) await mountHugePages(path, pageSize);
  if (medium === "Memory") await mountMemory(path, memoryBytesOf(pod, sizeLimit));
  await openToAll(path, pod.spec.securityContext?.fsGroup);
}
/** Memory keeps its sticky bit: users cannot remove each other's files there. */
export async function openToAll(path: string, group: number | undefined): Promise<void> {
  if (group !== undefined) await giveTo(path, 0, group);
  const sticky = (await stat(path)).mode & STICKY;
  await chmod(path, sticky | (group === undefined ? 0o777 : 0o2777));
}
const STICKY = 0o1000;

/** What is written there counts as memory of the pod, so its limit is one of the volume too. 0: there is none. */
function memoryBytesOf(pod: Pod, sizeLimit: string | undefined): number {
  const limits = containersOf(pod).map((c) => wholeOf(c.resources?.limits?.["memory"]));
  const own = pod.spec.resources?.limits?.["memory"];
  const ofPod = own !== undefined ? wholeOf(own) : limits.includes(0) ? 0 : limits.reduce((sum, bytes) => sum + bytes, 0);
  const bounds = [wholeOf(sizeLimit), ofPod].filter((bytes) => bytes > 0);
  return bounds.length === 0 ? 0 : minOf(bounds);
}
