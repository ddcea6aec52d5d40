import type { Pod, ResourceRequirements } from "../../../kube/api/index.ts";

/** Those that can change while a container exists. */
const RESIZED = ["cpu", "memory"] as const;
/** Which of a container's resources differ. */
export const changedResources = (a: ResourceRequirements, b: ResourceRequirements): readonly string[] =>
  RESIZED.filter((name) => a.requests?.[name] !== b.requests?.[name] || a.limits?.[name] !== b.limits?.[name]);

/** What a running container's status shows: limits of the whole pod are in force for one that has limits, but none for this resource. */
export function shownResources({ spec }: Pod, { requests, limits }: ResourceRequirements): ResourceRequirements {
  const whole = pickResized(spec.resources?.limits);
  const all = limits && { ...whole, ...limits };
  const cpu = requests?.["cpu"] ?? (spec.resources === undefined ? undefined : (all ?? whole)["cpu"]);
  return {
    ...(all === undefined ? {} : { limits: all }),
    ...(requests === undefined ? {} : { requests: cpu === undefined ? requests : { ...requests, cpu } }),
  };
}
/** The container's own resources, from what its status shows. */
export function ownResources({ spec }: Pod, name: string, shown: ResourceRequirements): ResourceRequirements {
  const whole = spec.resources?.limits;
  if (whole === undefined) return shown;
  const own = [...(spec.initContainers ?? []), ...spec.containers].find((c) => c.name === name)?.resources ?? {};
  const ownOf = (kind: "requests" | "limits"): ResourceRequirements => {
    const isOwn = ([resource, value]: readonly [string, string]): boolean =>
      own[kind]?.[resource] !== undefined || value !== whole[resource];
    return shown[kind] === undefined ? {} : { [kind]: Object.fromEntries(Object.entries(shown[kind]).filter(isOwn)) };
  };
  return { ...shown, ...ownOf("requests"), ...ownOf("limits") };
}
const pickResized = (list: Readonly<Record<string, string>> = {}): Readonly<Record<string, string>> =>
  Object.fromEntries(Object.entries(list).filter(([name]) => RESIZED.some((resized) => resized === name)));
