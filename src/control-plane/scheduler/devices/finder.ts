import type { AllocationResult, ResourceClaim } from "../../../kube/api/index.ts";
import { type DeviceSelector, deviceSelector } from "../../../kube/expressions/index.ts";
import type { DeviceCount, DeviceSearch, Devices, NodeInfo, PodInfo, Preparation, Reservation } from "../cycle/index.ts";
import type { Offer } from "./allocate.ts";
import { ClaimStore, type DeviceObjects } from "./claim-store.ts";
import { countDevices } from "./counts.ts";
import { classFor, madeBefore } from "./extended.ts";
import { takenBy } from "./ledger.ts";
import { SELECTORS_MAX } from "./limits.ts";
import { byChoices, byTime, type Patience } from "./patience.ts";
import { claimsOf, isFullFor } from "./pod-claims.ts";
import { PodSearch } from "./pod-search.ts";
import { Inventory } from "./pools.ts";

interface FinderOptions {
  readonly objects: DeviceObjects;
  /** Returns a new UUID for each share of a device. */
  readonly shareId: () => string;
  readonly nowMs: () => number;
  readonly monotonicMs: () => number;
  /** How long devices for this pod are searched on one node. Undefined: until a number of choices. */
  readonly searchMs: (pod: PodInfo) => number | undefined;
  /** How long a driver may take to prepare devices for this pod. */
  readonly bindingMs: (pod: PodInfo) => number;
}
export const isReserve = (step: Preparation): step is Reservation => step.kind === "reserve";

/** Finds free devices for pods. Devices whose allocation is still being written count as taken. */
export class DeviceFinder implements Devices {
  readonly #o: FinderOptions;
  readonly claims: ClaimStore;
  /** Decided here, and not written yet; by the uid of the claim, or of the pod whose claim is still to be made. */
  readonly #pending = new Map<string, AllocationResult>();
  readonly #selectors = new Map<string, DeviceSelector>();
  /** Thousands of nodes have a slice each: they are sorted once for many pods. */
  #inventory: { readonly version: string; readonly all: Inventory } | undefined;
  constructor(options: FinderOptions) {
    this.#o = options;
    this.claims = new ClaimStore(options.objects);
  }

  assume(steps: readonly Preparation[]): void {
    for (const step of steps.filter(isReserve)) if (step.allocation !== undefined) this.#pending.set(this.#keyOf(step), step.allocation);
  }
  /** The allocation was written, or will not be. */
  settle(steps: readonly Preparation[]): void {
    for (const step of steps.filter(isReserve))
      if (this.#pending.get(this.#keyOf(step)) === step.allocation) this.#pending.delete(this.#keyOf(step));
  }
  #keyOf = ({ uid, namespace, claim }: Reservation): string => uid ?? this.claims.get(namespace, claim)?.metadata.uid ?? "";

  isDevice(resource: string): boolean {
    return classFor(resource, this.#o.objects.classes()) !== undefined;
  }
  counterOf(resource: string): ((node: NodeInfo) => DeviceCount) | undefined {
    const deviceClass = classFor(resource, this.#o.objects.classes());
    if (deviceClass === undefined) return undefined;
    const offer = this.#offer(byChoices);
    return (node) => countDevices(deviceClass, node, offer);
  }
  claimsOf(pod: PodInfo): readonly ResourceClaim[] | string {
    return claimsOf(pod, (name) => this.claims.get(pod.namespace, name));
  }
  start(pod: PodInfo): DeviceSearch | string | undefined {
    const asksForDevices = [...pod.requests.actual.others].some(([name, amount]) => amount > 0 && this.isDevice(name));
    if (!asksForDevices && (pod.spec.resourceClaims ?? []).length === 0) return undefined;
    const claims = this.claimsOf(pod);
    if (typeof claims === "string") return claims;
    const why = claims.map((claim) => this.#whyNotYet(claim, pod)).find((one) => one !== undefined);
    if (why !== undefined) return why;
    if (!asksForDevices && claims.length === 0) return undefined;
    const stale = asksForDevices ? madeBefore(pod, this.claims.list()) : undefined;
    return new PodSearch({
      pod,
      claims,
      stale,
      offer: () => this.#offer(this.#patienceFor(pod)),
      classFor: (resource) => classFor(resource, this.#o.objects.classes()),
      nowMs: this.#o.nowMs(),
      bindingMs: this.#o.bindingMs(pod),
    });
  }
  #whyNotYet(claim: ResourceClaim, pod: PodInfo): string | undefined {
    if (isFullFor(claim, pod)) return "resourceclaim in use";
    if (claim.status?.allocation !== undefined) return undefined;
    const { namespace, name, uid } = claim.metadata;
    if (this.#pending.has(uid)) return `resource claim ${namespace}/${name} is in the process of being allocated`;
    for (const { name: request, exactly, firstAvailable = [] } of claim.spec.devices.requests ?? []) {
      const asked =
        exactly === undefined ? firstAvailable.map((one) => [`${request}/${one.name}`, one] as const) : [[request, exactly] as const];
      const missing = asked.find(([, { deviceClassName }]) => this.#o.objects.classOf(deviceClassName) === undefined);
      if (missing !== undefined) return `request ${missing[0]}: device class ${missing[1].deviceClassName} does not exist`;
    }
    return undefined;
  }

  #patienceFor(pod: PodInfo): Patience {
    const limitMs = this.#o.searchMs(pod);
    return limitMs === undefined ? byChoices : byTime(limitMs, this.#o.monotonicMs);
  }
  #offer(patience: Patience): Offer {
    const { objects, shareId } = this.#o;
    const written = this.claims.list().flatMap(({ status }) => status?.allocation ?? []);
    return {
      inventory: this.#inventoryNow(),
      taken: takenBy([...written, ...this.#pending.values()]),
      shareId,
      patience,
      classOf: (name) => objects.classOf(name),
      selector: (text) => this.#selector(text),
    };
  }
  #inventoryNow(): Inventory {
    const version = this.#o.objects.slicesVersion();
    if (this.#inventory?.version !== version) this.#inventory = { version, all: new Inventory(this.#o.objects.slices()) };
    return this.#inventory.all;
  }
  #selector(text: string): DeviceSelector {
    const known = this.#selectors.get(text);
    if (known !== undefined) return known;
    if (this.#selectors.size >= SELECTORS_MAX) this.#selectors.clear();
    const made = deviceSelector(text);
    this.#selectors.set(text, made);
    return made;
  }
}
