import { type Pod, RESOURCES } from "../../kube/api/index.ts";
import {
  type ApiObject,
  type GroupEventRecorder,
  type InformerFactory,
  isNotFound,
  type RestClient,
  timeText,
} from "../../kube/client/index.ts";
import type { Clock } from "../../lib/host/index.ts";
import { isOver, type PodInfo, podInfo } from "./cycle/index.ts";
import type { Extender } from "./extender.ts";
import { NOTE_MAX } from "./limits.ts";
import { asKube } from "./objects.ts";
import type { VolumeBinder, VolumeWait, VolumeWrites } from "./volume-binder.ts";

interface SchedulerApiOptions {
  readonly client: RestClient;
  readonly informers: InformerFactory;
  readonly recorder: GroupEventRecorder;
  readonly clock: Clock;
  readonly volumes: VolumeBinder;
}

/** The scheduler's writes to the apiserver. */
export class SchedulerApi {
  readonly #o: SchedulerApiOptions;
  /** Maps each pod's UID to a promise that settles when its in-flight status patches have finished. */
  readonly #patching = new Map<string, Promise<unknown>>();
  constructor(options: SchedulerApiOptions) {
    this.#o = options;
  }
  #pods(namespace: string) {
    return this.#o.client.resource<ApiObject>(RESOURCES.pods, namespace);
  }

  /** If `extender` is given, it binds the pod instead of the scheduler. */
  async bind(pod: PodInfo, node: string, extender?: Pick<Extender, "bind">): Promise<void> {
    // A patch that the binding overtakes would leave a running pod "Unschedulable".
    if (this.#patching.has(pod.uid)) await this.#patching.get(pod.uid);
    if (extender !== undefined) return extender.bind(pod, node);
    await this.#pods(pod.namespace).unread.subresource("POST", pod.name, "binding", {
      apiVersion: "v1",
      kind: "Binding",
      metadata: { name: pod.name, namespace: pod.namespace, uid: pod.uid },
      target: { apiVersion: "v1", kind: "Node", name: node },
    });
  }
  /** Writes the chosen volumes and nodes to their objects. */
  async writeVolumes(volumes: VolumeWrites): Promise<void> {
    await this.#o.volumes.write(this.#o.client, volumes);
  }
  /** Waits for the volume controller to bind the claims, which may take minutes. */
  async claimsBound(pod: PodInfo, volumes: VolumeWrites, place: Omit<VolumeWait, "isWanted">): Promise<void> {
    const { lister } = this.#o.informers.of(RESOURCES.pods);
    const isWanted = (): boolean => lister.get(`${pod.namespace}/${pod.name}`)?.metadata.uid === pod.uid;
    await this.#o.volumes.wait(this.#o.clock, volumes, { ...place, isWanted });
  }

  scheduled(pod: PodInfo, node: string): void {
    const note = `Successfully assigned ${pod.namespace}/${pod.name} to ${node}`;
    this.#event(pod, "Normal", "Scheduled", "Binding", note);
  }
  failedScheduling(pod: PodInfo, message: string): void {
    this.#event(pod, "Warning", "FailedScheduling", "Scheduling", shortened(message));
  }
  waitsForDevices(pod: PodInfo, node: string): void {
    this.#event(pod, "Normal", "BindingConditionsPending", "Scheduling", `waiting for binding conditions for device on node ${node}`);
  }
  preempted(victim: PodInfo, by: PodInfo, node: string): void {
    this.#event(victim, "Normal", "Preempted", "Preempting", `Preempted by pod ${by.uid} on node ${node}`);
  }
  #event(pod: PodInfo, type: "Normal" | "Warning", reason: string, action: string, note: string): void {
    this.#o.recorder.event({ regarding: pod.object as unknown as ApiObject, type, reason, action, note });
  }

  /** Writes why the pod has no node, unless its condition already says so. `nominated`: "" removes a nomination. */
  async unschedulable(pod: PodInfo, reason: "Unschedulable" | "SchedulerError", message: string, nominated?: string): Promise<void> {
    const { lister } = this.#o.informers.of<Pod>(RESOURCES.pods);
    const now = lister.get(`${pod.namespace}/${pod.name}`);
    if (now === undefined || now.metadata.uid !== pod.uid || isOver(podInfo(asKube(now)))) return;
    const { status } = now;
    const old = (status?.conditions ?? []).find((c) => c.type === "PodScheduled");
    const isSame = old?.status === "False" && old.reason === reason && old.message === message;
    const isNominated = nominated === undefined || nominated === (status?.nominatedNodeName ?? "");
    if (isSame && isNominated) return;
    const condition = {
      ...this.#condition(pod, "PodScheduled", "False", reason, message),
      ...(old?.status === "False" && old.lastTransitionTime ? { lastTransitionTime: old.lastTransitionTime } : {}),
    };
    await this.#patchStatus(pod, {
      conditions: [condition],
      ...(isNominated ? {} : { nominatedNodeName: nominated === "" ? null : nominated }),
    });
  }
  async nominate(pod: PodInfo, node: string): Promise<void> {
    await this.#patchStatus(pod, { nominatedNodeName: node });
  }
  async clearNomination(pod: PodInfo): Promise<void> {
    await this.#patchStatus(pod, { nominatedNodeName: null });
  }
  /** Sets a pod's DisruptionTarget condition before it is deleted for a more important one. */
  async evict(victim: PodInfo, by: PodInfo): Promise<void> {
    const message = `${by.spec.schedulerName ?? ""}: preempting to accommodate a higher priority pod`;
    const condition = this.#condition(victim, "DisruptionTarget", "True", "PreemptionByScheduler", message);
    try {
      await this.#patchStatus(victim, { conditions: [condition] });
      await this.#pods(victim.namespace).delete(victim.name, { preconditions: { uid: victim.uid } });
    } catch (error) {
      if (!isNotFound(error)) throw error;
    }
  }
  #condition(pod: PodInfo, type: string, status: string, reason: string, message: string) {
    const observedGeneration = asKube(pod.object as unknown as ApiObject).metadata.generation;
    const lastTransitionTime = timeText(this.#o.clock.wallMs());
    return { type, status, reason, message, lastProbeTime: null, lastTransitionTime, observedGeneration };
  }
  async #patchStatus(pod: PodInfo, status: object): Promise<void> {
    const { uid, name, namespace } = pod;
    const patch = this.#pods(namespace).unread.patch(name, "strategic", { metadata: { uid }, status }, { subresource: "status" });
    const all: Promise<void> = Promise.allSettled([this.#patching.get(uid), patch]).then(() => {
      if (this.#patching.get(uid) === all) this.#patching.delete(uid);
    });
    this.#patching.set(uid, all);
    await patch;
  }
}

function shortened(note: string): string {
  const suffix = " ...";
  return note.length <= NOTE_MAX ? note : note.slice(0, NOTE_MAX - suffix.length) + suffix;
}
