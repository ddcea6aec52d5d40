import { formatShortDuration, LEASES } from "../table/index.js";
import { type Baseline, selectReconcileWrites } from "./baseline.js";
import { childPlans } from "./children.js";
import { type Family, PLAN_KINDS, type PlanKind } from "./kinds.js";
import { expiresDuringDowntime, findGrantedLeases } from "./leases.js";
import { lifecyclePlans, recoveryPlans } from "./lifecycle-plans.js";
import { outagePlans } from "./outage-plans.js";
import { readPlans } from "./read-plans.js";
import type { Plan } from "./types.js";
import { watchPlans } from "./watch-plans.js";
import { writePlans } from "./write-plans.js";

// Generates and orders the fault plans of `trimast try`, which tests a controller by injecting faults. Plans are derived
// from the baseline, which records what the controller did in each of the user's test steps without faults. Step 0 is
// the controller's startup, and "it" in a plan's description is the controller.

/** This is roughly the duration of an election. */
const NO_LEADER_MS = 1_500;
/** If a controller takes a lease for each piece of work, only its first leases are tested. */
const LEASES_MAX = 8;

/**
 * Returns plans that restart the controller and serve it a list from before one of its deletions. They apply only if it
 * lists with `resourceVersion=0`, because other lists are never stale.
 */
function staleListPlans({ runs: [run = []], locks }: Baseline): readonly Plan[] {
  const events = run.flatMap((phase) => phase.events);
  if (!events.some((event) => event.kind === "read" && event.acceptsStale)) return [];
  // `side` says whether a request went to the Kubernetes API or to the etcd store.
  const deletions = selectReconcileWrites(events, locks).filter(({ side, verb }) => side === "api" && verb === "delete");
  return deletions.map(({ resource, name }, i) => ({
    kind: "stale-list",
    text: `it restarts at the end, and its lists show the moment before it deleted ${resource}/${name}`,
    actions: [
      // The "time travel" action restarts the controller and serves it lists from before its `nth` deletion of this
      // resource.
      { before: run.length, do: "time travel", resource, nth: deletions.slice(0, i).filter((one) => one.resource === resource).length },
    ],
  }));
}

/** Returns a plan that blocks the leader's Lease renewals while a second replica runs, if the controller uses leader election. */
function secondReplicaPlans({ runs: [run = []], checkpoints }: Baseline): readonly Plan[] {
  const leaderStep = run.findIndex(({ events }) =>
    events.some((event) => event.kind === "write" && event.resource === LEASES && event.holder),
  );
  if (leaderStep < 0) return [];
  const step = checkpoints.findIndex(({ hasWritten }, i) => hasWritten && i > leaderStep);
  const text = "the renewals of its Lease are withheld, and a second copy takes over";
  return [{ kind: "renewals-withheld", text, actions: [{ before: step < 0 ? run.length : step, do: "second copy" }] }];
}

/** Returns the plans for etcd clients: expired leases, a member without a leader, and fragmented watch responses. */
function storePlans({ runs: [run = []] }: Baseline): readonly Plan[] {
  const stepOfEachGrant = run.flatMap(({ events }, phase) => events.filter(({ kind }) => kind === "lease granted").map(() => phase));
  const leases = findGrantedLeases(run.flatMap(({ events }) => events))
    .flatMap((lease, nth): readonly Plan[] => {
      const actions = [{ before: (stepOfEachGrant[nth] ?? 0) + 1, do: "end lease", nth }] as const;
      return expiresDuringDowntime(lease)
        ? [{ kind: "lease-end", text: `its lease ${nth + 1} of ${stepOfEachGrant.length} ends`, actions }]
        : [];
    })
    .slice(0, LEASES_MAX);
  const activeSteps = [...run.keys()].filter((step) =>
    run[step]?.events.some(({ side, kind }) => side === "store" && kind !== "lease renewal" && kind !== "progress"),
  );
  const noLeaderPlans = activeSteps.map((step): Plan => {
    const text = `its member has no leader for ${formatShortDuration(NO_LEADER_MS)} ${step === 0 ? "at its start" : `during step ${step}`}`;
    const fault = { kind: "no-leader", side: "store" } as const;
    // During startup, count the duration from the controller's first call (`lastsMs`) instead of from the injection
    // (`forMs`). Otherwise a controller that starts slowly would miss the fault.
    const timed = step === 0 ? { fault, lastsMs: NO_LEADER_MS } : { fault: { ...fault, forMs: NO_LEADER_MS } };
    return { kind: fault.kind, text, actions: [{ before: step, do: "set", ...timed }] };
  });
  const fault = { kind: "watch-fragments", side: "store" } as const;
  const fragmentsPlan: Plan = { kind: fault.kind, text: "its watches get fragments", actions: [{ before: 0, do: "set", fault }] };
  const acceptsFragments = run.some(({ events }) => events.some((event) => event.kind === "watch opened" && event.acceptsFragments));
  return [...leases, ...noLeaderPlans, ...(acceptsFragments ? [fragmentsPlan] : [])];
}

/**
 * Returns the distinct plans that the baseline suggests, the most promising first. The list starts with one plan from
 * each family of related faults, such as watches or writes.
 */
export function generatePlans(baseline: Baseline, endpointCount = 1): readonly Plan[] {
  const all = [
    ...writePlans(baseline),
    ...watchPlans(baseline),
    ...staleListPlans(baseline),
    ...secondReplicaPlans(baseline),
    ...storePlans(baseline),
    ...lifecyclePlans(baseline),
    ...recoveryPlans(baseline),
    ...childPlans(baseline),
  ];
  // These plans would show nothing for a controller that neither writes nor watches.
  if (all.length > 0) all.push(...readPlans(baseline), ...outagePlans(baseline, endpointCount));
  // The n-th plan of a kind gets the rank n * `spacing`, so kinds with a small spacing run earlier and more often.
  const counts = new Map<PlanKind, number>();
  const ranked = [...new Map(all.map((plan) => [JSON.stringify(plan.actions), plan])).values()].map((plan) => {
    counts.set(plan.kind, (counts.get(plan.kind) ?? 0) + 1);
    return { plan, rank: (counts.get(plan.kind) ?? 0) * PLAN_KINDS[plan.kind].spacing };
  });
  const ordered = ranked.sort((a, b) => a.rank - b.rank).map(({ plan }) => plan);
  const firstPerFamily = new Map<Family, Plan>();
  for (const plan of ordered) if (!firstPerFamily.has(PLAN_KINDS[plan.kind].family)) firstPerFamily.set(PLAN_KINDS[plan.kind].family, plan);
  return [...new Set([...firstPerFamily.values(), ...ordered])];
}
