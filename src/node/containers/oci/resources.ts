import type { LinuxResources } from "../../cri/api/index.ts";
import type { OciDeviceRule, OciResources } from "./types.ts";

/** Zero is no limit in CRI, and a limit of nothing in OCI: such fields are left out. */
export function toOciResources(limits: LinuxResources, devices?: readonly OciDeviceRule[]): OciResources {
  const memory = withoutZeros({ limit: limits.memoryLimitBytes, swap: limits.swapLimitBytes });
  const cpu = withoutZeros({
    shares: limits.cpuShares,
    quota: limits.cpuQuotaMicros,
    period: limits.cpuPeriodMicros,
    cpus: limits.cpusetCpus,
    mems: limits.cpusetMemory ?? "",
  });
  return {
    ...(devices === undefined ? {} : { devices }),
    ...(memory === undefined ? {} : { memory }),
    ...(cpu === undefined ? {} : { cpu }),
    ...(limits.hugepageLimits.length === 0
      ? {}
      : { hugepageLimits: limits.hugepageLimits.map(({ pageSize, limitBytes }) => ({ pageSize, limit: limitBytes })) }),
    ...(Object.keys(limits.unified).length === 0 ? {} : { unified: limits.unified }),
  };
}

function withoutZeros<T extends Readonly<Record<string, number | string>>>(fields: T): Partial<T> | undefined {
  const set = Object.entries(fields).filter(([, value]) => value !== 0 && value !== "");
  return set.length === 0 ? undefined : (Object.fromEntries(set) as Partial<T>);
}
