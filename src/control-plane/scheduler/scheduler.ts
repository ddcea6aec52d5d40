import type { InformerFactory } from "../../kube/client/index.ts";
import type { Family, Random } from "../../lib/base/index.ts";
import type { Clock, Log } from "../../lib/host/index.ts";
import type { SchedulerApi } from "./api.ts";
import { DEFAULT_SCHEDULER, type Profile, type Profiles } from "./config.ts";
import {
  type CycleOptions,
  type Diagnosis,
  type Filters,
  fitErrorText,
  keyOf,
  NO_NODES,
  type Outcome,
  type PodInfo,
  type Preemption,
  type Preparation,
  preempt,
  preemptionCandidates,
  rejectionsByName,
  schedule,
} from "./cycle/index.ts";
import type { DeviceBinder } from "./device-binder.ts";
import { preemptWith, scheduleWith } from "./extended-cycle.ts";
import { Extender } from "./extender.ts";
import { BIND_VOLUMES_MS, CYCLES_TURN_MS, WRITES_MAX } from "./limits.ts";
import type { Result, SchedulerMetrics } from "./metrics.ts";
import { Preemptions } from "./preemptions.ts";
import { type QueuedPod, SchedulingQueue } from "./queue.ts";
import { Tracker } from "./tracker.ts";
import type { VolumeBinder, VolumeWrites } from "./volume-binder.ts";

interface SchedulerOptions {
  readonly informers: InformerFactory;
  readonly api: SchedulerApi;
  readonly volumes: VolumeBinder;
  readonly devices: DeviceBinder;
  readonly profiles: Profiles;
  readonly metrics: SchedulerMetrics;
  readonly clock: Clock;
  readonly random: Random;
  readonly log: Log;
}
type Fits = Extract<Outcome, { kind: "fits" }>;
interface Hindered extends Extract<Outcome, { kind: "unschedulable" }> {
  readonly filters: Filters;
}
interface Told {
  readonly message: string;
  readonly nominated?: string;
}
interface Preparing {
  readonly before: readonly Preparation[];
  readonly volumes: VolumeWrites;
  readonly acting: Acting;
}
interface Acting {
  readonly profile: Profile;
  readonly signal: AbortSignal;
}

/**
 * Takes pods from the queue one after another, finds a node for each, and binds in the background. It watches the cluster from the start,
 * so that a standby can take over at once; it only schedules between `lead` and the end of its signal. It serves one term, and is then dropped.
 */
export class Scheduler {
  readonly #o: SchedulerOptions;
  readonly #tracker: Tracker;
  readonly #queue: SchedulingQueue;
  readonly #extenders: readonly Extender[];
  readonly #metrics: SchedulerMetrics;
  readonly #preemptions = new Preemptions((uid) => this.#queue.letGo(uid));
  #start = 0;
  /** Number of API writes without a response yet. */
  #writes = 0;
  #signal: AbortSignal | undefined;
  #isRunning = false;

  constructor(options: SchedulerOptions) {
    this.#o = options;
    this.#metrics = options.metrics;
    this.#extenders = options.profiles.extenders.map((settings) => new Extender(settings));
    this.#queue = new SchedulingQueue({
      clock: options.clock,
      ...options.profiles.backoff,
      hints: {
        labelsOf: (namespace) => this.cluster.objects.namespaceLabels(namespace),
        claimsOf: (pod) => options.devices.finder.claimsOf(pod),
        isDevice: (resource) => options.devices.finder.isDevice(resource),
      },
      isSlow: this.#extenders.length > 0,
      isHeld: (uid) => this.#preemptions.isUnderWay(uid),
      wake: () => this.#wake(),
    });
    const parts = { informers: options.informers, devices: options.devices, volumes: options.volumes };
    this.#tracker = new Tracker(parts, (pod) => options.profiles.of(pod.spec.schedulerName) !== undefined, {
      pending: (pod, changed) => this.#queue.set(pod, changed),
      gone: (uid) => {
        this.#preemptions.end(uid);
        this.#queue.remove(uid);
      },
      event: (event) => {
        // Update the preemptions before the queue: the event may make the pod that waited for this one schedulable.
        if ("pod" in event && (event.kind === "podGone" || event.pod.isTerminating)) this.#preemptions.left(event.pod.uid);
        this.#queue.onEvent(event);
      },
    });
    this.#tracker.start();
  }
  get cluster() {
    return this.#tracker.cluster;
  }
  families(): readonly Family[] {
    const { nodes } = this.cluster;
    const pods = nodes.reduce((sum, node) => sum + node.pods.size, 0);
    return [...this.#metrics.families(this.#queue, { nodes: nodes.length, pods }), ...this.#o.devices.metrics.families()];
  }
  get queue(): SchedulingQueue {
    return this.#queue;
  }
  /** Pods wait for a cycle, or for their binding. */
  get isBusy(): boolean {
    return this.#writes > 0 || this.#queue.hasActive;
  }
  /** Acts until the signal ends. */
  lead(signal: AbortSignal): void {
    this.#signal = signal;
    this.#wake();
  }
  stop(): void {
    this.#tracker.stop();
    this.#queue.stop();
  }

  #wake(): void {
    if (this.#isRunning || this.#signal === undefined || this.#signal.aborted) return;
    this.#isRunning = true;
    this.#o.clock.soon(() => this.#turn());
  }
  /** Runs some scheduling cycles, then yields to other work. */
  #turn(): void {
    this.#isRunning = false;
    const end = this.#o.clock.monotonicMs() + CYCLES_TURN_MS;
    while (this.#signal?.aborted === false && this.#writes < WRITES_MAX) {
      const queued = this.#queue.pop();
      if (queued === undefined) return;
      this.#cycle(queued, this.#signal);
      if (this.#o.clock.monotonicMs() >= end) {
        this.#wake();
        return;
      }
    }
  }

  #cycle(queued: QueuedPod, signal: AbortSignal): void {
    const { info } = queued;
    if (info.isTerminating) {
      this.#o.api.failedScheduling(info, `skip schedule deleting pod: ${keyOf(info)}`);
      this.#queue.remove(info.uid);
      return;
    }
    const profile = this.#o.profiles.of(info.spec.schedulerName);
    if (profile === undefined || this.#tracker.isPlaced(info.uid)) {
      this.#queue.remove(info.uid);
      return;
    }
    // Copied field by field: V8 takes 10 microseconds to add fields to a spread object.
    const { plugins, percentageOfNodes } = profile;
    const options: CycleOptions = { plugins, percentageOfNodes, start: this.#start, below: (bound) => this.#o.random.below(bound) };
    const extenders = this.#extenders.filter((e) => e.isInterested(info));
    queued.triedMs = this.#o.clock.monotonicMs();
    // A plugin or an extender failed: the pod is tried again after a pause.
    const erred = (error: unknown): void => {
      this.#tried(queued, "error");
      this.#failed(queued, "SchedulerError", (error as Error).message, new Set());
    };
    try {
      if (extenders.length > 0) this.#asked(extenders, queued, options, { profile, signal }).catch(erred);
      else this.#settle(queued, schedule(info, this.cluster, options), { profile, signal });
    } catch (error) {
      erred(error);
    }
  }
  #settle(queued: QueuedPod, outcome: Outcome, { profile, signal }: Acting): void {
    if (outcome.kind !== "noNodes") this.#start = outcome.nextStart;
    if (outcome.kind === "fits") {
      this.#metrics.decided(this.#o.clock.monotonicMs() - queued.triedMs);
      this.#bind(queued, outcome, { profile, signal });
    } else {
      this.#tried(queued, "unschedulable");
      this.#unschedulable(queued, outcome, profile);
    }
  }
  #tried({ info, triedMs }: QueuedPod, result: Result): void {
    this.#metrics.tried(info.spec.schedulerName ?? DEFAULT_SCHEDULER, result, this.#o.clock.monotonicMs() - triedMs);
  }
  /** Extenders take time, so their result is checked again before it is used. */
  async #asked(extenders: readonly Extender[], queued: QueuedPod, options: CycleOptions, acting: Acting): Promise<void> {
    const { info } = queued;
    const outcome = await scheduleWith(extenders, info, this.cluster, options);
    if (acting.signal.aborted || this.#queue.get(info.uid) !== queued) return;
    if (outcome.kind !== "changed") this.#settle(queued, outcome, acting);
    else this.#queue.failed(queued, NO_PLUGINS);
  }

  #bind(queued: QueuedPod, { node, before }: Fits, acting: Acting): void {
    const { info } = queued;
    this.#tracker.assume(info, node);
    this.#o.devices.finder.assume(before);
    const volumes = this.#o.volumes.assume(before);
    const binder = this.#extenders.find((e) => e.settings.bindVerb !== "" && e.isInterested(info));
    const bind = (): Promise<void> => named("Bind", "DefaultBinder", this.#written(this.#o.api.bind(info, node, binder)));
    const binding = before.length === 0 ? bind() : this.#prepared(info, node, { before, volumes, acting }, bind);
    binding.then(
      () => {
        this.#queue.remove(info.uid);
        this.#tried(queued, "scheduled");
        this.#metrics.placed(queued.attempts, this.#o.clock.monotonicMs() - queued.arrivedMs);
        this.#o.api.scheduled(info, node);
      },
      (error: Error) => {
        this.#o.devices.finder.settle(before);
        if (acting.signal.aborted) return;
        this.#o.volumes.release(volumes);
        this.#tracker.forget(info.uid);
        if (volumes.steps.length > 0) this.#queue.onEvent({ kind: "any" });
        this.#tried(queued, "error");
        this.#failed(queued, "SchedulerError", error.message, new Set(), "");
      },
    );
  }

  /** Waiting for volumes and devices does not count as a write: otherwise pods that wait in vain would block all others. */
  async #prepared(pod: PodInfo, node: string, { before, volumes, acting }: Preparing, bind: () => Promise<void>): Promise<void> {
    const { api, devices } = this.#o;
    // What waits may wait for minutes: an autoscaler must know that the node is needed, and the next scheduler where the pod was to go.
    await this.#written(api.nominate(pod, node)).catch((error: Error) => this.#say("cannot write a pod's nominated node", pod, error));
    await named("PreBind", "VolumeBinding", this.#written(api.writeVolumes(volumes)));
    const claims = await named("PreBind", DEVICES, this.#written(devices.reserve(pod, before)));
    try {
      const { signal, profile } = acting;
      const limitMs = profile.bindVolumesMs ?? BIND_VOLUMES_MS;
      await named("PreBind", "VolumeBinding", api.claimsBound(pod, volumes, { signal, limitMs, node: () => this.cluster.node(node) }));
      const ready = devices.ready(pod, claims, signal, () => api.waitsForDevices(pod, node));
      await named("PreBind", DEVICES, ready);
      // An extender's binding carries no fence.
      signal.throwIfAborted();
      await bind();
    } catch (error) {
      if (!acting.signal.aborted) await this.#written(devices.release(pod, claims));
      throw error;
    }
  }
  /**
   * Counts running writes. A write is removed from the count before its end is reported, so that the count never includes finished ones.
   */
  async #written<T>(write: Promise<T>): Promise<T> {
    this.#writes++;
    try {
      return await write;
    } finally {
      this.#writes--;
      this.#wake();
    }
  }

  #unschedulable(queued: QueuedPod, outcome: Exclude<Outcome, { kind: "fits" }>, profile: Profile): void {
    if (outcome.kind === "noNodes") {
      this.#failed(queued, "Unschedulable", NO_NODES, ANY_NODE, "");
      return;
    }
    const { diagnosis, filters } = outcome;
    const fail = ({ message, nominated }: Told): void => this.#failed(queued, "Unschedulable", message, diagnosis.plugins, nominated);
    if (!profile.preempts) fail({ message: fitErrorText(diagnosis) });
    // kube-scheduler's first attempt looks up device claims. It has not done so if a filter before them rejected all nodes.
    else if (filters === undefined)
      fail({ message: fitErrorText(diagnosis, diagnosis.everywhere?.plugin === DEVICES ? inVain(diagnosis) : "not found") });
    else this.#makeRoom(queued, { ...outcome, filters }, profile, fail);
  }
  /** Frees devices, or tries preemption. `fail` gets the failure message, and the nominated node. */
  #makeRoom(queued: QueuedPod, { diagnosis, filters }: Hindered, { preemption }: Profile, fail: (told: Told) => void): void {
    const pod = queued.info;
    const below = (bound: number): number => this.#o.random.below(bound);
    const freed = this.#freeDevices(pod, filters);
    const act = (result: Preemption): Told => {
      if (result.kind === "preempts") {
        this.#preempt(pod, result.node, result.victims);
        const placement = `found a potential placement for pod on node ${result.node}, preempting ${result.victims.length} victims`;
        return { message: fitErrorText(diagnosis, `preemption: ${placement}`), nominated: result.node };
      }
      const message = fitErrorText(diagnosis, `${freed === undefined ? "" : `${freed}, `}preemption: ${result.message}`);
      return result.forget ? { message, nominated: "" } : { message };
    };
    const asked = this.#extenders.filter((e) => (e.settings.preemptVerb ?? "") !== "" && e.isInterested(pod));
    if (asked.length === 0) {
      fail(act(preempt(pod, diagnosis, filters, this.cluster, below, preemption)));
      return;
    }
    const candidates = preemptionCandidates(pod, diagnosis, filters, this.cluster, below, preemption);
    if ("kind" in candidates) {
      fail(act(candidates));
      return;
    }
    const isCurrent = (): boolean => this.#signal?.aborted === false && this.#queue.get(pod.uid) === queued;
    preemptWith(asked, pod, candidates, this.cluster).then(
      (result) => isCurrent() && fail(act(result)),
      (error: Error) => isCurrent() && fail({ message: fitErrorText(diagnosis, `preemption: ${error.message}`) }),
    );
  }
  /** Gives back the devices of a claim that keeps the pod from all nodes; the claim's change lets the pod try again. */
  #freeDevices(pod: PodInfo, { stages }: Filters): string | undefined {
    const stage = stages.map((one) => one.stage).find((one) => one.release !== undefined);
    const release = stage?.release?.();
    if (release === undefined) return undefined;
    this.#written(this.#o.devices.giveBack(release)).catch((error: Error) => this.#say("cannot free the devices of a claim", pod, error));
    return release.kind === "delete" ? "deletion of ResourceClaim completed" : "deallocation of ResourceClaim completed";
  }
  #preempt(pod: PodInfo, node: string, victims: readonly PodInfo[]): void {
    // Pods of lower priority that were nominated to this node lose their nomination.
    for (const other of [...this.cluster.nominatedTo(node)]) {
      if (other.priority >= pod.priority) continue;
      this.cluster.denominate(other.uid);
      this.#o.api.clearNomination(other).catch((error: Error) => this.#say("cannot clear a pod's nomination", other, error));
    }
    this.cluster.nominate(pod, node);
    const staying = victims.filter((v) => !v.isTerminating);
    this.#metrics.preempted(victims.length);
    this.#preemptions.start(
      pod.uid,
      staying.map((v) => v.uid),
    );
    for (const victim of staying) this.#evict(victim, pod, node);
  }
  #evict(victim: PodInfo, pod: PodInfo, node: string): void {
    const evicted = (): void => {
      this.#o.api.preempted(victim, pod, node);
      // A victim that was deleted before will cause no event.
      if (!this.#tracker.isPlaced(victim.uid)) this.#preemptions.left(victim.uid);
    };
    const failed = (error: Error): void => {
      this.#say("cannot delete a preempted pod", victim, error);
      this.#preemptions.end(pod.uid);
      this.#queue.onEvent({ kind: "any" });
    };
    this.#written(this.#o.api.evict(victim, pod)).then(evicted).catch(failed);
  }

  #failed(
    queued: QueuedPod,
    reason: "Unschedulable" | "SchedulerError",
    message: string,
    plugins: Diagnosis["plugins"],
    nominated?: string,
  ): void {
    const { info } = queued;
    this.#queue.failed(queued, plugins);
    if (nominated === "") this.cluster.denominate(info.uid);
    this.#o.api.failedScheduling(info, message);
    this.#written(this.#o.api.unschedulable(info, reason, message, nominated)).catch((error: Error) =>
      this.#say("cannot update a pod's condition", info, error),
    );
  }
  #say(what: string, pod: PodInfo, error: Error): void {
    if (this.#signal?.aborted === false) this.#o.log.warn(what, { pod: keyOf(pod), why: error.message });
  }
}

const DEVICES = "DynamicResources";
/** What is said of a pod that no node was looked at for, because its claims cannot be used. */
function inVain({ nodes }: Diagnosis): string {
  const others = { plugin: "", canPreempt: false, reasons: ["Preemption is not helpful for scheduling"] };
  const unhelpful = fitErrorText({ nodes, everywhere: undefined, rejections: rejectionsByName(new Map()), others });
  return `preemption: ${unhelpful}`;
}
/** Says which plugin of kube-scheduler would have failed, as its conditions do. */
async function named<T>(point: "PreBind" | "Bind", plugin: string, work: Promise<T>): Promise<T> {
  try {
    return await work;
  } catch (error) {
    throw new Error(`running ${point} plugin "${plugin}": ${(error as Error).message}`);
  }
}
const NO_PLUGINS: ReadonlySet<string> = new Set();
/** Any node that comes may do. */
const ANY_NODE: ReadonlySet<string> = new Set(["NodeName", "NodeAffinity", "TaintToleration"]);
