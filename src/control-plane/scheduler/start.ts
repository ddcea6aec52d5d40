import { type ElectionOptions, InformerFactory, LeaseElection, type RestClient, SeriesEventRecorder } from "../../kube/client/index.ts";
import { type KubernetesRelease, LATEST_RELEASE } from "../../kube/meta/index.ts";
import type { Family, Random } from "../../lib/base/index.ts";
import type { Clock, Log } from "../../lib/host/index.ts";
import { DEFAULT_PROFILES, DEFAULT_SCHEDULER, type Profiles } from "./config.ts";
import { DeviceMetrics } from "./device-metrics.ts";
import { SchedulerMetrics } from "./metrics.ts";
import { prepareTerm, type Term } from "./term.ts";

export interface SchedulerStart {
  /** As system:kube-scheduler. */
  readonly client: RestClient;
  readonly clock: Clock;
  readonly random: Random;
  readonly log: Log;
  /** Unique among the processes that compete for the Lease. */
  readonly identity: string;
  /** @internal An apiserver in this process provides it. With it, a new leader waits until its caches are current. */
  readonly sendBookmarks?: () => Promise<number | undefined>;
  readonly profiles?: Profiles;
  /** @internal The cluster serves this release. The default is the latest one. */
  readonly release?: KubernetesRelease | undefined;
  readonly election?: Pick<ElectionOptions, "leaseMs" | "renewDeadlineMs" | "retryPeriodMs" | "isGone">;
}
export interface RunningScheduler {
  readonly isLeader: boolean;
  /** Under kube-scheduler's names. */
  families(): readonly Family[];
  /** Call it when the Lease's holder may be dead, to check at once. */
  nudge(): void;
  stop(): Promise<void>;
}

/** Starts as a standby and schedules while it holds the Lease kube-system/kube-scheduler. */
export function startScheduler(options: SchedulerStart): RunningScheduler {
  const { client, clock, random, log, identity, profiles = DEFAULT_PROFILES, release = LATEST_RELEASE } = options;
  const informers = new InformerFactory({ client, clock, random: random.fork("informers"), log });
  const recorder = new SeriesEventRecorder({
    // Without the lease's fence: events stay true when another scheduler leads, and are still written then.
    client,
    clock,
    random: random.fork("events"),
    log,
    component: DEFAULT_SCHEDULER,
    // Events are written after the pods are bound.
    isBusy: () => term.scheduler.isBusy,
  });
  for (const note of profiles.notes ?? []) log.warn("a setting of the scheduler has no effect, or less", { why: note });
  const lasting = {
    client,
    clock,
    random,
    log,
    profiles,
    release,
    informers,
    recorder,
    metrics: new SchedulerMetrics(),
    deviceMetrics: new DeviceMetrics(),
  };
  let term: Term = prepareTerm(lasting);
  let isStopping = false;
  informers.rest();
  informers.start();
  const election = new LeaseElection({
    client,
    clock,
    random: random.fork("election"),
    log,
    namespace: "kube-system",
    name: "kube-scheduler",
    identity,
    ...options.election,
    lead: async (fence, signal) => {
      // The Lease may be lost while the informers wake, and a signal fires only once.
      const over = new Promise<void>((resolve) => signal.addEventListener("abort", () => resolve(), { once: true }));
      await informers.wake();
      await Promise.race([informers.syncedOrStopped(), over]);
      if (options.sendBookmarks !== undefined) await Promise.race([informers.catchUp(options.sendBookmarks, signal), over]);
      if (!signal.aborted) term.begin(fence, signal);
      await over;
      informers.rest();
      term.scheduler.stop();
      if (!isStopping) term = prepareTerm(lasting);
    },
  });
  election.start();
  return {
    get isLeader() {
      return election.isLeader;
    },
    families: () => term.scheduler.families(),
    nudge: () => election.nudge(),
    stop: async () => {
      isStopping = true;
      await election.stop();
      term.scheduler.stop();
      await recorder.stop();
      await informers.stop();
    },
  };
}
