import type { ResourceClaim } from "../../kube/api/index.ts";
import { counters, doubling, type Family, HistogramVec } from "../../lib/base/index.ts";

/** Upper bounds. Source: kube-scheduler's histogram. */
const WAIT_SECONDS = doubling(0.1, 14);
/** Profiles and drivers are few. */
const SERIES_MAX = 200;

/** How waiting for a pod's devices ended. Source: kube-scheduler's labels. */
export type WaitResult = "success" | "failure" | "timeout" | "error";
type Labels = Readonly<Record<string, string>>;

class Counts {
  readonly #counts = new Map<string, readonly [Labels, number]>();
  add(labels: Labels): void {
    const key = Object.values(labels).join(" ");
    const count = this.#counts.get(key)?.[1] ?? 0;
    if (count > 0 || this.#counts.size < SERIES_MAX) this.#counts.set(key, [labels, count + 1]);
  }
  get samples(): readonly (readonly [Labels, number])[] {
    return [...this.#counts.values()];
  }
}

/** Metrics of claims and their devices, under kube-scheduler's names. */
export class DeviceMetrics {
  readonly #created = new Counts();
  readonly #allocations = new Counts();
  readonly #waits = new HistogramVec(WAIT_SECONDS, SERIES_MAX);

  /** A claim for extended resources was created, or could not be. */
  created(status: "success" | "failure"): void {
    this.#created.add({ status, admin_access: "false", owner_api_group: "", owner_api_kind: "Pod" });
  }
  /** The wait for the binding conditions of these claims' devices has ended. */
  waited(profile: string, claims: readonly ResourceClaim[], status: WaitResult, ms: number): void {
    for (const claim of claims)
      for (const { driver, bindingConditions = [] } of claim.status?.allocation?.devices.results ?? []) {
        const labels = { profile, driver, status };
        this.#waits.observe(Object.values(labels).join(" "), () => labels, ms / 1_000);
        if (bindingConditions.length > 0) this.#allocations.add(labels);
      }
  }

  families(): readonly Family[] {
    return [
      counters(
        "dynamic_resource_allocation_resourceclaim_creates_total",
        "Claims that the scheduler made for extended resources.",
        this.#created.samples,
      ),
      counters(
        "scheduler_dra_bindingconditions_allocations_total",
        "Allocations of devices with binding conditions, by how the wait for them ended.",
        this.#allocations.samples,
      ),
      this.#waits.family("scheduler_dra_bindingconditions_wait_duration_seconds", "Time that pods waited for their devices."),
    ];
  }
}
