import type { LinuxContainerResources, LinuxContainerResourcesInit } from "../../../lib/wire/gen/cri-runtime.ts";
import type { LinuxResources } from "../api/index.ts";
import { labelsOf, toEntries } from "./labels.ts";

export const toResources = (limits: LinuxResources): LinuxContainerResourcesInit => ({
  cpuPeriod: limits.cpuPeriodMicros,
  cpuQuota: limits.cpuQuotaMicros,
  cpuShares: limits.cpuShares,
  memoryLimitInBytes: limits.memoryLimitBytes,
  memorySwapLimitInBytes: limits.swapLimitBytes,
  oomScoreAdj: limits.oomScoreAdjust,
  cpusetCpus: limits.cpusetCpus,
  cpusetMems: limits.cpusetMemory,
  hugepageLimits: limits.hugepageLimits.map(({ pageSize, limitBytes }) => ({ pageSize, limit: limitBytes })),
  unified: toEntries(limits.unified),
});

export const resourcesOf = (limits: LinuxContainerResources | undefined): LinuxResources => ({
  cpuShares: limits?.cpuShares ?? 0,
  cpuQuotaMicros: limits?.cpuQuota ?? 0,
  cpuPeriodMicros: limits?.cpuPeriod ?? 0,
  memoryLimitBytes: limits?.memoryLimitInBytes ?? 0,
  swapLimitBytes: limits?.memorySwapLimitInBytes ?? 0,
  oomScoreAdjust: limits?.oomScoreAdj ?? 0,
  cpusetCpus: limits?.cpusetCpus ?? "",
  ...(limits?.cpusetMems ? { cpusetMemory: limits.cpusetMems } : {}),
  hugepageLimits: (limits?.hugepageLimits ?? []).map(({ pageSize, limit }) => ({ pageSize, limitBytes: limit })),
  unified: labelsOf(limits?.unified ?? []),
});
