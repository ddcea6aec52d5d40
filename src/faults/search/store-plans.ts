import { type ClientEvent, formatShortDuration } from "../table/index.ts";
import { expiresDuringDowntime, findGrantedLeases } from "./leases.ts";
import { injectBeforeStep, injectTemporarily, type Plan, STARTUP_STEP, type StepRecord } from "./types.ts";

// Generates the fault plans of `trimast try` for a controller that uses the etcd API directly. They are derived from a recorded run of
// the user's test steps without faults.

/** This is roughly the duration of a Raft election. */
const NO_LEADER_MS = 1_500;
/** Limits the plans that revoke a lease, because a controller may take a new lease for each piece of work. */
const LEASE_PLANS_MAX = 8;

export function storePlans(run: readonly StepRecord[]): readonly Plan[] {
  return [...revokeLeasePlans(run), ...noLeaderPlans(run), ...fragmentedWatchPlans(run)];
}

/** Each plan revokes one lease, after the step in which it was granted. */
function revokeLeasePlans(run: readonly StepRecord[]): readonly Plan[] {
  const leases = findGrantedLeases(run.flatMap(({ events }) => events));
  const stepOfEachGrant = run.flatMap(({ events }, step) => events.filter(({ kind }) => kind === "lease granted").map(() => step));

  const plans = leases.flatMap((lease, index): readonly Plan[] => {
    // Test only the leases that a realistic outage would let expire.
    if (!expiresDuringDowntime(lease)) return [];
    const nextStep = (stepOfEachGrant[index] ?? 0) + 1;
    const text = `its lease ${index + 1} of ${leases.length} ends`;
    return [{ kind: "lease-end", text, actions: [{ before: nextStep, do: "end lease", nth: index }] }];
  });
  return plans.slice(0, LEASE_PLANS_MAX);
}

/** Lease renewals and progress notifications occur even while the controller is idle. */
const isStoreActivity = ({ side, kind }: ClientEvent): boolean => side === "store" && kind !== "lease renewal" && kind !== "progress";

function noLeaderPlans(run: readonly StepRecord[]): readonly Plan[] {
  const activeSteps = [...run.keys()].filter((step) => run[step]?.events.some(isStoreActivity));
  const describeStep = (step: number): string => (step === STARTUP_STEP ? "at its start" : `during step ${step}`);
  return activeSteps.map((step) => ({
    kind: "no-leader",
    text: `its member has no leader for ${formatShortDuration(NO_LEADER_MS)} ${describeStep(step)}`,
    actions: [injectTemporarily(step, { kind: "no-leader", side: "store" }, NO_LEADER_MS)],
  }));
}

/** Watch responses may be split only if the controller sets etcd's `fragment` option. */
function fragmentedWatchPlans(run: readonly StepRecord[]): readonly Plan[] {
  const acceptsFragments = run.some(({ events }) => events.some((event) => event.kind === "watch opened" && event.acceptsFragments));
  if (!acceptsFragments) return [];
  const kind = "watch-fragments";
  return [{ kind, text: "its watches get fragments", actions: [injectBeforeStep(STARTUP_STEP, { kind, side: "store" })] }];
}
