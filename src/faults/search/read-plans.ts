import { omitUndefined } from "../../lib/base/index.js";
import { type ClientEvent, concernsLeaseOrEvent, formatShortDuration } from "../table/index.js";
import { type Baseline, keyPrefixOf } from "./baseline.js";
import { idOf, type Plan, type PlannedFault } from "./types.js";

// `trimast try` tests a controller by injecting faults. It first runs the user's test steps several times without faults, and
// records the controller's requests and the state after each step. That record is the baseline. It then repeats the steps once
// for each plan, which says which fault to inject and when. This file derives from the baseline the plans that make reads, list
// continuations and API discovery fail.
//
// Step 0 is the controller's startup. The `side` of a request or a fault is "api" for the Kubernetes API, or "store" for the etcd
// API. A plan's `text` describes it in the report, and calls the controller "it", as in: its "list pods" fails in step 2.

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

type ReadEvent = Extract<ClientEvent, { readonly kind: "read" }>;
/** One recorded read, with the fault that makes it fail. */
interface Read {
  readonly step: number;
  readonly event: ReadEvent;
  readonly fault: PlannedFault;
  /** Names the request in the report, such as `"list pods"`, including the quotes. */
  readonly label: string;
}

function uniqueBy<T>(all: readonly T[], keyOf: (one: T) => string): readonly T[] {
  const firsts = new Map<string, T>();
  for (const one of all) if (!firsts.has(keyOf(one))) firsts.set(keyOf(one), one);
  return [...firsts.values()];
}
const formatStep = (step: number): string => (step === 0 ? "at its start" : `in step ${step}`);
/** Returns whether the response contained at least one existing object. */
const hasResults = ({ event: { shown: returnedObjects } }: Read): boolean => returnedObjects.some(({ isGone }) => !isGone);

function describeRead(event: ReadEvent, step: number, { rules }: Baseline): Read {
  const { side, verb, resource } = event;
  // For the etcd API, `resource` is a key, or a prefix that ends in "*". A key or an object name is stable if it occurs in every
  // baseline run. Other keys and names may differ in the next run, so the fault selects the key's prefix or the whole resource instead.
  const target = side === "api" || resource.endsWith("*") || rules.isStableId(resource) ? resource : keyPrefixOf(resource);
  const name = side === "api" && rules.isStableId(idOf(event)) ? event.name : undefined;
  const selector = omitUndefined({ target: target || undefined, verb: side === "api" ? verb : undefined, name });
  return { step, event, fault: { kind: "read-error", side, ...selector }, label: `"${verb} ${[target, name].filter(Boolean).join("/")}"` };
}

/**
 * Returns the reads that every baseline run made in the same step. It omits etcd transactions, and reads of Events, Leases and
 * other leader election locks (`baseline.bookkeepingIds`).
 */
function findCommonReads(baseline: Baseline): readonly Read[] {
  const [first = [], ...others] = baseline.runs.map((run) =>
    run.map(({ events }, step) =>
      events
        .filter((event) => event.kind === "read")
        .filter((event) => event.verb !== "txn" && !concernsLeaseOrEvent(event) && !baseline.bookkeepingIds.has(idOf(event)))
        .map((event) => describeRead(event, step, baseline)),
    ),
  );
  return first.flatMap((reads, step) =>
    uniqueBy(reads, ({ label, event }) => `${label} ${event.isPaged}`)
      .filter((read) => others.every((run) => run[step]?.some(({ label }) => label === read.label)))
      .toSorted((a, b) => Number(hasResults(b)) - Number(hasResults(a)))
      .slice(0, READS_MAX),
  );
}

/**
 * Returns a plan that fails one request in `step`: its "set" action injects the fault just before the step begins. If the step is the
 * startup, the controller is allowed to exit on the error (`excusesExit`), and gets extra time to recover (`graceMs`).
 */
const failOnce = (fault: PlannedFault, step: number, description: string): Plan => ({
  kind: fault.kind,
  text: `${description} ${formatStep(step)}`,
  actions: [{ before: step, do: "set", fault: { ...fault, times: 1 } }],
  ...(step === 0 && { excusesExit: true, graceMs: RETRY_GRACE_MS }),
});
/** Returns a plan that fails all matching requests for FAILING_MS, starting in `step`. */
const failTemporarily = (fault: PlannedFault, step: number, description: string): Plan => ({
  ...failOnce(fault, step, `${description} for ${formatShortDuration(FAILING_MS)}`),
  actions: [{ before: step, do: "set", fault, lastsMs: FAILING_MS }],
  graceMs: RETRY_GRACE_MS,
});

/**
 * Returns a plan that restarts the controller and then fails one of its startup reads. At the first startup there is little to
 * read, so the restart comes after the step that leaves the most matching objects. The result is empty if no step leaves at least
 * `minObjects` of them.
 */
function failAfterRestart(fault: PlannedFault, description: string, minObjects: number, { checkpoints, isJob }: Baseline): readonly Plan[] {
  const { side, target = "" } = fault;
  const prefix = side === "api" ? `${target}/${fault.name ?? ""}` : target.replace("*", "");
  // Each checkpoint holds the cluster's state at the end of one step.
  const counts = checkpoints.map(({ snapshot }) => [...snapshot.keys()].filter((id) => id.startsWith(prefix)).length);
  const maxCount = Math.max(...counts);
  const step = counts.lastIndexOf(maxCount);
  // `isJob` means that the controller exits when its work is done, so there is no process to restart.
  if (isJob || step === 0 || maxCount < minObjects) return [];
  const actions: Plan["actions"] = [
    { before: step + 1, do: "stop" },
    { before: step + 1, do: "set", fault: { ...fault, times: 1 } },
    { before: step + 1, do: "start" },
  ];
  // The read fails during a startup, so the plan gets the same allowances as a plan for step 0.
  return [{ ...failOnce(fault, 0, description), text: `it restarts after step ${step}, and ${description}`, actions }];
}

/**
 * Returns the plans in which the request for a later page of a list fails ("page-error"), or is rejected because the list's
 * revision has been compacted ("page-expire").
 */
function pagePlans(reads: readonly Read[], baseline: Baseline): readonly Plan[] {
  const plans = reads
    .filter(({ event }) => event.isPaged)
    .flatMap(({ step, event, fault: { side, target }, label }) =>
      (["page-error", "page-expire"] as const).flatMap((kind) => {
        const fault = { kind, side, ...omitUndefined({ target }) };
        const description = `a later page of its ${label} ${kind === "page-error" ? "fails" : "has expired"}`;
        const afterRestart = step === 0 ? failAfterRestart(fault, description, PAGED_OBJECTS_MIN, baseline) : [];
        // For etcd, `isPaged` is set only from the second page on, so a later page is known to exist. For the Kubernetes API, the
        // fault forces a second page by shortening the first one, which works only if the response has enough objects.
        const returnedObjectCount = event.shown.length;
        const canHaveLaterPage = side === "store" || returnedObjectCount >= PAGED_OBJECTS_MIN;
        const withoutRestart = canHaveLaterPage ? [failOnce(fault, step, description)] : [];
        return [...afterRestart, ...withoutRestart].map((plan) => ({ plan, description }));
      }),
    );
  return uniqueBy(plans, ({ description }) => description).map(({ plan }) => plan);
}

/**
 * Returns the plans in which API discovery fails. The documents that the controller requested last are preferred, because
 * they usually describe the kinds that it reconciles.
 */
function discoveryPlans({ runs: [run = []] }: Baseline): readonly Plan[] {
  const all = run.flatMap(({ events }, step) =>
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

/**
 * Returns all plans that make reads fail. Reads that returned objects come first, because they expose a controller that
 * treats an error as "not found".
 */
export function readPlans(baseline: Baseline): readonly Plan[] {
  const reads = findCommonReads(baseline);
  const readsWithResults = reads.filter(hasResults);
  const startupReads = reads.filter(({ step }) => step === 0);
  const failReadOnce = ({ fault, step, label }: Read): Plan => failOnce(fault, step, `its ${label} fails`);
  // Reads are similar if they have the same verb and resource, or for etcd the same key prefix.
  const similarityKey = ({ fault }: Read): string =>
    `${fault.verb} ${fault.side === "api" ? fault.target : keyPrefixOf(fault.target ?? "")}`;
  // `uniqueBy` keeps the first of several similar reads, so listing the reads with results first gives them priority.
  const laterReads = [...readsWithResults, ...reads].filter(({ step }) => step > 0);
  const startupRequests = [...startupReads.map(({ event }) => event), ...(baseline.checkpoints[0]?.watches ?? [])];
  const sidesUsedAtStartup = [...new Set(startupRequests.map(({ side }) => side))];
  return [
    // Fail each read that returned objects, once.
    ...readsWithResults.map(failReadOnce),
    // Fail each startup read after a restart, when it has at least one object to return.
    ...startupReads.flatMap(({ fault, label }) => failAfterRestart(fault, `its ${label} fails`, 1, baseline)),
    // Fail one read from each group of similar reads, even if it returned nothing.
    ...uniqueBy(reads, similarityKey).map(failReadOnce),
    // After startup, also make one read from each group fail repeatedly.
    ...uniqueBy(laterReads, similarityKey).map(({ fault, step, label }) => failTemporarily(fault, step, `its ${label} fails`)),
    // During startup, make all reads from the Kubernetes API, or all reads from etcd, fail temporarily.
    ...sidesUsedAtStartup.map((side) =>
      failTemporarily({ kind: "read-error", side }, 0, `its reads of the ${side === "api" ? "API" : "store"} fail`),
    ),
    ...pagePlans(reads, baseline),
    ...discoveryPlans(baseline),
  ];
}
