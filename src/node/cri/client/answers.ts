import {
  PodSandboxState,
  type Container as ProtoContainer,
  type ContainerStats as ProtoContainerStats,
  type ContainerStatus as ProtoContainerStatus,
  type Image as ProtoImage,
  type PodSandbox as ProtoSandbox,
  type PodSandboxStatus as ProtoSandboxStatus,
} from "../../../lib/wire/gen/cri-runtime.ts";
import type { Container, ContainerState, ContainerStatus, ContainerUsage, Image, PodSandbox, PodSandboxStatus } from "../api/index.ts";
import { labelsOf, mountOf, msOf, namespacesOf, resourcesOf } from "../messages/index.ts";

/** The interface's messages as domain types. */

const STATES: readonly ContainerState[] = ["created", "running", "exited", "unknown"];

export const sandboxOf = (s: ProtoSandbox | ProtoSandboxStatus): PodSandbox => ({
  id: s.id,
  identity: s.metadata ?? { name: "", namespace: "", uid: "", attempt: 0 },
  isReady: s.state === PodSandboxState.SANDBOX_READY,
  createdMs: msOf(s.createdAt),
  labels: labelsOf(s.labels),
  annotations: labelsOf(s.annotations),
});
export const sandboxStatusOf = (s: ProtoSandboxStatus): PodSandboxStatus => ({
  ...sandboxOf(s),
  ips: [s.network?.ip ?? "", ...(s.network?.additionalIps ?? []).map(({ ip }) => ip)].filter((ip) => ip !== ""),
  namespaces: namespacesOf(s.linux?.namespaces?.options),
});

export const containerOf = (c: ProtoContainer): Container => ({ ...commonOf(c), podSandboxId: c.podSandboxId });
const commonOf = (c: ProtoContainer | ProtoContainerStatus): Omit<Container, "podSandboxId"> => ({
  id: c.id,
  name: c.metadata?.name ?? "",
  attempt: c.metadata?.attempt ?? 0,
  imageRef: c.imageRef,
  imageId: c.imageId,
  state: STATES[c.state] ?? "unknown",
  createdMs: msOf(c.createdAt),
  labels: labelsOf(c.labels),
  annotations: labelsOf(c.annotations),
});
export const containerStatusOf = (c: ProtoContainerStatus): ContainerStatus => ({
  ...commonOf(c),
  // Runtimes do not repeat it here.
  podSandboxId: "",
  image: c.image?.image ?? "",
  startedMs: msOf(c.startedAt),
  finishedMs: msOf(c.finishedAt),
  exitCode: c.exitCode,
  reason: c.reason,
  message: c.message,
  mounts: c.mounts.map(mountOf),
  logPath: c.logPath,
  resources: c.resources?.linux === undefined ? undefined : resourcesOf(c.resources.linux),
  user: c.user?.linux,
});

export const imageOf = (i: ProtoImage): Image => ({
  id: i.id,
  tags: i.repoTags,
  digests: i.repoDigests,
  sizeBytes: i.size,
  user: i.uid !== undefined ? { uid: i.uid.value } : i.username !== "" ? { name: i.username } : undefined,
  isPinned: i.pinned,
});

export const usageOf = (s: ProtoContainerStats): ContainerUsage => ({
  id: s.attributes?.id ?? "",
  podSandboxId: "",
  name: s.attributes?.metadata?.name ?? "",
  atMs: msOf(s.cpu?.timestamp ?? 0n),
  cpuNanos: Number(s.cpu?.usageCoreNanoSeconds?.nanoseconds ?? 0n),
  memoryWorkingSetBytes: s.memory?.workingSetBytes?.value ?? 0,
  memoryRssBytes: s.memory?.rssBytes?.value ?? 0,
  diskBytes: s.writableLayer?.usedBytes?.value ?? 0,
  inodes: s.writableLayer?.inodesUsed?.value ?? 0,
});
