import { omitUndefined } from "../../lib/base/index.js";
import { type FaultKind, formatShortDuration, getFaultDefinition, matchesRequest } from "../table/index.js";
import { type Baseline, isSameWatch, keyPrefixOf, selectReconcileWrites, toSnapshotId, type Write } from "./baseline.js";
import type { Plan, PlannedFault } from "./types.js";

// Generates the fault plans with which `trimast try` injects a fault at one write of the controller under test. The writes are taken
// from the baseline, which records several runs of the user's test steps without faults. Step 0 of a run is the controller's startup.

/**
 * How long the watch event for the controller's own write is delayed. It is long enough that frameworks assume their
 * cache has caught up, but shorter than their cache timeouts.
 */
export const OWN_EVENT_DELAY_MS = 3_000;
/** How long a write keeps failing in an outage plan. It is long enough to distinguish a tight retry loop from one that backs off. */
const OUTAGE_MS = 1_000;

type Trigger = Omit<PlannedFault, "kind">;
export interface WriteTarget {
  readonly write: Write;
  /** Identifies the write as "the n-th update of this object". An index among all requests would not hit the same write in every run. */
  readonly trigger: Trigger;
  /** Names the write in a plan's description, for example: write 2, "update configmaps/default/app" */
  readonly text: string;
  /** More writes follow in the same step, so this write leaves an intermediate state. */
  readonly isIntermediate: boolean;
}

/**
 * Builds the description of a plan for each kind of fault. "Its" refers to the controller, and "a rival" is a simulated competing
 * writer. `write` is a WriteTarget's `text`, which contains a comma, so a second comma closes it when the sentence continues:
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
  // The write fails with a conflict, as if the rival had changed the object first.
  "write-conflict": (write) => `a rival is faster than its ${write}`,
  "write-rival": (write) => `a rival annotates the object just before its ${write}`,
  // The watch event for the write reaches the controller late.
  "echo-late": (write) => `its ${write}, comes back ${formatShortDuration(OWN_EVENT_DELAY_MS)} late while a rival writes`,
  "kill-leader": (write) => `the leader is killed at its ${write}`,
};

/**
 * Returns the filters with which a fault selects this write. `write.side` is the server that received it: the Kubernetes API ("api")
 * or etcd, in which case `resource` is the key. An object name that differs between runs, such as a generated one, is left out of
 * the filters. A key that differs between runs is reduced to its prefix.
 */
function createTrigger(write: Write, { rules }: Baseline): Trigger {
  const { side, verb, resource, subresource, name } = write;
  if (side === "api")
    return {
      side,
      target: resource,
      verb,
      subresource,
      ...omitUndefined({ name: rules.isStableId(toSnapshotId(write, name)) ? name : undefined }),
    };
  const target = rules.isStableId(resource) ? resource : keyPrefixOf(resource);
  return { side, verb, ...omitUndefined({ target: target || undefined }) };
}

/** Returns the writes of the first run that the other runs made too. */
export function findWriteTargets(baseline: Baseline): readonly WriteTarget[] {
  const { runs, bookkeepingIds: locks } = baseline;
  const storedWritesByRun = runs.map((run) =>
    run.flatMap(({ events }) => events).filter((event) => event.kind === "write" && event.outcome === "stored"),
  );
  // Writes to bookkeeping objects, such as Events and leader election Leases, are not targeted.
  const writesByStep = (runs[0] ?? []).map(({ events }) => selectReconcileWrites(events, locks));
  return writesByStep.flat().flatMap((write, i) => {
    const trigger = createTrigger(write, baseline);
    // `matchesRequest` needs a complete fault, but ignores its kind.
    const matchesByRun = storedWritesByRun.map((events) =>
      events.filter((event) => matchesRequest({ ...trigger, kind: "kill", user: event.user }, event)),
    );
    // The fault has to let this many matching writes pass before it reaches this one.
    const skip = matchesByRun[0]?.indexOf(write) ?? 0;
    if (matchesByRun.some((events) => events.length <= skip)) return [];
    const object =
      write.side === "api"
        ? [write.resource, write.name || write.changed[0]?.name, write.subresource].filter(Boolean).join("/")
        : write.resource;
    const text = `write ${i + 1}, "${write.verb} ${object}"`;
    return [{ write, trigger: { ...trigger, skip }, text, isIntermediate: !writesByStep.some((writes) => writes.at(-1) === write) }];
  });
}

/** Returns whether this kind of fault applies to the write. */
function appliesToWrite(kind: FaultKind, { write }: WriteTarget, { checkpoints }: Baseline): boolean {
  // Some kinds of fault exist only for the Kubernetes API, or only for etcd.
  if (getFaultDefinition(kind)[write.side] === undefined) return false;
  if (kind === "write-rival") return write.verb === "update" && write.subresource === "";
  if (kind === "write-conflict") return write.verb === "update" || write.verb === "patch" || write.comparesVersion === true;
  // `echo-late` delays the watch event for the controller's own write, so the controller must watch what it wrote.
  // Each checkpoint lists the watches that were open at the end of one step.
  return kind !== "echo-late" || checkpoints.some(({ watches }) => watches.some((watch) => isSameWatch(watch, write)));
}

/**
 * Writes with a higher priority are tested first. Deletions and creations rank highest, because they cannot simply be repeated. Next
 * are writes that leave an intermediate state.
 */
function priorityOfWrite({ write, isIntermediate }: WriteTarget): number {
  let priority = 0;
  if (write.verb.startsWith("delete")) priority += 4;
  if (write.verb === "create") priority += 2;
  if (isIntermediate) priority += 1;
  if (write.subresource === "status") priority -= 1;
  return priority;
}

/**
 * Returns a plan for each write and each kind of fault that applies to it, followed by plans in which a write keeps failing for
 * OUTAGE_MS. Every fault is injected before the controller starts (`before: 0`), and then waits for its write.
 */
export function createWritePlans(baseline: Baseline): readonly Plan[] {
  const writeTargets = findWriteTargets(baseline).toSorted((a, b) => priorityOfWrite(b) - priorityOfWrite(a));
  const singleFaultPlans = Object.entries(PLAN_TEXTS).flatMap(([name, describePlan]) => {
    const kind = name as FaultKind;
    const delay = getFaultDefinition(kind).needs === "delay" && { delayMs: OWN_EVENT_DELAY_MS };
    return writeTargets
      .filter((writeTarget) => appliesToWrite(kind, writeTarget, baseline))
      .map(
        ({ trigger, text }): Plan => ({
          kind,
          text: describePlan(text),
          actions: [{ before: 0, do: "set", fault: { kind, ...trigger, times: 1, ...delay } }],
        }),
      );
  });
  const firstPerResourceAndVerb = writeTargets.filter(
    ({ write }, i) =>
      writeTargets.findIndex((writeTarget) => writeTarget.write.resource === write.resource && writeTarget.write.verb === write.verb) === i,
  );
  const outages = firstPerResourceAndVerb.map(({ trigger, text }): Plan => {
    const fault = { kind: "write-error", ...trigger } as const;
    return {
      kind: fault.kind,
      text: `its ${text}, fails for ${formatShortDuration(OUTAGE_MS)}`,
      actions: [{ before: 0, do: "set", fault, lastsMs: OUTAGE_MS }],
    };
  });
  return [...singleFaultPlans, ...outages];
}
