import type { Container, EphemeralContainer, Pod } from "../../../kube/api/index.ts";
import { backoffMs, formatDuration } from "../../../lib/base/index.ts";
import { podText } from "../config/index.ts";
import { CRASH_PAUSE_MS, CRASH_PAUSE_MS_MAX, HEALTHY_RUN_MS } from "./limits.ts";
import type { ContainerRun } from "./types.ts";

export type AnyContainer = Container | EphemeralContainer;

/** An init container that goes on beside the others. */
export const isSidecar = (c: Container): boolean => c.restartPolicy === "Always";

/** Whether an ended container runs again: its own rules by exit code first, then its own policy, then the pod's. */
export function isRestarted(pod: Pod, container: Container, exitCode: number): boolean {
  if (restartRule(container, exitCode) !== undefined) return true;
  const policy = container.restartPolicy ?? pod.spec.restartPolicy;
  return policy === "Always" || (policy === "OnFailure" && exitCode !== 0);
}

/** What the first of a container's rules that fits says. */
export const restartRule = ({ restartPolicyRules = [] }: Container, exitCode: number): string | undefined =>
  restartPolicyRules.find(({ exitCodes }) => {
    const isListed = exitCodes?.values?.includes(exitCode) === true;
    return exitCodes?.operator === "NotIn" ? !isListed : isListed;
  })?.action;

/** A container with another image is another one: what the last one did does not count. */
export const isOfOtherImage = ({ image = "" }: AnyContainer, run: ContainerRun): boolean => run.requestedImage !== image;

/** Whether a moment is still to come. One that is further away than any pause is long was set before the clock was put back, and has passed. */
export const isAhead = (atMs: number, nowMs: number): boolean => atMs > nowMs && atMs - nowMs <= 2 * CRASH_PAUSE_MS_MAX;
/** When an ended container may run again. The first time it is at once. */
export function restartMs(run: ContainerRun): number {
  return run.finishedMs + pauseMs(crashesOf(run));
}
export const pauseMs = (crashes: number): number => (crashes === 0 ? 0 : backoffMs(crashes - 1, CRASH_PAUSE_MS, CRASH_PAUSE_MS_MAX));
const crashesOf = (run: ContainerRun): number => (run.startedMs > 0 && run.finishedMs - run.startedMs >= HEALTHY_RUN_MS ? 0 : run.crashes);
/** For the run after this one. */
export const crashesAfter = (run: ContainerRun | undefined): number => (run === undefined ? 0 : crashesOf(run) + 1);

/** As Go writes a duration of whole seconds: 10s, 1m20s, 5m0s. */
export const durationText = (ms: number): string => formatDuration(BigInt(Math.round(ms / 1_000)) * 1_000_000_000n);

export const crashRefusal = (pod: Pod, container: string, run: ContainerRun) => ({
  reason: "CrashLoopBackOff",
  message: `back-off ${durationText(pauseMs(crashesOf(run)))} restarting failed container=${container} pod=${podText(pod)}`,
  retryMs: restartMs(run),
});
