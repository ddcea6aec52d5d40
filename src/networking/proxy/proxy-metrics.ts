import type { EndpointSlice } from "../../kube/api/index.ts";
import { msOf } from "../../kube/client/index.ts";
import { TRIGGER_TIME } from "../../kube/meta/index.ts";
import { CounterVec, counter, doubling, type Family, gauge, HistogramVec } from "../../lib/base/index.ts";
import type { Clock } from "../../lib/host/index.ts";
import type { Family as AddressFamily } from "./rules/index.ts";

/** Upper bounds. Source: kube-proxy's histograms. */
const SYNC_SECONDS = doubling(0.001, 15);
const steps = (first: number, step: number, count: number): readonly number[] => Array.from({ length: count }, (_, i) => first + i * step);
const PROGRAMMING_SECONDS = [...steps(0.25, 0.25, 2), ...steps(1, 1, 59), ...steps(60, 5, 12), ...steps(120, 30, 7)];
const FAMILIES_MAX = 2;

/** How fast a node follows the cluster's services, under kube-proxy's names. */
export class ProxyMetrics {
  readonly #clock: Clock;
  readonly #startedMs: number;
  readonly #syncs = new HistogramVec(SYNC_SECONDS, FAMILIES_MAX);
  readonly #programming = new HistogramVec(PROGRAMMING_SECONDS, FAMILIES_MAX);
  readonly #syncFailures = new CounterVec(FAMILIES_MAX);
  readonly #syncedSeconds = new Map<AddressFamily, number>();
  /** When pods or services changed whose endpoints are not carried out yet. */
  #triggered: { readonly family: string; readonly atMs: number }[] = [];
  #endpointChanges = 0;
  #serviceChanges = 0;
  constructor(clock: Clock) {
    this.#clock = clock;
    this.#startedMs = clock.wallMs();
  }

  serviceChanged(): void {
    this.#serviceChanges++;
  }
  /** `now`: undefined for one that was deleted. */
  endpointsChanged(now: EndpointSlice | undefined): void {
    this.#endpointChanges++;
    const atMs = msOf(now?.metadata.annotations?.[TRIGGER_TIME]);
    // What changed before this process began says nothing about its speed.
    if (now !== undefined && atMs !== undefined && atMs >= this.#startedMs) this.#triggered.push({ family: now.addressType, atMs });
  }
  /** Carries the rules of one family out. */
  async sync(family: AddressFamily, work: () => Promise<void>): Promise<void> {
    const labels = () => ({ ip_family: family });
    const triggered = this.#triggered.filter((one) => one.family === family);
    const beganMs = this.#clock.monotonicMs();
    try {
      await work();
    } catch (error) {
      this.#syncFailures.add(family, labels);
      throw error;
    } finally {
      this.#syncs.observe(family, labels, (this.#clock.monotonicMs() - beganMs) / 1_000);
    }
    const nowMs = this.#clock.wallMs();
    this.#syncedSeconds.set(family, nowMs / 1_000);
    for (const { atMs } of triggered) this.#programming.observe(family, labels, Math.max(0, nowMs - atMs) / 1_000);
    this.#triggered = this.#triggered.filter((one) => !triggered.includes(one));
  }

  families(): readonly Family[] {
    return [
      this.#syncs.family("kubeproxy_sync_proxy_rules_duration_seconds", "SyncProxyRules latency in seconds"),
      this.#programming.family("kubeproxy_network_programming_duration_seconds", "In Cluster Network Programming Latency in seconds"),
      this.#syncFailures.family("kubeproxy_sync_proxy_rules_nftables_sync_failures_total", "Cumulative proxy nftables sync failures"),
      gauge(
        "kubeproxy_sync_proxy_rules_last_timestamp_seconds",
        "The last time proxy rules were successfully synced",
        [...this.#syncedSeconds].map(([family, seconds]) => [{ ip_family: family }, seconds]),
      ),
      counter("kubeproxy_sync_proxy_rules_endpoint_changes_total", "Cumulative proxy rules Endpoint changes", this.#endpointChanges),
      counter("kubeproxy_sync_proxy_rules_service_changes_total", "Cumulative proxy rules Service changes", this.#serviceChanges),
    ];
  }
}
