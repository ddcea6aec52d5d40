import { existsSync, readFileSync } from "node:fs";
import { cgroups, delegatedGroup } from "../../lib/host/cgroups/index.ts";
import { hasIpv6 } from "../../networking/network/index.ts";
import { CriError, type LinuxResources, type SecurityContext } from "../cri/api/index.ts";
import { type HighestIds, machinePlatform, readHighestIds, readUserIds, type UserIds } from "../images/index.ts";
import { capabilityNames } from "./oci/index.ts";

/** What this process may do to containers. */
export interface Surroundings {
  /** False for an ordinary user to whom systemd delegates no group: containers then have no limits. */
  readonly hasCgroups: boolean;
  /** Older systemds do not delegate this controller. */
  readonly hasCpuLimits: boolean;
  /** Kernels without this controller are common, and kubelets always send its limits. */
  readonly hasHugepageLimits: boolean;
  readonly users: UserIds;
  readonly highestIds: HighestIds;
  /** Why pods cannot have users of their own; undefined: they can. */
  readonly whyNoUserNamespaces: string | undefined;
  /** Holds containers that name no profile of AppArmor; undefined: nothing does. */
  readonly defaultProfile: string | undefined;
  /** Containers have to be labelled there. */
  readonly hasSelinux: boolean;
  /** Kernels may be started without it, and machines may have it switched off. */
  readonly hasIpv6: boolean;
  /** The lowest value for a container: without the machine's rights it cannot be lowered. */
  readonly oomScoreAdjustMin: number;
  /** The hard limit of this process, which no process that it starts can exceed. */
  readonly openFilesMax: number;
  /** A machine, or a container around it, may lack some. */
  readonly possibleCapabilities: readonly string[];
  /** As images name it. */
  readonly architecture: string;
}

const OOM_SCORE_ADJUST_LOWEST = -1000;

/** The limits that can be set here. */
export const possibleLimits = (
  limits: LinuxResources,
  { hasHugepageLimits, hasCpuLimits }: Pick<Surroundings, "hasHugepageLimits" | "hasCpuLimits">,
): LinuxResources => ({
  ...limits,
  ...(hasHugepageLimits ? {} : { hugepageLimits: [] }),
  ...(hasCpuLimits ? {} : { cpuShares: 0, cpuQuotaMicros: 0, cpuPeriodMicros: 0, cpusetCpus: "", cpusetMemory: "" }),
});

/** Without SELinux a label has no effect, as with other runtimes. With it the container would run under another label than was asked for. */
export function refuseLabel({ selinux }: Pick<SecurityContext, "selinux">, { hasSelinux }: Pick<Surroundings, "hasSelinux">): void {
  if (selinux === undefined || !hasSelinux) return;
  throw new CriError(
    "unimplemented",
    "SELinux is on here, and this runtime labels no containers: leave out seLinuxOptions, or use containerd",
  );
}

export function lookAround(): Omit<Surroundings, "whyNoUserNamespaces" | "defaultProfile"> {
  const users = readUserIds();
  const status = readFileSync("/proc/self/status", "utf8").split("\n");
  const capabilities = (set: "CapEff" | "CapBnd"): readonly string[] =>
    capabilityNames(status.find((line) => line.startsWith(set))?.split("\t")[1] ?? "0");
  const lowersScores = users === "all" && capabilities("CapEff").includes("CAP_SYS_RESOURCE");
  return {
    hasCgroups: users === "all" || delegatedGroup() !== undefined,
    hasCpuLimits: cgroups.hasController("cpu"),
    hasHugepageLimits: cgroups.hasController("hugetlb"),
    users,
    highestIds: readHighestIds(),
    // The kernel's file system is there only where a policy is loaded.
    hasSelinux: existsSync("/sys/fs/selinux/enforce"),
    hasIpv6: hasIpv6(),
    oomScoreAdjustMin: lowersScores ? OOM_SCORE_ADJUST_LOWEST : Number(readFileSync("/proc/self/oom_score_adj", "utf8")),
    openFilesMax: openFilesMaxOf(readFileSync("/proc/self/limits", "utf8")),
    possibleCapabilities: capabilities("CapBnd"),
    architecture: machinePlatform().architecture,
  };
}
/** From a process's file of limits, with the soft one before the hard one. */
const openFilesMaxOf = (limits: string): number => Number(/^Max open files +\w+ +(\d+)/m.exec(limits)?.[1] ?? Number.POSITIVE_INFINITY);
