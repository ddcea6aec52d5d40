import { counters, familiesText, gauge } from "../../lib/base/index.ts";
import type { Clock } from "../../lib/host/index.ts";
import { LoopMetrics } from "../client/index.ts";

/** The metrics of one controller. They have controller-runtime's names, so that its dashboards and alerts work. */
export class ControllerMetrics {
  readonly #name: string;
  readonly #queues: LoopMetrics;
  readonly results = { success: 0, error: 0, requeue_after: 0 };

  constructor(name: string, clock: Clock) {
    this.#name = name;
    this.#queues = new LoopMetrics(clock);
  }

  createQueueMeter() {
    return this.#queues.queue(this.#name);
  }

  toText(isLeader: boolean): string {
    const controller = this.#name;
    const results = Object.entries(this.results).map(([result, count]) => [{ controller, result }, count] as const);
    return familiesText([
      counters("controller_runtime_reconcile_total", "Reconciliations by their result.", results),
      counters("controller_runtime_reconcile_errors_total", "Reconciliations that failed.", [[{ controller }, this.results.error]]),
      gauge("leader_election_master_status", "1 if this replica leads.", [[{ name: controller }, Number(isLeader)]]),
      ...this.#queues.families().filter(({ name }) => name.startsWith("workqueue_")),
    ]);
  }
}
