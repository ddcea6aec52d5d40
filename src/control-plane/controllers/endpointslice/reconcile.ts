import { type EndpointSlice, type Node, type Pod, RESOURCES, type Service } from "../../../kube/api/index.ts";
import { isNamespaceTerminating, timeText } from "../../../kube/client/index.ts";
import { TRIGGER_TIME } from "../../../kube/meta/index.ts";
import { type ControllerContext, type ControllerDefinition, type RunningController, watching } from "../framework/types.ts";
import { readyOf } from "../nodelifecycle/plan.ts";
import { ownerReference } from "../shared/claim.ts";
import { createNamed, generatedName } from "../shared/create.ts";
import { hasEndpoints, podsOf, TriggerTimes, watchServices } from "../shared/endpoints.ts";
import { ignoreNotFoundError } from "../shared/gone.ts";
import { indexNodes } from "../shared/indexes.ts";
import { type Action, labelsOf, MANAGED_BY, MANAGER, type Observed, plan, SERVICE_NAME, topologyOf } from "./plan.ts";
import { followsTopology, sharesOf, ZONE } from "./topology.ts";

export const endpointSliceRow: ControllerDefinition = {
  name: "endpointslice",
  account: "endpointslice-controller",
  component: "endpoint-slice-controller",
  workers: 5,
  reads: [RESOURCES.services, RESOURCES.pods, RESOURCES.nodes, RESOURCES.endpointSlices],
  create: (context) => new EndpointSliceController(context),
};

/** The cache shows a write after a moment. A reconcile before that would write it again. */
const SETTLE_MS = 20;

class EndpointSliceController implements RunningController {
  readonly watches;
  readonly #x: ControllerContext;
  readonly #services;
  readonly #pods;
  readonly #nodes;
  readonly #slices;
  readonly #triggers = new TriggerTimes();
  /** The last events about hints, by service. */
  readonly #hintEvents = new Map<string, readonly string[]>();
  /** Names of slices that were written and not yet seen so, by service. */
  readonly #unseen = new Map<string, Map<string, string>>();

  constructor(context: ControllerContext) {
    const { informers } = context;
    this.#x = context;
    this.#services = informers.of<Service>(RESOURCES.services);
    this.#pods = indexNodes(informers.of<Pod>(RESOURCES.pods));
    this.#nodes = informers.of<Node>(RESOURCES.nodes);
    this.#slices = informers.of<EndpointSlice>(RESOURCES.endpointSlices);
    this.#slices.addIndex("service", (s) => (isOurs(s) ? [serviceKey(s)] : []));
    this.watches = [
      ...watchServices(this.#services, this.#pods),
      watching(this.#slices, (slice, { old }) => [slice, ...(old === undefined ? [] : [old])].filter(isOurs).map(serviceKey)),
      watching(this.#nodes, (node, { kind, old }) => {
        if (kind !== "update" || old === undefined) return [...this.#onNode(node), ...this.#following()];
        if (old.metadata.labels?.[ZONE] !== node.metadata.labels?.[ZONE]) return [...this.#onNode(node), ...this.#following()];
        return capacityOf(old) === capacityOf(node) ? undefined : this.#following();
      }),
    ];
  }
  #onNode(node: Node): readonly string[] {
    const namespaces = new Set(this.#pods.lister.by("node", node.metadata.name).map((p) => p.metadata.namespace ?? ""));
    return [...namespaces].flatMap((ns) => this.#services.lister.inNamespace(ns).map(keyOfService));
  }
  /** Services whose hints depend on all nodes. */
  #following(): readonly string[] {
    return this.#services.lister.list().filter(followsTopology).map(keyOfService);
  }

  async reconcile(key: string): Promise<number | undefined> {
    const service = this.#services.lister.get(key);
    const slices = this.#slices.lister.by("service", key);
    if (service === undefined) {
      // The garbage collector takes the slices with the service.
      this.#triggers.forget(key);
      this.#unseen.delete(key);
      this.#hintEvents.delete(key);
      return undefined;
    }
    if (!hasEndpoints(service) || service.metadata.deletionTimestamp !== undefined) return undefined;
    if (!this.#hasSeen(key, slices)) return SETTLE_MS;
    const pods = podsOf(service, this.#pods);
    const changedMs = this.#triggers.changed(service, pods);
    const observed: Observed = {
      service,
      pods,
      node: (name) => this.#nodes.lister.get(name),
      shares: () => sharesOf(this.#nodes.lister.list()),
      slices: slices.filter((s) => !s.metadata.deletionTimestamp),
    };
    const actions = plan(observed);
    const annotations = changedMs === undefined ? {} : { [TRIGGER_TIME]: timeText(changedMs) };
    for (const action of actions) {
      try {
        await this.#act(key, service, action, annotations);
      } catch (error) {
        if (isNamespaceTerminating(error)) return undefined;
        const { namespace, name } = service.metadata;
        const text = `Error updating Endpoint Slices for Service ${namespace}/${name}: ${(error as Error).message}`;
        this.#x.events.event(service, "Warning", "FailedToUpdateEndpointSlices", text);
        throw error;
      }
    }
    this.#tellTopology(key, observed);
    return undefined;
  }
  /** Once for each change. */
  #tellTopology(key: string, observed: Observed): void {
    const { service } = observed;
    const before = this.#hintEvents.get(key);
    if (!followsTopology(service) && before === undefined) return;
    const now = followsTopology(service)
      ? topologyOf(observed).map(({ family, hints }) => `${hints.kind === "none" ? hints.why : ENABLED}, addressType: ${family}`)
      : ["Topology Aware Hints has been disabled, addressType: IPv4"];
    if (followsTopology(service)) this.#hintEvents.set(key, now);
    else this.#hintEvents.delete(key);
    for (const text of now.filter((one) => before?.includes(one) !== true)) {
      if (text.startsWith(ENABLED)) this.#x.events.event(service, "Normal", "TopologyAwareHintsEnabled", text);
      else this.#x.events.event(service, "Warning", "TopologyAwareHintsDisabled", text);
    }
  }
  #hasSeen(key: string, slices: readonly EndpointSlice[]): boolean {
    const unseen = this.#unseen.get(key);
    if (unseen === undefined) return true;
    for (const slice of slices) {
      const version = unseen.get(slice.metadata.name);
      if (version !== undefined && BigInt(slice.metadata.resourceVersion) >= BigInt(version)) unseen.delete(slice.metadata.name);
    }
    const names = new Set(slices.map((s) => s.metadata.name));
    for (const [name, version] of unseen) if (!names.has(name) && this.#isPast(version)) unseen.delete(name);
    if (unseen.size === 0) this.#unseen.delete(key);
    return unseen.size === 0;
  }
  /** The cache is newer than that version: slices that it does not show were deleted since. */
  #isPast(version: string): boolean {
    const now = this.#slices.revision;
    return now !== "" && BigInt(now) >= BigInt(version);
  }

  async #act(key: string, service: Service, action: Action, triggered: Readonly<Record<string, string>>): Promise<void> {
    const { namespace, name } = service.metadata;
    const target = this.#x.client.resource<EndpointSlice>(RESOURCES.endpointSlices, namespace);
    const labels = labelsOf(service);
    if (action.kind === "delete") {
      await target.delete(action.slice.metadata.name).catch(ignoreNotFoundError);
      return;
    }
    if (action.kind === "update") {
      const { [TRIGGER_TIME]: _, ...annotations } = action.slice.metadata.annotations ?? {};
      const metadata = { ...action.slice.metadata, labels, annotations: { ...annotations, ...triggered } };
      this.#wrote(key, await target.update({ ...action.slice, metadata, endpoints: action.endpoints }));
      return;
    }
    const generateName = `${name}-`;
    const { addressType, endpoints, ports } = action;
    const metadata = {
      name: generatedName(generateName, this.#x.random),
      generateName,
      ...(namespace === undefined ? {} : { namespace }),
      labels,
      annotations: triggered,
      ownerReferences: [ownerReference(service)],
    };
    this.#wrote(key, await createNamed(target, { metadata, ...{ addressType, endpoints, ports } }, service.metadata.uid));
  }
  #wrote(key: string, slice: EndpointSlice): void {
    const unseen = this.#unseen.get(key) ?? new Map<string, string>();
    unseen.set(slice.metadata.name, slice.metadata.resourceVersion);
    this.#unseen.set(key, unseen);
  }
}
const ENABLED = "Topology Aware Hints has been enabled";
const keyOfService = ({ metadata }: Service): string => `${metadata.namespace}/${metadata.name}`;
const capacityOf = (node: Node): string => `${readyOf(node)} ${node.status?.allocatable?.["cpu"]}`;
const isOurs = (slice: EndpointSlice): boolean =>
  slice.metadata.labels?.[MANAGED_BY] === MANAGER && slice.metadata.labels[SERVICE_NAME] !== undefined;
const serviceKey = (slice: EndpointSlice): string => `${slice.metadata.namespace}/${slice.metadata.labels?.[SERVICE_NAME]}`;
