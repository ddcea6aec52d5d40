import {
  type ContainerInit,
  type ContainerStatsInit,
  type ContainerStatusInit,
  type ImageInit,
  type PodSandboxInit,
  PodSandboxState,
  type PodSandboxStatusInit,
} from "../../../lib/wire/gen/cri-runtime.ts";
import type { Container, ContainerState, ContainerStatus, ContainerUsage, Image, PodSandbox, PodSandboxStatus } from "../api/index.ts";
import { toEntries, toMount, toNamespaces, toNanos, toResources } from "../messages/index.ts";

/** Domain types as the interface's messages. */

const STATES: Readonly<Record<ContainerState, number>> = { created: 0, running: 1, exited: 2, unknown: 3 };

export const podMessage = (pod: PodSandbox): PodSandboxInit => ({
  id: pod.id,
  metadata: pod.identity,
  state: pod.isReady ? PodSandboxState.SANDBOX_READY : PodSandboxState.SANDBOX_NOTREADY,
  createdAt: toNanos(pod.createdMs),
  labels: toEntries(pod.labels),
  annotations: toEntries(pod.annotations),
});
export const podStatusMessage = (pod: PodSandboxStatus): PodSandboxStatusInit => ({
  ...podMessage(pod),
  network: { ip: pod.ips[0] ?? "", additionalIps: pod.ips.slice(1).map((ip) => ({ ip })) },
  linux: { namespaces: { options: toNamespaces(pod.namespaces) } },
});

export const containerMessage = (container: Container): ContainerInit => ({
  id: container.id,
  podSandboxId: container.podSandboxId,
  metadata: { name: container.name, attempt: container.attempt },
  image: { image: container.imageRef },
  imageRef: container.imageRef,
  imageId: container.imageId,
  state: STATES[container.state],
  createdAt: toNanos(container.createdMs),
  labels: toEntries(container.labels),
  annotations: toEntries(container.annotations),
});

export const containerStatusMessage = (status: ContainerStatus): ContainerStatusInit => ({
  id: status.id,
  metadata: { name: status.name, attempt: status.attempt },
  state: STATES[status.state],
  createdAt: toNanos(status.createdMs),
  startedAt: toNanos(status.startedMs),
  finishedAt: toNanos(status.finishedMs),
  exitCode: status.exitCode,
  image: { image: status.image },
  imageRef: status.imageRef,
  imageId: status.imageId,
  reason: status.reason,
  message: status.message,
  labels: toEntries(status.labels),
  annotations: toEntries(status.annotations),
  mounts: status.mounts.map((mount) => toMount(mount)),
  logPath: status.logPath,
  resources: status.resources && { linux: toResources(status.resources) },
  user: status.user && { linux: status.user },
});

export const usageMessage = (usage: ContainerUsage, container: Container | undefined): ContainerStatsInit => {
  const timestamp = toNanos(usage.atMs);
  return {
    attributes: {
      id: usage.id,
      metadata: { name: usage.name, attempt: container?.attempt },
      labels: toEntries(container?.labels ?? {}),
      annotations: toEntries(container?.annotations ?? {}),
    },
    cpu: { timestamp, usageCoreNanoSeconds: { nanoseconds: BigInt(Math.floor(usage.cpuNanos)) } },
    memory: { timestamp, workingSetBytes: { value: usage.memoryWorkingSetBytes }, rssBytes: { value: usage.memoryRssBytes } },
    writableLayer: { timestamp, usedBytes: { value: usage.diskBytes }, inodesUsed: { value: usage.inodes } },
  };
};

export const imageMessage = (image: Image): ImageInit => ({
  id: image.id,
  repoTags: image.tags,
  repoDigests: image.digests,
  size: image.sizeBytes,
  uid: image.user !== undefined && "uid" in image.user ? { value: image.user.uid } : undefined,
  username: image.user !== undefined && "name" in image.user ? image.user.name : "",
  pinned: image.isPinned,
});
