import { formatShortDuration, LEASES } from "../table/index.js";
import { type Baseline, selectReconcileWrites } from "./baseline.js";
import { childPlans } from "./children.js";
import { type Family, PLAN_KINDS, type PlanKind } from "./kinds.js";
import { expiresDuringDowntime, findGrantedLeases } from "./leases.js";
import { lifecyclePlans, recoveryPlans } from "./lifecycle-plans.js";
import { createOutagePlans } from "./outage-plans.js";
import { readPlans } from "./read-plans.js";
import type { Plan } from "./types.js";
import { createWatchPlans } from "./watch-plans.js";
import { createWritePlans } from "./write-plans.js";

// Generates and orders the fault plans of `trimast try`, which tests a controller by injecting faults. A plan is a list
// of actions, each of which runs `before` the user's test step with the given number. Step 0 is the controller's startup.
// An action's `do` field says what happens:
// - "set" injects the action's `fault`.
// - "time travel" restarts the controller and serves it stale lists.
// - "second copy" starts a second replica of the controller, and blocks the first replica's Lease renewals.
// - "end lease" terminates one of the controller's etcd leases.
//
// Plans are derived from the baseline, which records several runs without faults. Each run is an array with one record
// per step, and the functions here read the first run. The `side` of an event or a fault says whether it concerns the
// Kubernetes API or the etcd store. A plan's `text` is shown to the user, and "it" in that text is the controller.

/** How long the store is without a leader in a "no-leader" plan. This is roughly the duration of a Raft election. */
const NO_LEADER_MS = 1_500;
/** Limits the plans that terminate an etcd lease, because a controller may take a new lease for each piece of work. */
const LEASE_PLANS_MAX = 8;

const getFirstRun = ({ runs }: Baseline) => runs[0] ?? [];

/**
 * Returns plans that restart the controller and serve it a list from before one of its deletions. They apply only if it
 * lists with `resourceVersion=0`, because other lists are never stale.
 */
function staleListPlans(baseline: Baseline): readonly Plan[] {
  const run = getFirstRun(baseline);
  const events = run.flatMap((step) => step.events);
  if (!events.some((event) => event.kind === "read" && event.acceptsStale)) return [];
  // Writes to bookkeeping objects, such as leader-election locks and Events, do not count as the controller's work.
  const bookkeepingObjects = baseline.bookkeepingIds;
  const deletions = selectReconcileWrites(events, bookkeepingObjects).filter(({ side, verb }) => side === "api" && verb === "delete");
  return deletions.map(({ resource, name }, i) => ({
    kind: "stale-list",
    text: `it restarts at the end, and its lists show the moment before it deleted ${resource}/${name}`,
    actions: [
      // The stale lists show the state before the controller's `nth` deletion of this resource, counted from 0. The step
      // number `run.length` is one past the last step, so the action runs at the end.
      { before: run.length, do: "time travel", resource, nth: deletions.slice(0, i).filter((one) => one.resource === resource).length },
    ],
  }));
}

/** Returns a plan that blocks the leader's Lease renewals while a second replica runs, if the controller uses leader election. */
function secondReplicaPlans(baseline: Baseline): readonly Plan[] {
  const run = getFirstRun(baseline);
  // The controller became the leader in the first step in which it wrote a Lease that has a holder.
  const leaderStep = run.findIndex(({ events }) =>
    events.some((event) => event.kind === "write" && event.resource === LEASES && event.holder),
  );
  if (leaderStep < 0) return [];
  // Start the second replica before the next step in which the controller has work to do, or else at the end. `checkpoints`
  // has one summary per step, whose `hasWritten` is true if the controller wrote during that step in every run.
  const step = baseline.checkpoints.findIndex(({ hasWritten }, i) => hasWritten && i > leaderStep);
  const text = "the renewals of its Lease are withheld, and a second copy takes over";
  return [{ kind: "renewals-withheld", text, actions: [{ before: step < 0 ? run.length : step, do: "second copy" }] }];
}

/** Returns the plans for etcd clients: expired leases, a member without a leader, and fragmented watch responses. */
function storePlans(baseline: Baseline): readonly Plan[] {
  const run = getFirstRun(baseline);
  const stepOfEachGrant = run.flatMap(({ events }, step) => events.filter(({ kind }) => kind === "lease granted").map(() => step));
  const leasePlans = findGrantedLeases(run.flatMap(({ events }) => events))
    .flatMap((lease, nth): readonly Plan[] => {
      // Terminate the lease after the step in which it was granted.
      const actions = [{ before: (stepOfEachGrant[nth] ?? 0) + 1, do: "end lease", nth }] as const;
      // For example, the text "its lease 2 of 3 ends" refers to the second of three leases that the controller was granted.
      // Test only leases that a realistic outage would let expire: those that the controller renews, or that have a short TTL.
      return expiresDuringDowntime(lease)
        ? [{ kind: "lease-end", text: `its lease ${nth + 1} of ${stepOfEachGrant.length} ends`, actions }]
        : [];
    })
    .slice(0, LEASE_PLANS_MAX);
  // These are the steps in which the controller used the store, apart from lease renewals and watch progress notifications.
  const activeSteps = [...run.keys()].filter((step) =>
    run[step]?.events.some(({ side, kind }) => side === "store" && kind !== "lease renewal" && kind !== "progress"),
  );
  const noLeaderPlans = activeSteps.map((step): Plan => {
    const text = `its member has no leader for ${formatShortDuration(NO_LEADER_MS)} ${step === 0 ? "at its start" : `during step ${step}`}`;
    const fault = { kind: "no-leader", side: "store" } as const;
    const timedFromInjection = { fault: { ...fault, forMs: NO_LEADER_MS } };
    const timedFromFirstRequest = { fault, lastsMs: NO_LEADER_MS };
    // A controller that starts slowly could miss a fault that is timed from its injection. During startup, the time therefore
    // counts from the first request that the fault affects.
    const faultWithDuration = step === 0 ? timedFromFirstRequest : timedFromInjection;
    return { kind: fault.kind, text, actions: [{ before: step, do: "set", ...faultWithDuration }] };
  });
  // This fault splits watch responses into fragments. It applies only to watches that set etcd's `fragment` option.
  const fault = { kind: "watch-fragments", side: "store" } as const;
  const fragmentsPlan: Plan = { kind: fault.kind, text: "its watches get fragments", actions: [{ before: 0, do: "set", fault }] };
  const acceptsFragments = run.some(({ events }) => events.some((event) => event.kind === "watch opened" && event.acceptsFragments));
  return [...leasePlans, ...noLeaderPlans, ...(acceptsFragments ? [fragmentsPlan] : [])];
}

/**
 * Returns the distinct plans that the baseline suggests, the most promising first. The list starts with one plan from
 * each family of related faults, such as watches or writes. `endpointCount` is the number of etcd endpoints that the
 * controller is given.
 */
export function generatePlans(baseline: Baseline, endpointCount = 1): readonly Plan[] {
  const all = [
    ...createWritePlans(baseline),
    ...createWatchPlans(baseline),
    ...staleListPlans(baseline),
    ...secondReplicaPlans(baseline),
    ...storePlans(baseline),
    ...lifecyclePlans(baseline),
    ...recoveryPlans(baseline),
    // These plans damage objects that the controller created.
    ...childPlans(baseline),
  ];
  // Without any plan so far, the controller neither writes nor watches, so failed reads and outages would have no visible effect.
  if (all.length > 0) all.push(...readPlans(baseline), ...createOutagePlans(baseline, endpointCount));
  const distinct = [...new Map(all.map((plan) => [JSON.stringify(plan.actions), plan])).values()];
  // Interleave the kinds of plans. The n-th plan of a kind gets the rank n * `spacing`, and low ranks run first. A kind
  // with a small `spacing` is therefore tried more often.
  const counts = new Map<PlanKind, number>();
  const ranked = distinct.map((plan) => {
    counts.set(plan.kind, (counts.get(plan.kind) ?? 0) + 1);
    return { plan, rank: (counts.get(plan.kind) ?? 0) * PLAN_KINDS[plan.kind].spacing };
  });
  const ordered = ranked.sort((a, b) => a.rank - b.rank).map(({ plan }) => plan);
  const firstPerFamily = new Map<Family, Plan>();
  for (const plan of ordered) if (!firstPerFamily.has(PLAN_KINDS[plan.kind].family)) firstPerFamily.set(PLAN_KINDS[plan.kind].family, plan);
  return [...new Set([...firstPerFamily.values(), ...ordered])];
}
