import { type ClientEvent, concernsLeaseOrEvent, isSameResource } from "../table/index.js";
import { ABSENT, type ComparisonRules, findDifferences } from "./compare.js";
import { isBookkeeping } from "./fields.js";
import { findRaces, hasEnumValues, type Race } from "./races.js";
import { learnRelations, type Relations } from "./relations.js";
import { type Difference, idOf, type Phase, type Plan, type WatchTarget } from "./types.js";

// Builds the baseline for `trimast try`, which tests a controller by injecting faults. The user's test steps first run
// several times without faults; the part of a run that belongs to one step is a phase. The state on which these runs
// agree is expected after a fault too, and fields that vary between them are masked (excluded from comparisons).
//
// The `side` of a request or watch is "api" for the Kubernetes API and "store" for the etcd API. A snapshot holds both API
// objects and etcd keys. An object's ID is "RESOURCE/NAMESPACE/NAME". A key has the `resource` "", and its ID is the key itself.

export type Write = Extract<ClientEvent, { readonly kind: "write" }>;

/**
 * The state that a run with a fault must reach at the end of one phase. `longestPauseMs` is the longest gap between two
 * activities of the controller in that phase.
 */
export interface Checkpoint extends Pick<Phase, "snapshot" | "watches" | "longestPauseMs" | "hasExited"> {
  /** This is true if the controller wrote during this phase in every run. */
  readonly hasWritten: boolean;
}

/** The behavior on which the runs without faults agree. */
export interface Baseline {
  readonly runs: readonly (readonly Phase[])[];
  readonly checkpoints: readonly Checkpoint[];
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
  readonly isJob: boolean;
}
/** The kind is "differ" if some objects exist in only some of the runs. No baseline can be built in that case. */
export type BaselineResult =
  | { readonly kind: "agreed"; readonly baseline: Baseline }
  | { readonly kind: "differ"; readonly phase: number; readonly differences: readonly Difference[] };

export const isSameWatch = (one: WatchTarget, other: WatchTarget): boolean =>
  one.side === other.side && isSameResource(one.side, one.resource, other.resource);
/** Returns the snapshot ID of an object or key that the write changed. */
export const toSnapshotId = ({ side, resource }: Write, name: string): string => idOf({ resource: side === "api" ? resource : "", name });

/** Returns the writes that changed something, except for leader election and Events. */
export const selectReconcileWrites = (events: readonly ClientEvent[], bookkeepingIds: ReadonlySet<string>): readonly Write[] =>
  events
    .filter((event) => event.kind === "write")
    .filter(
      (write) =>
        write.outcome === "stored" &&
        !concernsLeaseOrEvent(write) &&
        !write.changed.some(({ name }) => bookkeepingIds.has(toSnapshotId(write, name))),
    );

export function buildBaseline(runs: readonly (readonly Phase[])[], isIgnored: Baseline["isIgnored"] = () => false): BaselineResult {
  const [first = []] = runs;
  const idsOf = (run: readonly Phase[]) =>
    new Set(run.flatMap(({ snapshot, changes }) => [...snapshot.keys(), ...changes.map(({ item }) => idOf(item))]));
  const ids = runs.map(idsOf);
  // A field that varies between the runs is handled in one of two ways:
  // - If it looks like an enum, because every observed value is a single word such as "Pending", only the observed values are
  //   tolerated. `races` holds those values, under the key "OBJECT-ID PATH".
  // - Otherwise any value is tolerated, and the field's path is added to `maskedPathsByObject`.
  const maskedPathsByObject = new Map<string, Set<string>>();
  const races = new Map<string, Race>();
  const rules: ComparisonRules = {
    // An ID is stable if it occurs in every run, which is not the case for a generated name.
    isStableId: (id) => ids.every((runIds) => runIds.has(id)),
    isMasked: (object, path, value) =>
      // A field with a race is masked for the values that the baseline runs produced. A caller that passes no value asks
      // whether the field varies at all.
      races.get(`${object} ${path}`)?.values.some((seen) => value === undefined || seen === value) ||
      [...(maskedPathsByObject.get(object) ?? [])].some(
        (mask) => path === mask || path.startsWith(`${mask}.`) || path.startsWith(`${mask}[`),
      ),
  };
  for (const [phase, { snapshot }] of first.entries()) {
    const differencesByRun = runs
      .slice(1)
      .map((run) => findDifferences(snapshot, run[phase]?.snapshot ?? new Map(), rules).filter((difference) => !isIgnored(difference)));
    const allDifferences = differencesByRun.flat();
    // An empty path means that a whole object is missing or surplus.
    const wholeObjectDifferences = allDifferences.filter(({ path }) => path === "");
    if (wholeObjectDifferences.length > 0) return { kind: "differ", phase, differences: wholeObjectDifferences };
    const phaseRaces = findRaces(differencesByRun);
    for (const { object, path, values } of phaseRaces) {
      const earlier = races.get(`${object} ${path}`)?.values ?? [];
      races.set(`${object} ${path}`, { object, path, values: [...new Set([...earlier, ...values])].sort() });
    }
    const enumFields = new Set(phaseRaces.filter(hasEnumValues).map(({ object, path }) => `${object} ${path}`));
    for (const difference of allDifferences.filter(({ object, path }) => !enumFields.has(`${object} ${path}`)))
      maskedPathsByObject.set(
        difference.object,
        (maskedPathsByObject.get(difference.object) ?? new Set<string>()).add(choosePathToMask(difference)),
      );
  }
  const bookkeepingIds = new Set(
    runs.flat().flatMap(({ changes }) => changes.filter(({ item }) => isBookkeeping(item)).map(({ item }) => idOf(item))),
  );
  const checkpoints = first.map((phase, i) =>
    buildCheckpoint(
      { ...phase, watches: phase.watches.map((watch) => withStableResource(watch, rules)) },
      runs.flatMap((run) => run[i] ?? []),
      bookkeepingIds,
    ),
  );
  const isJob = runs.some((run) => run.at(-1)?.hasExited);
  return {
    kind: "agreed",
    baseline: {
      runs,
      checkpoints,
      rules,
      isIgnored,
      masked: listMaskedFields(maskedPathsByObject, races),
      races: [...races.values()],
      relations: learnRelations(runs, isIgnored),
      bookkeepingIds,
      isJob,
    },
  };
}

function listMaskedFields(maskedPathsByObject: ReadonlyMap<string, ReadonlySet<string>>, races: ReadonlyMap<string, Race>): string[] {
  const fullyMaskedFields = [...maskedPathsByObject].flatMap(([object, paths]) => [...paths].map((path) => `${object} ${path}`));
  const enumRaceFields = [...races].filter(([, race]) => hasEnumValues(race)).map(([field]) => field);
  return [...new Set([...fullyMaskedFields, ...enumRaceFields])];
}

/**
 * Returns the key's prefix up to and including the last slash. It identifies keys that end in a random part, such as a
 * lock's key.
 */
export const keyPrefixOf = (key: string): string => key.slice(0, key.lastIndexOf("/") + 1);
/** Replaces a watched etcd key that differs between runs with a pattern for its prefix. */
const withStableResource = ({ side, resource }: WatchTarget, rules: ComparisonRules): WatchTarget => ({
  side,
  resource: side === "api" || resource.endsWith("*") || rules.isStableId(resource) ? resource : `${keyPrefixOf(resource)}*`,
});

/** Masks the parent of a field that only some runs have, because its name may be random and differ again in the next run. */
function choosePathToMask({ path, expected, actual }: Difference): string {
  const parentEnd = path.includes("[") ? path.indexOf("[") : path.lastIndexOf(".");
  return (expected === ABSENT || actual === ABSENT) && parentEnd > 0 ? path.slice(0, parentEnd) : path;
}

/** Combines the same phase of all runs into a checkpoint. The snapshot is taken from the first run. */
const buildCheckpoint = (
  { snapshot, watches }: Phase,
  phaseOfEachRun: readonly Phase[],
  bookkeepingIds: ReadonlySet<string>,
): Checkpoint => ({
  snapshot,
  watches: watches.filter((watch) => phaseOfEachRun.every((phase) => phase.watches.some((other) => isSameWatch(watch, other)))),
  longestPauseMs: Math.max(...phaseOfEachRun.map((phase) => phase.longestPauseMs)),
  hasExited: phaseOfEachRun.every((phase) => phase.hasExited),
  hasWritten: phaseOfEachRun.every((phase) => selectReconcileWrites(phase.events, bookkeepingIds).length > 0),
});

/**
 * Returns a function that checks whether a difference is a missing object that the controller had no reason to create.
 *
 * A plan can hide test steps from the controller. For example, if the controller is down while one step scales a workload
 * up and the next scales it down, it never creates the extra replica's PVC, although it did so in the baseline.
 */
export function createOmissionCheck({ runs: [run = []] }: Baseline, { actions }: Plan): (difference: Difference) => boolean {
  // Steps are hidden while a watch's events are withheld (`hold` to `release`) or the controller is down (`stop` to
  // `start`).
  const [firstHiddenStep = 0] = actions.flatMap((action) =>
    (action.do === "hold" || action.do === "stop") && "before" in action ? [action.before] : [],
  );
  const [lastHiddenStep = 0] = actions.flatMap((action) =>
    (action.do === "release" || action.do === "start") && "after" in action ? [action.after] : [],
  );
  const snapshotBeforeHiddenSteps = run[firstHiddenStep - 1]?.snapshot;
  // Phase N belongs to step N. The last hidden step is excluded, because the controller does see the state after that step.
  const created = run
    .slice(firstHiddenStep, lastHiddenStep)
    .flatMap(({ snapshot }) => [...snapshot].filter(([id]) => !snapshotBeforeHiddenSteps?.has(id)));
  // Names may be generated, so tolerate any missing object of the same resource, or any missing key with the same prefix.
  const prefixes = [...new Set(created.map(([, { resource, name }]) => (resource === "" ? keyPrefixOf(name) : `${resource}/`)))];
  return ({ object, isMissing }) => isMissing === true && prefixes.some((prefix) => object.startsWith(prefix));
}

/**
 * Returns the watches that the controller must have open after the last step. `processEvents` is the recorded activity of
 * the controller's current process.
 *
 * A watch is required only if it was open at the end of the baseline runs. In addition, either the controller must have opened
 * it at startup, or the server must have terminated it in the current process. Any other watch may be opened only on demand.
 * Watches of keys with an etcd lease are never required, because after a fault a different client may be waiting for that lock.
 */
export function requiredWatches({ checkpoints }: Baseline, processEvents: readonly ClientEvent[]): readonly WatchTarget[] {
  const last = checkpoints.at(-1);
  const expectedWatches = [
    ...(checkpoints[0]?.watches ?? []),
    ...processEvents.filter((event) => event.kind === "watch ended" && event.how !== "by the client"),
  ];
  const leased = [...(last?.snapshot.values() ?? [])].filter(({ isLeased }) => isLeased);
  return (last?.watches ?? []).filter(
    (watch) =>
      expectedWatches.some((other) => isSameWatch(watch, other)) &&
      !leased.some(({ name }) => isSameWatch(watch, { side: "store", resource: name })),
  );
}
