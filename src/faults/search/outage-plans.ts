import { type FaultKind, formatShortDuration, type Side } from "../table/index.ts";
import { type Baseline, firstRunOf } from "./baseline.ts";
import { injectBeforeStep, injectTemporarily, type Plan, STARTUP_STEP } from "./types.ts";

// Generates the fault plans with which `trimast try` cuts the controller under test off from a server: the Kubernetes API or the etcd
// store. They are derived from the baseline, a recording of the user's test steps without faults.

/** Models a server restart. `graceMs` is extra recovery time, because a client's backoff has grown to a few seconds by then. */
const SHORT_OUTAGE = { forMs: 3_000, graceMs: 10_000 };
/** This outage outlasts the usual timeouts and Leases. client-go's backoff reaches 30 s, and its jitter may double that. */
const LONG_OUTAGE = { forMs: 35_000, graceMs: 60_000 };
/** client-go notices a dead connection after 45 s, and may then back off. */
const DEAD_CONNECTION_GRACE_MS = 75_000;

/** Outage plans are slow, because they wait for the client's timeouts and backoff, so they are not repeated for every step. */
export function createOutagePlans(baseline: Baseline, endpointCount: number): readonly Plan[] {
  return [...plansForServer("api", baseline, endpointCount), ...plansForServer("store", baseline, endpointCount)];
}

function plansForServer(side: Side, baseline: Baseline, endpointCount: number): readonly Plan[] {
  const run = firstRunOf(baseline);
  const events = run.flatMap((record) => record.events).filter((event) => event.side === side);
  if (events.length === 0) return [];

  const server = side === "api" ? "the API" : "the store";
  const createPlan = (kind: FaultKind, beforeStep: number, description: string): Plan => ({
    kind,
    text: `${description} ${describeMoment(beforeStep, run.length)}`,
    actions: [injectBeforeStep(beforeStep, { kind, side })],
    graceMs: SHORT_OUTAGE.graceMs,
  });
  const serverDownPlan = (beforeStep: number, { forMs, graceMs }: typeof SHORT_OUTAGE): Plan => ({
    kind: "server-away",
    text: `${server} is away for ${formatShortDuration(forMs)} ${describeMoment(beforeStep, run.length)}`,
    actions: [injectTemporarily(beforeStep, { kind: "server-away", side }, forMs)],
    graceMs,
    // The controller is allowed to exit, as a leader should if it cannot renew its Lease.
    excusesExit: true,
  });
  const canFailOver = side === "store" && endpointCount > 1;
  const endpointDownPlans = (beforeStep: number): readonly Plan[] =>
    canFailOver ? [createPlan("endpoint-down", beforeStep, `one of its ${endpointCount} endpoints goes down`)] : [];

  const step = chooseStepAfterStartup(side, baseline);
  if (step === undefined) return [serverDownPlan(STARTUP_STEP, SHORT_OUTAGE), ...endpointDownPlans(STARTUP_STEP)];

  const usesAuthToken = events.some(({ kind }) => kind === "new token");
  return [
    serverDownPlan(step, SHORT_OUTAGE),
    serverDownPlan(STARTUP_STEP, SHORT_OUTAGE),
    serverDownPlan(step, LONG_OUTAGE),
    ...endpointDownPlans(step),
    ...endpointDownPlans(STARTUP_STEP),
    createPlan("goaway", step, `${server} sends GOAWAY`),
    {
      ...createPlan("connection-dead", step, `its connections to ${server} go dead`),
      graceMs: DEAD_CONNECTION_GRACE_MS,
      excusesExit: true,
    },
    ...(usesAuthToken ? [createPlan("token-expire", step, "its token expires")] : []),
  ];
}

/** Returns the first step after startup in which the controller uses this server, preferring one in which it writes. */
function chooseStepAfterStartup(side: Side, baseline: Baseline): number | undefined {
  const run = firstRunOf(baseline);
  const { expectedAfterStep } = baseline;
  const activeSteps = [...run.keys()].filter((step) => step > STARTUP_STEP && run[step]?.events.some((event) => event.side === side));
  if (activeSteps.length > 0) return activeSteps.find((step) => expectedAfterStep[step]?.hasWritten) ?? activeSteps[0];

  // An idle controller can still be tested at the end of the run, if it has a watch to reopen.
  const hasOpenWatch = expectedAfterStep.at(-1)?.watches.some((watch) => watch.side === side);
  return hasOpenWatch ? run.length : undefined;
}

function describeMoment(beforeStep: number, stepCount: number): string {
  if (beforeStep === STARTUP_STEP) return "at its start";
  return beforeStep === stepCount ? "at the end" : `at step ${beforeStep}`;
}
