import { encodeJson } from "../../lib/base/index.ts";
import { type Baseline, firstRunOf, selectReconcileWrites } from "./baseline.ts";
import { childPlans } from "./child-plans.ts";
import { type Family, PLAN_KINDS, type PlanKind } from "./kinds.ts";
import { lifecyclePlans, secondReplicaPlans } from "./lifecycle-plans.ts";
import { createOutagePlans } from "./outage-plans.ts";
import { readPlans } from "./read-plans.ts";
import { recoveryPlans } from "./recovery-plans.ts";
import { storePlans } from "./store-plans.ts";
import type { Plan } from "./types.ts";
import { createWatchPlans } from "./watch-plans.ts";
import { createWritePlans } from "./write-plans.ts";

// `trimast try` tests a controller by injecting faults. It first records the user's test steps without faults (the baseline), and then
// repeats them once for each plan, such as "kill the controller after its third write". This file collects and orders the plans.

/** Returns the distinct plans, the most promising first. `endpointCount` is the number of etcd endpoints that the controller is given. */
export function generatePlans(baseline: Baseline, endpointCount = 1): readonly Plan[] {
  const all = [
    ...createWritePlans(baseline),
    ...createWatchPlans(baseline),
    ...staleListPlans(baseline),
    ...secondReplicaPlans(baseline),
    ...storePlans(firstRunOf(baseline)),
    ...lifecyclePlans(baseline),
    ...recoveryPlans(baseline),
    ...childPlans(baseline),
  ];
  // Without any plan so far, the controller neither writes nor watches, so failed reads and outages would have no visible effect.
  if (all.length > 0) all.push(...readPlans(baseline), ...createOutagePlans(baseline, endpointCount));

  const distinct = [...new Map(all.map((plan) => [encodeJson(plan.actions), plan])).values()];
  return startWithOneOfEachFamily(interleaveKinds(distinct));
}

/** The n-th plan of a kind gets the rank n * spacing, and low ranks run first. A kind with a small spacing is thus tried more often. */
function interleaveKinds(plans: readonly Plan[]): readonly Plan[] {
  const counts = new Map<PlanKind, number>();
  const ranked = plans.map((plan) => {
    const count = (counts.get(plan.kind) ?? 0) + 1;
    counts.set(plan.kind, count);
    return { plan, rank: count * PLAN_KINDS[plan.kind].spacing };
  });
  return ranked.sort((a, b) => a.rank - b.rank).map(({ plan }) => plan);
}

/** Lets even a short test cover every family of related faults, such as those of watches and those of writes. */
function startWithOneOfEachFamily(plans: readonly Plan[]): readonly Plan[] {
  const firstPerFamily = new Map<Family, Plan>();
  for (const plan of plans) {
    const { family } = PLAN_KINDS[plan.kind];
    if (!firstPerFamily.has(family)) firstPerFamily.set(family, plan);
  }
  return [...new Set([...firstPerFamily.values(), ...plans])];
}

/**
 * Returns plans that restart the controller and serve it a list from before one of its deletions. They apply only if it
 * lists with `resourceVersion=0`, because other lists are never stale.
 */
function staleListPlans(baseline: Baseline): readonly Plan[] {
  const run = firstRunOf(baseline);
  const events = run.flatMap((step) => step.events);
  if (!events.some((event) => event.kind === "read" && event.acceptsStale)) return [];

  const endOfRun = run.length;
  // Writes to bookkeeping objects, such as Events and leader election Leases, are not part of the controller's reconciliation.
  const deletions = selectReconcileWrites(events, baseline.bookkeepingIds).filter(({ side, verb }) => side === "api" && verb === "delete");
  return deletions.map(({ resource, name }, i) => {
    const indexWithinResource = deletions.slice(0, i).filter((earlier) => earlier.resource === resource).length;
    return {
      kind: "stale-list",
      text: `it restarts at the end, and its lists show the moment before it deleted ${resource}/${name}`,
      actions: [{ before: endOfRun, do: "time travel", resource, nth: indexWithinResource }],
    };
  });
}
