import { type ControlRoutes, isInImage } from "../../cluster/control/index.ts";
import { listLiveProcesses, readClusterFile } from "../../cluster/directory/index.ts";
import * as CLUSTER_LIMITS from "../../cluster/limits/index.ts";
import {
  type ProcessPlan,
  ProcessStartTimeoutError,
  processPlans,
  type StartComponentResponse,
  type StartedProcess,
  startProcess,
} from "../../cluster/processes/index.ts";
import type { Report } from "../base/index.ts";
import type { UpEvent } from "./options.ts";
import type { UpPlan } from "./plan.ts";

export interface BesideOptions {
  readonly attached: boolean;
  readonly restarts: boolean;
  readonly isOver: () => boolean;
  readonly report: Report<UpEvent>;
  /** Resolves when the masters are ready. */
  readonly masters: Promise<unknown>;
}
/** Before a component's process that ended is started again or reported. A command that has ended it on purpose acts sooner. */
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

  /** All processes start with the masters, so that they load meanwhile. */
  start(): void {
    for (const plan of this.#missing) this.#begin(plan);
  }
  /** The cluster's components that have no process now. */
  get #missing(): readonly ProcessPlan[] {
    const { dataDir, spec } = this.#plan;
    const file = readClusterFile(dataDir);
    const running = file === undefined ? [] : listLiveProcesses(file).map(({ name }) => name);
    return processPlans({ ...file, spec }).filter(({ name }) => !running.includes(name));
  }
  /** Other commands ask a foreground `up` to start a component. */
  get routes(): ControlRoutes {
    return { "POST /start-component": (body) => this.#startOnRequest((body as Pick<ProcessPlan, "name">).name) };
  }
  async #startOnRequest(name: string): Promise<StartComponentResponse> {
    await this.#how.masters;
    if (this.#isOver) throw new Error("the cluster is stopping");
    const plan = this.#missing.find((missing) => missing.name === name);
    if (plan !== undefined) this.#begin(plan);
    try {
      await this.#started.find((started) => started.plan.name === name)?.process.ready;
      return {};
    } catch (error) {
      return { failure: { message: (error as Error).message, isTimeout: error instanceof ProcessStartTimeoutError } };
    }
  }
  get #isOver(): boolean {
    return this.#how.isOver() || this.#isStopped;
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
    const hasWay = process.platform === "linux" && this.#plan.spec.runtime === undefined && !isInImage();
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
    const started = { plan, process, ready };
    this.#started = [...this.#started.filter((other) => other.plan.name !== plan.name), started];
    return started;
  }
  #spawn(plan: ProcessPlan): StartedProcess {
    const { attached, masters } = this.#how;
    const process = startProcess({ dataDir: this.#plan.dataDir, plan, attached, masters });
    if (attached) void process.ended.then(() => this.#later(plan));
    return process;
  }
  #later(plan: ProcessPlan): void {
    setTimeout(() => this.#again(plan), RESTART_MS);
  }
  #again(plan: ProcessPlan): void {
    const { restarts, report } = this.#how;
    const complain = (error: Error): void => report({ kind: "warning", text: `${plan.component}: ${error.message}` });
    try {
      if (this.#isOver || !this.#missing.some(({ name }) => name === plan.name)) return;
      if (!restarts) return report({ kind: "componentEnded", component: plan.component });
      report({ kind: "warning", text: `the process of ${plan.component} ended and is started again` });
      this.#begin(plan).process.ready.catch(complain);
    } catch (error) {
      // On a full disk a start fails. The masters would end with this process, so it goes on.
      complain(error as Error);
      this.#later(plan);
    }
  }
}
