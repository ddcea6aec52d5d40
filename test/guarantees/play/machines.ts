import type { ApiObject, Node, Pod } from "../../../src/kube/api/index.ts";
import { timeText } from "../../../src/kube/client/index.ts";
import type { Random } from "../../../src/lib/base/index.ts";
import { pick } from "../../sim/weather.ts";
import { isKind, type Kind } from "../checker/history.ts";
import { hasEnded, imageOf, isDeleting, isReady } from "../checker/objects.ts";
import type { User } from "./user.ts";

/** The key of the label and of the taint that reserve a node for one history. */
export const RESERVED = "example.com/history";
export const HOST = "kubernetes.io/hostname";
export const RACK = "example.com/rack";
const CAPACITY = { cpu: "1", memory: "4Gi", pods: "20" };
const POLL_MS = 100;
const HEARTBEAT_MS = 20_000;
const DELAYS_MS = [0, 0, 200, 500, 1_500];
/** A rollout that deletes too much shows it only if some new pods take longer than a slow deletion. */
const START_DELAYS_MS = [0, 200, 500, 5_000];
export const SIGTERM_CODE = 143;
const STOPPED = { containerStatuses: [{ name: "c", state: { terminated: { exitCode: SIGTERM_CODE } } }] };

/** Plays the kubelets of one history. Unlike hollow nodes, they take a random time for each pod, and fail when the story says so. */
export class Machines {
  /** Pods with these images or UIDs are not ready, and do not finish. */
  readonly unready = new Set<string>();
  /** Pods with these UIDs fail. */
  readonly failing = new Set<string>();
  /** Nodes with these names do nothing. */
  readonly silent = new Set<string>();
  /** While this is true, deleted pods stay. */
  holdsDeletedPods = false;
  readonly #user: User;
  readonly #random: Random;
  /** By UID, the version of an object that is being answered or has been. */
  readonly #answered = new Map<string, ApiObject>();
  #isStopped = false;

  constructor(user: User, random: Random) {
    this.#user = user;
    this.#random = random;
  }
  async add(count: number): Promise<void> {
    const { scope } = this.#user;
    const register = (_: unknown, i: number): Promise<unknown> => {
      const name = `${scope}.node-${i}`;
      // Evictions are throttled by zone, so each history has its own.
      const labels = { [RESERVED]: scope, [HOST]: name, [RACK]: `${scope}.${i % 2}`, "topology.kubernetes.io/zone": scope };
      const status = { capacity: CAPACITY, allocatable: CAPACITY, ...this.#heartbeat() };
      return this.#user.create("Node", name, { metadata: { labels }, spec: { taints: [{ key: RESERVED, effect: "NoSchedule" }] }, status });
    };
    await Promise.all(Array.from({ length: count }, register));
    await this.#user.until("the nodes are schedulable", () => this.#user.all("Node").every(({ spec }) => spec?.taints?.length === 1));
  }
  async run(): Promise<void> {
    for (const user = this.#user; !this.#isStopped; await user.sleep(POLL_MS)) {
      const pods = user.all("Pod");
      for (const node of user.all("Node").filter(({ metadata }) => !this.silent.has(metadata.name))) {
        this.#tendNode(node);
        for (const pod of pods) if (pod.spec.nodeName === node.metadata.name) this.#tendPod(pod);
      }
    }
  }
  stop(): void {
    this.#isStopped = true;
  }

  #tendNode(node: Node): void {
    const lastMs = Date.parse(node.status?.conditions?.find(({ type }) => type === "Ready")?.lastHeartbeatTime ?? "");
    if (this.#user.client.clock.wallMs() - lastMs >= HEARTBEAT_MS) this.#answer(node, () => this.#report(node, this.#heartbeat()));
  }
  #tendPod(pod: Pod): void {
    const { name, uid } = pod.metadata;
    const isOfJob = pod.spec.restartPolicy === "Never";
    const isHealthy = !this.unready.has(uid) && !this.unready.has(imageOf(pod));
    const become = (phase: string, ready = false): void => {
      const condition = { type: "Ready", status: ready ? "True" : "False" };
      const status = { phase, ...(isDeleting(pod) && STOPPED) };
      this.#answer(pod, () => this.#report(pod, { ...status, conditions: [{ ...condition, lastTransitionTime: this.#now() }] }));
    };
    const isRemovable = isDeleting(pod) && (hasEnded(pod) || !isOfJob);
    if (isRemovable && this.holdsDeletedPods) return;
    if (isRemovable) this.#answer(pod, () => this.#user.api("Pod").delete(name, { gracePeriodSeconds: 0, preconditions: { uid } }));
    else if (hasEnded(pod)) return;
    else if (isDeleting(pod) || this.failing.has(uid)) become("Failed");
    else if (pod.status?.phase !== "Running" || isReady(pod) !== isHealthy) become("Running", isHealthy);
    else if (isOfJob && isHealthy) become("Succeeded");
  }
  /** Writes once for each version, after a delay. After a failure, the next poll tries again. */
  #answer(object: ApiObject, write: () => Promise<unknown>): void {
    const { uid } = object.metadata;
    if (this.#answered.get(uid) === object) return;
    this.#answered.set(uid, object);
    const isCurrent = (): boolean => !this.#isStopped && this.#answered.get(uid) === object;
    const isStart = isKind(object, "Pod") && object.status?.phase === "Pending";
    this.#user
      .sleep(pick(this.#random, isStart ? START_DELAYS_MS : DELAYS_MS))
      .then(() => isCurrent() && write())
      .catch(() => isCurrent() && this.#answered.delete(uid));
  }
  #report({ kind, metadata: { name, resourceVersion } }: Node | Pod, status: object): Promise<unknown> {
    return this.#user.api(kind as Kind).patch(name, "strategic", { metadata: { resourceVersion }, status }, { subresource: "status" });
  }
  #heartbeat(): object {
    return { conditions: [{ type: "Ready", status: "True", lastHeartbeatTime: this.#now() }] };
  }
  #now(): string {
    return timeText(this.#user.client.clock.wallMs());
  }
}
