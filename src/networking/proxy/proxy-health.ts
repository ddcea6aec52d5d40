import type { Node } from "../../kube/api/index.ts";
import { maxOf } from "../../lib/base/index.ts";
import type { Clock } from "../../lib/host/index.ts";
import type { Family } from "./rules/index.ts";

/** A change that is not carried out after this time makes the proxy unhealthy. Source: kube-proxy, twice its syncPeriod. */
const LATE_MS = 60_000;
/** The cluster autoscaler sets it before it removes a node. Source: kube-proxy. */
const LEAVING_TAINT = "ToBeDeletedByClusterAutoscaler";
/** As Go writes a time that was never set. */
const NEVER = "0001-01-01T00:00:00Z";

interface FamilyHealth {
  readonly lastUpdated: string;
  readonly healthy: boolean;
}
/** In the order in which kube-proxy writes it. */
export interface HealthReport {
  readonly lastUpdated: string;
  readonly currentTime: string;
  readonly nodeEligible?: boolean;
  readonly healthy: boolean;
  readonly status?: Readonly<Partial<Record<Family, FamilyHealth>>>;
}

/** Whether the node follows the cluster's services, as kube-proxy tells it. */
export class ProxyHealth {
  readonly #clock: Clock;
  readonly #families: readonly Family[];
  readonly #updatedMs = new Map<Family, number>();
  /** When the oldest change came that is not carried out yet. Monotonic. */
  readonly #pendingMs = new Map<Family, number>();
  #changedMs = Number.NEGATIVE_INFINITY;
  readonly #lacksRules: () => boolean;
  constructor(clock: Clock, families: readonly Family[], lacksRules = (): boolean => false) {
    this.#lacksRules = lacksRules;
    this.#clock = clock;
    this.#families = families;
  }

  changed(): void {
    this.#changedMs = this.#clock.monotonicMs();
    for (const family of this.#families) if (!this.#pendingMs.has(family)) this.#pendingMs.set(family, this.#changedMs);
  }
  /** `sinceMs`: when the rules that are carried out now were read. Changes that came later are still to come. */
  updated(family: Family, sinceMs: number): void {
    if (this.#changedMs > sinceMs) this.#pendingMs.set(family, this.#changedMs);
    else this.#pendingMs.delete(family);
    this.#updatedMs.set(family, this.#clock.wallMs());
  }
  get isHealthy(): boolean {
    return !this.#lacksRules() && [...this.#updatedMs.keys()].every((family) => !this.#isLate(family));
  }
  /** `isEligible`: whether balancers may send more connections here; undefined where it is not needed. */
  report(isEligible?: boolean): HealthReport {
    const now = textOf(this.#clock.wallMs());
    const last = maxOf([0, ...this.#updatedMs.values()]);
    const healthy = this.isHealthy;
    const status = [...this.#updatedMs].map(([family, ms]) => [family, { lastUpdated: textOf(ms), healthy: !this.#isLate(family) }]);
    return {
      // As in kube-proxy, because monitors expect a time that moves on while all is well.
      lastUpdated: healthy && isEligible !== false ? now : last === 0 ? NEVER : textOf(last),
      currentTime: now,
      ...(isEligible === undefined ? {} : { nodeEligible: isEligible }),
      healthy,
      ...(status.length === 0 ? {} : { status: Object.fromEntries(status) }),
    };
  }
  #isLate(family: Family): boolean {
    return this.#clock.monotonicMs() - (this.#pendingMs.get(family) ?? Number.POSITIVE_INFINITY) >= LATE_MS;
  }
}
const textOf = (ms: number): string => new Date(ms).toISOString();

export const isEligible = (node: Node | undefined): boolean =>
  node !== undefined &&
  node.metadata.deletionTimestamp === undefined &&
  node.spec?.taints?.some(({ key }) => key === LEAVING_TAINT) !== true;
