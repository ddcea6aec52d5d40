import { counter, counters, doubling, type Family, gauge, Histogram, HistogramVec, histograms } from "../../lib/base/index.ts";
import type { SchedulingQueue } from "./queue.ts";

/** Upper bounds. Source: kube-scheduler's histograms. */
const ATTEMPT_SECONDS = doubling(0.001, 15);
const POD_SECONDS = doubling(0.01, 20);
const VICTIMS = doubling(1, 7);
/** Profiles are few, and so are results. */
const SERIES_MAX = 200;
/** More attempts share a series. Source: kube-scheduler. */
const ATTEMPTS_SHOWN_MAX = 15;

export type Result = "scheduled" | "unschedulable" | "error";

/** The scheduler's metrics, under kube-scheduler's names. */
export class SchedulerMetrics {
  readonly #attempts = new HistogramVec(ATTEMPT_SECONDS, SERIES_MAX);
  readonly #decisions = new Histogram(ATTEMPT_SECONDS);
  readonly #pods = new HistogramVec(POD_SECONDS, SERIES_MAX);
  readonly #victims = new Histogram(VICTIMS);
  #preemptions = 0;

  /** A node was found; binding the pod to it comes after that. */
  decided(ms: number): void {
    this.#decisions.observe(ms / 1_000);
  }
  /** With the binding, where there was one. */
  tried(profile: string, result: Result, ms: number): void {
    this.#attempts.observe(`${result} ${profile}`, () => ({ profile, result }), ms / 1_000);
  }
  /** From its first attempt on. */
  placed(attempts: number, ms: number): void {
    const shown = attempts > ATTEMPTS_SHOWN_MAX ? `${ATTEMPTS_SHOWN_MAX}+` : String(attempts);
    this.#pods.observe(shown, () => ({ attempts: shown }), ms / 1_000);
  }
  preempted(victims: number): void {
    this.#preemptions++;
    this.#victims.observe(victims);
  }

  families(queue: SchedulingQueue, sizes: { readonly nodes: number; readonly pods: number }): readonly Family[] {
    const { active, backoff, unschedulable, gated } = queue.counts();
    const attempts = this.#attempts.samples.map(([labels, { count }]) => [labels, count] as const);
    return [
      gauge(
        "scheduler_pending_pods",
        "Pods that wait for a node, by why they wait.",
        Object.entries({ active, backoff, unschedulable, gated }).map(([name, count]) => [{ queue: name }, count]),
      ),
      gauge("scheduler_cache_size", "Nodes and pods that the scheduler knows.", [
        [{ type: "nodes" }, sizes.nodes],
        [{ type: "pods" }, sizes.pods],
      ]),
      counters("scheduler_schedule_attempts_total", "Attempts to find a node for a pod.", attempts),
      this.#attempts.family(
        "scheduler_scheduling_attempt_duration_seconds",
        "Time of an attempt to find a node, and to bind the pod to it.",
      ),
      histograms("scheduler_scheduling_algorithm_duration_seconds", "Time to find a node.", [[{}, this.#decisions]]),
      this.#pods.family("scheduler_pod_scheduling_sli_duration_seconds", "Time from a pod's arrival to its binding, by attempts."),
      counter("scheduler_preemption_attempts_total", "Times that pods had to go for another one.", this.#preemptions),
      histograms("scheduler_preemption_victims", "Pods that had to go for one.", [[{}, this.#victims]]),
    ];
  }
}
