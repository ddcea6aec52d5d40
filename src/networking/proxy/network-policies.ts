import { type Namespace, type NetworkPolicy, type Node, type Pod, RESOURCES } from "../../kube/api/index.ts";
import { type Informer, InformerFactory, type InformerFactoryOptions, pickContext } from "../../kube/client/index.ts";
import { encodeJson } from "../../lib/base/index.ts";
import { type Clock, DelayedTask, type Log } from "../../lib/host/index.ts";
import type { ManagedNftTable, NodeNetwork } from "../network/index.ts";
import { KernelTable } from "./kernel-table.ts";
import { type FrameFacts, policyContent, policyFrame } from "./nftables/index.ts";
import { policyRules } from "./policies/index.ts";
import type { Family } from "./rules/index.ts";

export interface NetworkPoliciesOptions extends InformerFactoryOptions, Omit<FrameFacts, "exit"> {
  readonly clock: Clock;
  readonly log: Log;
  /** The node's, which has the namespaces already. */
  readonly informers: InformerFactory;
  readonly network: NodeNetwork;
  /** False: policies cannot be enforced. */
  readonly hasFilter: boolean;
  /** Called once for each policy that does not hold for this node's pods: its author thinks that they are guarded. */
  unenforced(policy: NetworkPolicy): void;
  readonly nodeName: string;
  /** IPv6 range of this node's pods; undefined: they have no such addresses. */
  readonly secondPodRange?: string | undefined;
}
const GATHER_MS = 30;
const AGAIN_MS = 5_000;

/** Enforces network policies for a node's pods. The cluster's pods are watched, and there is a table for it, only while there are policies. */
export class NetworkPolicies {
  readonly #options: NetworkPoliciesOptions;
  /** A factory of its own: a node that may not read policies, since an older release let it join, still carries services. */
  readonly #factory: InformerFactory;
  readonly #policies: Informer<NetworkPolicy>;
  readonly #namespaces: Informer<Namespace>;
  readonly #nodes: Informer<Node>;
  /** One a family that pods have. */
  readonly #tables: readonly { readonly family: Family; readonly table: KernelTable }[];
  readonly #task: DelayedTask;
  readonly #stopListening: readonly (() => void)[];
  #pods: { readonly factory: InformerFactory; readonly informer: Informer<Pod> } | undefined;
  #isStopped = false;
  readonly #unenforced = new Set<string>();

  constructor(options: NetworkPoliciesOptions) {
    this.#options = options;
    const { clock, log, informers } = options;
    this.#factory = new InformerFactory(pickContext(options));
    this.#policies = this.#factory.of<NetworkPolicy>(RESOURCES.networkPolicies);
    this.#namespaces = informers.of<Namespace>(RESOURCES.namespaces);
    this.#nodes = informers.of<Node>(RESOURCES.nodes);
    const tableOf = (family: Family, podRange: string) => ({
      family,
      table: new KernelTable({ ...options, family, frame: policyFrame({ ...options, family, podRange }) }),
    });
    const { podRange, secondPodRange } = options;
    this.#tables = [tableOf("IPv4", podRange), ...(secondPodRange === undefined ? [] : [tableOf("IPv6", secondPodRange)])];
    const failed = (error: Error): void => log.warn("cannot apply network policies", { why: error.message });
    this.#task = new DelayedTask({ clock, onError: failed, rerunDelayMs: AGAIN_MS, run: () => this.#apply() });
    const changed = (): void => this.#task.scheduleAfter(GATHER_MS);
    const ifUsed = (): void => {
      if (this.#pods !== undefined) changed();
    };
    this.#stopListening = [
      this.#policies.addHandlers({ add: changed, update: changed, delete: changed }),
      this.#namespaces.addHandlers({ add: ifUsed, update: ifUsed, delete: ifUsed }),
      this.#nodes.addHandlers({ add: ifUsed, update: (old, now) => addressesOf(old) !== addressesOf(now) && ifUsed(), delete: ifUsed }),
    ];
    this.#factory.start();
    // Also without policies: an earlier process may have left its table.
    changed();
  }
  get tables(): readonly ManagedNftTable[] {
    return this.#tables.map(({ table }) => table.kept);
  }
  /** What is enforced stays so. */
  stop(): void {
    this.#isStopped = true;
    for (const stop of this.#stopListening) stop();
    this.#task.stop();
    this.#forgetPods();
    void this.#factory.stop();
  }
  async remove(): Promise<void> {
    for (const { table } of this.#tables) await table.remove();
  }

  async #apply(): Promise<boolean> {
    const { hasFilter, nodeName } = this.#options;
    await Promise.all([this.#policies.syncedOrStopped(), this.#namespaces.syncedOrStopped()]);
    if (this.#isStopped) return true;
    const policies = this.#policies.lister.list();
    if (!hasFilter) {
      for (const policy of policies.filter(({ metadata }) => !this.#unenforced.has(metadata.uid))) {
        this.#unenforced.add(policy.metadata.uid);
        this.#options.unenforced(policy);
      }
      return true;
    }
    if (policies.length === 0) {
      this.#forgetPods();
      await this.remove();
      return true;
    }
    const pods = this.#watchPods();
    await pods.syncedOrStopped();
    if (this.#isStopped) return true;
    const [namespaces, nodes, all] = [this.#namespaces.lister.list(), this.#nodes.lister.list(), pods.lister.list()];
    for (const { family, table } of this.#tables)
      await table.set(policyContent(policyRules({ policies, namespaces, pods: all, nodes, nodeName, family }), family));
    return true;
  }
  #watchPods(): Informer<Pod> {
    if (this.#pods !== undefined) return this.#pods.informer;
    const factory = new InformerFactory(pickContext(this.#options));
    const informer = factory.of<Pod>(RESOURCES.pods);
    const changed = (): void => this.#task.scheduleAfter(GATHER_MS);
    informer.addHandlers({ add: changed, delete: changed, update: (old, now) => factsOf(old) !== factsOf(now) && changed() });
    this.#pods = { factory, informer };
    factory.start();
    return informer;
  }
  #forgetPods(): void {
    void this.#pods?.factory.stop();
    this.#pods = undefined;
  }
}
const addressesOf = ({ spec, status }: Node): string => encodeJson([spec.podCIDRs, status?.addresses]);
/** What policies look at: pods report their status all the time. */
const factsOf = ({ metadata, spec, status }: Pod): string =>
  encodeJson([metadata.labels, spec.nodeName, status?.podIP, status?.podIPs, status?.phase === "Succeeded" || status?.phase === "Failed"]);
