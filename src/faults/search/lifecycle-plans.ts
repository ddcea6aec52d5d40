import { LEASES } from "../table/index.ts";
import { type Baseline, firstRunOf } from "./baseline.ts";
import { parseItem } from "./fields.ts";
import { findGrantedLeases } from "./leases.ts";
import { ASSUMED_DOWNTIME_SECONDS, type Item, type Plan, STARTUP_STEP, type StepRecord } from "./types.ts";
import { findCreateDeletePairs, findStepsWithEvents, listWatches } from "./watch-plans.ts";
import { findWriteTargets, type WriteTarget } from "./write-plans.ts";

// Generates the fault plans with which `trimast try` stops, restarts or pauses the controller under test. They are derived from the
// baseline, which records runs of the user's test steps without faults. Each run is an array with one record per step. A plan lists timed
// actions for the test runner: for example, `{ before: 2, do: "stop" }` stops the controller before step 2.

export function lifecyclePlans(baseline: Baseline): readonly Plan[] {
  // These plans are for long-running controllers, not for a program that exits like a Job.
  if (baseline.exitsWhenDone) return [];

  const run = firstRunOf(baseline);
  const watches = listWatches(baseline);
  const stepsWithWatchEvents = watches.flatMap((watch) => findStepsWithEvents(watch, baseline));
  // A step is active if the controller wrote something or received a watch event in it.
  const activeSteps = [...run.keys()].filter((step) => baseline.expectedAfterStep[step]?.hasWritten || stepsWithWatchEvents.includes(step));
  return [
    // Test the last steps first, because they tend to delete objects, and missed deletions are a common bug.
    ...activeSteps
      .filter((step) => step > STARTUP_STEP)
      .toReversed()
      .map((step) => downtimePlan(step, step)),
    // The controller misses both the creation and the deletion of an object.
    ...watches.flatMap((watch) => findCreateDeletePairs(run, watch)).map(([from, to]) => downtimePlan(from, to)),
    ...activeSteps.map(idleRestartPlan),
    ...restartWithOldLocksPlans(baseline),
    ...pausePlans(baseline),
  ];
}

/** Returns a plan in which the controller is down from step `from` through step `to`. */
export const downtimePlan = (from: number, to: number): Plan => ({
  kind: "down",
  text: `it is down during ${from === to ? `step ${from}` : `steps ${from} to ${to}`}`,
  actions: [
    { before: from, do: "stop" },
    { after: to, do: "start" },
  ],
});

const idleRestartPlan = (afterStep: number): Plan => ({
  kind: "restart",
  text: `it is restarted at rest ${afterStep === STARTUP_STEP ? "after its start" : `after step ${afterStep}`}`,
  actions: [{ before: afterStep + 1, do: "restart" }],
});

/** The longest that a plan waits for old locks to expire. */
const LOCK_WAIT_SECONDS_MAX = ASSUMED_DOWNTIME_SECONDS;

/**
 * Returns a plan that restarts the controller while its old locks (Kubernetes Leases or leased etcd keys) still exist. Waiting for them
 * to expire is slow, so there is only one such plan. In the other plans, the test runner releases the locks.
 */
function restartWithOldLocksPlans(baseline: Baseline): readonly Plan[] {
  const run = firstRunOf(baseline);
  const firstStepWithLock = run.findIndex((record) => holdsKubernetesLease(record) || holdsEtcdLock(record));
  if (firstStepWithLock < 0) return [];
  const wouldWaitTooLong = listLockTtlsSeconds(run).some((seconds) => seconds > LOCK_WAIT_SECONDS_MAX);
  if (wouldWaitTooLong) return [];

  const restartStep = findNextStepWithWrites(baseline, firstStepWithLock) ?? firstStepWithLock + 1;
  const actions = [{ before: restartStep, do: "restart", keepsLocks: true }] as const;
  // The controller gets extra time to recover, because it may have to wait for the locks.
  const graceMs = LOCK_WAIT_SECONDS_MAX * 1_000;
  return [{ kind: "restart", text: "it is restarted while its old locks still exist", actions, graceMs }];
}

/** Searches the controller's recorded requests (`events`) for a write that left a Lease with a holder. */
const holdsKubernetesLease = ({ events }: StepRecord): boolean =>
  events.some((event) => event.kind === "write" && event.resource === LEASES && event.holder);

const holdsEtcdLock = ({ events, snapshot }: StepRecord): boolean =>
  findGrantedLeases(events).length > 0 && [...snapshot.values()].some(({ isLeased }) => isLeased);

function listLockTtlsSeconds(run: readonly StepRecord[]): readonly number[] {
  const events = run.flatMap((record) => record.events);
  const etcdLeases = findGrantedLeases(events);

  const writtenLeases = events.flatMap((event) => (event.kind === "write" && event.resource === LEASES ? event.changed : []));
  const leaseIds = new Set(writtenLeases.map(({ name }) => `${LEASES}/${name}`));
  const kubernetesLeases = [...leaseIds].flatMap((id) => run.at(-1)?.snapshot.get(id) ?? []);

  return [...etcdLeases.map(({ ttlSeconds }) => ttlSeconds), ...kubernetesLeases.map(readLeaseDurationSeconds)];
}

const readLeaseDurationSeconds = (lease: Item): number =>
  (parseItem(lease) as { readonly spec?: { readonly leaseDurationSeconds?: number } }).spec?.leaseDurationSeconds ?? 0;

const findNextStepWithWrites = ({ expectedAfterStep }: Baseline, afterStep: number): number | undefined =>
  [...expectedAfterStep.keys()].find((step) => step > afterStep && expectedAfterStep[step]?.hasWritten);

/**
 * Returns plans that turn the controller into a stale leader, if it uses leader election:
 * 1. The controller is paused with SIGSTOP at its first write of a step, while it still has more to write.
 * 2. A second replica takes over the Lease, and handles this step and the next.
 * 3. The first replica resumes, and its remaining writes are now outdated.
 *
 * Each plan has to wait for the Lease to expire, so there is at most one plan per step.
 */
function pausePlans(baseline: Baseline): readonly Plan[] {
  const run = firstRunOf(baseline);
  const electedInStep = run.findIndex(holdsKubernetesLease);
  if (electedInStep < 0) return [];

  return firstWritesPerStep(baseline)
    .filter(({ step, hasLaterWriteInStep }) => step > electedInStep && hasLaterWriteInStep)
    .map(({ step, filter, label }) => {
      const stepAfterNext = step + 2;
      const endOfRun = run.length;
      // This fault only selects the write at which to pause. Despite its kind, it kills nothing in a "pause" action.
      const trigger = { kind: "kill", ...filter, times: 1 } as const;
      return {
        kind: "pause",
        text: `it is paused at its ${label}, until a second copy has taken over and acted`,
        actions: [
          // The trigger is installed before startup, and fires when the controller makes that write.
          { before: STARTUP_STEP, do: "pause", fault: trigger },
          { before: Math.min(stepAfterNext, endOfRun), do: "resume" },
        ],
      };
    });
}

/** The first write with which the controller reacts to a test step. */
export interface FirstWrite extends WriteTarget {
  readonly step: number;
}

export function firstWritesPerStep(baseline: Baseline): readonly FirstWrite[] {
  const writeTargets = findWriteTargets(baseline);
  return firstRunOf(baseline).flatMap(({ events }, step) => {
    if (step === STARTUP_STEP) return [];
    const first = writeTargets.find(({ write }) => events.includes(write));
    return first === undefined ? [] : [{ ...first, step }];
  });
}

/**
 * Returns a plan that forces a change of leader, if the controller uses leader election. Its one action, "second copy", both blocks the
 * leader's Lease renewals and starts a second replica.
 */
export function secondReplicaPlans(baseline: Baseline): readonly Plan[] {
  const run = firstRunOf(baseline);
  const electedInStep = run.findIndex(holdsKubernetesLease);
  if (electedInStep < 0) return [];

  const endOfRun = run.length;
  const step = findNextStepWithWrites(baseline, electedInStep) ?? endOfRun;
  const text = "the renewals of its Lease are withheld, and a second copy takes over";
  return [{ kind: "renewals-withheld", text, actions: [{ before: step, do: "second copy" }] }];
}
