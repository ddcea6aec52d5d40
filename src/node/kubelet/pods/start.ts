import { mkdir } from "node:fs/promises";
import { join } from "node:path";
import { pause } from "../../../lib/host/index.ts";
import { ConfigError } from "../config/index.ts";
import { runHandler } from "../probes/index.ts";
import { containerConfig, ipsOf, type Starting, type StartingImages } from "./container-config.ts";
import { type NodeContext, tell } from "./context.ts";
import type { PodImages } from "./images.ts";
import { START_TOLD_MS } from "./limits.ts";
import { StartRefusal } from "./refusal.ts";
import { sandboxConfig } from "./sandbox.ts";

export interface Pulling {
  readonly images: PodImages;
  /** Called when the images are there, which may take long. Throws if the container is not wanted any more. */
  readonly pulled: () => void;
}

/** Makes and starts a container, and waits for its hook. Rejects with a StartRefusal. */
export async function startContainer(context: NodeContext, starting: Starting, { images, pulled }: Pulling): Promise<void> {
  const { pod, container, attempt, sandbox } = starting;
  const { cri } = context;
  const say = (type: "Normal" | "Warning", reason: string, message: string): void =>
    tell(context, pod, { type, reason, message, container: container.name });
  const refuse = (reason: string, message: string, retryMs?: number): StartRefusal => {
    say("Warning", "Failed", `Error: ${message}`);
    return new StartRefusal(reason, message, retryMs);
  };
  const parts = await imagesFor(starting, images).catch((error: Error) => {
    if (error instanceof StartRefusal) say("Warning", "Failed", `Error: ${error.reason}`);
    throw error;
  });
  pulled();
  const config = await containerConfig(context, starting, parts).catch((error: Error) => {
    throw error instanceof ConfigError ? refuse("CreateContainerConfigError", error.message) : error;
  });
  await mkdir(join(context.logs.pathOf(pod.metadata), container.name), { recursive: true, mode: 0o755 });
  const id = await cri.createContainer(sandbox.id, config, sandboxConfig(context, pod, sandbox.attempt)).catch((error: Error) => {
    throw refuse("CreateContainerError", error.message);
  });
  say("Normal", "Created", "Container created");
  await cri.startContainer(id).catch((error: Error) => {
    // From then on it is one that crashes.
    throw refuse("RunContainerError", error.message, context.clock.wallMs() + START_TOLD_MS);
  });
  say("Normal", "Started", "Container started");
  await context.logs.link({ pod: pod.metadata, container: container.name, id, attempt });
  await runPostStart(context, starting, id);
}

/** The container's own image, and those of the volumes that it mounts. */
async function imagesFor({ pod, container }: Starting, images: PodImages): Promise<StartingImages> {
  const own = await images.get(pod, container);
  const volumeImages = new Map<string, string>();
  for (const { name, image } of pod.spec.volumes ?? []) {
    if (image?.reference === undefined || !container.volumeMounts?.some((mount) => mount.name === name)) continue;
    const { id } = await images.get(pod, { name: container.name, image: image.reference, imagePullPolicy: image.pullPolicy });
    volumeImages.set(name, id);
  }
  return { image: own, volumeImages };
}

async function runPostStart(context: NodeContext, { pod, container, sandbox }: Starting, id: string): Promise<void> {
  const hook = container.lifecycle?.postStart;
  if (hook === undefined) return;
  const target = { cri: context.cri, container, containerId: id, ip: ipsOf(context, pod, sandbox)[0] ?? "" };
  if (hook.sleep !== undefined) return pause(context.clock, hook.sleep.seconds * 1_000);
  const outcome = await runHandler(hook, target, 0);
  if (outcome.isFine) return;
  const event = { container: container.name } as const;
  tell(context, pod, { ...event, type: "Warning", reason: "FailedPostStartHook", message: "PostStartHook failed" });
  tell(context, pod, { ...event, type: "Normal", reason: "Killing", message: "FailedPostStartHook" });
  await context.cri.stopContainer(id, Number(pod.spec.terminationGracePeriodSeconds));
}
