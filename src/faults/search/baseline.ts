import { type ClientEvent, concernsLeaseOrEvent, isSameResource } from "../table/index.ts";
import { type ComparisonRules, findDifferences } from "./compare.ts";
import { isBookkeeping } from "./fields.ts";
import type { Race } from "./races.ts";
import { learnRelations, type Relations } from "./relations.ts";
import { type Difference, idOf, type StepRecord, type WatchTarget, WHOLE_OBJECT } from "./types.ts";
import { VaryingFields } from "./varying-fields.ts";

// Builds the baseline for `trimast try`, which tests a controller by injecting faults. The user's test steps first run several times
// without faults, and a snapshot of all API objects and etcd keys is taken after each step. The state on which these runs agree is
// expected after a fault too. Fields that vary between the runs are masked (excluded from comparisons).
//
// Each recorded request has a `side`. On the "api" side (Kubernetes), its `resource` is a name such as "deployments.apps". On the "store"
// side (etcd), its `resource` is a key, or a prefix followed by "*".

export type Write = Extract<ClientEvent, { readonly kind: "write" }>;

/**
 * The state that a run with a fault must reach at the end of one step. `longestPauseMs` is the longest time for which the controller was
 * idle in that step before it became active again.
 */
export interface ExpectedState extends Pick<StepRecord, "snapshot" | "watches" | "longestPauseMs" | "hasExited"> {
  /** This is true if the controller wrote during this step in every run. */
  readonly hasWritten: boolean;
}

/** The behavior on which the runs without faults agree. */
export interface Baseline {
  readonly runs: readonly (readonly StepRecord[])[];
  readonly expectedAfterStep: readonly ExpectedState[];
  readonly rules: ComparisonRules;
  /** Returns whether a difference should not raise a failure. */
  readonly isIgnored: (difference: Difference) => boolean;
  /** The masked fields, each as an object ID and a field path, such as "configmaps/default/app data.updatedAt". */
  readonly masked: readonly string[];
  /** The masked fields whose values are neither timestamps nor random, which suggests a race condition in the controller. */
  readonly races: readonly Race[];
  /** What can still be checked about random values, such as generated passwords: which are equal, and which never change. */
  readonly relations: Relations;
  /**
   * The IDs of bookkeeping objects, such as Events and the Leases, ConfigMaps or Endpoints that are used for leader election. Writes to
   * them do not count as the controller's work.
   */
  readonly bookkeepingIds: ReadonlySet<string>;
  /** Whether the controller exits when its work is done. It is then restarted after a failure, like a Job. */
  readonly exitsWhenDone: boolean;
}

/** No baseline can be built if an object exists in only some of the runs. */
export type BaselineResult =
  | { readonly kind: "agreed"; readonly baseline: Baseline }
  | { readonly kind: "differ"; readonly step: number; readonly differences: readonly Difference[] };

export function buildBaseline(runs: Baseline["runs"], isIgnored: Baseline["isIgnored"] = () => false): BaselineResult {
  const [firstRun = [], ...laterRuns] = runs;
  const idsByRun = runs.map(collectIds);
  const varyingFields = new VaryingFields();
  const rules: ComparisonRules = {
    occursInEveryRun: (id) => idsByRun.every((ids) => ids.has(id)),
    isMasked: (object, path, value) => varyingFields.isMasked(object, path, value),
  };

  // Learn which fields vary, by comparing each later run with the first. `rules` masks a field as soon as it has been added.
  for (const [step, { snapshot }] of firstRun.entries()) {
    const differencesByRun = laterRuns.map((run) =>
      findDifferences(snapshot, run[step]?.snapshot ?? new Map(), rules).filter((difference) => !isIgnored(difference)),
    );
    const missingOrSurplus = differencesByRun.flat().filter(({ path }) => path === WHOLE_OBJECT);
    if (missingOrSurplus.length > 0) return { kind: "differ", step, differences: missingOrSurplus };
    varyingFields.add(differencesByRun);
  }

  const changedItems = runs.flat().flatMap(({ changes }) => changes.map(({ item }) => item));
  const bookkeepingIds = new Set(changedItems.filter(isBookkeeping).map(idOf));
  const expectedAfterStep = firstRun.map(({ snapshot, watches }, step): ExpectedState => {
    const records = runs.flatMap((run) => run[step] ?? []);
    const isOpenInEveryRun = (watch: WatchTarget) => records.every((record) => record.watches.some((other) => isSameWatch(watch, other)));
    return {
      snapshot,
      watches: watches.map((watch) => generalizeRandomKey(watch, rules)).filter(isOpenInEveryRun),
      longestPauseMs: Math.max(...records.map((record) => record.longestPauseMs)),
      hasExited: records.every((record) => record.hasExited),
      hasWritten: records.every((record) => selectReconcileWrites(record.events, bookkeepingIds).length > 0),
    };
  });

  const baseline: Baseline = {
    runs,
    expectedAfterStep,
    rules,
    isIgnored,
    masked: varyingFields.listMaskedFields(),
    races: varyingFields.races,
    relations: learnRelations(runs, isIgnored),
    bookkeepingIds,
    exitsWhenDone: runs.some((run) => run.at(-1)?.hasExited),
  };
  return { kind: "agreed", baseline };
}

/** Returns the IDs of all objects and keys that existed at any time during the run. */
const collectIds = (run: readonly StepRecord[]): ReadonlySet<string> =>
  new Set(run.flatMap(({ snapshot, changes }) => [...snapshot.keys(), ...changes.map(({ item }) => idOf(item))]));

/** Replaces a watched etcd key that differs between runs, such as "locks/694d", with a pattern, such as "locks/*". */
function generalizeRandomKey({ side, resource }: WatchTarget, rules: ComparisonRules): WatchTarget {
  return { side, resource: isRandomKey({ side, resource }, rules) ? `${keyPrefixOf(resource)}*` : resource };
}

/** Returns whether a request is for a single etcd key that only some of the runs have. */
export const isRandomKey = ({ side, resource }: WatchTarget, rules: ComparisonRules): boolean =>
  side === "store" && !resource.endsWith("*") && !rules.occursInEveryRun(resource);

/** Returns the key up to and including its last slash. */
export const keyPrefixOf = (key: string): string => key.slice(0, key.lastIndexOf("/") + 1);

export const firstRunOf = ({ runs }: Baseline): readonly StepRecord[] => runs[0] ?? [];

export const isSameWatch = (one: WatchTarget, other: WatchTarget): boolean =>
  one.side === other.side && isSameResource(one.side, one.resource, other.resource);

/** Returns the ID of what the write changed: "RESOURCE/NAMESPACE/NAME" for an API object, or else the etcd key itself. */
export const toSnapshotId = ({ side, resource }: Write, name: string): string => (side === "api" ? idOf({ resource, name }) : name);

/** Returns the writes that changed something, except for leader election and Events. */
export function selectReconcileWrites(events: readonly ClientEvent[], bookkeepingIds: ReadonlySet<string> = new Set()): readonly Write[] {
  const isBookkeepingWrite = (write: Write): boolean =>
    concernsLeaseOrEvent(write) || write.changed.some(({ name }) => bookkeepingIds.has(toSnapshotId(write, name)));
  return events.filter((event) => event.kind === "write").filter((write) => write.outcome === "stored" && !isBookkeepingWrite(write));
}
