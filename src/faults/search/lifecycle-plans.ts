import { LEASES } from "../table/index.js";
import type { Baseline } from "./baseline.js";
import { parseItem } from "./fields.js";
import { findGrantedLeases } from "./leases.js";
import { DOWNTIME_SECONDS, type Item, type Phase, type Plan } from "./types.js";
import { createWatchFault, findCreateDeletePairs, listWatches, stepsWithEvents } from "./watch-plans.js";
import { findWriteTargets, type WriteTarget } from "./write-plans.js";

// Generates the fault plans with which `trimast try` stops, restarts or pauses the controller under test. Plans are
// derived from the baseline, which records the user's test steps without faults. Step 0 is the controller's startup, and
// "it" in a plan's description is the controller.

const downtimePlan = (from: number, to: number): Plan => ({
  kind: "down",
  text: `it is down during ${from === to ? `step ${from}` : `steps ${from} to ${to}`}`,
  actions: [
    { before: from, do: "stop" },
    { after: to, do: "start" },
  ],
});

/** Returns the first write with which the controller reacts to each step. */
function firstWritesPerStep(baseline: Baseline): readonly (WriteTarget & { readonly step: number })[] {
  const writeTargets = findWriteTargets(baseline);
  return (baseline.runs[0] ?? []).flatMap(({ events }, step) => {
    const writeTarget = step === 0 ? undefined : writeTargets.find(({ write }) => events.includes(write));
    return writeTarget === undefined ? [] : [{ ...writeTarget, step }];
  });
}

/**
 * Pauses the leader in the middle of a step and resumes it after the next one, so that its remaining work is outdated.
 * Each plan has to wait for the Lease to expire, so there is at most one plan per step.
 */
function pausePlans(baseline: Baseline): readonly Plan[] {
  const [run = []] = baseline.runs;
  const leaderStep = run.findIndex(({ events }) =>
    events.some((event) => event.kind === "write" && event.resource === LEASES && event.holder),
  );
  // A write is intermediate if more writes follow in the same step.
  return firstWritesPerStep(baseline)
    .filter(({ step, isIntermediate }) => leaderStep >= 0 && step > leaderStep && isIntermediate)
    .map(({ step, trigger, text }) => ({
      kind: "pause",
      text: `it is paused at its ${text}, until a second copy has taken over and acted`,
      actions: [
        // The `kill` fault only selects the write. The `pause` action then sends SIGSTOP instead of killing the
        // process.
        { before: 0, do: "pause", fault: { kind: "kill", ...trigger, times: 1 } },
        { before: Math.min(step + 2, run.length), do: "resume" },
      ],
    }));
}

const readLeaseDurationSeconds = (lease: Item): number =>
  (parseItem(lease) as { readonly spec?: { readonly leaseDurationSeconds?: number } }).spec?.leaseDurationSeconds ?? 0;

/**
 * Returns a plan that restarts the controller while its old locks still exist. Waiting for them to expire is slow,
 * so there is only one such plan, and in the other plans the test runner releases the locks.
 */
function quickRestartPlans({ runs: [run = []], checkpoints }: Baseline): readonly Plan[] {
  const holdsLock = ({ events, snapshot }: Phase): boolean =>
    events.some((event) => event.kind === "write" && event.resource === LEASES && event.holder) ||
    (findGrantedLeases(events).length > 0 && [...snapshot.values()].some(({ isLeased }) => isLeased));
  const step = run.findIndex(holdsLock);
  const events = run.flatMap((phase) => phase.events);
  const written = events.flatMap((event) => (event.kind === "write" && event.resource === LEASES ? event.changed : []));
  const items = [...new Set(written.map(({ name }) => name))].flatMap((name) => run.at(-1)?.snapshot.get(`${LEASES}/${name}`) ?? []);
  const ttlsSeconds = [...findGrantedLeases(events).map(({ ttlSeconds }) => ttlSeconds), ...items.map(readLeaseDurationSeconds)];
  if (step < 0 || ttlsSeconds.some((seconds) => seconds > DOWNTIME_SECONDS)) return [];
  const next = checkpoints.findIndex(({ hasWritten }, i) => hasWritten && i > step);
  const actions = [{ before: next < 0 ? step + 1 : next, do: "restart", keepsLocks: true }] as const;
  return [{ kind: "restart", text: "it is restarted while its old locks still exist", actions, graceMs: DOWNTIME_SECONDS * 1_000 }];
}

export function lifecyclePlans(baseline: Baseline): readonly Plan[] {
  const {
    runs: [run = []],
    checkpoints,
    isJob,
  } = baseline;
  // These plans do not apply to a controller that exits when its work is done.
  if (isJob) return [];
  const watches = listWatches(baseline);
  const eventSteps = watches.flatMap((watch) => stepsWithEvents(watch, baseline));
  const activeSteps = [...run.keys()].filter((step) => checkpoints[step]?.hasWritten || eventSteps.includes(step));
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
    ...watches.flatMap((watch) => findCreateDeletePairs(run, watch)).map(([from, to]) => downtimePlan(from, to)),
    ...activeSteps.map(restart),
    ...quickRestartPlans(baseline),
    ...pausePlans(baseline),
  ];
}

/** Returns plans that inject a second fault while the controller recovers from the first. */
export function recoveryPlans(baseline: Baseline): readonly Plan[] {
  const watchRecoveryPlans = listWatches(baseline).flatMap((watch) =>
    stepsWithEvents(watch, baseline)
      .slice(-1)
      .flatMap((step) =>
        (["watch-end", "watch-expire"] as const).map(
          (first): Plan => ({
            kind: "second-fault",
            text: `its watch of ${watch.resource} misses step ${step} and ${first === "watch-end" ? "ends" : "expires"}; the next one ends before its first event`,
            actions: [
              { before: step, do: "hold", watch },
              // `hold` withholds the watch's events. `release` ends the watch with `fault`, and the next one with
              // `again`.
              { after: step, do: "release", fault: createWatchFault(first, watch), again: createWatchFault("watch-end", watch) },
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
        text: `${down.text}; then ${kind === "kill" ? `it is killed after its ${text}` : `its ${text}, fails`}`,
        actions: [...down.actions, { before: step, do: "set", fault: { kind, ...trigger, skip: 0, times: 1 } }],
      }),
    );
  });
  return [...watchRecoveryPlans, ...writeRecoveryPlans];
}
