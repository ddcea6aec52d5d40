import { type FaultKind, formatShortDuration, type Side } from "../table/index.js";
import type { Baseline } from "./baseline.js";
import type { Plan } from "./types.js";

// Generates the fault plans with which `trimast try` makes a server unreachable or breaks its connections. `side`
// selects the server: the Kubernetes API or the etcd store. Plans are derived from the baseline, which records the
// user's test steps without faults. Step 0 is the controller's startup. In a plan's description, "its" refers to the controller
// under test.

/** Models a server restart. `graceMs` is extra recovery time, because a client's backoff has grown to a few seconds by then. */
const SHORT_OUTAGE = { forMs: 3_000, graceMs: 10_000 };
/** This outage outlasts the usual timeouts and Leases. client-go's backoff reaches 30 s, and its jitter may double that. */
const LONG_OUTAGE = { forMs: 35_000, graceMs: 60_000 };
/** client-go notices a dead connection after 45 s, and may then back off. */
const DEAD_CONNECTION_GRACE_MS = 75_000;

/**
 * Returns the first step after startup in which the controller uses this server, preferring one in which it writes. If
 * there is none, returns the index after the last step, provided that the controller still has a watch open then.
 * `checkpoints` summarizes the baseline at the end of each step.
 */
function firstActiveStep(side: Side, { runs: [run = []], checkpoints }: Baseline): number | undefined {
  const steps = [...run.keys()].filter((step) => step > 0 && run[step]?.events.some((event) => event.side === side));
  const stepAfterLast = checkpoints.at(-1)?.watches.some((watch) => watch.side === side) ? run.length : undefined;
  return steps.find((step) => checkpoints[step]?.hasWritten) ?? steps[0] ?? stepAfterLast;
}

function plansForServer(side: Side, baseline: Baseline, endpointCount: number): readonly Plan[] {
  const [run = []] = baseline.runs;
  const events = run.flatMap((phase) => phase.events).filter((event) => event.side === side);
  if (events.length === 0) return [];
  const server = side === "api" ? "the API" : "the store";
  const step = firstActiveStep(side, baseline);
  const createPlan = (kind: FaultKind, beforeStep: number, description: string, forMs?: number): Plan => {
    let when = `at step ${beforeStep}`;
    if (beforeStep === 0) when = "at its start";
    else if (beforeStep === run.length) when = "at the end";
    // The "set" action injects the fault.
    const inject = { before: beforeStep, do: "set", fault: { kind, side } } as const;
    let action: Plan["actions"][number];
    if (forMs === undefined) action = inject;
    // `lastsMs` counts from the first connection that the fault affects, so a controller that starts slowly cannot miss the fault.
    else if (beforeStep === 0) action = { ...inject, lastsMs: forMs };
    // The fault's own `forMs` counts from the moment of injection.
    else action = { ...inject, fault: { kind, side, forMs } };
    return {
      kind,
      text: `${description} ${when}`,
      actions: [action],
      graceMs: SHORT_OUTAGE.graceMs,
    };
  };
  // The "server-away" fault makes the server refuse connections, as if it were down.
  const serverDownPlan = (beforeStep: number, { forMs, graceMs }: typeof SHORT_OUTAGE): Plan => ({
    ...createPlan("server-away", beforeStep, `${server} is away for ${formatShortDuration(forMs)}`, forMs),
    graceMs,
    // The controller is allowed to exit, as a leader should if it cannot renew its Lease.
    excusesExit: true,
  });
  const endpointDownPlans = (beforeStep: number): readonly Plan[] =>
    side === "store" && endpointCount > 1
      ? [createPlan("endpoint-down", beforeStep, `one of its ${endpointCount} endpoints goes down`)]
      : [];
  if (step === undefined) return [serverDownPlan(0, SHORT_OUTAGE), ...endpointDownPlans(0)];
  return [
    serverDownPlan(step, SHORT_OUTAGE),
    serverDownPlan(0, SHORT_OUTAGE),
    serverDownPlan(step, LONG_OUTAGE),
    ...endpointDownPlans(step),
    ...endpointDownPlans(0),
    createPlan("goaway", step, `${server} sends GOAWAY`),
    {
      ...createPlan("connection-dead", step, `its connections to ${server} go dead`),
      graceMs: DEAD_CONNECTION_GRACE_MS,
      excusesExit: true,
    },
    // A token can expire only if the controller obtained one during the baseline.
    ...(events.some(({ kind }) => kind === "new token") ? [createPlan("token-expire", step, "its token expires")] : []),
  ];
}

/**
 * Returns the outage plans for both servers. They are slow, because they wait for the client's timeouts and backoff, so
 * they are not repeated for every step.
 */
export const createOutagePlans = (baseline: Baseline, endpointCount: number): readonly Plan[] =>
  (["api", "store"] as const).flatMap((side) => plansForServer(side, baseline, endpointCount));
