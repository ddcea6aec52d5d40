import { join } from "node:path";
import type { Container, ContainerState, ContainerStatus, Image, Labels, PodSandbox, PodSandboxStatus } from "../cri/api/index.ts";
import type { StoredImage } from "../images/index.ts";
import type { ContainerEnd, ContainerRecord, PodRecord } from "./records.ts";

/** Records as the interface's answers. */

export const podOf = ({ id, config, createdMs, isStopped }: PodRecord): PodSandbox => ({
  id,
  identity: config.identity,
  isReady: !isStopped,
  createdMs,
  labels: config.labels,
  annotations: config.annotations,
});
export const podStatusOf = (pod: PodRecord): PodSandboxStatus => ({
  ...podOf(pod),
  ips: [pod.address ?? [], pod.secondAddress ?? []].flat(),
  namespaces: pod.config.namespaces,
});

export const containerOf = ({ id, podSandboxId, config, image, createdMs }: ContainerRecord, state: ContainerState): Container => ({
  id,
  podSandboxId,
  name: config.name,
  attempt: config.attempt,
  imageRef: image.ref,
  imageId: image.id ?? "",
  state,
  createdMs,
  labels: config.labels,
  annotations: config.annotations,
});
export function containerStatusOf(
  record: ContainerRecord,
  now: { readonly state: ContainerState; readonly end: ContainerEnd | undefined; readonly logDirectory: string },
): ContainerStatus {
  const { config, user, image, startedMs } = record;
  const { end } = now;
  return {
    ...containerOf(record, now.state),
    image: image.name,
    startedMs,
    finishedMs: end?.finishedMs ?? 0,
    exitCode: end?.exitCode ?? 0,
    reason: end?.reason ?? "",
    message: end?.message ?? "",
    mounts: config.mounts,
    logPath: config.logPath === "" ? "" : join(now.logDirectory, config.logPath),
    resources: config.resources,
    user: { uid: user.uid, gid: user.gid, supplementalGroups: user.additionalGids },
  };
}

export function imageOf({ id, tags, digests, sizeBytes, config }: StoredImage): Image {
  const [user = ""] = config.user.split(":");
  return {
    id,
    tags,
    digests,
    sizeBytes,
    user: user === "" ? undefined : /^\d+$/.test(user) ? { uid: Number(user) } : { name: user },
    isPinned: false,
  };
}

export const selects =
  (labels: Labels) =>
  (item: { readonly labels: Labels }): boolean =>
    Object.entries(labels).every(([name, value]) => item.labels[name] === value);
