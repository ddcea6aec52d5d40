// Simulates the lifecycle of the pods that are bound to fake nodes.
import { setTimeout as sleep } from "node:timers/promises";
import { type Client, STRATEGIC_PATCH, type Watcher } from "./client.ts";
import type { Nodes } from "./nodes.ts";
import { addressIn, instruction, type Pod, timestamp } from "./objects.ts";
import { type PodState, podStatus, summarize } from "./pod-status.ts";

/** A pod that is to exit is Running for this time, so that controllers see both states. */
const RUN_MS = 250;
const EXIT_KILLED = 137;

const pathOf = ({ metadata }: Pod): string => `/api/v1/namespaces/${metadata.namespace}/pods/${metadata.name}`;
const hasEnded = (pod: Pod): boolean => pod.status?.phase === "Succeeded" || pod.status?.phase === "Failed";

/** Returns the exit code that the pod's annotations request, or undefined if the pod keeps running. */
function exitCodeOf(pod: Pod): number | undefined {
  const index = pod.metadata.annotations?.["batch.kubernetes.io/job-completion-index"];
  const code = (index === undefined ? undefined : instruction(pod, `exit.${index}`)) ?? instruction(pod, "exit");
  return code === undefined || code === "" || pod.spec.restartPolicy === "Always" ? undefined : Number(code);
}

export class Pods implements Watcher<Pod> {
  readonly #client: Client;
  readonly #nodes: Nodes;
  /** Pods are keyed by their API path. */
  readonly #pods = new Map<string, Pod>();
  readonly #busy = new Set<string>();
  readonly #dirty = new Set<string>();
  /** Maps each pod's UID to its IP address. */
  readonly #addresses = new Map<string | undefined, string>();
  /** Starts from the clock, so that a restart does not hand out the same addresses. */
  #addressSerial = Math.floor(Date.now() / 1000) & 0x7fff;

  constructor(client: Client, nodes: Nodes) {
    this.#client = client;
    this.#nodes = nodes;
  }

  replace(pods: readonly Pod[]): void {
    this.#pods.clear();
    for (const pod of pods) this.update(pod);
  }

  update(pod: Pod): void {
    this.#pods.set(pathOf(pod), pod);
    void this.#enqueue(pathOf(pod));
  }

  delete(pod: Pod): void {
    this.#pods.delete(pathOf(pod));
    this.#addresses.delete(pod.metadata.uid);
  }

  syncNode(name: string): void {
    for (const [path, pod] of this.#pods) if (pod.spec.nodeName === name) void this.#enqueue(path);
  }

  /** One sync per pod at a time; a change during it causes another. */
  async #enqueue(path: string): Promise<void> {
    this.#dirty.add(path);
    if (this.#busy.has(path)) return;
    this.#busy.add(path);
    while (this.#dirty.delete(path)) {
      const pod = this.#pods.get(path);
      if (pod !== undefined) await this.#sync(pod).catch((error: unknown) => this.#client.log(`${path}: ${error}`));
    }
    this.#busy.delete(path);
  }

  async #sync(pod: Pod): Promise<void> {
    if (!this.#nodes.isAlive(pod.spec.nodeName)) return;
    if (pod.metadata.deletionTimestamp !== undefined) return this.#terminate(pod);
    if (hasEnded(pod)) return;
    const reason = instruction(pod, "waiting");
    if (reason && pod.status?.phase !== "Running") {
      await this.#report(pod, { kind: "waiting", reason });
      return;
    }
    const running = await this.#report(pod, { kind: "running" });
    const code = exitCodeOf(pod);
    if (running === undefined || code === undefined) return;
    await sleep(RUN_MS);
    await this.#report(this.#cached(pod) ?? running, { kind: "exited", code });
  }

  async #terminate(pod: Pod): Promise<void> {
    if (instruction(pod, "terminate") === "false" || pod.metadata.deletionGracePeriodSeconds === 0) return;
    if (!hasEnded(pod)) await this.#report(pod, { kind: "exited", code: exitCodeOf(pod) ?? EXIT_KILLED });
    const options = { apiVersion: "v1", kind: "DeleteOptions", gracePeriodSeconds: 0, preconditions: { uid: pod.metadata.uid } };
    await this.#client.send("DELETE", pathOf(pod), options);
  }

  /** Updates the pod's status if it has changed. Returns the stored pod, or undefined if the update was rejected. */
  async #report(pod: Pod, state: PodState): Promise<Pod | undefined> {
    const status = podStatus(pod, {
      state,
      now: timestamp(),
      hostIP: this.#nodes.addressOf(pod.spec.nodeName),
      podIP: this.#addressOf(pod),
    });
    if (summarize(status) === summarize(pod.status)) return pod;
    const reply = await this.#client.send(
      "PATCH",
      `${pathOf(pod)}/status`,
      { metadata: { uid: pod.metadata.uid }, status },
      STRATEGIC_PATCH,
    );
    if (reply.status !== 200) return undefined;
    const stored = reply.body as Pod;
    // The watch may have delivered a newer version in the meantime.
    const cached = this.#cached(pod);
    if (cached !== undefined && Number(cached.metadata.resourceVersion) < Number(stored.metadata.resourceVersion))
      this.#pods.set(pathOf(pod), stored);
    return stored;
  }

  /** Returns the latest version of this pod, or undefined if it was deleted or replaced by one with the same name. */
  #cached(pod: Pod): Pod | undefined {
    const cached = this.#pods.get(pathOf(pod));
    return cached?.metadata.uid === pod.metadata.uid ? cached : undefined;
  }

  #addressOf(pod: Pod): string {
    const address = this.#addresses.get(pod.metadata.uid) ?? pod.status?.podIP ?? addressIn("10.200", ++this.#addressSerial);
    this.#addresses.set(pod.metadata.uid, address);
    return address;
  }
}
