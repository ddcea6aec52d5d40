import { omitUndefined } from "../../lib/base/index.js";
import {
  type ClientEvent,
  type FaultKind,
  formatShortDuration,
  getFaultDefinition,
  isSupportedOn,
  matchesRequest,
} from "../table/index.js";
import { type Baseline, firstRunOf, isSameWatch, keyPrefixOf, selectReconcileWrites, toSnapshotId, type Write } from "./baseline.js";
import { injectBeforeStep, type Plan, type PlannedFault, STARTUP_STEP } from "./types.js";

// Generates the fault plans with which `trimast try` injects a fault at one write of the controller under test. The writes are taken
// from the baseline, which records several runs of the user's test steps without faults. Each fault is injected before the controller
// starts, and then waits for its write.

/**
 * How long the watch event for the controller's own write is delayed. It is long enough that frameworks assume their
 * cache has caught up, but shorter than their cache timeouts.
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
 * Describes each kind of fault in the report about the controller, for example:
 *   its write 2, "create pods/default/a", fails
 * These descriptions are stored in users' plan files.
 */
const PLAN_TEXTS: Partial<Record<FaultKind, (write: string) => string>> = {
  kill: (write) => `killed after its ${write}`,
  "kill-before": (write) => `killed before its ${write}, is stored`,
  "write-timeout": (write) => `its ${write}, is stored and answered with a timeout`,
  "write-cut": (write) => `its ${write}, is stored and its stream is reset`,
  "write-error": (write) => `its ${write}, fails`,
  "write-throttle": (write) => `its ${write}, is refused: too many requests`,
  // The next three faults simulate a rival client that writes the same object.
  "write-conflict": (write) => `a rival is faster than its ${write}`,
  "write-rival": (write) => `a rival annotates the object just before its ${write}`,
  // The watch event for the write reaches the controller late.
  "echo-late": (write) => `its ${write}, comes back ${formatShortDuration(OWN_EVENT_DELAY_MS)} late while a rival writes`,
  "kill-leader": (write) => `the leader is killed at its ${write}`,
};

export function createWritePlans(baseline: Baseline): readonly Plan[] {
  const targets = findWriteTargets(baseline).toSorted((a, b) => priorityOfWrite(b) - priorityOfWrite(a));
  const singleFaultPlans = Object.entries(PLAN_TEXTS).flatMap(([name, describe]) => {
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

/** Returns the writes of the first run that the other runs made too, except for Events and leader election. */
export function findWriteTargets(baseline: Baseline): readonly WriteTarget[] {
  const isStoredWrite = (event: ClientEvent): boolean => event.kind === "write" && event.outcome === "stored";
  const storedWritesByRun = baseline.runs.map((run) => run.flatMap(({ events }) => events).filter(isStoredWrite));
  const writesByStep = firstRunOf(baseline).map(({ events }) => selectReconcileWrites(events, baseline.bookkeepingIds));

  return writesByStep.flat().flatMap((write, i) => {
    const filter = createRequestFilter(write, baseline);
    const matchesFilter = (event: ClientEvent): boolean => matchesRequest({ ...filter, user: event.user }, event);
    const matchesByRun = storedWritesByRun.map((writes) => writes.filter(matchesFilter));
    const earlierMatchCount = matchesByRun[0]?.indexOf(write) ?? 0;
    const isInEveryRun = matchesByRun.every((matches) => matches.length > earlierMatchCount);
    if (!isInEveryRun) return [];

    return {
      write,
      filter: { ...filter, skip: earlierMatchCount },
      label: `write ${i + 1}, "${write.verb} ${formatObjectOrKey(write)}"`,
      hasLaterWriteInStep: !writesByStep.some((writes) => writes.at(-1) === write),
    };
  });
}

/** The filter must match in the next run too, so it omits a generated object name, and reduces a random etcd key to its prefix. */
function createRequestFilter(write: Write, { rules }: Baseline): RequestFilter {
  const { side, verb, resource, subresource, name } = write;
  if (side === "api") {
    const hasFixedName = rules.occursInEveryRun(toSnapshotId(write, name));
    return { side, target: resource, verb, subresource, ...(hasFixedName && { name }) };
  }
  // For an etcd write, `resource` holds the key.
  const keyOrPrefix = rules.occursInEveryRun(resource) ? resource : keyPrefixOf(resource);
  return { side, verb, ...omitUndefined({ target: keyOrPrefix || undefined }) };
}

const formatObjectOrKey = ({ side, resource, name, changed, subresource }: Write): string =>
  side === "api" ? [resource, name || changed[0]?.name, subresource].filter(Boolean).join("/") : resource;

function appliesToWrite(kind: FaultKind, write: Write, { expectedAfterStep }: Baseline): boolean {
  if (!isSupportedOn(kind, write.side)) return false;
  if (kind === "write-rival") return write.verb === "update" && write.subresource === "";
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
