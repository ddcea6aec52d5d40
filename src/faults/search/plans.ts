import { durationText, type FaultKind, LEASES } from "../table/index.js";
import { type Reference, workOf } from "./reference.js";
import type { Plan } from "./types.js";
import { watchPlans } from "./watch-plans.js";
import { writePlans } from "./write-plans.js";

/** About an election. */
const NO_LEADER_MS = 1_500;
/** Of a program that takes a lease for each piece of work, the first ones stand for all. */
const LEASES_MAX = 8;

/** How far apart the plans of a kind stand in the order, so that the kinds which found most in published studies get most of a short time. */
const SPACING = {
  kill: 1,
  "watch-expire": 1,
  "stale-list": 1,
  "lease-end": 1,
  "echo-late": 2,
  "watch-end": 2,
  "write-timeout": 2,
  "write-error": 2,
  "watch-silent": 3,
  "write-conflict": 3,
  "watch-gone": 3,
  "watch-late": 4,
  "watch-reset": 4,
  "no-leader": 4,
  "watch-fragments": 4,
  "kill-leader": 6,
  "write-cut": 8,
  "write-throttle": 8,
  "renewals-withheld": 10,
} as const satisfies Record<FaultKind, number>;

/** Only a list that says `resourceVersion=0` may be stale: a client that reads consistently cannot be sent back in time. */
function timeTravels({ runs: [run = []], locks }: Reference): readonly Plan[] {
  const events = run.flatMap((phase) => phase.events);
  if (!events.some((event) => event.kind === "read" && event.acceptsStale)) return [];
  const deletions = workOf(events, locks).filter(({ side, verb }) => side === "api" && verb === "delete");
  return deletions.map(({ resource, name }, i) => ({
    kind: "stale-list",
    text: `it restarts at the end, and its lists show the moment before it deleted ${resource}/${name}`,
    actions: [
      { before: run.length, do: "time travel", resource, nth: deletions.slice(0, i).filter((one) => one.resource === resource).length },
    ],
  }));
}

function secondCopy({ runs: [run = []], checkpoints }: Reference): readonly Plan[] {
  const leads = run.findIndex(({ events }) => events.some((event) => event.kind === "write" && event.resource === LEASES && event.holder));
  if (leads < 0) return [];
  const step = checkpoints.findIndex(({ hasReacted }, i) => hasReacted && i > leads);
  const text = "the renewals of its Lease are withheld, and a second copy takes over";
  return [{ kind: "renewals-withheld", text, actions: [{ before: step < 0 ? run.length : step, do: "second copy" }] }];
}

function storePlans({ runs: [run = []] }: Reference): readonly Plan[] {
  const grants = run.flatMap(({ events }, phase) => events.filter(({ kind }) => kind === "lease granted").map(() => phase));
  const leases = grants.slice(0, LEASES_MAX).map((phase, nth): Plan => {
    return {
      kind: "lease-end",
      text: `its lease ${nth + 1} of ${grants.length} ends`,
      actions: [{ before: phase + 1, do: "end lease", nth }],
    };
  });
  const busy = [...run.keys()].filter((step) => run[step]?.events.some(({ side }) => side === "store"));
  const elections = busy.map((step): Plan => {
    const text = `its member has no leader for ${durationText(NO_LEADER_MS)} ${step === 0 ? "at its start" : `during step ${step}`}`;
    const fault = { kind: "no-leader", side: "store" } as const;
    // At the start the time counts from the first call: a program that starts slowly would miss the fault.
    const timed = step === 0 ? { fault, lastsMs: NO_LEADER_MS } : { fault: { ...fault, forMs: NO_LEADER_MS } };
    return { kind: fault.kind, text, actions: [{ before: step, do: "set", ...timed }] };
  });
  const fault = { kind: "watch-fragments", side: "store" } as const;
  const fragments: Plan = { kind: fault.kind, text: "its watches get fragments", actions: [{ before: 0, do: "set", fault }] };
  const acceptsFragments = run.some(({ events }) => events.some((event) => event.kind === "watch opened" && event.acceptsFragments));
  return [...leases, ...elections, ...(acceptsFragments ? [fragments] : [])];
}

/** Every plan that the runs without faults suggest, the most promising first. */
export function plansFor(reference: Reference): readonly Plan[] {
  const all = [
    ...writePlans(reference),
    ...watchPlans(reference),
    ...timeTravels(reference),
    ...secondCopy(reference),
    ...storePlans(reference),
  ];
  const counts = new Map<FaultKind, number>();
  const placed = all.map((plan) => {
    counts.set(plan.kind, (counts.get(plan.kind) ?? 0) + 1);
    return { plan, place: (counts.get(plan.kind) ?? 0) * SPACING[plan.kind] };
  });
  return placed.sort((a, b) => a.place - b.place).map(({ plan }) => plan);
}
