import { omitUndefined } from "../../lib/base/index.js";
import { type ClientEvent, formatShortDuration, isLeaseOrEvent } from "../table/index.js";
import { type Baseline, keyPrefixOf } from "./baseline.js";
import { idOf, type Plan, type PlannedFault } from "./types.js";

// Generates the fault plans with which `trimast try` makes reads, list continuations and API discovery fail. Plans are
// derived from the baseline, which records the user's test steps without faults. Step 0 is the controller's startup, and
// "it" in a plan's description is the controller under test.

/** Reads fail for long enough to outlast a few quick retries. */
const FAILING_MS = 2_000;
/** controller-runtime repeats a failed discovery after 10 s. */
const RETRY_GRACE_MS = 10_000;
/** If a controller reads many objects in a step, or discovers every group, only a few of those requests are tested. */
const READS_MAX = 6;
const DISCOVERY_DOCUMENTS_MAX = 4;

type ReadEvent = Extract<ClientEvent, { readonly kind: "read" }>;
/** One recorded read, with the fault that makes it fail and its description for the report. */
interface Read {
  readonly step: number;
  readonly event: ReadEvent;
  readonly fault: PlannedFault;
  readonly text: string;
}

function uniqueBy<T>(all: readonly T[], keyOf: (one: T) => string): readonly T[] {
  const firsts = new Map<string, T>();
  for (const one of all) if (!firsts.has(keyOf(one))) firsts.set(keyOf(one), one);
  return [...firsts.values()];
}
const formatStep = (step: number): string => (step === 0 ? "at its start" : `in step ${step}`);
/** Returns whether the read found anything. `shown` lists the objects in the response, and `isGone` marks one as not found. */
const hasResults = ({ event }: Read): boolean => event.shown.some(({ isGone }) => !isGone);

function describeRead(event: ReadEvent, step: number, { rules }: Baseline): Read {
  const { side, verb, resource } = event;
  // For the etcd store, `resource` is a key or a prefix pattern. A key or name that differs between runs cannot be
  // targeted, so the fault then selects the key's prefix or the whole resource.
  const target = side === "api" || resource.endsWith("*") || rules.isStableId(resource) ? resource : keyPrefixOf(resource);
  const name = side === "api" && rules.isStableId(idOf(event)) ? event.name : undefined;
  const selector = omitUndefined({ target: target || undefined, verb: side === "api" ? verb : undefined, name });
  return { step, event, fault: { kind: "read-error", side, ...selector }, text: `"${verb} ${[target, name].filter(Boolean).join("/")}"` };
}

/** Returns the reads that belong to the controller's work and that every run made in the same step. */
function findCommonReads(baseline: Baseline): readonly Read[] {
  const [first = [], ...others] = baseline.runs.map((run) =>
    run.map(({ events }, step) =>
      events
        .filter((event) => event.kind === "read")
        .filter((event) => event.verb !== "txn" && !isLeaseOrEvent(event) && !baseline.locks.has(idOf(event)))
        .map((event) => describeRead(event, step, baseline)),
    ),
  );
  return first.flatMap((reads, step) =>
    uniqueBy(reads, ({ text, event }) => `${text} ${event.isPaged}`)
      .filter((read) => others.every((run) => run[step]?.some(({ text }) => text === read.text)))
      .toSorted((a, b) => Number(hasResults(b)) - Number(hasResults(a)))
      .slice(0, READS_MAX),
  );
}

/** During startup the controller may exit on the error (`excusesExit`), and gets extra time to recover (`graceMs`). */
const failOnce = (fault: PlannedFault, step: number, description: string): Plan => ({
  kind: fault.kind,
  text: `${description} ${formatStep(step)}`,
  actions: [{ before: step, do: "set", fault: { ...fault, times: 1 } }],
  ...(step === 0 && { excusesExit: true, graceMs: RETRY_GRACE_MS }),
});
const failTemporarily = (fault: PlannedFault, step: number, description: string): Plan => ({
  ...failOnce(fault, step, `${description} for ${formatShortDuration(FAILING_MS)}`),
  actions: [{ before: step, do: "set", fault, lastsMs: FAILING_MS }],
  graceMs: RETRY_GRACE_MS,
});

/**
 * Fails a read after a restart, because reads at the first start find little. Returns no plan if there are never `minObjects` objects to
 * read.
 */
function failAfterRestart(fault: PlannedFault, description: string, minObjects: number, { checkpoints, isJob }: Baseline): readonly Plan[] {
  const { side, target = "" } = fault;
  const prefix = side === "api" ? `${target}/${fault.name ?? ""}` : target.replace("*", "");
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
  return [{ ...failOnce(fault, 0, description), text: `it restarts after step ${step}, and ${description}`, actions }];
}

function pagePlans(reads: readonly Read[], baseline: Baseline): readonly Plan[] {
  const plans = reads
    .filter(({ event }) => event.isPaged)
    .flatMap(({ step, event, fault: { side, target }, text }) =>
      (["page-error", "page-expire"] as const).flatMap((kind) => {
        const fault = { kind, side, ...omitUndefined({ target }) };
        const description = `a later page of its ${text} ${kind === "page-error" ? "fails" : "has expired"}`;
        const afterRestart = step === 0 ? failAfterRestart(fault, description, 2, baseline) : [];
        const withoutRestart = side === "store" || event.shown.length > 1 ? [failOnce(fault, step, description)] : [];
        return [...afterRestart, ...withoutRestart].map((plan) => ({ plan, what: description }));
      }),
    );
  return uniqueBy(plans, ({ what: description }) => description).map(({ plan }) => plan);
}

/** The last discovery documents are preferred, because they describe the controller's own kinds. */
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
  const failReadOnce = ({ fault, step, text }: Read): Plan => failOnce(fault, step, `its ${text} fails`);
  const toReadKind = ({ fault }: Read): string => `${fault.verb} ${fault.side === "api" ? fault.target : keyPrefixOf(fault.target ?? "")}`;
  const startupReads = reads.filter(({ step }) => step === 0);
  const sides = [
    ...new Set([...startupReads.map(({ event }) => event), ...(baseline.checkpoints[0]?.watches ?? [])].map(({ side }) => side)),
  ];
  const laterReads = [...readsWithResults, ...reads].filter(({ step }) => step > 0);
  return [
    ...readsWithResults.map(failReadOnce),
    ...startupReads.flatMap(({ fault, text }) => failAfterRestart(fault, `its ${text} fails`, 1, baseline)),
    ...uniqueBy(reads, toReadKind).map(failReadOnce),
    ...uniqueBy(laterReads, toReadKind).map(({ fault, step, text }) => failTemporarily(fault, step, `its ${text} fails`)),
    ...sides.map((side) => failTemporarily({ kind: "read-error", side }, 0, `its reads of the ${side === "api" ? "API" : "store"} fail`)),
    ...pagePlans(reads, baseline),
    ...discoveryPlans(baseline),
  ];
}
