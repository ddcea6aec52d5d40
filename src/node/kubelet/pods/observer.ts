import { join } from "node:path";
import type { Pod } from "../../../kube/api/index.ts";
import type { Container, ContainerStatus, PodSandbox } from "../../cri/api/index.ts";
import { CriError } from "../../cri/api/index.ts";
import { logName } from "../log-folders/index.ts";
import type { ContainerRun, ObservedSandbox } from "../plan/index.ts";
import type { NodeContext } from "./context.ts";
import { messageFile } from "./folders.ts";
import { LABELS, notesOf } from "./labels.ts";
import { lastWords } from "./last-words.ts";

export interface RuntimeView {
  readonly sandbox: ObservedSandbox | undefined;
  /** All of the pod, the newest first. */
  readonly sandboxIds: readonly string[];
  readonly runs: ReadonlyMap<string, readonly ContainerRun[]>;
  /** Made, but never started: a kubelet ended in between. */
  readonly unstarted: readonly Container[];
}

/** Reads from the runtime how one pod stands. What cannot change any more is read once. */
export class PodObserver {
  readonly #context: NodeContext;
  readonly #uid: string;
  readonly #ips = new Map<string, readonly string[]>();
  readonly #known = new Map<string, ContainerRun>();
  constructor(context: NodeContext, uid: string) {
    this.#context = context;
    this.#uid = uid;
  }

  async look(pod: Pod): Promise<RuntimeView> {
    const { cri } = this.#context;
    const labels = { [LABELS.podUid]: this.#uid };
    const [sandboxes, containers] = await Promise.all([cri.listPodSandboxes(labels), cri.listContainers({ labels })]);
    const newest = [...sandboxes].sort((a, b) => b.identity.attempt - a.identity.attempt || b.createdMs - a.createdMs);
    const runs = new Map<string, ContainerRun[]>();
    for (const container of containers) {
      const run = container.state === "created" ? undefined : await this.#runOf(pod, container);
      if (run !== undefined) runs.set(container.name, [...(runs.get(container.name) ?? []), run]);
    }
    for (const list of runs.values()) list.sort((a, b) => b.attempt - a.attempt);
    return {
      sandbox: newest[0] === undefined ? undefined : await this.#sandboxOf(newest[0]),
      sandboxIds: newest.map(({ id }) => id),
      runs,
      unstarted: containers.filter(({ state }) => state === "created"),
    };
  }

  async #sandboxOf({ id, isReady, identity }: PodSandbox): Promise<ObservedSandbox> {
    const ips = this.#ips.get(id) ?? (isReady ? (await this.#context.cri.podSandboxStatus(id)).ips : []);
    if (isReady) this.#ips.set(id, ips);
    return { id, attempt: identity.attempt, isReady, ips };
  }
  async #runOf(pod: Pod, container: Container): Promise<ContainerRun | undefined> {
    const state = container.state === "running" ? "running" : "exited";
    const known = this.#known.get(container.id);
    if (known?.state === state) return known;
    const status = await this.#context.cri.containerStatus(container.id).catch((error: unknown) => {
      // Removed since it was listed.
      if (error instanceof CriError && error.code === "notFound") return undefined;
      throw error;
    });
    if (status === undefined) return undefined;
    const run: ContainerRun = {
      ...notesAs(container),
      id: container.id,
      sandboxId: container.podSandboxId,
      state: status.state === "running" ? "running" : "exited",
      startedMs: status.startedMs,
      finishedMs: status.finishedMs,
      exitCode: status.exitCode,
      reason: status.reason,
      message: status.state === "running" ? "" : await this.#messageOf(pod, container, status),
      image: status.image,
      imageId: status.imageRef,
      recursiveReadOnlyPaths: status.mounts.filter((mount) => mount.isReadOnlyBelow === true).map((mount) => mount.containerPath),
      user: status.user,
    };
    this.#known.set(run.id, run);
    return run;
  }
  async #messageOf(pod: Pod, { name }: Container, status: ContainerStatus): Promise<string> {
    if (status.message !== "") return status.message;
    const { attempt } = notesOf(status);
    const file = messageFile(this.#context.root, this.#uid, name, attempt);
    // The runtime's path may be outdated: logs move to the node's folder while the cluster is down.
    const logPath = join(this.#context.logs.pathOf(pod.metadata), logName(name, attempt));
    return lastWords(pod, { container: name, exitCode: status.exitCode, file, logPath });
  }
}
function notesAs(container: Container): Pick<ContainerRun, "attempt" | "crashes" | "isWithAll" | "knownAllMs" | "requestedImage"> {
  const { image, ...notes } = notesOf(container);
  return { ...notes, requestedImage: image };
}
