import { readClusterFile } from "../../cluster/directory/index.js";
import * as CLUSTER_LIMITS from "../../cluster/limits/index.js";
import { type ProcessPlan, processPlans, type StartedProcess, startProcess } from "../../cluster/processes/index.js";
import type { Report, Warning } from "../base/index.js";
import type { UpPlan } from "./plan.js";

export interface BesideOptions {
  readonly attached: boolean;
  readonly restarts: boolean;
  readonly isOver: () => boolean;
  readonly report: Report<Warning>;
  /** Resolves when the masters are ready. */
  readonly masters: Promise<unknown>;
}
/** Before a component's process that ended is started again. */
const RESTART_MS = 1_000;

interface Started {
  readonly plan: ProcessPlan;
  readonly process: StartedProcess;
  /** Rejects with the component's name and reason. */
  readonly ready: Promise<void>;
}

/** Components with processes of their own. They reach the API by the front, so masters may come and go. */
export class Beside {
  readonly #plan: UpPlan;
  readonly #how: BesideOptions;
  #started: readonly Started[] = [];
  #isStopped = false;
  constructor(plan: UpPlan, how: BesideOptions) {
    this.#plan = plan;
    this.#how = how;
  }

  /** Those that wait for the API by themselves start with the masters, and the others when these are ready. */
  start(which: "early" | "others"): void {
    const { dataDir, spec } = this.#plan;
    const plans = processPlans({ ...readClusterFile(dataDir), spec }).filter(
      ({ startsBeforeApi }) => startsBeforeApi === (which === "early"),
    );
    this.#started = [...this.#started, ...plans.map((plan) => this.#begin(plan))];
  }
  get names(): readonly string[] {
    return this.#started.map(({ plan }) => plan.name);
  }
  /** A line a component. */
  get text(): readonly string[] {
    const plans = this.#started.map(({ plan }) => plan);
    const nodes = plans.reduce((sum, plan) => sum + (plan.nodes?.count ?? 0), 0);
    const others = plans.filter((plan) => plan.nodes === undefined).map((plan) => plan.readyMessage);
    return [...(nodes === 0 ? [] : [`${nodes} hollow nodes joined: their pods run nothing${this.#wayToRealOnes}`]), ...others];
  }
  get #wayToRealOnes(): string {
    const hasWay = process.platform === "linux" && this.#plan.spec.runtime === undefined;
    return hasWay ? "   real ones: --runtime containers" : "";
  }
  async ready(): Promise<void> {
    await Promise.all(this.#started.map(({ ready }) => ready));
  }
  release(): void {
    for (const { process } of this.#started) process.release();
  }
  /** The masters could not start. Resolves when no process is left. */
  async stop(): Promise<void> {
    this.#isStopped = true;
    for (const { process } of this.#started) process.stop();
    const late = new Promise<void>((resolve) => setTimeout(resolve, CLUSTER_LIMITS.PROCESS_STOP_MS_MAX).unref());
    await Promise.race([Promise.all(this.#started.map(({ process }) => process.ended)), late]);
  }

  #begin(plan: ProcessPlan): Started {
    const process = this.#spawn(plan);
    const ready = process.ready.catch((error: Error) => {
      throw new Error(`${plan.component}: ${error.message}`);
    });
    // What becomes of it is asked for when the masters are ready.
    ready.catch(() => {});
    return { plan, process, ready };
  }
  #spawn(plan: ProcessPlan): StartedProcess {
    const { attached, restarts, masters } = this.#how;
    const process = startProcess({ dataDir: this.#plan.dataDir, plan, attached, masters });
    if (restarts) void process.ended.then(() => this.#later(plan));
    return process;
  }
  #later(plan: ProcessPlan): void {
    setTimeout(() => this.#again(plan), RESTART_MS);
  }
  #again(plan: ProcessPlan): void {
    const { isOver, report } = this.#how;
    if (isOver() || this.#isStopped) return;
    report({ kind: "warning", text: `the process of ${plan.component} ended and is started again` });
    const complain = (error: Error): void => report({ kind: "warning", text: `${plan.component}: ${error.message}` });
    try {
      this.#spawn(plan).ready.catch(complain);
    } catch (error) {
      // On a full disk a start fails. The masters would end with this process, so it goes on.
      complain(error as Error);
      this.#later(plan);
    }
  }
}
