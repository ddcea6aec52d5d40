import { setTimeout as sleep } from "node:timers/promises";
import { ConductJudge } from "../../faults/conduct/index.js";
import type { Injector } from "../../faults/injector/index.js";
import {
  type Finding,
  InvariantChecker,
  type Invariants,
  isBookkeeping,
  isSameWatch,
  OpenFailures,
  type Snapshot,
  type WatchTarget,
} from "../../faults/search/index.js";
import { type ClientEvent, faultText, isHousekeeping, isOwnComponent, type Shown, type Subject } from "../../faults/table/index.js";
import { filled } from "../../lib/base/index.js";
import { followStore, type Image, type Keys, realWorld, type Started, startIn } from "../testing/inside/index.js";
import { History } from "./history.js";
import { BUSY_TIME_FACTOR, EVENTS_MAX, POLL_ELAPSED_MS_MAX, POLL_MS, POLLS_PER_BUSY_CHECK } from "./limits.js";
import { GroupProcess, RunLog } from "./process.js";
import { SteadyClock } from "./steady-clock.js";
import type { Scenario, Surroundings } from "./types.js";

/** The users of the program's copies. */
export const PROGRAM = "program";
export const SECOND_COPY = "program-2";
const isProgram = (user: string): boolean => user === PROGRAM || user === SECOND_COPY;
export const subjectOf = (user: string): Subject => ({ side: "api", user, verb: "", resource: "", subresource: "", name: "" });

/** How much of a look is the run's time. `busyMs`: the program needed a CPU, or this process did, which may have been serving it. */
function countedMs({ idleMs, busyMs }: { readonly idleMs: number; readonly busyMs: number }): number {
  return (idleMs + busyMs * BUSY_TIME_FACTOR) * Math.min(1, POLL_ELAPSED_MS_MAX / (idleMs + busyMs));
}

/** What all runs have in common. */
export interface Base extends Surroundings {
  readonly scenario: Scenario;
  readonly keys: Keys;
  /** The store after the setup. Undefined for the run of the setup itself. */
  readonly image: Image | undefined;
}

/** One cluster for one run, with all that is seen in it. */
export class Stage {
  readonly base: Base;
  readonly cluster: Started["cluster"];
  readonly injector: Injector;
  readonly history: History;
  readonly start: Snapshot;
  readonly log = new RunLog();
  /** Of the program's copies. */
  readonly events: ClientEvent[] = [];
  readonly failures = new OpenFailures();
  /** When the present step first read, wrote or watched. Until then it is only starting, or busy outside the cluster. */
  stepAskedMs: number | undefined;
  /** The run's own time, in which rest and patience are measured. On a busy machine it is slower than the real one. */
  nowMs = 0;
  /** When something last happened that is no bookkeeping. */
  activeMs = 0;
  /** When a fault last hit, or the program was started again. */
  disturbedMs: number | undefined;
  longestPauseMs = 0;
  /** Of any kind and any user, on the API's socket. */
  requests = 0;
  readonly #started: Started & { readonly clock: SteadyClock };
  readonly #judge = new ConductJudge();
  readonly #checker: InvariantChecker | undefined;
  readonly #processes: GroupProcess[] = [];
  readonly #envs = new Map<string | undefined, Promise<NodeJS.ProcessEnv>>();
  readonly #stops: { stop(): void }[];
  #checked = 0;
  #polls = 0;
  #isBusy = false;
  #finding: Finding | undefined;

  private constructor(
    base: Base,
    started: Started & { readonly clock: SteadyClock },
    history: History,
    invariants: Invariants | undefined,
  ) {
    this.base = base;
    this.#started = started;
    this.cluster = started.cluster;
    this.injector = started.injector;
    this.history = history;
    this.start = new Map(history.present);
    this.#checker = invariants && new InvariantChecker(invariants, this.start);
    const world = { ...realWorld(base.keys), clock: started.clock };
    const following = followStore(this.cluster.etcd, world, history.revision, (events) => history.add(events) && this.touch());
    this.#stops = [following, this.injector.listen((event) => this.#see(event))];
  }
  /** Three masters, because a clone has those of its original, and some plans kill the leader. */
  static async open(base: Base, invariants?: Invariants): Promise<Stage> {
    const { scenario, keys, image, temporary } = base;
    const options = { masters: 3, loops: scenario.controllers, nodes: scenario.nodes };
    let stage: Stage | undefined;
    const heard = (): void => void (stage && stage.requests++);
    const real = realWorld(keys);
    const world = { ...real, clock: new SteadyClock(real.clock), temporary, heard };
    try {
      const started = await startIn(world, options, image);
      const history = await History.read(started.cluster.etcd, () => started.masters.serving?.api?.storedResources() ?? new Map());
      stage = new Stage(base, { ...started, clock: world.clock }, history, invariants);
      return stage;
    } catch (error) {
      world.clock.stop();
      throw error;
    }
  }

  image(): Promise<Image> {
    return this.#started.image();
  }
  /** Waits a moment. Rejects if the command was interrupted. */
  async look(): Promise<void> {
    const before = { load: performance.eventLoopUtilization(), traffic: this.requests + this.events.length };
    await sleep(POLL_MS);
    this.base.signal.throwIfAborted();
    const { idle, active } = performance.eventLoopUtilization(before.load);
    // An answer or an event wakes the program, so an older check no longer holds.
    const isDue = this.#polls++ % POLLS_PER_BUSY_CHECK === 0 || this.requests + this.events.length > before.traffic;
    if (isDue) this.#isBusy = this.#processes.some((one) => one.isRunnable);
    this.nowMs += countedMs(this.#isBusy ? { idleMs: 0, busyMs: idle + active } : { idleMs: idle, busyMs: active });
  }
  isQuietFor(ms: number): boolean {
    return this.nowMs - this.activeMs >= ms;
  }
  touch(): void {
    this.longestPauseMs = Math.max(this.longestPauseMs, this.nowMs - this.activeMs);
    this.activeMs = this.nowMs;
  }
  /** The time until now was no pause of the program: it was starting, or a step's command was running. */
  beginPauses(): void {
    this.activeMs = this.nowMs;
    this.longestPauseMs = 0;
  }
  disturb(what: string): void {
    this.log.add("fault", what);
    this.touch();
    this.disturbedMs = this.activeMs;
  }

  /** What is wrong whatever the state is: conduct, and invariants. */
  get finding(): Finding | undefined {
    const { changes } = this.history;
    this.#finding ??= this.#checker?.check(changes.slice(this.#checked));
    this.#checked = changes.length;
    if (this.events.length + changes.length > EVENTS_MAX)
      this.#finding ??= { kind: "restless", text: `it made more than ${EVENTS_MAX} requests`, differences: [] };
    return this.#finding;
  }
  /** What the program watches now, each once. */
  get watches(): readonly WatchTarget[] {
    const all = this.injector
      .openWatches()
      .filter(({ user }) => isProgram(user))
      .map(({ side, resource }) => ({ side, resource }));
    return all.filter((watch, i) => all.findIndex((other) => isSameWatch(watch, other)) === i);
  }

  /** A copy of the program, with credentials and a port of the store that are its own. */
  async startCopy(user: string): Promise<GroupProcess> {
    return this.#spawn(user, this.base.command, await this.#envOf(user));
  }
  async startStep(step: string, name: string): Promise<GroupProcess> {
    const env = await this.#envOf(undefined);
    // Beside this variable, etcdctl refuses the flag.
    const forEtcdctl = step.includes("--endpoints") ? {} : { ETCDCTL_ENDPOINTS: env["ETCD_ENDPOINTS"] };
    this.log.add(name, `$ ${step}`);
    const shell = process.platform === "win32" ? ["cmd", "/d", "/c"] : [step.includes("pipefail") ? "bash" : "sh", "-c"];
    return this.#spawn(name, [...shell, step], { ...env, ...forEtcdctl });
  }
  async stopProcesses(): Promise<void> {
    await Promise.all(this.#processes.map((one) => one.kill()));
  }
  async close(): Promise<void> {
    await this.stopProcesses();
    for (const { stop } of this.#stops) stop();
    await this.cluster.stop().finally(() => this.#started.clock.stop());
  }

  #envOf(user: string | undefined): Promise<NodeJS.ProcessEnv> {
    const env = this.#envs.get(user) ?? this.cluster.env(filled({ user }));
    this.#envs.set(user, env);
    return env;
  }
  #spawn(name: string, command: readonly string[], env: NodeJS.ProcessEnv): GroupProcess {
    const started = new GroupProcess(name, command, { env, log: this.log, guard: this.base.guard });
    this.#processes.push(started);
    return started;
  }

  #isAboutLocks(event: ClientEvent): boolean {
    const isLock = ({ name }: Shown): boolean => {
      const item = this.history.present.get(`${event.resource}/${name}`);
      return item !== undefined && isBookkeeping(item);
    };
    return isHousekeeping(event) || (event.kind === "sent" && event.shown.every(isLock));
  }

  #seeOther({ user, kind }: ClientEvent): void {
    if (!isOwnComponent(user) && kind !== "sent" && kind !== "watch ended") this.stepAskedMs ??= this.nowMs;
  }
  #see(event: ClientEvent): void {
    if (!isProgram(event.user)) return this.#seeOther(event);
    this.events.push(event);
    this.failures.add(event, this.nowMs);
    const misconduct = this.#judge.judge(event);
    if (misconduct !== undefined) this.#finding ??= { kind: "conduct", text: `it ${misconduct.text}`, differences: [] };
    // Reads and writes that change nothing are no activity: a program may poll.
    if ((event.kind === "watch opened" || event.kind === "sent") && !this.#isAboutLocks(event)) this.touch();
    if (event.kind !== "fault") return;
    const fault = this.injector.faults().find(({ id }) => id === event.fault);
    this.disturb(
      `${fault === undefined ? event.fault : faultText(fault)} hits "${[event.verb, event.resource, event.name].filter(Boolean).join(" ")}"`,
    );
  }
}
