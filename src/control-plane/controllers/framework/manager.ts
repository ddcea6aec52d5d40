import {
  CoreEventRecorder,
  type ElectionOptions,
  type Fence,
  InformerFactory,
  isConflict,
  isNamespaceTerminating,
  LeaseElection,
  type LoopMetrics,
  type RestClient,
  runWorkers,
  WorkQueue,
} from "../../../kube/client/index.ts";
import { type KubernetesRelease, LATEST_RELEASE } from "../../../kube/meta/index.ts";
import type { Random } from "../../../lib/base/index.ts";
import { type Clock, type Log, TimeSlicer } from "../../../lib/host/index.ts";
import { RETRY_MS_MAX } from "./limits.ts";
import { RunningClock } from "./running-clock.ts";
import { type ControllerContext, type ControllerDefinition, type ControllerOptions, type Enqueue, OVER } from "./types.ts";

export interface ControllersOptions {
  /** A client with this identity: a service account's name in kube-system, or "" for the manager itself. */
  readonly client: (account: string) => RestClient;
  readonly clock: Clock;
  readonly random: Random;
  readonly log: Log;
  /** This process' identity, unique among candidates: host and a random id. */
  readonly identity: string;
  /** @internal An apiserver in this process provides it. With it, a new leader waits until its caches are current. */
  readonly sendBookmarks?: () => Promise<number | undefined>;
  readonly controllers?: ControllerOptions;
  /** @internal The default is the latest release. */
  readonly release?: KubernetesRelease | undefined;
  readonly metrics?: Pick<LoopMetrics, "queue"> | undefined;
  /** `name`: of another Lease than kube-controller-manager's, for another table. */
  readonly election?: Partial<Pick<ElectionOptions, "name" | "leaseMs" | "renewDeadlineMs" | "retryPeriodMs" | "isGone">>;
}
export interface RunningControllers {
  readonly isLeader: boolean;
  /** Call it when the Lease's holder may be dead, to check at once. */
  nudge(): void;
  stop(): Promise<void>;
}

/** Runs all controllers of a table under one Lease. While another process leads, the informers are on standby. */
export function runControllers(definitions: readonly ControllerDefinition[], options: ControllersOptions): RunningControllers {
  const { clock, random, log, release = LATEST_RELEASE } = options;
  const table = definitions.filter(({ gate }) => release.isOn(gate));
  const own = options.client("");
  const informers = new InformerFactory({ client: own, clock, random: random.fork("informers"), log });
  for (const read of table.flatMap((row) => row.reads)) {
    if (!("of" in read)) informers.of(read);
    else if (release.isOn(read.gate)) informers.of(read.of, read.scope);
  }
  informers.rest();
  informers.start();
  let eventsWritten: Promise<unknown> = Promise.resolve();
  const election = new LeaseElection({
    client: own,
    clock,
    random: random.fork("election"),
    log,
    namespace: "kube-system",
    name: "kube-controller-manager",
    identity: options.identity,
    ...options.election,
    lead: async (fence, signal) => {
      const reign = new Reign(table, options, informers);
      // The Lease may be lost while the informers wake, and a signal fires only once.
      const over = new Promise<void>((resolve) => signal.addEventListener("abort", () => resolve(), { once: true }));
      try {
        await informers.wake();
        await Promise.race([informers.syncedOrStopped(), over]);
        if (options.sendBookmarks !== undefined) await Promise.race([informers.catchUp(options.sendBookmarks, signal), over]);
        await reign.begin(fence, signal);
        await over;
      } finally {
        await reign.end();
        informers.rest();
        eventsWritten = reign.eventsWritten();
      }
    },
  });
  election.start();
  return {
    get isLeader() {
      return election.isLeader;
    },
    nudge: () => election.nudge(),
    stop: async () => {
      await election.stop();
      await eventsWritten;
      await informers.stop();
    },
  };
}

/** The running controllers between acquiring the Lease and losing it. */
class Reign {
  readonly #table: readonly ControllerDefinition[];
  readonly #o: ControllersOptions;
  readonly #informers: InformerFactory;
  readonly #clock: RunningClock;
  readonly #ends: (() => void)[] = [];
  readonly #workers: Promise<void>[] = [];
  readonly #events: CoreEventRecorder[] = [];
  constructor(table: readonly ControllerDefinition[], options: ControllersOptions, informers: InformerFactory) {
    this.#table = table;
    this.#o = options;
    this.#informers = informers;
    this.#clock = new RunningClock(options.clock);
  }
  /** Starts the controllers with pauses: each one first checks all objects, and together they would delay the quorum's heartbeats. */
  async begin(fence: Fence, signal: AbortSignal): Promise<void> {
    const turns = new TimeSlicer(this.#o.clock);
    for (const row of this.#table) {
      if (signal.aborted) return;
      this.#start(row, fence);
      await turns.next();
    }
  }
  #start(row: ControllerDefinition, fence: Fence): void {
    const { clock, random, log } = this.#o;
    const client = this.#o.client(row.account).withFence(fence);
    const recorders = new Map<string, CoreEventRecorder>();
    const eventsAs = (component: string): CoreEventRecorder => {
      const known = recorders.get(component);
      if (known !== undefined) return known;
      const eventsRandom = random.fork(`events ${row.name} ${component}`);
      const recorder = new CoreEventRecorder({ client: this.#o.client(row.account), clock, random: eventsRandom, log, component });
      recorders.set(component, recorder);
      this.#events.push(recorder);
      return recorder;
    };
    const context: ControllerContext = {
      client,
      informers: this.#informers,
      clock: this.#clock,
      random: random.fork(row.name),
      log: log.with({ controller: row.name }),
      events: eventsAs(row.component ?? row.account),
      eventsAs,
      options: this.#o.controllers ?? {},
      release: this.#o.release ?? LATEST_RELEASE,
    };
    const queue = new WorkQueue({ clock, maxMs: RETRY_MS_MAX, meter: this.#o.metrics?.queue(row.name) });
    const enqueue: Enqueue = Object.assign((key: string) => queue.add(key), {
      after: (key: string, delayMs: number) => queue.addAfter(key, delayMs),
    });
    const running = row.create(context);
    running.begin?.(enqueue);
    const removals = running.watches.map((watch) => watch.start(enqueue));
    this.#ends.push(() => {
      for (const remove of removals) remove();
      running.stop?.();
      queue.stop();
    });
    this.#workers.push(
      runWorkers(
        queue,
        row.workers,
        async (key) => {
          const again = await running.reconcile(key);
          if (again === OVER) queue.cancelWait(key);
          else if (again !== undefined) queue.addAfter(key, again);
        },
        (key, error, requeues) => {
          const expected = isConflict(error) || isNamespaceTerminating(error);
          const fields = { key, why: (error as Error).message, requeues };
          if (expected || requeues < 6) context.log.debug("reconcile conflict, retrying", fields);
          else context.log.warn("reconcile failed, retrying", { ...fields, at: (error as Error).stack?.split("\n")[1]?.trim() });
        },
      ),
    );
  }
  async end(): Promise<void> {
    for (const end of this.#ends.splice(0)) end();
    this.#clock.stop();
    await Promise.all(this.#workers.splice(0));
  }
  /** Writes the remaining events after the Lease is released, so that the next leader need not wait for them. */
  async eventsWritten(): Promise<void> {
    await Promise.all(this.#events.splice(0).map((events) => events.stop()));
  }
}
