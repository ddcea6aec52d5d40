import type { Pod } from "../../../kube/api/index.ts";
import { CounterVec, counters, DURATION_SECONDS, type Family, HistogramVec, histograms, type Labels } from "../../../lib/base/index.ts";

/** Series of one pod: containers with three probes each, and their results. */
const SERIES_MAX = 200;

/** Results of one pod's probes. They are forgotten with the pod. */
export class ProbeMetrics {
  readonly #pod: Pod["metadata"];
  readonly #results = new CounterVec(SERIES_MAX);
  readonly #seconds = new HistogramVec(DURATION_SECONDS, SERIES_MAX);
  constructor({ metadata }: Pod) {
    this.#pod = metadata;
  }
  probed(container: string, probe: { readonly kind: string; readonly isFine: boolean; readonly seconds: number }): void {
    const { name: pod, namespace = "", uid } = this.#pod;
    const labels = (): Labels => ({ container, namespace, pod, probe_type: `${probe.kind[0]?.toUpperCase()}${probe.kind.slice(1)}` });
    const result = probe.isFine ? "successful" : "failed";
    this.#results.add(`${container} ${probe.kind} ${result}`, () => ({ ...labels(), pod_uid: uid, result }));
    this.#seconds.observe(`${container} ${probe.kind}`, labels, probe.seconds);
  }

  /** The metrics of all pods together. */
  static families(pods: readonly ProbeMetrics[]): readonly Family[] {
    return [
      counters(
        "prober_probe_total",
        "Cumulative number of a liveness, readiness or startup probe for a container by result.",
        pods.flatMap((pod) => pod.#results.samples),
      ),
      histograms(
        "prober_probe_duration_seconds",
        "Duration in seconds for a probe response.",
        pods.flatMap((pod) => pod.#seconds.samples),
      ),
    ];
  }
}
