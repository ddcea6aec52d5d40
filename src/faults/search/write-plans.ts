import { omitUndefined } from "../../lib/base/index.ts";
import {
  type ClientEvent,
  type FaultKind,
  formatShortDuration,
  getFaultDefinition,
  isSupportedOn,
  matchesRequest,
} from "../table/index.ts";
import { type Baseline, firstRunOf, isSameWatch, keyPrefixOf, selectReconcileWrites, toSnapshotId, type Write } from "./baseline.ts";
import { injectBeforeStep, type Plan, type PlannedFault, STARTUP_STEP } from "./types.ts";

// `trimast try` tests a controller by running the user's test steps many times. The first runs have no faults, and their recordings form
// the baseline. Each later run follows a plan, which says which fault to inject.
//
// This module generates the plans that target one write of the controller:
// 1. It finds the writes that the controller made in every baseline run. A write goes to the Kubernetes API or directly to etcd (`side`).
// 2. For each write, it builds a request filter that recognizes the same write in a later run.
// 3. It combines each write with each kind of fault that applies to it.
//
// Each plan sets its fault before the controller starts. The fault then waits for the request that matches its filter.

/**
 * How long the watch event for the controller's own write is delayed. This exposes a controller that assumes that its cache already
 * reflects the write. The delay is shorter than the cache timeouts of controller frameworks.
 */
export const OWN_EVENT_DELAY_MS = 3_000;
/** How long a write keeps failing in an outage plan. It is long enough to distinguish a tight retry loop from one that backs off. */
const OUTAGE_MS = 1_000;

type RequestFilter = Omit<PlannedFault, "kind">;

/** A recorded write at which a fault can be injected. */
export interface WriteTarget {
  readonly write: Write;
  /** Identifies the write as "the n-th update of this object". An index among all requests would not hit the same write in every run. */
  readonly filter: RequestFilter;
  /** Names the write in a plan's description, for example: write 2, "update configmaps/default/app" */
  readonly label: string;
  readonly hasLaterWriteInStep: boolean;
}

/**
 * The kinds of fault that are tried at a write. Each maps to a function that builds the plan's description from the write's label:
 *   its write 2, "create pods/default/a", fails
 * Here "its" refers to the controller, and the second comma closes the label. The descriptions are stored in users' plan files.
 */
const WRITE_FAULT_DESCRIPTIONS: Partial<Record<FaultKind, (write: string) => string>> = {
  kill: (write) => `killed after its ${write}`,
  "kill-before": (write) => `killed before its ${write}, is stored`,
  "write-timeout": (write) => `its ${write}, is stored and answered with a timeout`,
  "write-cut": (write) => `its ${write}, is stored and its stream is reset`,
  "write-error": (write) => `its ${write}, fails`,
  "write-throttle": (write) => `its ${write}, is refused: too many requests`,
  // A rival is a simulated second client. In the next two faults, it writes the object first, which causes a conflict.
  "write-conflict": (write) => `a rival is faster than its ${write}`,
  "write-rival": (write) => `a rival annotates the object just before its ${write}`,
  // The watch event for the write (its echo) reaches the controller late. Meanwhile, a rival rewrites the object or its owner.
  "echo-late": (write) => `its ${write}, comes back ${formatShortDuration(OWN_EVENT_DELAY_MS)} late while a rival writes`,
  "kill-leader": (write) => `the leader is killed at its ${write}`,
};

/** Returns the plans whose fault is triggered once, followed by the outage plans, in which the write's retries fail too. */
export function createWritePlans(baseline: Baseline): readonly Plan[] {
  const targets = findWriteTargets(baseline).toSorted((a, b) => priorityOfWrite(b) - priorityOfWrite(a));
  const singleFaultPlans = Object.entries(WRITE_FAULT_DESCRIPTIONS).flatMap(([name, describe]) => {
    const kind = name as FaultKind;
    return targets
      .filter(({ write }) => appliesToWrite(kind, write, baseline))
      .map(({ filter, label }) => createSingleFaultPlan(kind, filter, describe(label)));
  });

  const isSimilar = (a: Write, b: Write): boolean => a.resource === b.resource && a.verb === b.verb;
  const firstPerResourceAndVerb = targets.filter((target) => target === targets.find(({ write }) => isSimilar(write, target.write)));
  return [...singleFaultPlans, ...firstPerResourceAndVerb.map(createOutagePlan)];
}

function createSingleFaultPlan(kind: FaultKind, filter: RequestFilter, text: string): Plan {
  const needsDelay = getFaultDefinition(kind).extraParameter === "delay";
  const fault = { kind, ...filter, times: 1, ...(needsDelay && { delayMs: OWN_EVENT_DELAY_MS }) };
  return { kind, text, actions: [injectBeforeStep(STARTUP_STEP, fault)] };
}

const createOutagePlan = ({ filter, label }: WriteTarget): Plan => ({
  kind: "write-error",
  text: `its ${label}, fails for ${formatShortDuration(OUTAGE_MS)}`,
  actions: [{ ...injectBeforeStep(STARTUP_STEP, { kind: "write-error", ...filter }), lastsMs: OUTAGE_MS }],
});

/** Returns the writes of the first baseline run that the other runs made too. Bookkeeping (Events and leader election) is left out. */
export function findWriteTargets(baseline: Baseline): readonly WriteTarget[] {
  const isStoredWrite = (event: ClientEvent): boolean => event.kind === "write" && event.outcome === "stored";
  const storedWritesByRun = baseline.runs.map((run) => run.flatMap(({ events }) => events).filter(isStoredWrite));
  const firstRunWritesByStep = firstRunOf(baseline).map(({ events }) => selectReconcileWrites(events, baseline.bookkeepingIds));

  return firstRunWritesByStep.flat().flatMap((write, i) => {
    const filter = createRequestFilter(write, baseline);
    // `matchesRequest` always compares users. Passing the event's own user makes every user match.
    const matchesFilter = (event: ClientEvent): boolean => matchesRequest({ ...filter, user: event.user }, event);
    const matchesByRun = storedWritesByRun.map((writes) => writes.filter(matchesFilter));

    // Suppose that this is the first run's third update of an object. The fault must then skip two matching writes, and every run must
    // have at least three.
    const earlierMatchCount = matchesByRun[0]?.indexOf(write) ?? 0;
    const isInEveryRun = matchesByRun.every((matches) => matches.length > earlierMatchCount);
    if (!isInEveryRun) return [];

    return {
      write,
      filter: { ...filter, skip: earlierMatchCount },
      label: `write ${i + 1}, "${write.verb} ${formatObjectOrKey(write)}"`,
      hasLaterWriteInStep: !firstRunWritesByStep.some((writes) => writes.at(-1) === write),
    };
  });
}

/**
 * Builds a filter that matches the write in a later run too. An object name or etcd key that only some baseline runs have is taken to be
 * random. The filter omits such a name, and reduces such a key to its prefix.
 */
function createRequestFilter(write: Write, baseline: Baseline): RequestFilter {
  const { side, verb, resource, subresource, name } = write;
  if (side === "api") {
    const hasFixedName = baseline.rules.occursInEveryRun(toSnapshotId(write, name));
    return { side, target: resource, verb, subresource, ...(hasFixedName && { name }) };
  }
  // For an etcd write, `resource` holds the key.
  const keyOrPrefix = baseline.rules.occursInEveryRun(resource) ? resource : keyPrefixOf(resource);
  // A key without a slash has an empty prefix. The filter then has no target, and matches any key.
  return { side, verb, ...omitUndefined({ target: keyOrPrefix || undefined }) };
}

/** A create request has no `name`, so the name is taken from the object that it created. */
const formatObjectOrKey = ({ side, resource, name, changed, subresource }: Write): string =>
  side === "api" ? [resource, name || changed[0]?.name, subresource].filter(Boolean).join("/") : resource;

function appliesToWrite(kind: FaultKind, write: Write, { expectedAfterStep }: Baseline): boolean {
  if (!isSupportedOn(kind, write.side)) return false;
  if (kind === "write-rival") return write.verb === "update" && write.subresource === "";
  // An etcd transaction can conflict too, if it compares a key's version or mod revision.
  if (kind === "write-conflict") return write.verb === "update" || write.verb === "patch" || write.comparesVersion === true;
  // The watch event for a write can be delayed only if the controller watches what it wrote.
  if (kind === "echo-late") return expectedAfterStep.some(({ watches }) => watches.some((watch) => isSameWatch(watch, write)));
  return true;
}

/**
 * Writes with a higher priority are tested first. Deletions and creations rank highest, because they cannot simply be repeated. Next
 * are writes that leave an intermediate state.
 */
function priorityOfWrite({ write, hasLaterWriteInStep }: WriteTarget): number {
  let priority = 0;
  if (write.verb.startsWith("delete")) priority += 4;
  if (write.verb === "create") priority += 2;
  if (hasLaterWriteInStep) priority += 1;
  if (write.subresource === "status") priority -= 1;
  return priority;
}
