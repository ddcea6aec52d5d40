import type { Node, Pod } from "../../../kube/api/index.ts";
import type { Informer } from "../../../kube/client/index.ts";
import type { Family } from "../../../lib/base/index.ts";
import type { Timer } from "../../../lib/host/index.ts";
import type { Container, PodSandbox } from "../../cri/api/index.ts";
import type { Neighbours } from "../allocation/index.ts";
import type { LoggedRun } from "../log-folders/index.ts";
import type { NodeEnd } from "../plan/index.ts";
import { isMirror, StaticWorkers } from "../static/index.ts";
import { ClaimDisks, certificateFamily, ProbeMetrics, volumeFamily } from "../telemetry/index.ts";
import type { MeasuredPod } from "../usage/index.ts";
import type { NodeContext } from "./context.ts";
import { removeFolders, removeForgotten } from "./folders.ts";
import { LABELS, notesOf } from "./labels.ts";
import { RELIST_MS, RELIST_TOLD_MS } from "./limits.ts";
import { type PodRecord, StatusWriter } from "./status-writer.ts";
import { PodWorker } from "./worker.ts";

/** All pods of a node: a worker each, woken by changes in the API and in the runtime. */
export class NodePods {
  readonly #context: NodeContext;
  readonly #informer: Informer<Pod>;
  readonly #node: () => Node | undefined;
  readonly #workers = new Map<string, PodWorker>();
  readonly #statics: StaticWorkers;
  readonly #claimDisks: ClaimDisks;
  /** How the runtime's part of each pod looked at last. */
  #seen = new Map<string, string>();
  #events: { stop(): void } | undefined;
  #isNews = false;
  #timer: Timer | undefined;
  #listing: Promise<void> | undefined;
  #isStopped = false;
  #isTidy = false;

  constructor(context: NodeContext, informer: Informer<Pod>, node: () => Node | undefined) {
    this.#node = node;
    this.#context = context;
    this.#informer = informer;
    this.#claimDisks = new ClaimDisks(context.clock);
    this.#statics = new StaticWorkers({ client: context.client, log: context.log, node, begin: (...args) => this.#begin(...args) });
    informer.addHandlers({
      add: (pod) => this.#update(pod),
      update: (_old, pod) => this.#update(pod),
      delete: (pod) => this.#forget(pod),
    });
  }
  /** Call it when the informer has all pods: containers of others are ended from then on. */
  start(): void {
    this.#listen();
    this.#relistAfter(0);
  }
  /** The pods that the node's own files describe. */
  keepStatic(pods: readonly Pod[]): void {
    if (!this.#isStopped) this.#statics.keep(pods);
  }
  list(): readonly Pod[] {
    return [...this.#workers.values()].map(({ pod }) => pod);
  }
  /** Those that have not ended. */
  active(): readonly Pod[] {
    return [...this.#workers.values()].flatMap(({ pod, allocated }) => (allocated === undefined ? [] : [pod]));
  }
  async renewVolumes(): Promise<void> {
    for (const worker of [...this.#workers.values()]) await worker.renewVolumes();
  }
  /** Ends a pod for the node's own reasons. */
  end({ metadata }: Pod, end: NodeEnd, graceSeconds: number): void {
    this.#workers.get(metadata.uid)?.end(end, graceSeconds);
  }
  /** Updates the status of the pods that match. */
  wake(matches: (pod: Pod) => boolean): void {
    for (const worker of this.#workers.values()) if (matches(worker.pod)) worker.wake();
  }
  /** What the node gave the pod is free for others. */
  hasEnded(uid: string): boolean {
    const worker = this.#workers.get(uid);
    return worker !== undefined && worker.allocated === undefined;
  }
  measured(): readonly MeasuredPod[] {
    return [...this.#workers.values()].map(({ measured }) => measured);
  }
  /** Results of probes. */
  probeFamilies(): readonly Family[] {
    return ProbeMetrics.families([...this.#workers.values()].map(({ probes }) => probes));
  }
  async volumeFamilies(): Promise<readonly Family[]> {
    const volumes = [...this.#workers.values()].map((worker) => worker.volumes);
    const counts = { mounted: volumes.flatMap(({ mounted }) => mounted), wanted: volumes.flatMap(({ wanted }) => wanted) };
    const certificates = [...this.#workers.values()].flatMap((worker) => worker.certificates);
    return [
      volumeFamily(counts),
      certificateFamily(certificates),
      ...(await this.#claimDisks.families(volumes.flatMap(({ claims }) => claims))),
    ];
  }
  find(namespace: string, name: string): PodWorker | undefined {
    return [...this.#workers.values()].find(({ pod: { metadata } }) => metadata.name === name && metadata.namespace === namespace);
  }
  /** The containers go on; the next kubelet takes them over. */
  async stop(): Promise<void> {
    this.#isStopped = true;
    this.#events?.stop();
    this.#timer?.cancel();
    await this.#listing;
    await Promise.all([...this.#workers.values()].map((worker) => worker.stop()));
  }

  #update(pod: Pod): void {
    if (isMirror(pod)) return this.#statics.follow(pod);
    const { uid } = pod.metadata;
    (this.#workers.get(uid) ?? this.#begin(pod, new StatusWriter(this.#context.client), () => {})).update(pod);
  }
  #forget(pod: Pod): void {
    if (isMirror(pod)) this.#statics.forget(pod);
    else this.#workers.get(pod.metadata.uid)?.leave();
  }
  #begin(pod: Pod, record: PodRecord, ended: () => void): PodWorker {
    const { uid } = pod.metadata;
    const finished = (): void => {
      this.#workers.delete(uid);
      // The next kubelet begins the pod that follows.
      if (!this.#isStopped) ended();
    };
    const worker = new PodWorker(this.#context, { pod, record, neighbours: () => this.#beside(uid), finished });
    this.#workers.set(uid, worker);
    return worker;
  }
  #beside(uid: string): Neighbours {
    const others = [...this.#workers].flatMap(([other, { allocated }]) => (other === uid || allocated === undefined ? [] : [allocated]));
    return { node: this.#node(), others, canLimit: this.#context.canLimit };
  }

  // ---------------------------------------------------------------- the runtime

  #listen(): void {
    this.#events = this.#context.cri.events?.({
      event: () => this.#relistSoon(),
      broken: (error) => {
        this.#context.log.warn("runtime event stream broke, polling", { why: error.message });
        this.#events = undefined;
      },
    });
  }
  /** Something has changed; while a list is being read, it may be too old already. */
  #relistSoon(): void {
    this.#isNews = true;
    if (this.#timer !== undefined) this.#relistAfter(0);
  }
  #relistAfter(ms: number): void {
    this.#timer?.cancel();
    if (this.#isStopped) return;
    this.#timer = this.#context.clock.after(ms, () => {
      this.#timer = undefined;
      this.#isNews = false;
      this.#listing = this.#relist()
        .catch((error: Error) => this.#context.log.warn("container runtime does not respond", { why: error.message }))
        .then(() => this.#relistAfter(this.#isNews ? 0 : this.#events === undefined ? RELIST_MS : RELIST_TOLD_MS));
    });
  }
  async #relist(): Promise<void> {
    const { cri, metrics, nodeName } = this.#context;
    const labels = { [LABELS.node]: nodeName };
    const [sandboxes, containers] = await metrics.relist(() => Promise.all([cri.listPodSandboxes(labels), cri.listContainers({ labels })]));
    const seen = new Map<string, string>();
    for (const part of [...sandboxes, ...containers]) {
      const uid = part.labels[LABELS.podUid] ?? "";
      seen.set(uid, `${seen.get(uid) ?? ""} ${part.id}=${stateOf(part)}`);
    }
    for (const [uid, state] of seen) if (this.#seen.get(uid) !== state) this.#workers.get(uid)?.wake();
    for (const uid of this.#seen.keys()) if (!seen.has(uid)) this.#workers.get(uid)?.wake();
    this.#seen = seen;
    for (const sandbox of sandboxes) {
      await this.#endOrphan(sandbox).catch((error: Error) =>
        this.#context.log.warn("cannot remove a deleted pod yet", { pod: sandbox.identity.name, why: error.message }),
      );
    }
    if (this.#isTidy) return;
    const started = containers.filter(({ state }) => state !== "created");
    const isLive = ({ podSandboxId }: Container): boolean => sandboxes.some(({ id, isReady }) => isReady && id === podSandboxId);
    await this.#context.logs.relink(started.filter(isLive).map(loggedRun), started.map(loggedRun));
    await removeForgotten(this.#context, (uid) => seen.has(uid) || this.#isWanted(uid)).then(
      () => {
        this.#isTidy = true;
      },
      (error: Error) => this.#context.log.warn("cannot remove directories of deleted pods yet", { why: error.message }),
    );
  }
  #isWanted(uid: string): boolean {
    return this.#workers.has(uid) || this.#informer.lister.list().some(({ metadata }) => metadata.uid === uid);
  }
  /** A pod that the API forgot while no kubelet was here. */
  async #endOrphan({ id, identity }: PodSandbox): Promise<void> {
    if (this.#isWanted(identity.uid)) return;
    await this.#context.cri.stopPodSandbox(id);
    // The sandbox goes last: as long as it is listed, what fails here is tried again. A driver may not have announced itself yet.
    await removeFolders(this.#context, identity);
    await this.#context.cri.removePodSandbox(id);
    await this.#context.groups.remove(identity.uid);
  }
}
function loggedRun(container: Container): LoggedRun {
  const { id, labels } = container;
  const pod = { name: labels[LABELS.podName] ?? "", namespace: labels[LABELS.podNamespace] ?? "", uid: labels[LABELS.podUid] ?? "" };
  return { pod, container: labels[LABELS.container] ?? "", id, attempt: notesOf(container).attempt };
}
const stateOf = (part: PodSandbox | Container): string => ("state" in part ? part.state : String(part.isReady));
