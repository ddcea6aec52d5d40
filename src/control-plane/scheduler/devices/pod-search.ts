import type { AllocationResult, DeviceClass, ResourceClaim } from "../../../kube/api/index.ts";
import type { DeviceSearch, NodeInfo, PodInfo, Reservation } from "../cycle/index.ts";
import { AllocationProblem, allocate, type Offer } from "./allocate.ts";
import { isOverdue, readinessOf } from "./binding.ts";
import { extendedRequests, throughClasses } from "./extended.ts";
import { ALTERNATIVES_MAX } from "./limits.ts";
import { isReservedFor } from "./pod-claims.ts";
import { isAt } from "./pools.ts";

interface Asked {
  readonly pod: PodInfo;
  readonly claims: readonly ResourceClaim[];
  /** The claim for extended resources of an earlier cycle, which failed later on. */
  readonly stale: ResourceClaim | undefined;
  readonly offer: () => Offer;
  readonly classFor: (resource: string) => DeviceClass | undefined;
  readonly nowMs: number;
  readonly bindingMs: number;
}
type Answer = readonly Reservation[] | string;

/** One cycle's search for the devices of a pod, node after node. */
export class PodSearch implements DeviceSearch {
  readonly #o: Asked;
  readonly #ready: readonly ResourceClaim[];
  readonly #open: readonly ResourceClaim[];
  readonly #answers = new Map<string, Answer>();
  /** Claims that some node cannot use. */
  readonly #unavailable = new Set<ResourceClaim>();
  #offer: Offer | undefined;
  constructor(asked: Asked) {
    this.#o = asked;
    this.#ready = asked.claims.filter(({ status }) => status?.allocation !== undefined);
    this.#open = asked.claims.filter(({ status }) => status?.allocation === undefined);
  }

  on(node: NodeInfo): Answer {
    const known = this.#answers.get(node.name);
    if (known !== undefined) return known;
    const found = this.#find(node);
    this.#answers.set(node.name, found);
    return found;
  }
  #find(node: NodeInfo): Answer {
    const { pod, stale, classFor } = this.#o;
    if (stale !== undefined) return "cannot schedule extended resource claim";
    const unavailable = this.#ready.filter((claim) => !this.#isUsable(claim, node));
    for (const claim of unavailable) this.#unavailable.add(claim);
    if (unavailable.length > 0) return "resourceclaim not available on the node";
    const resources = throughClasses(pod, node, (name) => classFor(name) !== undefined);
    const extended = resources.length === 0 ? undefined : extendedRequests(pod, resources, (name) => classFor(name)?.metadata.name ?? "");
    const own =
      extended && ({ metadata: { name: "<extended-resources>", namespace: pod.namespace }, spec: { devices: extended } } as never);
    const open: readonly ResourceClaim[] = own === undefined ? this.#open : [...this.#open, own];
    const found = open.length === 0 ? [] : this.#allocate(open, node);
    if (typeof found === "string") return found;
    const reserve = ({ metadata }: ResourceClaim, allocation?: AllocationResult): Reservation => ({
      kind: "reserve",
      namespace: pod.namespace,
      claim: metadata.name,
      uid: metadata.uid,
      allocation,
    });
    const reservations = [...this.#ready.map((claim) => reserve(claim)), ...this.#open.map((claim, i) => reserve(claim, found[i]))];
    if (extended === undefined) return reservations;
    return [...reservations, { kind: "reserve", namespace: pod.namespace, claim: "", uid: pod.uid, allocation: found.at(-1), extended }];
  }
  #isUsable(claim: ResourceClaim, node: NodeInfo): boolean {
    if (!isAt(claim.status.allocation?.nodeSelector, node)) return false;
    const { kind } = readinessOf(claim);
    return kind === "ready" || (kind === "waits" && !isOverdue(claim, this.#o.nowMs, this.#o.bindingMs));
  }
  /** Rejects by an exception what no other node would do better: kube-scheduler then tries the pod again after a pause. */
  #allocate(open: readonly ResourceClaim[], node: NodeInfo): readonly AllocationResult[] | string {
    this.#offer ??= this.#o.offer();
    try {
      return allocate(open, node, this.#offer);
    } catch (error) {
      if (!(error instanceof AllocationProblem)) throw error;
      throw new AllocationProblem(`running "DynamicResources" filter plugin: ${error.message}`);
    }
  }

  /** More for earlier alternatives of requests. */
  scoreOn(node: NodeInfo): number {
    const answer = this.#answers.get(node.name);
    if (answer === undefined || typeof answer === "string") return 0;
    const allocations = new Map(answer.map(({ uid, allocation }) => [uid, allocation]));
    return this.#o.claims.reduce((sum, claim) => sum + worthOf(claim, claim.status?.allocation ?? allocations.get(claim.metadata.uid)), 0);
  }
  get hasAlternatives(): boolean {
    return this.#o.claims.some(({ spec }) => (spec.devices.requests ?? []).some(({ firstAvailable = [] }) => firstAvailable.length > 0));
  }

  /** An allocated claim that keeps the pod from nodes and that no other pod uses: its devices may be given back, and chosen anew. */
  get releasable() {
    const { pod, stale } = this.#o;
    if (stale !== undefined) return { kind: "delete" as const, claim: stale };
    const isIdle = (claim: ResourceClaim): boolean =>
      (claim.status.reservedFor ?? []).length === 0 || ((claim.status.reservedFor ?? []).length === 1 && isReservedFor(claim, pod));
    const idle = [...this.#unavailable].find(isIdle);
    return idle && { kind: "deallocate" as const, claim: idle };
  }
}
function worthOf({ spec }: ResourceClaim, allocation: AllocationResult | undefined): number {
  const chosen = new Set((allocation?.devices.results ?? []).map(({ request }) => request));
  return (spec.devices.requests ?? [])
    .flatMap(({ name, firstAvailable = [] }) =>
      firstAvailable.map((one, i) => (chosen.has(`${name}/${one.name}`) ? ALTERNATIVES_MAX - i : 0)),
    )
    .reduce((sum, worth) => sum + worth, 0);
}
