import { type Node, type NodeAddress, RESOURCES } from "../../../kube/api/index.ts";
import {
  type ApiObject,
  type EventRecorder,
  isAlreadyExists,
  isNotFound,
  microTimeText,
  type RestClient,
  retryOnUnknownOutcome,
  timeText,
} from "../../../kube/client/index.ts";
import { encodeJson, PROVIDED_ADDRESS, UNINITIALIZED } from "../../../kube/meta/index.ts";
import { type Clock, DelayedTask, type Log } from "../../../lib/host/index.ts";
import type { CriApi } from "../../cri/api/index.ts";
import { FIRST_ROUND_MS, FIRST_ROUNDS, LEASE_RENEW_MS, LEASE_SECONDS, RUNTIME_DOWN_MS, STATUS_MS } from "./limits.ts";
import { type Machine, secondMachineAddress } from "./machine.ts";
import { advertisedChanges, type NodeFacts, nodeLabels, nodeStatus } from "./node-object.ts";

export interface AgentOptions {
  readonly client: RestClient;
  readonly clock: Clock;
  readonly log: Log;
  readonly cri: CriApi;
  readonly events: Pick<EventRecorder, "event">;
  readonly name: string;
  readonly machine: Machine;
  readonly address: string;
  readonly port: number;
  readonly version: string;
  /** Conditions of what is short on the node. */
  readonly pressures: () => readonly string[];
  readonly volumesInUse: () => readonly string[];
  /** A cloud's manager gives the node its addresses, id and labels. `address`: the one that the node was started with. */
  readonly cloud?: { readonly address: string | undefined } | undefined;
  /** Counts of devices that plugins offer. */
  readonly devices: () => NodeFacts["devices"];
}

/** Registers this machine as a Node, and keeps its Lease and its status. */
export class NodeAgent {
  readonly #o: AgentOptions;
  /** When each condition got the value that it has. */
  readonly #since = new Map<string, { readonly status: string; readonly time: string }>();
  /** Holds the reason of each condition for which the last event was recorded. */
  readonly #recordedReasons = new Map<string, string>();
  #uid = "";
  #told = "";
  #toldMs = 0;
  #podCidr: string | undefined;
  /** The Node's status as it is stored in the API. */
  #shown: Partial<Node["status"]> = {};
  #isReady = false;
  #runtime: (Pick<NodeFacts, "runtime" | "images"> & { readonly answeredMs: number }) | undefined;
  #rounds = 0;
  readonly #keeping: DelayedTask;
  #round: Promise<void> | undefined;
  constructor(options: AgentOptions) {
    this.#o = options;
    const failed = (error: Error): void => options.log.warn("cannot update the node's status", { why: error.message });
    const run = async (): Promise<boolean> => {
      this.#round = this.#keep().catch(failed);
      await this.#round;
      this.#again();
      return true;
    };
    this.#keeping = new DelayedTask({ clock: options.clock, run, onError: failed, rerunDelayMs: LEASE_RENEW_MS });
  }

  /** Resolves when the API knows the node. */
  async register(): Promise<void> {
    const { name, client } = this.#o;
    const facts = await this.#facts();
    const nodes = client.resource<Node>(RESOURCES.nodes);
    const labels = nodeLabels(facts);
    const created = await retryOnUnknownOutcome(() =>
      nodes.create(this.#first(labels, facts)).catch((error: unknown) => {
        if (!isAlreadyExists(error)) throw error;
        return nodes.patch(name, "strategic", { metadata: { labels } });
      }),
    );
    this.#uid = created.metadata.uid;
    this.#recordEvent("Starting", "Starting kubelet.");
    await retryOnUnknownOutcome(() => this.#keep());
    this.#again();
  }
  #first(labels: Readonly<Record<string, string>>, facts: NodeFacts) {
    const { name, cloud } = this.#o;
    const annotations = cloud?.address === undefined ? {} : { annotations: { [PROVIDED_ADDRESS]: cloud.address } };
    const taints = cloud === undefined ? {} : { taints: [{ key: UNINITIALIZED, value: "true", effect: "NoSchedule" as const }] };
    return { metadata: { name, labels, ...annotations }, spec: taints, status: this.#statusOf(facts) };
  }
  /** The node stays in the cluster, which later finds it silent. */
  async stop(): Promise<void> {
    this.#keeping.stop();
    await this.#round;
  }

  /** The node's conditions have changed: tell it now. */
  tell(): void {
    this.#keeping.scheduleAfter(0);
  }
  #again(): void {
    const isNew = !this.#isReady && this.#rounds++ < FIRST_ROUNDS;
    this.#keeping.scheduleAfter(isNew ? FIRST_ROUND_MS : LEASE_RENEW_MS);
  }
  async #keep(): Promise<void> {
    await this.#renewLease();
    const status = this.#statusOf(await this.#facts());
    const text = encodeJson({ ...status, conditions: status.conditions.map((c) => [c.type, c.status, c.message]) });
    const nowMs = this.#o.clock.monotonicMs();
    const hasNetwork = this.#podCidr !== undefined || this.#rounds > FIRST_ROUNDS;
    this.#isReady = hasNetwork && status.conditions.every(({ type, status: is }) => type !== "Ready" || is === "True");
    const advertised = advertisedChanges(this.#shown, status.capacity);
    if (hasNetwork && text === this.#told && Object.keys(advertised).length === 0 && nowMs - this.#toldMs < STATUS_MS) return;
    const nodes = this.#o.client.resource<Node>(RESOURCES.nodes);
    const { addresses, ...others } = { ...status, allocatable: { ...status.allocatable, ...advertised } };
    const patch = this.#o.cloud === undefined ? { ...others, addresses: this.#merged(addresses) } : others;
    const node = await nodes.patch(this.#o.name, "strategic", { status: patch }, { subresource: "status" });
    this.#told = text;
    this.#toldMs = nowMs;
    for (const condition of status.conditions) this.#recordTransition(condition);
    await this.see(node);
  }
  #recordTransition({ type, reason }: { readonly type: string; readonly reason: string }): void {
    if (this.#recordedReasons.get(type) === reason) return;
    this.#recordedReasons.set(type, reason);
    const eventReason = reason.replace("Kubelet", "Node");
    this.#recordEvent(eventReason, `Node ${this.#o.name} status is now: ${eventReason}`);
  }
  /** `kubectl describe node` finds events by the node's UID. */
  #recordEvent(reason: string, message: string): void {
    this.#o.events.event({ apiVersion: "v1", kind: "Node", name: this.#o.name, uid: this.#uid }, "Normal", reason, message);
  }
  /** The node as the API has it: its part of the pods' network comes a moment after it has registered, and only then it is ready. */
  async see({ spec, status }: Node): Promise<void> {
    this.#shown = status ?? {};
    // After a silence the controller has marked its conditions as unknown, and nothing but the next report takes that back.
    for (const { type, status: shown } of status?.conditions ?? []) {
      if ((this.#since.get(type)?.status ?? shown) === shown) continue;
      this.#told = "";
      if (shown === "Unknown") this.#since.delete(type);
    }
    const before = this.#podCidr;
    await this.#usePodCidr(spec?.podCIDRs?.join(",") ?? spec?.podCIDR);
    if (before === undefined && this.#podCidr !== undefined) this.tell();
  }
  /** The list is merged by types, and two of one would become one. Those of other types, which a cloud may have given, stay. */
  #merged(own: readonly NodeAddress[]): readonly object[] {
    const types = new Set(own.map(({ type }) => type));
    if (types.size === own.length) return own;
    return [{ $patch: "replace" }, ...own, ...(this.#shown.addresses ?? []).filter(({ type }) => !types.has(type))];
  }
  /** Runtimes that make the pods' network themselves need the node's part of it. */
  async #usePodCidr(podCidr: string | undefined): Promise<void> {
    if (podCidr === undefined || podCidr === this.#podCidr) return;
    this.#podCidr = podCidr;
    await this.#o.cri.setPodCidr(podCidr).catch((error: unknown) => {
      this.#podCidr = undefined;
      throw error;
    });
  }

  async #facts(): Promise<NodeFacts> {
    const { cri, name, machine, address, port, version } = this.#o;
    return {
      name,
      machine,
      address,
      secondAddress: this.#podCidr?.includes(":") ? secondMachineAddress() : undefined,
      port,
      version,
      ...(await this.#askRuntime(cri)),
      pressures: this.#o.pressures(),
      volumesInUse: this.#o.volumesInUse(),
      devices: this.#o.devices(),
    };
  }
  /** While the runtime does not answer, the node goes on with what it said last: a restart of it takes a moment. */
  async #askRuntime(cri: CriApi): Promise<Pick<NodeFacts, "runtime" | "images" | "isRuntimeDown">> {
    const nowMs = this.#o.clock.monotonicMs();
    try {
      const [runtime, images] = await Promise.all([cri.info(), cri.listImages()]);
      this.#runtime = { runtime, images, answeredMs: nowMs };
    } catch (error) {
      if (this.#runtime === undefined) throw error;
      this.#o.log.warn("container runtime does not respond", { why: (error as Error).message });
    }
    const { answeredMs, ...told } = this.#runtime;
    return { ...told, isRuntimeDown: nowMs - answeredMs >= RUNTIME_DOWN_MS };
  }
  #statusOf(facts: NodeFacts) {
    const now = timeText(this.#o.clock.wallMs());
    return nodeStatus(facts, now, (type, status) => {
      const before = this.#since.get(type);
      if (before?.status === status) return before.time;
      this.#since.set(type, { status, time: now });
      return now;
    });
  }

  async #renewLease(): Promise<void> {
    const { name, client, clock } = this.#o;
    const leases = client.resource<ApiObject>(RESOURCES.leases, "kube-node-lease");
    const spec = { holderIdentity: name, leaseDurationSeconds: LEASE_SECONDS, renewTime: microTimeText(clock.wallMs()) };
    const ownerReferences = [{ apiVersion: "v1", kind: "Node", name, uid: this.#uid }];
    await leases.unread.patch(name, "merge", { spec }).catch((error: unknown) => {
      if (!isNotFound(error)) throw error;
      return leases.create({ metadata: { name, ownerReferences }, spec });
    });
  }
}
