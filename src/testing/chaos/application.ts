import { once, setMaxListeners } from "node:events";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { type Hook, type HookFailure, runOnce, runUntilPassed } from "./hook.ts";
import type { Cleanup } from "./process-tree.ts";
import { type ProcessOptions, SupervisedProcess } from "./supervised.ts";

// Runs the user's command and services as a service manager would: it starts the replicas, restarts them, checks them and stops them.

const RESTART_DELAY_MS = 2_000;
/** This many restarts of one replica outlast the longest fault. */
const RESTARTS_PER_FAULT_MAX = 60;
const RESTARTS_BEFORE_FAULTS_MAX = 3;
const SETUP_MS_MAX = 600_000;
/** `--always` can fail before any fault, and this then takes the place of its name. */
const NO_FAULT = "the start";
const ALWAYS_INTERVAL_MS = 1_000;
/** A longer run of `--always` would leave most of a fault unchecked. */
const ALWAYS_MS_MAX = 10_000;
const EXIT_RULE_BROKEN = 1;
/** This is the default of `--patience`, as in `trimast try`. */
export const PATIENCE_MS = 90_000;

export interface ApplicationOptions {
  /** These are the services, or else the replicas of the command. */
  readonly processes: readonly ProcessOptions[];
  /** Beside services, the command is their test or their load. It is not judged, and its end ends the run. */
  readonly load: ProcessOptions | undefined;
  readonly setup: string | undefined;
  readonly hooks: readonly Hook[];
  /** This shell command checks a rule that must hold at all times, also during faults. */
  readonly always: string | undefined;
  readonly hookEnv: NodeJS.ProcessEnv;
  readonly patienceMs: number;
  /** The run ends when each fault was tried. Until then, a replica that exits is started again. */
  readonly endsWhenCovered: boolean;
  /** The command is a test suite, whose exit code is its check. */
  readonly isTestSuite: boolean;
  /** The replicas' standard output goes to this file descriptor. */
  readonly stdout: number;
  readonly cleanup: Cleanup;
}

export type ApplicationEnd =
  | { readonly kind: "covered" }
  | { readonly kind: "exited"; readonly code: number }
  | { readonly kind: "interrupted"; readonly signal: NodeJS.Signals }
  | { readonly kind: "failed"; readonly fault: string; readonly text: string; readonly output: string }
  /** The setup or the cluster failed, so nothing is known about the application. */
  | { readonly kind: "no verdict"; readonly text: string; readonly output: string };

export interface Restart {
  readonly service?: string;
  readonly replica: number;
  readonly code: number;
  /** This is the latest fault that had begun. */
  readonly fault: string | undefined;
}

export interface ApplicationSummary {
  readonly end: ApplicationEnd;
  readonly replicas: number;
  readonly hasLoad: boolean;
  readonly hooks: readonly Hook["flag"][];
  /** The hooks passed after this many faults. */
  readonly checkedFaults: number;
  /** They last passed at this time, or it is 0. */
  readonly lastCheckMs: number;
  /** The suite, or the command beside services, last exited with 0 at this time, or it is 0. */
  readonly lastTestPassMs: number;
  readonly restarts: readonly Restart[];
  /**
   * This counts the runs of `--always`. One that ended with neither 0 nor 1 was not judged. `passedFaults` has the indexes of the faults
   * during or after which a run began and passed.
   */
  readonly always?: {
    readonly passed: number;
    readonly lastPassMs: number;
    readonly passedFaults: readonly number[];
    readonly notJudged: number;
    readonly lastNotJudged?: HookFailure;
  };
}

export class Application {
  /** Resolves when the outcome is decided. The replicas may still be running. */
  readonly ended: Promise<ApplicationEnd>;
  readonly endsWhenCovered: boolean;
  /** While a hook runs, this says so. */
  awaitedHook: string | undefined;
  onRestart: ((instance: string) => void) | undefined;
  /** This is called when a replica has ended before the run, and its child processes are gone. */
  onExit: ((instance: string, isForced: boolean) => void) | undefined;
  /** This is called when a replica has exited with an error that no fault forced, and will be restarted. */
  onErrorExit: ((instance: string, code: number) => void) | undefined;
  /** This is awaited when the load has ended with 0, while the services still run. */
  afterLoad: (() => Promise<void>) | undefined;
  isSettingUp = false;
  readonly processes: readonly SupervisedProcess[];
  readonly #options: ApplicationOptions;
  readonly #ending = new AbortController();
  readonly #restarts: Restart[] = [];
  readonly #supervisors: Promise<number>[] = [];
  readonly #faults: string[] = [];
  readonly #always: { passed: number; lastPassMs: number; notJudged: number; lastNotJudged?: HookFailure } = {
    passed: 0,
    lastPassMs: 0,
    notJudged: 0,
  };
  readonly #alwaysPassedFaults = new Set<number>();
  #alwaysRun: Promise<void> | undefined;
  #lastCheck: Promise<void> = Promise.resolve();
  #restartsBeforeFault = 0;
  #lastCheckMs = 0;
  #lastTestPassMs = 0;
  #isLastRound = false;
  /** This is undefined until the hooks have passed for the first time. */
  #checkedFaults: number | undefined;
  /** This is set while a hook that has failed is being repeated. */
  #hookFailure: HookFailure | undefined;

  constructor(options: ApplicationOptions) {
    const { signal } = this.#ending;
    setMaxListeners(0, signal);
    this.#options = options;
    this.processes = options.processes.map((each) => new SupervisedProcess(each, options));
    this.endsWhenCovered = options.endsWhenCovered;
    this.ended = once(signal, "abort").then(() => signal.reason as ApplicationEnd);
  }

  get hasLoad(): boolean {
    return this.#options.load !== undefined;
  }
  get hasHooks(): boolean {
    return this.#options.hooks.length > 0;
  }

  async start(): Promise<void> {
    this.isSettingUp = true;
    await this.#runSetup();
    this.isSettingUp = false;
    for (const process of this.processes) {
      if (this.#ending.signal.aborted) return;
      await process.spawn();
      this.#supervisors.push(this.#supervise(process));
    }
    void Promise.all(this.#supervisors).then(() => this.end(this.#judgeCleanExit()));
  }

  /** Call this once the services have begun to use the cluster. The load also waits for `--ready`. */
  async startLoad(): Promise<void> {
    const { load, hooks } = this.#options;
    if (load === undefined) return;
    await this.#runHooks(hooks.filter(({ flag }) => flag === "--ready"));
    if (this.#ending.signal.aborted) return;
    const process = new SupervisedProcess(load, this.#options);
    const run = async (): Promise<number> => {
      const code = (await this.#trySpawn(process)) ? await this.#supervise(process) : 0;
      if (!this.#ending.signal.aborted && !this.#isLastRound) await this.afterLoad?.();
      this.end(this.#judgeCleanExit());
      return code;
    };
    this.#supervisors.push(run());
  }

  async #runSetup(): Promise<void> {
    const { setup: commandLine, hookEnv: env, cleanup } = this.#options;
    if (commandLine === undefined) return;
    const failure = await runOnce(
      { flag: "--setup", commandLine },
      { env, cleanup, patienceMs: SETUP_MS_MAX, signal: this.#ending.signal },
    );
    if (failure !== undefined) this.end({ kind: "no verdict", text: failure.text, output: failure.output });
  }

  /** Only the first call decides the outcome. */
  end(end: ApplicationEnd): void {
    this.#ending.abort(end);
  }

  /** Ends the run once each fault was tried. A test suite first runs to its end, because its exit code counts. */
  async finishCoverage(): Promise<void> {
    this.#isLastRound = true;
    if (!this.#options.isTestSuite) this.end({ kind: "covered" });
    this.awaitedHook = "the test suite to end";
    await this.ended;
  }

  beginFault(name: string): void {
    this.#faults.push(name);
    this.#restartsBeforeFault = this.#restarts.length;
  }

  /** Runs the hooks until they pass, and ends the run if one never does. */
  check(): Promise<void> {
    // Two runs at a time would stop each other's processes.
    this.#lastCheck = this.#lastCheck.then(async () => {
      const faultCount = this.#faults.length;
      if (!(await this.#runHooks(this.#options.hooks))) return;
      this.#checkedFaults = faultCount;
      this.#lastCheckMs = Date.now();
    });
    return this.#lastCheck;
  }

  /** Resolves when no check is running. */
  get checked(): Promise<void> {
    return this.#lastCheck;
  }

  /** Returns whether all of them have passed. */
  async #runHooks(hooks: readonly Hook[]): Promise<boolean> {
    const { hookEnv, patienceMs, cleanup } = this.#options;
    const { signal } = this.#ending;
    const env = { ...hookEnv, TRIMAST_FAULT: this.#faults.at(-1) ?? "" };
    const onAttempt = (failure: HookFailure | undefined): void => {
      this.#hookFailure = failure;
    };
    for (const hook of hooks) {
      if (signal.aborted) return false;
      this.awaitedHook = `${hook.flag} to pass`;
      const failure = await runUntilPassed(hook, { env, patienceMs, cleanup, signal, onAttempt });
      this.awaitedHook = undefined;
      if (failure === undefined) continue;
      this.#fail(failure.text, failure.output);
      return false;
    }
    return true;
  }

  /** Call this once the application is ready. */
  startAlwaysHook(): void {
    const { always } = this.#options;
    if (always === undefined) return;
    this.#alwaysRun = this.#repeatAlwaysHook(always).catch(({ message }: Error) =>
      this.end({ kind: "no verdict", text: message, output: "" }),
    );
  }

  async #repeatAlwaysHook(commandLine: string): Promise<void> {
    const { hookEnv, cleanup } = this.#options;
    const { signal } = this.#ending;
    while (!signal.aborted) {
      const pause = sleep(ALWAYS_INTERVAL_MS, undefined, { signal }).catch(() => {});
      // A hook's processes are recognized by KUBECACHEDIR, and `--check` may be running at the same time.
      const env = {
        ...hookEnv,
        KUBECACHEDIR: join(hookEnv["KUBECACHEDIR"] ?? "", "..", "always-cache"),
        TRIMAST_FAULT: this.#faults.at(-1) ?? "",
      };
      const faultIndex = this.#faults.length - 1;
      const failure = await runOnce({ flag: "--always", commandLine }, { env, patienceMs: ALWAYS_MS_MAX, cleanup, signal });
      if (signal.aborted) return;
      if (failure?.code === EXIT_RULE_BROKEN)
        return this.end({ kind: "failed", fault: this.#faults.at(-1) ?? NO_FAULT, text: failure.text, output: failure.output });
      this.#always[failure === undefined ? "passed" : "notJudged"]++;
      if (failure !== undefined) this.#always.lastNotJudged = failure;
      else this.#always.lastPassMs = Date.now();
      if (failure === undefined && faultIndex >= 0) this.#alwaysPassedFaults.add(faultIndex);
      await pause;
    }
  }

  /** Resolves when the run has ended and all replicas have stopped. */
  async summarize(): Promise<ApplicationSummary> {
    const { processes, hooks } = this.#options;
    const end = await this.ended;
    await Promise.all([...this.#supervisors, this.#alwaysRun]);
    const always = this.#options.always === undefined ? {} : { always: { ...this.#always, passedFaults: [...this.#alwaysPassedFaults] } };
    const flags = hooks.map(({ flag }) => flag);
    return {
      end,
      replicas: processes.length,
      hasLoad: this.hasLoad,
      lastCheckMs: this.#lastCheckMs,
      lastTestPassMs: this.#lastTestPassMs,
      hooks: flags,
      checkedFaults: this.#checkedFaults ?? 0,
      restarts: this.#restarts,
      ...always,
    };
  }

  /** A hook that is still failing might have passed within its patience, so the run has neither passed nor failed. */
  #judgeCleanExit(): ApplicationEnd {
    const isUnchecked = this.#options.hooks.length > 0 && (this.#checkedFaults === undefined || this.#hookFailure !== undefined);
    if (!isUnchecked) return this.#isLastRound ? { kind: "covered" } : { kind: "exited", code: 0 };
    const fault = this.#faults.at(-1);
    const when = fault === undefined ? "before the first fault" : `after ${fault}`;
    return { kind: "no verdict", text: `the command exited without a passed check ${when}`, output: this.#hookFailure?.output ?? "" };
  }

  #fail(text: string, output = ""): void {
    const fault = this.#faults.at(-1);
    this.end(
      fault === undefined
        ? { kind: "no verdict", text: `${text} before the first fault`, output }
        : { kind: "failed", fault, text, output },
    );
  }

  async #trySpawn(process: SupervisedProcess): Promise<boolean> {
    try {
      await process.spawn();
      return true;
    } catch (error) {
      this.end({ kind: "no verdict", text: (error as Error).message, output: "" });
      return false;
    }
  }

  /** Resolves to the replica's last exit code. */
  async #supervise(process: SupervisedProcess): Promise<number> {
    const { signal } = this.#ending;
    const { instance, service } = process.options;
    const isJudged = this.processes.includes(process);
    for (;;) {
      const code = await Promise.race([process.waitForExit(), this.ended]);
      if (typeof code !== "number" || signal.aborted) return process.stop();
      const [fault, wasTakenDown] = [this.#faults.at(-1), process.released !== undefined];
      // A restart would hide the failure of a test. The command beside services is their test.
      const isTest = !isJudged || (this.#options.isTestSuite && service === undefined);
      const mayRestart = service !== undefined || (this.endsWhenCovered && !(isTest && (code !== 0 || this.#isLastRound)));
      const shouldRestart = mayRestart || wasTakenDown;
      // The code counts at once, because the run may end while the children are being stopped. Other replicas may never end by themselves.
      if (code !== 0 && !shouldRestart) this.end({ kind: "exited", code });
      if (code !== 0 && mayRestart && !wasTakenDown) this.onErrorExit?.(instance, code);
      await process.stop();
      if (code === 0 && isTest) this.#lastTestPassMs = Date.now();
      if (!signal.aborted && isJudged) this.onExit?.(instance, wasTakenDown);
      if (!shouldRestart) return code;
      if (!wasTakenDown) await this.#countRestart(process.options, { code, fault });
      await Promise.race([process.released, this.ended]);
      if (signal.aborted) return code;
      if (isJudged) this.onRestart?.(instance);
      if (!(await this.#trySpawn(process))) return code;
    }
  }

  async #countRestart({ service, replica }: ProcessOptions, { code, fault }: Pick<Restart, "code" | "fault">): Promise<void> {
    const restart = { ...(service !== undefined && { service }), replica, code, fault };
    const count = this.#restarts.slice(this.#restartsBeforeFault).filter((other) => nameOfReplica(other) === nameOfReplica(restart)).length;
    if (count < (fault === undefined ? RESTARTS_BEFORE_FAULTS_MAX : RESTARTS_PER_FAULT_MAX)) this.#restarts.push(restart);
    else this.#fail(`${nameOfReplica(restart)} kept exiting with ${code}`);
    await sleep(RESTART_DELAY_MS, undefined, { signal: this.#ending.signal }).catch(() => {});
  }
}

export const nameOfReplica = ({ service, replica }: Restart): string =>
  `replica ${replica}${service === undefined ? "" : ` of ${service}`}`;
