import type { Container, Pod } from "../../../kube/api/index.ts";
import { maxOf } from "../../../lib/base/index.ts";
import { containersOf } from "../config/index.ts";
import { restartRule } from "./restarts.ts";
import type { ContainerRun, Observed } from "./types.ts";

/** When a container last ended with a code for which its rules want all containers to run again; 0: never. */
export function restartAllMs(pod: Pod, { runs }: Pick<Observed, "runs">): number {
  const containers = containersOf(pod).filter((c) => c.restartPolicyRules !== undefined);
  const times = containers.flatMap((c) =>
    (runs.get(c.name) ?? [])
      .filter(({ state, exitCode }) => state === "exited" && restartRule(c, exitCode) === "RestartAllContainers")
      .map(({ finishedMs }) => finishedMs),
  );
  return maxOf([0, ...times]);
}
export const mayRestartAll = (pod: Pod): boolean =>
  containersOf(pod).some(({ restartPolicyRules = [] }) => restartPolicyRules.some(({ action }) => action === "RestartAllContainers"));

/** A run is outdated if it was planned before the restart of all containers was known, even if it began afterwards. */
export const isOutdated = (run: ContainerRun | undefined, allMs: number): boolean =>
  run !== undefined && (run.knownAllMs ?? (run.startedMs || run.finishedMs)) < allMs;

/** Returns the containers that have not started yet. A kubelet starts all regular containers together, so each runs once before a restart of all. */
export function leftOut(pod: Pod, observed: Observed): readonly Container[] {
  const allMs = restartAllMs(pod, observed);
  if (!pod.spec.containers.some(({ name }) => isOutdated(observed.runs.get(name)?.[0], allMs))) return [];
  return pod.spec.containers.filter(({ name }) => !observed.runs.has(name) && !observed.refusals.has(name));
}

/** The state of each container after a restart of all, whatever its exit code was. */
export const RESTARTED_WITH_ALL = {
  exitCode: 137,
  reason: "RestartingAllContainers",
  message: "The container is removed because RestartAllContainers in place",
} as const;
