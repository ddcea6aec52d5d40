import type { HollowNodeAction, NodeVerb } from "../../../faults/table/index.ts";
import { type Node, type Pod, RESOURCES } from "../../../kube/api/index.ts";
import {
  type ApiObject,
  InformerFactory,
  isAlreadyExists,
  isNotFound,
  type Lister,
  microTimeText,
  type RestClient,
  runWorkers,
  timeText,
  WorkQueue,
} from "../../../kube/client/index.ts";
import type { Random } from "../../../lib/base/index.ts";
import type { Clock, Log } from "../../../lib/host/index.ts";
import { refusePod } from "../allocation/index.ts";
import { PodAddresses } from "./addresses.ts";
import { isMoot, type NodeFault, NodeFaultRefused, NodeFaults } from "./faults.ts";
import {
  FIRST_LEASE_MS,
  LEASE_RENEW_MS,
  LEASE_SECONDS,
  NODE_STATUS_MS,
  NODE_WORKERS,
  POD_WORKERS,
  RENEW_TOGETHER_MS,
  RETRY_MS_MAX,
} from "./limits.ts";
import { type HollowNodeSpec, type NodeFacts, nodeLease, nodeObject, nodeStatus, planSettingsChange } from "./node.ts";
import { countRestarts, hasRunningContainer, type PodAction, planPod, stateOf } from "./plan.ts";
import { DEFAULT_STAGES, STOP_STATEFUL, type Stage } from "./stages.ts";
import { HollowTaint } from "./taint.ts";

export interface HollowOptions {
  readonly client: RestClient;
  readonly clock: Clock;
  readonly random: Random;
  readonly log: Log;
  readonly nodes: readonly HollowNodeSpec[];
  /** Before the default ones. */
  readonly stages?: readonly Stage[];
  /** This is called once for each terminating pod. If it returns false, no kubectl waits for the pod, so `STOP_STATEFUL` is skipped. */
  readonly mayBeAwaited?: (pod: Pod) => boolean;
  /** Heartbeats are this many times slower than a kubelet's. The default is 1. */
  readonly heartbeatFactor?: number | undefined;
  readonly port?: number;
  /** Default: localhost, for masters of the same machine. */
  readonly host?: string;
  readonly version: string;
  /** The nodes report this Trimast release as the version of their runtime. */
  readonly release?: string;
}

/** The pods of these nodes as this process sees them. */
interface Seen {
  state: string;
  sinceMs: number;
  restarts?: number;
  readonly ip: string;
  mayBeAwaited?: boolean;
  /** The pod ran when its node went down. The status shows that once its containers have more restarts than this, or have ended. */
  nodeEnd?: { readonly verb: "kill" | "stop"; readonly restarts: number };
}

interface Registered {
  readonly uid: string;
  /** When it became ready. */
  since: string;
  statusMs: number;
  renewedMs: number;
  lease: string | undefined;
  /** The node has returned from a fault, and reports its status at once. */
  hasReturned?: boolean;
}

/** Many simulated kubelets in one process: they register nodes, renew their Leases, and move pods through the stages. No containers run. */
export class HollowNodes {
  readonly #o: HollowOptions;
  readonly #stages: readonly Stage[];
  readonly #heartbeatFactor: number;
  readonly #informers: InformerFactory;
  readonly #pods: WorkQueue;
  /** Those that are not registered yet, and those that are. */
  readonly #joining: WorkQueue;
  readonly #nodes: WorkQueue;
  readonly #faults: NodeFaults;
  readonly #specs: Map<string, HollowNodeSpec>;
  readonly #registered = new Map<string, Registered>();
  readonly #seen = new Map<string, Seen>();
  readonly #workers: Promise<void>[] = [];
  readonly #ips: PodAddresses;
  readonly #taint: HollowTaint;
  #nodeLister: Lister<Node> | undefined;
  #onRegistered: (() => void)[] = [];

  constructor(options: HollowOptions) {
    this.#o = options;
    this.#stages = [...(options.stages ?? []), ...DEFAULT_STAGES];
    this.#heartbeatFactor = options.heartbeatFactor ?? 1;
    this.#specs = new Map(options.nodes.map((n) => [n.name, n]));
    const { client, clock, random, log } = options;
    this.#informers = new InformerFactory({ client, clock, random, log });
    this.#pods = new WorkQueue({ clock, maxMs: RETRY_MS_MAX });
    this.#joining = new WorkQueue({ clock, maxMs: RETRY_MS_MAX });
    this.#nodes = new WorkQueue({ clock, maxMs: RETRY_MS_MAX });
    this.#faults = new NodeFaults(clock, (name, fault) => this.#return(name, fault));
    this.#ips = new PodAddresses(options.nodes[0]?.address ?? "");
    this.#taint = new HollowTaint({ client, clock, log, informers: this.#informers, names: () => this.#registered.keys() });
  }

  start(): void {
    const { log } = this.#o;
    this.#informers.of<Pod>(RESOURCES.pods, { fieldSelector: "spec.nodeName!=" }).addHandlers({
      add: (pod) => this.#enqueue(pod),
      update: (_old, pod) => this.#enqueue(pod),
      delete: (pod) => {
        this.#seen.delete(pod.metadata.uid);
        this.#ips.release(pod);
      },
    });
    this.#informers.start();
    for (const name of this.#specs.keys()) this.#joining.add(name);
    const failed =
      (what: string) =>
      (key: string, error: unknown, tries: number): void => {
        if (tries > 3) log.warn(what, { key, why: (error as Error).message });
      };
    this.#workers.push(
      runWorkers(this.#joining, NODE_WORKERS, (name) => this.#join(name), failed("a hollow node cannot be registered")),
      runWorkers(this.#nodes, NODE_WORKERS, (name) => this.#tend(name), failed("a hollow node cannot be kept")),
      runWorkers(this.#pods, POD_WORKERS, (key) => this.#work(key), failed("a pod of a hollow node cannot be moved on")),
    );
  }
  /** Resolves when all nodes are registered. */
  registered(): Promise<void> {
    if (this.#registered.size === this.#specs.size) return Promise.resolve();
    return new Promise((resolve) => this.#onRegistered.push(resolve));
  }
  has(name: string): boolean {
    return this.#specs.has(name);
  }
  /** A pod of one of these nodes. */
  pod(namespace: string, name: string): Pod | undefined {
    const pod = this.#informers.of<Pod>(RESOURCES.pods, { fieldSelector: "spec.nodeName!=" }).lister.get(`${namespace}/${name}`);
    return pod !== undefined && this.has(pod.spec.nodeName ?? "") ? pod : undefined;
  }
  pods(): readonly Pod[] {
    const { lister } = this.#informers.of<Pod>(RESOURCES.pods, { fieldSelector: "spec.nodeName!=" });
    return lister.list().filter((pod) => this.has(pod.spec.nodeName ?? ""));
  }
  /** The pods of all nodes, including those of other processes. The process that serves metrics for all hollow nodes needs them. */
  bound(): readonly Pod[] {
    return this.#informers.of<Pod>(RESOURCES.pods, { fieldSelector: "spec.nodeName!=" }).lister.list();
  }
  /** The nodes stay in the cluster, which later finds them dead, like machines that were switched off. */
  async stop(): Promise<void> {
    this.#pods.stop();
    this.#joining.stop();
    this.#nodes.stop();
    for (const name of this.#faults.names) this.#faults.forget(name);
    await this.#taint.stop();
    await this.#informers.stop();
    await Promise.all(this.#workers);
  }

  // ---------------------------------------------------------------- faults

  /** Begins or ends a fault of these nodes, and returns those that have changed. Throws NodeFaultRefused if one of them cannot take it. */
  act(
    names: readonly string[],
    action: HollowNodeAction,
    { forMs, isDryRun, isZone }: { forMs?: number | undefined; isDryRun?: boolean; isZone?: boolean } = {},
  ): readonly string[] {
    const unknown = names.find((name) => !this.has(name));
    if (unknown !== undefined) throw new NodeFaultRefused(`${unknown} is not simulated by this process`);
    const targets = isZone ? names.filter((name) => !isMoot(this.#faults.get(name), action)) : names;
    return isDryRun ? this.#faults.plan(targets, action) : this.#faults.apply(targets, action, forMs);
  }
  faultOf(name: string): NodeVerb | undefined {
    return this.#faults.get(name);
  }
  listFailed(): readonly { readonly name: string; readonly fault: NodeVerb; readonly isNotReady: boolean }[] {
    return this.#faults.names.map((name) => ({
      name,
      fault: this.#faults.get(name) as NodeVerb,
      isNotReady: isMarkedSilent(this.#watchNodes().get(name)),
    }));
  }
  /** Stops simulating a node for good. Its Node object is left to the caller. */
  forget(name: string): void {
    this.#faults.forget(name);
    this.#specs.delete(name);
    this.#registered.delete(name);
  }
  #isActive(name: string): boolean {
    return this.#specs.has(name) && this.#faults.get(name) === undefined;
  }
  #return(name: string, { verb, sinceMs }: NodeFault): void {
    const nowMs = this.#o.clock.wallMs();
    const known = this.#registered.get(name);
    // A kubelet that starts registers its node again, even if the Node was deleted meanwhile.
    if (known === undefined || verb === "kill" || verb === "stop") this.#joining.add(name);
    else {
      known.hasReturned = true;
      this.#nodes.add(name);
    }
    for (const pod of this.bound().filter(({ spec }) => spec.nodeName === name)) {
      const seen = this.#look(pod, nowMs);
      // Containers go on working behind a cut, but not while their machine is frozen.
      if (verb === "pause") seen.sinceMs = Math.min(nowMs, seen.sinceMs + nowMs - sinceMs);
      else if (verb !== "cut" && hasRunningContainer(pod))
        Object.assign(seen, { sinceMs: nowMs, nodeEnd: { verb, restarts: countRestarts(pod) } });
      this.#enqueue(pod);
    }
  }

  // ---------------------------------------------------------------- nodes

  #facts(): NodeFacts {
    const { clock, port = 0, host = "localhost", version, release } = this.#o;
    return { now: timeText(clock.wallMs()), port, host, version, release };
  }
  /** Registers a node, which is then ready. Its Lease may follow later, when the other nodes have joined. */
  async #join(name: string): Promise<void> {
    if (!this.#isActive(name)) return;
    await this.#register(this.#specs.get(name) as HollowNodeSpec);
    this.#nodes.addAfter(name, this.#joining.length > 0 ? FIRST_LEASE_MS + this.#o.random.below(LEASE_RENEW_MS) : 0);
  }
  async #tend(name: string): Promise<void> {
    if (!this.#isActive(name)) return;
    const spec = this.#specs.get(name) as HollowNodeSpec;
    const known = this.#registered.get(name) as Registered;
    const now = this.#o.clock.monotonicMs();
    const factor = this.#heartbeatFactor;
    const isFirst = known.lease === undefined;
    // The node controller learns of slower heartbeats from the Lease, so a node without one has a kubelet's grace period.
    const leaseMs = LEASE_SECONDS * 1_000 * (isFirst ? 1 : factor);
    const wasSilent = now - known.renewedMs > leaseMs || isMarkedSilent(this.#watchNodes().get(name));
    if (wasSilent || known.hasReturned || now - known.statusMs >= NODE_STATUS_MS * factor) {
      // Another component may have marked it as not ready meanwhile.
      if (wasSilent) known.since = this.#facts().now;
      known.statusMs = now;
      const status = nodeStatus(spec, this.#facts(), known.since);
      await unlessGone(this.#client().unread.patch(name, "strategic", { status }, { subresource: "status" }));
      known.hasReturned = false;
    }
    if (!this.#isActive(name) || !(await this.#renew(name, known))) return;
    known.renewedMs = now;
    this.#nodes.addAfter(name, this.#renewalDelayMs(isFirst));
  }
  /** The mean delay is one period, as a kubelet's is. Jitter spreads the renewals, which are then rounded to the start of a burst. */
  #renewalDelayMs(isFirst: boolean): number {
    const { clock, random } = this.#o;
    const periodMs = LEASE_RENEW_MS * this.#heartbeatFactor;
    // First Leases are written within a kubelet's period, so slower heartbeats must be spread over theirs once.
    const earlierMs = isFirst ? random.below(periodMs - LEASE_RENEW_MS + 1) : 0;
    const jitterMs = random.below(LEASE_RENEW_MS / 5) - LEASE_RENEW_MS / 10;
    const delayMs = periodMs - earlierMs + jitterMs + RENEW_TOGETHER_MS / 2;
    return delayMs - ((clock.monotonicMs() + delayMs) % RENEW_TOGETHER_MS);
  }
  /** Nodes are watched from the first renewal on, because joining is work enough. One that is marked as silent reports at once. */
  #watchNodes(): Lister<Node> {
    if (this.#nodeLister !== undefined) return this.#nodeLister;
    const informer = this.#informers.of<Node>(RESOURCES.nodes, { labelSelector: "trimast.dev/hollow=true" });
    const reportIfMarked = (node: Node): void => {
      if (isMarkedSilent(node) && this.#registered.has(node.metadata.name)) this.#nodes.add(node.metadata.name);
    };
    informer.addHandlers({ add: reportIfMarked, update: (_old, node) => reportIfMarked(node) });
    this.#nodeLister = informer.lister;
    return informer.lister;
  }
  #client() {
    return this.#o.client.resource<Node>(RESOURCES.nodes);
  }
  async #register(spec: HollowNodeSpec): Promise<void> {
    const taints = [...(spec.taints ?? []), ...(await this.#taint.first())];
    const facts = this.#facts();
    const object = nodeObject(spec, facts, facts.now);
    const node = await this.#client()
      .create(taints.length === 0 ? object : { ...object, spec: { taints } })
      .catch((error: unknown) => {
        if (!isAlreadyExists(error)) throw error;
        return this.#client().patch(spec.name, "strategic", { status: object.status }, { subresource: "status" });
      });
    const change = planSettingsChange(spec, node);
    if (change !== undefined) {
      // The annotation goes last, so that a retry still finds what to take back.
      const patched = await this.#client().patch(spec.name, "merge", change.status, { subresource: "status" });
      await this.#client().patch(spec.name, "merge", planSettingsChange(spec, patched)?.object ?? {});
    }
    const { uid } = node.metadata;
    const nowMs = this.#o.clock.monotonicMs();
    // Nodes that joined together would all write their status in the same seconds, for good.
    const statusMs = nowMs - this.#o.random.below((NODE_STATUS_MS * this.#heartbeatFactor) / 2);
    const entry: Registered = { uid, since: facts.now, statusMs, renewedMs: nowMs, lease: undefined };
    this.#registered.set(spec.name, entry);
    this.#taint.check(node);
    if (this.#registered.size === this.#specs.size) for (const resolve of this.#onRegistered.splice(0)) resolve();
  }
  /** Renews the node's lease. Returns false if the node was deleted, and so must be stopped. */
  async #renew(name: string, known: Registered): Promise<boolean> {
    const leases = this.#o.client.resource<ApiObject>(RESOURCES.leases, "kube-node-lease").unread;
    const lease = nodeLease(name, known.uid, microTimeText(this.#o.clock.wallMs()), LEASE_SECONDS * this.#heartbeatFactor);
    if (known.lease !== undefined) {
      const renewed = await unlessGone(leases.patch(name, "merge", { spec: lease.spec }));
      if (renewed !== undefined) return true;
      known.lease = undefined;
      if ((await unlessGone(this.#client().get(name))) === undefined) return false;
    }
    await leases.create(lease).catch((error: unknown) => {
      if (!isAlreadyExists(error)) throw error;
      return leases.patch(name, "merge", lease);
    });
    known.lease = name;
    return true;
  }

  // ---------------------------------------------------------------- pods

  #enqueue(pod: Pod): void {
    this.#ips.take(pod);
    if (!this.#specs.has(pod.spec.nodeName ?? "")) return;
    this.#pods.add(`${pod.metadata.namespace}/${pod.metadata.name}`);
  }
  #look(pod: Pod, nowMs: number): Seen {
    const state = stateOf(pod);
    const seen: Seen = this.#seen.get(pod.metadata.uid) ?? { state, sinceMs: nowMs, ip: pod.status?.podIP ?? this.#ips.next() };
    this.#seen.set(pod.metadata.uid, seen);
    const restarts = countRestarts(pod);
    // An init container that fails again and again never leaves its state, but each failure begins a new back-off.
    if (seen.state !== state || (seen.restarts ?? restarts) !== restarts) Object.assign(seen, { state, sinceMs: nowMs });
    seen.restarts = restarts;
    if (seen.nodeEnd?.restarts !== restarts || !hasRunningContainer(pod)) delete seen.nodeEnd;
    if (state === "Terminating") seen.mayBeAwaited ??= this.#o.mayBeAwaited?.(pod) ?? true;
    return seen;
  }
  async #work(key: string): Promise<void> {
    const [namespace = "", name = ""] = key.split("/");
    const pod = this.pod(namespace, name);
    if (pod === undefined || !this.#isActive(pod.spec.nodeName ?? "")) return;
    const nowMs = this.#o.clock.wallMs();
    const refusal = this.#refusalOf(pod);
    if (refusal !== undefined) return this.#carryOut(pod, key, { kind: "status", status: { ...refusal, startTime: timeText(nowMs) } });
    const { sinceMs, ip, mayBeAwaited, nodeEnd } = this.#look(pod, nowMs);
    const stages = mayBeAwaited === false ? this.#stages.filter((stage) => stage !== STOP_STATEFUL) : this.#stages;
    const hostIp = this.#specs.get(pod.spec.nodeName ?? "")?.address ?? "";
    // A write from the nodes' former process may land late, with another IP. A patch would add this one to it, and be rejected forever.
    const podIp = pod.status?.podIP ?? ip;
    const action = planPod(pod, stages, { nowMs, sinceMs, now: timeText(nowMs), podIp, hostIp, nodeEnd: nodeEnd?.verb });
    await this.#carryOut(pod, key, action);
  }
  /** A kubelet looks at each new pod itself. Here only those that no scheduler placed: it has looked at all others. */
  #refusalOf(pod: Pod) {
    const { conditions = [], phase = "Pending", startTime } = pod.status ?? {};
    const isNew = phase === "Pending" && startTime === undefined && pod.metadata.deletionTimestamp === undefined;
    const spec = this.#specs.get(pod.spec.nodeName ?? "");
    if (!isNew || spec === undefined || conditions.some(({ type }) => type === "PodScheduled")) return undefined;
    const node = nodeObject(spec, this.#facts(), "") as unknown as Node;
    const others = this.bound().filter(
      (other) => other.spec.nodeName === spec.name && this.#seen.has(other.metadata.uid) && stateOf(other) !== "Over",
    );
    const rejection = refusePod(pod, node, others);
    return rejection && { phase: "Failed", reason: rejection.reason, message: `Pod was rejected: ${rejection.message}` };
  }
  async #carryOut(pod: Pod, key: string, action: PodAction): Promise<void> {
    const { name, namespace = "", uid } = pod.metadata;
    const pods = this.#o.client.resource<ApiObject>(RESOURCES.pods, namespace);
    switch (action.kind) {
      case "later":
        this.#pods.addAfter(key, action.ms);
        return;
      case "status":
        await unlessGone(pods.unread.patch(name, "strategic", { metadata: { uid }, status: action.status }, { subresource: "status" }));
        return;
      case "remove":
        await unlessGone(pods.delete(name, { gracePeriodSeconds: 0, preconditions: { uid } }));
        return;
      default:
        return;
    }
  }
}

/** undefined when the object is not there any more: nothing is left to do. */
const unlessGone = <T>(answer: Promise<T>): Promise<T | undefined> =>
  answer.catch((error: unknown) => {
    if (!isNotFound(error)) throw error;
    return undefined;
  });

const isMarkedSilent = (node: Node | undefined): boolean =>
  node?.status?.conditions?.some(({ type, status }) => type === "Ready" && status === "Unknown") === true;
