import { rm } from "node:fs/promises";
import type { Pod } from "../../../kube/api/index.ts";
import { controllerOf } from "../../../kube/client/index.ts";
import type { Timer } from "../../../lib/host/index.ts";
import { pause } from "../../../lib/host/index.ts";
import { NoRoomError } from "../../csi/index.ts";
import type { Neighbours } from "../allocation/index.ts";
import { CertificateSources, type CertificateStatus } from "../certificates/index.ts";
import { allContainersOf, ConfigError } from "../config/index.ts";
import { logName } from "../log-folders/index.ts";
import {
  type ContainerRun,
  type NodeEnd,
  type Observed,
  type PodAction,
  planPod,
  type Refusal,
  STATEFUL_TERMINATION_MS,
} from "../plan/index.ts";
import type { MountedClaim, PodWork, ProbeMetrics, VolumeCounts } from "../telemetry/index.ts";
import type { MeasuredPod } from "../usage/index.ts";
import { PodVolumes } from "../volumes/index.ts";
import { type NodeContext, tell } from "./context.ts";
import { messageFile, nextAttempt, podFolder, removeFolders } from "./folders.ts";
import { PodImages } from "./images.ts";
import { ENDED_RUNS_MAX, RETRY_MS } from "./limits.ts";
import { PodObserver, type RuntimeView } from "./observer.ts";
import { PodAllocation } from "./pod-allocation.ts";
import { PodProbers } from "./probers.ts";
import { StartRefusal } from "./refusal.ts";
import { makeSandbox } from "./sandbox.ts";
import { startContainer } from "./start.ts";
import type { PodRecord } from "./status-writer.ts";
import { stopContainer } from "./stop.ts";

export interface PodWorkerOptions {
  readonly pod: Pod;
  readonly record: PodRecord;
  readonly neighbours: () => Neighbours;
  /** Nothing of the pod is left on the node. */
  readonly finished: () => void;
}

/**
 * How far a pod has come towards its end; it never goes back. "ended": its status is final. "released": nothing of it runs, and the API may forget
 * it. "gone": the API has forgotten it, and the rest is removed.
 */
const STAGES = ["kept", "ended", "released", "gone"] as const;
type Stage = (typeof STAGES)[number];

/**
 * Keeps one pod as it should be: looks at it, plans, writes its status, begins what the plan says, and looks again when any of that is done.
 * Steps run beside the loop, so a pod can be stopped while one of its containers is still being started.
 */
export class PodWorker {
  readonly #context: NodeContext;
  readonly #observer: PodObserver;
  readonly #allocation: PodAllocation;
  readonly #images: PodImages;
  readonly #volumes: PodVolumes;
  readonly #certificates: CertificateSources;
  readonly #probers: PodProbers;
  readonly #record: PodRecord;
  readonly #finished: () => void;
  readonly #refusals = new Map<string, Refusal>();
  readonly #stopping = new Map<string, number>();
  readonly #resizing = new Set<string>();
  readonly #told = new Set<string>();
  #pod: Pod;
  #reported: Pod["status"] | undefined;
  #view: RuntimeView | undefined;
  /** One container starts at a time. */
  #starting: { readonly container: string; isPulling: boolean } | undefined;
  #isSandboxBusy = false;
  #stage: Stage = "kept";
  #end: Observed["end"];
  /** The worker takes no more turns. */
  #isClosed = false;
  #turn: Promise<void> | undefined;
  /** Why the next turn comes. */
  #work: PodWork = "create";
  readonly #seenMs: number;
  #deletionSeenMs: number | undefined;
  #hasRun: boolean;
  #isDirty = false;
  #isRefreshing = false;
  /** A certificate or trust bundle has changed since the last attempt to create the sandbox. */
  #hasNewSources = false;
  #timer: (Timer & { readonly atMs: number }) | undefined;

  constructor(context: NodeContext, { pod, record, neighbours, finished }: PodWorkerOptions) {
    const { uid } = pod.metadata;
    this.#context = context;
    this.#pod = pod;
    this.#reported = pod.status;
    this.#finished = finished;
    this.#allocation = new PodAllocation(context, pod, neighbours);
    this.#observer = new PodObserver(context, uid);
    this.#images = new PodImages(context);
    const node = () => ({ hostIps: context.hostIps(), podIps: this.#ips(), allocatable: context.allocatable() });
    const { client, clock, drivers, metrics, claims } = context;
    const folders = () => neighbours().others.map(({ metadata }) => podFolder(context.root, metadata.uid));
    this.#certificates = new CertificateSources({
      ...context.certificates,
      warn: (reason, message) => tell(context, this.#pod, { type: "Warning", reason, message }),
      changed: () => {
        this.#hasNewSources = true;
        this.#volumes.markStale();
        this.wake();
      },
    });
    this.#volumes = new PodVolumes({
      certificates: this.#certificates,
      client,
      clock,
      drivers,
      metrics,
      claims,
      root: podFolder(context.root, uid),
      node,
      neighbours: folders,
    });
    this.#probers = new PodProbers(context, pod, () => this.wake());
    this.#record = record;
    this.#seenMs = clock.monotonicMs();
    this.#hasRun = pod.status?.phase === "Running";
  }

  get pod(): Pod {
    return this.#pod;
  }
  /** With what the node has given it; undefined: it needs nothing of the node any more. */
  get allocated(): Pod | undefined {
    const isDone = this.#stage !== "kept" || isOver(this.#pod.status) || this.#allocation.rejection !== undefined;
    return isDone ? undefined : this.#allocation.of(this.#pod);
  }
  get view(): RuntimeView | undefined {
    return this.#view;
  }
  /** For measuring: where its containers and files are. */
  get measured(): MeasuredPod {
    const pod = this.#pod;
    const runs = [...(this.#view?.runs ?? [])].flatMap(([name, [run]]) => (run === undefined ? [] : [[name, run] as const]));
    const logs = this.#context.logs.pathOf(pod.metadata);
    return {
      pod,
      runs: new Map(runs),
      folders: this.#volumes.folders(pod),
      logPath: ({ attempt }, container) => `${logs}/${logName(container, attempt)}`,
    };
  }
  get probes(): ProbeMetrics {
    return this.#probers.metrics;
  }
  get volumes(): VolumeCounts & { readonly claims: readonly MountedClaim[] } {
    return this.#volumes.counts(this.#pod, this.allocated !== undefined);
  }
  get certificates(): readonly CertificateStatus[] {
    return this.#certificates.statuses;
  }
  update(pod: Pod): void {
    if (this.#work === "sync") this.#work = "update";
    // An answer to a write of ours may be newer than the watch.
    if (Number(pod.metadata.resourceVersion) > Number(this.#pod.metadata.resourceVersion)) this.#pod = pod;
    this.wake();
  }
  /** The API has forgotten the pod: what still runs of it is ended. */
  leave(): void {
    this.#reach("gone");
    this.wake();
  }
  /** The node ends the pod, whatever the API says. */
  end(end: NodeEnd, graceSeconds = this.#pod.spec.terminationGracePeriodSeconds): void {
    if (this.#end !== undefined || this.#stage !== "kept") return;
    this.#end = { ...end, graceSeconds };
    if (end.kind === "evicted") tell(this.#context, this.#pod, { type: "Warning", reason: end.reason, message: end.message });
    this.wake();
  }
  /** Something may have changed. */
  wake(): void {
    if (this.#isClosed) return;
    this.#isDirty = true;
    this.#turn ??= this.#turns().finally(() => {
      this.#turn = undefined;
      if (this.#isDirty) this.wake();
    });
  }
  /** The containers go on. */
  async stop(): Promise<void> {
    this.#isClosed = true;
    this.#isDirty = false;
    this.#timer?.cancel();
    this.#probers.stop();
    this.#certificates.close();
    await this.#turn;
  }

  // ---------------------------------------------------------------- one turn

  async #turns(): Promise<void> {
    while (this.#isDirty && !this.#isClosed) {
      this.#isDirty = false;
      try {
        const work = this.#work;
        this.#work = "sync";
        await this.#context.metrics.pod(work, () => this.#once());
      } catch (error) {
        this.#context.log.warn("pod sync failed, retrying", { pod: this.#pod.metadata.name, why: (error as Error).message });
        this.#wakeAfter(RETRY_MS);
      }
    }
  }
  async #once(): Promise<void> {
    const view = await this.#observer.look(this.#pod);
    this.#view = view;
    this.#probers.follow(this.#pod, view.runs, { starting: this.#starting?.container, stopping: this.#stopping, ip: this.#ips()[0] ?? "" });
    const nowMs = this.#context.clock.wallMs();
    if (this.#starting === undefined) this.#allocation.review(this.#pod, view);
    if (this.#allocation.isPending) this.#wakeAfter(RETRY_MS);
    if (this.#pod.metadata.deletionTimestamp !== undefined) this.#deletionSeenMs ??= this.#context.clock.monotonicMs();
    if (this.#hasNewSources) this.#refusals.delete("");
    const plan = planPod(this.#allocation.of(this.#pod), this.#observed(view), nowMs);
    this.#allocation.follow(this.#pod, plan.status);
    // A scheduler may hear of the end, and send another pod, before the answer is here.
    if (isOver(plan.status)) this.#reach("ended");
    if (plan.status?.phase === "Running" && !this.#hasRun) {
      this.#hasRun = true;
      this.#context.metrics.podStarted(this.#context.clock.monotonicMs() - this.#seenMs);
    }
    if (plan.status !== undefined) await this.#report(plan.status);
    for (const action of plan.actions) this.#begin(action, view);
    if (plan.wakeMs !== undefined && plan.wakeMs > nowMs) this.#wakeAfter(plan.wakeMs - nowMs);
    if (view.sandbox?.isReady) this.#refreshVolumes();
    else if (this.#stage !== "kept") this.#certificates.close();
  }
  /** On failure, the error names the pod. */
  async renewVolumes(): Promise<void> {
    const { namespace, name } = this.#pod.metadata;
    const isNeeded = (): boolean => this.allocated !== undefined;
    await this.#volumes.renew(this.#pod, isNeeded).catch(({ message }: Error) => {
      if (isNeeded()) throw new Error(`pod ${namespace}/${name}: ${message}`);
    });
  }
  #refreshVolumes(): void {
    const ms = this.#volumes.staleAfterMs(this.#pod);
    if (ms === undefined || this.#isRefreshing) return;
    if (ms > 0) return this.#wakeAfter(ms);
    this.#isRefreshing = true;
    const refreshed = this.#volumes.prepare(this.#pod).catch((error: Error) => {
      tell(this.#context, this.#pod, { type: "Warning", reason: "FailedMount", message: error.message });
      return pause(this.#context.clock, RETRY_MS);
    });
    this.#run(refreshed, () => {
      this.#isRefreshing = false;
    });
  }
  #observed({ sandbox, runs }: RuntimeView): Observed {
    return {
      runtime: this.#context.runtimeName,
      hostIps: this.#context.hostIps(),
      sandbox,
      runs,
      refusals: new Map(this.#refusals),
      probes: this.#probers.results(),
      deviceHealth: this.#deviceHealth(),
      resize: this.#allocation.view,
      rejection: this.#allocation.rejection,
      end: this.#end,
      operations: {
        isSandboxBusy: this.#isSandboxBusy,
        starting: this.#starting?.container,
        isPulling: this.#starting?.isPulling === true,
        stopping: new Map(this.#stopping),
        resizing: new Set(this.#resizing),
      },
      isGone: this.#stage === "gone",
      isReleased: this.#stage === "released",
    };
  }
  #deviceHealth(): Observed["deviceHealth"] {
    const { devices, claimDevices } = this.#context;
    const pod = this.#pod;
    return new Map(
      pod.spec.containers.map((c) => [c.name, [...devices.resourceStatuses(pod, c), ...claimDevices.resourceStatuses(pod, c)]]),
    );
  }
  async #report(status: Pod["status"]): Promise<void> {
    const answer = await this.#record.write(this.#pod, status);
    this.#context.metrics.reported(this.#reported, status);
    this.#reported = status;
    if (answer === "gone") return this.leave();
    // The watch may have overtaken this response, and will not report that change again.
    const isOvertaken = Number(answer?.metadata.resourceVersion) < Number(this.#pod.metadata.resourceVersion);
    if (answer !== undefined && !isOvertaken) this.#pod = answer;
  }
  /** Or earlier, where something else is due before. */
  #wakeAfter(ms: number): void {
    const atMs = this.#context.clock.monotonicMs() + ms;
    if (this.#timer !== undefined && this.#timer.atMs <= atMs) return;
    this.#timer?.cancel();
    const timer = this.#context.clock.after(ms, () => {
      this.#timer = undefined;
      this.wake();
    });
    this.#timer = { atMs, cancel: () => timer.cancel() };
  }
  #ips(): readonly string[] {
    return this.#pod.spec.hostNetwork ? this.#context.hostIps() : (this.#view?.sandbox?.ips ?? []);
  }

  get #isEnding(): boolean {
    return this.#stage !== "kept" || this.#end !== undefined || this.#pod.metadata.deletionTimestamp !== undefined;
  }
  #reach(stage: Stage): void {
    if (STAGES.indexOf(stage) > STAGES.indexOf(this.#stage)) this.#stage = stage;
  }

  // ---------------------------------------------------------------- steps

  #begin(action: PodAction, view: RuntimeView): void {
    switch (action.kind) {
      case "tell":
        if (!this.#told.has(action.key)) tell(this.#context, this.#pod, action.event);
        this.#told.add(action.key);
        return;
      case "makeSandbox":
        return this.#withSandbox(() => this.#makeSandbox(action.attempt, view));
      case "stopSandbox":
        return this.#withSandbox(() => this.#stopSandbox(action.id));
      case "start":
        return this.#start(action, view);
      case "stop":
        return this.#stop(action);
      case "resize":
        return this.#resize(action.id, this.#allocation.apply(this.#pod, action.container, action.id));
      case "resizeGroup":
        return this.#resize(action.id, this.#allocation.applyToGroup(this.#pod));
      case "release":
        return this.#releaseWhenDue();
      case "cleanUp":
        return this.#withSandbox(() => this.#cleanUp(view));
    }
  }
  #withSandbox(step: () => Promise<void>): void {
    this.#isSandboxBusy = true;
    this.#run(step(), () => {
      this.#isSandboxBusy = false;
    });
  }
  #run(step: Promise<void>, done: () => void): void {
    void step
      .catch((error: Error) => {
        this.#context.log.warn("pod step failed", { pod: this.#pod.metadata.name, why: error.message });
        this.#wakeAfter(RETRY_MS);
      })
      .then(() => {
        done();
        this.wake();
      });
  }

  async #stopSandbox(id: string): Promise<void> {
    await this.#context.cri.stopPodSandbox(id);
    // A pod that has ended may stay for long, and others wait for its devices.
    if (this.#isEnding) await this.#context.claimDevices.release(this.#pod.metadata.uid);
  }
  async #makeSandbox(attempt: number, view: RuntimeView): Promise<void> {
    const refuse = (reason: string, message: string): void => {
      tell(this.#context, this.#pod, { type: "Warning", reason, message });
      // The containers wait; their status has no reason of its own.
      this.#refusals.set("", { reason, message, retryMs: this.#context.clock.wallMs() + RETRY_MS });
    };
    this.#hasNewSources = false;
    await this.#allocation.takeDevices(this.#pod);
    if (this.#allocation.rejection !== undefined) return;
    try {
      await this.#context.claimDevices.prepare(this.#pod);
    } catch (error) {
      return refuse("FailedPrepareDynamicResources", `Failed to prepare dynamic resources: ${(error as Error).message}`);
    }
    try {
      await this.#volumes.prepare(this.#pod);
    } catch (error) {
      const { message, cause } = error as Error;
      if (!(cause instanceof NoRoomError)) return refuse("FailedMount", message);
      const why = `Node has reached its volume attachment limit, rejecting pod. ${message}`;
      return this.end({ kind: "evicted", isDisruption: false, reason: "VolumeAttachmentLimitExceeded", message: why });
    }
    try {
      await makeSandbox(this.#context, this.#allocation.of(this.#pod), attempt);
      this.#refusals.delete("");
    } catch (error) {
      const message = (error as Error).message;
      return refuse(
        "FailedCreatePodSandBox",
        `Failed to create pod sandbox: ${error instanceof ConfigError ? "" : "rpc error: "}${message}`,
      );
    }
    await this.#removeEmptySandboxes(view);
  }
  /** Each reboot leaves a stopped sandbox. It is needed only while it holds a run that the status may report. */
  async #removeEmptySandboxes({ sandboxIds, runs }: RuntimeView): Promise<void> {
    const used = new Set([...runs.values()].flat().map(({ sandboxId }) => sandboxId));
    for (const id of sandboxIds) if (!used.has(id)) await this.#context.cri.removePodSandbox(id);
  }

  #start({ kind: _, container: name, ...notes }: Extract<PodAction, { kind: "start" }>, view: RuntimeView): void {
    const pod = this.#allocation.of(this.#pod);
    const container = allContainersOf(pod).find((c) => c.name === name);
    const { sandbox, runs, unstarted } = view;
    if (container === undefined || sandbox === undefined) return;
    const start = { container: name, isPulling: true };
    this.#starting = start;
    const pulled = (): void => {
      start.isPulling = false;
      if (this.#isEnding) throw new StartRefusal("ContainerCreating", "the pod has ended meanwhile");
    };
    const step = async (): Promise<void> => {
      for (const { id } of unstarted.filter((c) => c.name === name)) await this.#context.cri.removeContainer(id);
      await this.#volumes.prepare(this.#pod);
      const attempt = Math.max(notes.attempt, runs.has(name) ? 0 : await nextAttempt(this.#context.logs.pathOf(pod.metadata), name));
      const starting = { pod, container, ...notes, attempt, sandbox, runs, volumes: this.#volumes };
      await this.#allocation.makeRoom(pod);
      await startContainer(this.#context, starting, { images: this.#images, pulled });
      this.#refusals.delete(name);
      await this.#forgetRuns(name, (runs.get(name) ?? []).slice(ENDED_RUNS_MAX));
    };
    const started = step().catch((error: Error) => {
      const { reason, retryMs } = error instanceof StartRefusal ? error : { reason: "CreateContainerError", retryMs: undefined };
      this.#refusals.set(name, { reason, message: error.message, retryMs: retryMs ?? this.#context.clock.wallMs() + RETRY_MS });
    });
    this.#run(started, () => {
      this.#starting = undefined;
    });
  }
  async #forgetRuns(name: string, runs: readonly ContainerRun[]): Promise<void> {
    const { root, cri, logs } = this.#context;
    const { metadata } = this.#pod;
    for (const { id, attempt } of runs) {
      await cri.removeContainer(id);
      await logs.unlink({ pod: metadata, container: name, id });
      await rm(messageFile(root, metadata.uid, name, attempt), { force: true });
      await rm(`${logs.pathOf(metadata)}/${logName(name, attempt)}`, { force: true });
    }
  }

  #stop({ kind: _, ...action }: Extract<PodAction, { kind: "stop" }>): void {
    const isHurry = this.#stopping.has(action.id);
    this.#stopping.set(action.id, action.graceSeconds);
    if (isHurry) return this.#run(this.#context.cri.stopContainer(action.id, action.graceSeconds), () => {});
    const step = stopContainer(this.#context, { ...action, pod: this.#pod, ip: this.#ips()[0] ?? "" });
    this.#run(step, () => {
      this.#stopping.delete(action.id);
    });
  }

  #resize(id: string, step: Promise<void>): void {
    this.#resizing.add(id);
    const applied = step.catch(() => pause(this.#context.clock, RETRY_MS));
    this.#run(applied, () => {
      this.#resizing.delete(id);
    });
  }

  #releaseWhenDue(): void {
    const sinceMs = controllerOf(this.#pod)?.kind === "StatefulSet" ? this.#deletionSeenMs : undefined;
    const leftMs = sinceMs === undefined ? 0 : sinceMs + STATEFUL_TERMINATION_MS - this.#context.clock.monotonicMs();
    if (leftMs > 0) this.#wakeAfter(leftMs);
    else this.#withSandbox(() => this.#release());
  }
  async #release(): Promise<void> {
    const answer = await this.#record.release(this.#pod);
    this.#reach("released");
    if (answer === "gone") this.leave();
  }
  async #cleanUp({ sandboxIds }: RuntimeView): Promise<void> {
    for (const id of sandboxIds) await this.#context.cri.removePodSandbox(id);
    await this.#context.groups.remove(this.#pod.metadata.uid);
    await removeFolders(this.#context, this.#pod.metadata);
    this.#isClosed = true;
    this.#timer?.cancel();
    this.#probers.stop();
    this.#finished();
  }
}

const isOver = (status: Pod["status"] | undefined): boolean => status?.phase === "Succeeded" || status?.phase === "Failed";
