import { LEASES } from "../table/index.js";
import type { Baseline } from "./baseline.js";
import { parseItem } from "./fields.js";
import { findGrantedLeases } from "./leases.js";
import { ASSUMED_DOWNTIME_SECONDS, type Item, type Phase, type Plan } from "./types.js";
import { createWatchFault, findCreateDeletePairs, findStepsWithEvents, listWatches } from "./watch-plans.js";
import { findWriteTargets, type WriteTarget } from "./write-plans.js";

// Generates the fault plans with which `trimast try` stops, restarts or pauses the controller under test.
//
// Plans are derived from the baseline, which records several runs of the user's test steps without faults. Step 0 is the
// controller's startup. A run has one `Phase` per step, with the controller's requests (`events`) and the resulting state
// (`snapshot`). `checkpoints[step]` summarizes that step over all runs.
//
// A plan's `actions` say what the test runner does, and when: `{ before: 2, do: "stop" }` stops the controller before step 2.
// A plan's `text` is its description in reports, where "it" is the controller.

/** Returns a plan in which the controller is down from step `from` through step `to`. */
const downtimePlan = (from: number, to: number): Plan => ({
  kind: "down",
  text: `it is down during ${from === to ? `step ${from}` : `steps ${from} to ${to}`}`,
  actions: [
    { before: from, do: "stop" },
    { after: to, do: "start" },
  ],
});

/** Returns whether the controller acquired or renewed a Kubernetes Lease in this phase. `holder` is the Lease's new holder. */
const writesLeaseHolder = ({ events }: Phase): boolean =>
  events.some((event) => event.kind === "write" && event.resource === LEASES && event.holder);

/**
 * Returns the first write with which the controller reacts to each step. In the result, `trigger` holds the filters with which
 * a fault selects the write, and `text` describes it, as in `write 3, "update configmaps/app"`.
 */
function firstWritesPerStep(baseline: Baseline): readonly (WriteTarget & { readonly step: number })[] {
  const writeTargets = findWriteTargets(baseline);
  return (baseline.runs[0] ?? []).flatMap(({ events }, step) => {
    const writeTarget = step === 0 ? undefined : writeTargets.find(({ write }) => events.includes(write));
    return writeTarget === undefined ? [] : [{ ...writeTarget, step }];
  });
}

/**
 * Pauses a controller that uses leader election in the middle of a step and resumes it after the next step. By then a second
 * replica has taken over, so the paused replica's remaining work is outdated.
 * Each plan has to wait for the Lease to expire, so there is at most one plan per step.
 */
function pausePlans(baseline: Baseline): readonly Plan[] {
  const [run = []] = baseline.runs;
  const leaderStep = run.findIndex(writesLeaseHolder);
  // A write is intermediate if more writes follow in the same step.
  return firstWritesPerStep(baseline)
    .filter(({ step, isIntermediate }) => leaderStep >= 0 && step > leaderStep && isIntermediate)
    .map(({ step, trigger, text }) => ({
      kind: "pause",
      // In reports, the second replica is called a "second copy".
      text: `it is paused at its ${text}, until a second copy has taken over and acted`,
      actions: [
        // The "pause" action uses the "kill" fault only to select the write. At that write it sends SIGSTOP, and kills nothing.
        { before: 0, do: "pause", fault: { kind: "kill", ...trigger, times: 1 } },
        { before: Math.min(step + 2, run.length), do: "resume" },
      ],
    }));
}

/** An `Item` is one stored object in a snapshot. */
const readLeaseDurationSeconds = (lease: Item): number =>
  (parseItem(lease) as { readonly spec?: { readonly leaseDurationSeconds?: number } }).spec?.leaseDurationSeconds ?? 0;

/**
 * Returns a plan that restarts the controller while its old locks still exist. Waiting for them to expire is slow,
 * so there is only one such plan, and in the other plans the test runner releases the locks.
 */
function quickRestartPlans({ runs: [run = []], checkpoints }: Baseline): readonly Plan[] {
  // A lock is either a Kubernetes Lease or an etcd key that is attached to an etcd lease.
  const holdsLock = (phase: Phase): boolean =>
    writesLeaseHolder(phase) ||
    (findGrantedLeases(phase.events).length > 0 && [...phase.snapshot.values()].some(({ isLeased }) => isLeased));
  const firstStepWithLock = run.findIndex(holdsLock);
  const events = run.flatMap((phase) => phase.events);
  const writtenLeases = events.flatMap((event) => (event.kind === "write" && event.resource === LEASES ? event.changed : []));
  const leaseNames = new Set(writtenLeases.map(({ name }) => name));
  const finalLeases = [...leaseNames].flatMap((name) => run.at(-1)?.snapshot.get(`${LEASES}/${name}`) ?? []);
  const ttlsSeconds = [...findGrantedLeases(events).map(({ ttlSeconds }) => ttlSeconds), ...finalLeases.map(readLeaseDurationSeconds)];
  // The plan waits up to ASSUMED_DOWNTIME_SECONDS for the old locks to expire, so it cannot be used if a lock has a longer TTL.
  if (firstStepWithLock < 0 || ttlsSeconds.some((seconds) => seconds > ASSUMED_DOWNTIME_SECONDS)) return [];
  const nextStepWithWrites = checkpoints.findIndex(({ hasWritten }, step) => hasWritten && step > firstStepWithLock);
  const restartStep = nextStepWithWrites < 0 ? firstStepWithLock + 1 : nextStepWithWrites;
  const actions = [{ before: restartStep, do: "restart", keepsLocks: true }] as const;
  return [{ kind: "restart", text: "it is restarted while its old locks still exist", actions, graceMs: ASSUMED_DOWNTIME_SECONDS * 1_000 }];
}

/** Returns the plans that stop, restart or pause the controller. */
export function lifecyclePlans(baseline: Baseline): readonly Plan[] {
  const {
    runs: [run = []],
    checkpoints,
    isJob,
  } = baseline;
  // These plans do not apply to a controller that exits when its work is done.
  if (isJob) return [];
  const watches = listWatches(baseline);
  const eventSteps = watches.flatMap((watch) => findStepsWithEvents(watch, baseline));
  // A step is active if the controller writes or receives watch events during it.
  const activeSteps = [...run.keys()].filter((step) => checkpoints[step]?.hasWritten || eventSteps.includes(step));
  // "At rest" means that the controller has finished its work for the step and is idle.
  const restart = (step: number): Plan => ({
    kind: "restart",
    text: `it is restarted at rest ${step === 0 ? "after its start" : `after step ${step}`}`,
    actions: [{ before: step + 1, do: "restart" }],
  });
  return [
    // Test the last steps first, because they tend to delete objects, and missed deletions are a common bug.
    ...activeSteps
      .filter((step) => step > 0)
      .toReversed()
      .map((step) => downtimePlan(step, step)),
    // The controller misses both the creation and the deletion of an object.
    ...watches.flatMap((watch) => findCreateDeletePairs(run, watch)).map(([from, to]) => downtimePlan(from, to)),
    ...activeSteps.map(restart),
    ...quickRestartPlans(baseline),
    ...pausePlans(baseline),
  ];
}

/** Returns plans that inject a second fault while the controller recovers from the first. */
export function recoveryPlans(baseline: Baseline): readonly Plan[] {
  const watchRecoveryPlans = listWatches(baseline).flatMap((watch) =>
    findStepsWithEvents(watch, baseline)
      .slice(-1)
      .flatMap((step) =>
        (["watch-end", "watch-expire"] as const).map(
          (firstFault): Plan => ({
            kind: "second-fault",
            text: `its watch of ${watch.resource} misses step ${step} and ${firstFault === "watch-end" ? "ends" : "expires"}; the next one ends before its first event`,
            actions: [
              // Keep the watch open during the step, but do not deliver its events.
              { before: step, do: "hold", watch },
              // Then discard the undelivered events, and terminate the watch with the first fault. The field `again` holds the second
              // fault, which terminates the watch that the controller opens next.
              { after: step, do: "release", fault: createWatchFault(firstFault, watch), again: createWatchFault("watch-end", watch) },
            ],
          }),
        ),
      ),
  );
  const writeRecoveryPlans = (baseline.isJob ? [] : firstWritesPerStep(baseline)).flatMap(({ step, trigger, text }) => {
    const down = downtimePlan(step, step);
    return (["write-error", "kill"] as const).map(
      (kind): Plan => ({
        kind: "second-fault",
        // For example: it is down during step 2; then its write 3, "update configmaps/app", fails
        text: `${down.text}; then ${kind === "kill" ? `it is killed after its ${text}` : `its ${text}, fails`}`,
        // The "set" action injects the fault. With `skip: 0` and `times: 1`, it affects only the first matching write.
        actions: [...down.actions, { before: step, do: "set", fault: { kind, ...trigger, skip: 0, times: 1 } }],
      }),
    );
  });
  return [...watchRecoveryPlans, ...writeRecoveryPlans];
}
