import type { Container, Pod } from "../../../kube/api/index.ts";
import { pause } from "../../../lib/host/index.ts";
import { containersOf } from "../config/index.ts";
import { runHandler } from "../probes/index.ts";
import { type NodeContext, tell } from "./context.ts";
import { STOP_SECONDS_MIN } from "./limits.ts";

export interface Stopping {
  readonly pod: Pod;
  readonly container: string;
  readonly id: string;
  readonly ip: string;
  readonly graceSeconds: number;
  readonly message: string;
}

/** Runs a container's hook and ends it, within the grace period together. */
export async function stopContainer(context: NodeContext, stopping: Stopping): Promise<void> {
  const { pod, id, graceSeconds, message, container: name } = stopping;
  tell(context, pod, { type: "Normal", reason: "Killing", message, container: name });
  const container = containersOf(pod).find((c) => c.name === name);
  const beganMs = context.clock.monotonicMs();
  if (container?.lifecycle?.preStop !== undefined && graceSeconds > 0) {
    const isFine = await runPreStop(context, stopping, container);
    if (!isFine) tell(context, pod, { type: "Warning", reason: "FailedPreStopHook", message: "PreStopHook failed", container: name });
  }
  const usedSeconds = Math.floor((context.clock.monotonicMs() - beganMs) / 1_000);
  await context.cri.stopContainer(id, Math.max(STOP_SECONDS_MIN, graceSeconds - usedSeconds));
}

async function runPreStop(context: NodeContext, { id, ip, graceSeconds }: Stopping, container: Container): Promise<boolean> {
  const hook = container.lifecycle?.preStop ?? {};
  if (hook.sleep !== undefined) {
    await pause(context.clock, Math.min(Number(hook.sleep.seconds), graceSeconds) * 1_000);
    return hook.sleep.seconds <= graceSeconds;
  }
  return (await runHandler(hook, { cri: context.cri, container, containerId: id, ip }, graceSeconds)).isFine;
}
