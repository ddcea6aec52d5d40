import { omitUndefined } from "../../lib/base/index.ts";
import { type ClientEvent, concernsLeaseOrEvent, formatShortDuration } from "../table/index.ts";
import { type Baseline, firstRunOf, isRandomKey, keyPrefixOf } from "./baseline.ts";
import { idOf, injectBeforeStep, type Plan, type PlannedFault, STARTUP_STEP } from "./types.ts";

// `trimast try` tests a controller by running the user's test steps, first several times without faults (the baseline runs) and then
// once for each plan. A plan says which fault to inject at which step. The controller's startup counts as a step too.
//
// This file takes the requests that the controller made in the baseline runs, and generates the plans that fail its reads, the later
// pages of its lists, and its API discovery. A request's `side` is the server that it went to: the Kubernetes API ("api") or etcd
// ("store"). For etcd, the request's `resource` is a key, or a key prefix followed by "*".
//
// A plan's `text` appears in the report, where "it" means the controller.

/** The duration of a temporary fault. It is long enough to outlast a few quick retries. */
const FAILING_MS = 2_000;
/** The extra time that the controller gets to recover, because controller-runtime retries a failed discovery only after 10 s. */
const RETRY_GRACE_MS = 10_000;
/** At most this many different reads are tested per step, because each plan repeats the whole test. */
const READS_MAX = 6;
/** At most this many discovery documents are tested, because a controller may request one for every API group. */
const DISCOVERY_DOCUMENTS_MAX = 4;
/** A list can have a second page only if it has at least this many objects. */
const PAGED_OBJECTS_MIN = 2;
/** A controller may exit if a read fails during its startup. It is then restarted, and gets extra time. */
const STARTUP_ALLOWANCES = { excusesExit: true, graceMs: RETRY_GRACE_MS };

type ReadEvent = Extract<ClientEvent, { readonly kind: "read" }>;
/** One recorded read, with the fault that makes it fail. */
interface Read {
  readonly step: number;
  readonly event: ReadEvent;
  readonly fault: PlannedFault;
  /** Names the request in the report, such as `"list pods"`, including the quotes. */
  readonly label: string;
}

/** Returns the plans, the most promising first. The groups below overlap, and the caller removes the duplicates. */
export function readPlans(baseline: Baseline): readonly Plan[] {
  const reads = findCommonReads(baseline);
  const readsWithResults = reads.filter(hasResults);
  const startupReads = reads.filter(({ step }) => step === STARTUP_STEP);
  const laterReads = withResultsFirst(reads).filter(({ step }) => step > STARTUP_STEP);
  const failReadOnce = ({ fault, step, label }: Read): Plan => failOnce(fault, step, `its ${label} fails`);

  return [
    // Failing a read that normally returns objects exposes a controller that treats an error as "not found".
    ...readsWithResults.map(failReadOnce),
    ...startupReads.flatMap(({ fault, label }) => failAfterRestart(fault, `its ${label} fails`, baseline)),
    // This group also covers the reads that returned nothing.
    ...firstPerVerbAndResource(reads).map(failReadOnce),
    ...firstPerVerbAndResource(laterReads).map(({ fault, step, label }) => failTemporarily(fault, step, `its ${label} fails`)),
    ...failAllStartupReads(startupReads, baseline),
    ...pagePlans(reads, baseline),
    ...discoveryPlans(baseline),
  ];
}

/** Returns the reads that every baseline run made in the same step, except for etcd transactions and bookkeeping. */
function findCommonReads(baseline: Baseline): readonly Read[] {
  // Bookkeeping means Kubernetes Events and the objects that are used for leader election.
  const isBookkeeping = (event: ReadEvent): boolean => concernsLeaseOrEvent(event) || baseline.bookkeepingIds.has(idOf(event));
  const listReads = (events: readonly ClientEvent[], step: number): readonly Read[] =>
    events
      .filter((event) => event.kind === "read")
      .filter((event) => event.verb !== "txn" && !isBookkeeping(event))
      .map((event) => describeRead(event, step, baseline));
  const [firstRun = [], ...laterRuns] = baseline.runs.map((run) => run.map(({ events }, step) => listReads(events, step)));
  const isInEveryRun = (read: Read): boolean => laterRuns.every((run) => run[read.step]?.some(({ label }) => label === read.label));

  return firstRun.flatMap((readsOfStep) => {
    const distinctReads = uniqueBy(readsOfStep, ({ label, event }) => `${label} ${event.isPaged}`);
    return withResultsFirst(distinctReads.filter(isInEveryRun)).slice(0, READS_MAX);
  });
}

/** Builds the fault that makes this read fail in a later run. */
function describeRead(event: ReadEvent, step: number, { rules }: Baseline): Read {
  const { side, verb, resource } = event;
  // A random etcd key or object name will differ in that run. The fault then matches the key's prefix, or all objects of the resource.
  const target = isRandomKey(event, rules) ? keyPrefixOf(resource) : resource;
  const hasStableName = side === "api" && rules.occursInEveryRun(idOf(event));
  const name = hasStableName ? event.name : undefined;
  const filter = omitUndefined({ target: target || undefined, verb: side === "api" ? verb : undefined, name });

  const path = [target, name].filter(Boolean).join("/");
  return { step, event, fault: { kind: "read-error", side, ...filter }, label: `"${verb} ${path}"` };
}

/** Returns whether the response showed the controller at least one existing object. */
const hasResults = ({ event }: Read): boolean => event.shown.some(({ isGone }) => !isGone);

const withResultsFirst = (reads: readonly Read[]): readonly Read[] =>
  reads.toSorted((a, b) => Number(hasResults(b)) - Number(hasResults(a)));

/** For etcd, the key's prefix stands in for the resource. */
const firstPerVerbAndResource = (reads: readonly Read[]): readonly Read[] =>
  uniqueBy(reads, ({ fault }) => `${fault.verb} ${fault.side === "api" ? fault.target : keyPrefixOf(fault.target ?? "")}`);

const failOnce = (fault: PlannedFault, step: number, description: string): Plan => ({
  kind: fault.kind,
  text: `${description} ${step === STARTUP_STEP ? "at its start" : `in step ${step}`}`,
  actions: [injectBeforeStep(step, { ...fault, times: 1 })],
  ...(step === STARTUP_STEP && STARTUP_ALLOWANCES),
});

const failTemporarily = (fault: PlannedFault, step: number, description: string): Plan => ({
  ...failOnce(fault, step, `${description} for ${formatShortDuration(FAILING_MS)}`),
  actions: [{ ...injectBeforeStep(step, fault), lastsMs: FAILING_MS }],
  graceMs: RETRY_GRACE_MS,
});

/**
 * Returns a plan that restarts the controller and then fails one of its startup reads. At the first startup there is little to
 * read, so the restart comes after the step that leaves the most objects for that read to return. There is no plan if those are fewer
 * than `minObjects`, or if the controller exits when its work is done, like a Job.
 */
function failAfterRestart(fault: PlannedFault, description: string, baseline: Baseline, minObjects = 1): readonly Plan[] {
  if (baseline.exitsWhenDone) return [];

  const { side, target = "", name = "" } = fault;
  const idPrefix = side === "api" ? `${target}/${name}` : target.replace("*", "");
  const countsByStep = baseline.expectedAfterStep.map(
    ({ snapshot }) => [...snapshot.keys()].filter((id) => id.startsWith(idPrefix)).length,
  );
  const maxCount = Math.max(...countsByStep);
  const step = countsByStep.lastIndexOf(maxCount);
  if (step === STARTUP_STEP || maxCount < minObjects) return [];

  const actions: Plan["actions"] = [
    { before: step + 1, do: "stop" },
    injectBeforeStep(step + 1, { ...fault, times: 1 }),
    { before: step + 1, do: "start" },
  ];
  const firstFaultText = `it restarts after step ${step}`;
  return [{ kind: fault.kind, text: `${firstFaultText}, and ${description}`, firstFaultText, actions, ...STARTUP_ALLOWANCES }];
}

/** Returns one plan for each server (the Kubernetes API or the etcd store) that the controller reads or watches during startup. */
function failAllStartupReads(startupReads: readonly Read[], { expectedAfterStep }: Baseline): readonly Plan[] {
  const requests = [...startupReads.map(({ event }) => event), ...(expectedAfterStep[STARTUP_STEP]?.watches ?? [])];
  const sides = new Set(requests.map(({ side }) => side));
  return [...sides].map((side) =>
    failTemporarily({ kind: "read-error", side }, STARTUP_STEP, `its reads of the ${side === "api" ? "API" : "store"} fail`),
  );
}

/** Returns the plans in which a later page of a list fails or has expired. A list that recurs in several steps is tested once. */
function pagePlans(reads: readonly Read[], baseline: Baseline): readonly Plan[] {
  const plansByDescription = new Map<string, Plan>();
  for (const read of reads.filter(({ event }) => event.isPaged)) {
    for (const kind of ["page-error", "page-expire"] as const) {
      const description = `a later page of its ${read.label} ${kind === "page-error" ? "fails" : "has expired"}`;
      const fault = { kind, side: read.fault.side, ...omitUndefined({ target: read.fault.target }) };
      const plan = failLaterPage(read, fault, description, baseline);
      if (plan !== undefined && !plansByDescription.has(description)) plansByDescription.set(description, plan);
    }
  }
  return [...plansByDescription.values()];
}

/** Returns undefined if the list is too short to have a second page. */
function failLaterPage({ step, event }: Read, fault: PlannedFault, description: string, baseline: Baseline): Plan | undefined {
  if (step === STARTUP_STEP) {
    const [restartPlan] = failAfterRestart(fault, description, baseline, PAGED_OBJECTS_MIN);
    if (restartPlan !== undefined) return restartPlan;
  }
  // An etcd read has `isPaged` only if it looks like a later page itself, so the length of the list need not be checked.
  if (event.side === "store") return failOnce(fault, step, description);
  // An API list may fit on one page. The fault then shortens that page to force a second one, which needs enough objects.
  return event.shown.length >= PAGED_OBJECTS_MIN ? failOnce(fault, step, description) : undefined;
}

/**
 * Returns the plans in which API discovery fails. The documents that the controller requested last are preferred, because
 * they usually describe the kinds that it reconciles.
 */
function discoveryPlans(baseline: Baseline): readonly Plan[] {
  const all = firstRunOf(baseline).flatMap(({ events }, step) =>
    events.filter(({ kind }) => kind === "discovered").map(({ resource: path }) => ({ step, path })),
  );
  if (all[0] === undefined) return [];
  const fault = { kind: "discovery-error", side: "api" } as const;
  const perDocumentPlans = uniqueBy(all, ({ path }) => path)
    .slice(-DISCOVERY_DOCUMENTS_MAX)
    .toReversed()
    .map(({ step, path }) => failOnce({ ...fault, target: path }, step, `its discovery of ${path} fails`));
  return [...perDocumentPlans, failTemporarily(fault, all[0].step, "its discovery fails")];
}

function uniqueBy<T>(items: readonly T[], keyOf: (item: T) => string): readonly T[] {
  const firstByKey = new Map<string, T>();
  for (const item of items) if (!firstByKey.has(keyOf(item))) firstByKey.set(keyOf(item), item);
  return [...firstByKey.values()];
}
