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
 * The state that a run with a fault must reach at the end of one phase. `longestPauseMs` is the longest time for which the
 * controller was idle before it became active again.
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
   * The IDs of the objects that serve as leader locks (Leases, ConfigMaps or Endpoints), and of other bookkeeping objects
   * such as Events. Writes to them do not count as the controller's work.
   */
  readonly locks: ReadonlySet<string>;
  /** Whether the controller exits when its work is done. It is then restarted after a failure, like a Job. */
  readonly isJob: boolean;
}
/** The result is `differ` if the runs do not even produce the same objects, so that there is no baseline. */
export type BaselineResult =
  | { readonly kind: "agreed"; readonly baseline: Baseline }
  | { readonly kind: "differ"; readonly phase: number; readonly differences: readonly Difference[] };

export const isSameWatch = (one: WatchTarget, other: WatchTarget): boolean =>
  one.side === other.side && isSameResource(one.side, one.resource, other.resource);
/** Returns the snapshot ID of an object or key that the write changed. */
export const toSnapshotId = ({ side, resource }: Write, name: string): string => idOf({ resource: side === "api" ? resource : "", name });

/** Returns the writes that changed something, except for leader election and Events. */
export const selectReconcileWrites = (events: readonly ClientEvent[], locks: ReadonlySet<string>): readonly Write[] =>
  events
    .filter((event) => event.kind === "write")
    .filter(
      (write) =>
        write.outcome === "stored" &&
        !concernsLeaseOrEvent(write) &&
        !write.changed.some(({ name }) => locks.has(toSnapshotId(write, name))),
    );

export function buildBaseline(runs: readonly (readonly Phase[])[], isIgnored: Baseline["isIgnored"] = () => false): BaselineResult {
  const [first = []] = runs;
  const idsOf = (run: readonly Phase[]) =>
    new Set(run.flatMap(({ snapshot, changes }) => [...snapshot.keys(), ...changes.map(({ item }) => idOf(item))]));
  const ids = runs.map(idsOf);
  // A field that varies between the runs is handled in one of two ways. If all its values are single words, like the values of
  // an enum, only those values are tolerated, and they are looked up in `races`. Any other field is masked for all values, and
  // is recorded here under its object's ID.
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
  const locks = new Set(
    runs.flat().flatMap(({ changes }) => changes.filter(({ item }) => isBookkeeping(item)).map(({ item }) => idOf(item))),
  );
  const checkpoints = first.map((phase, i) =>
    buildCheckpoint(
      { ...phase, watches: phase.watches.map((watch) => withStableResource(watch, rules)) },
      runs.flatMap((run) => run[i] ?? []),
      locks,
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
      locks,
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

/** Combines the same phase of all runs (`all`) into a checkpoint. The snapshot is taken from the first run. */
const buildCheckpoint = ({ snapshot, watches }: Phase, all: readonly Phase[], locks: ReadonlySet<string>): Checkpoint => ({
  snapshot,
  watches: watches.filter((watch) => all.every((phase) => phase.watches.some((other) => isSameWatch(watch, other)))),
  longestPauseMs: Math.max(...all.map((phase) => phase.longestPauseMs)),
  hasExited: all.every((phase) => phase.hasExited),
  hasWritten: all.every((phase) => selectReconcileWrites(phase.events, locks).length > 0),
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
  const [from = 0] = actions.flatMap((action) =>
    (action.do === "hold" || action.do === "stop") && "before" in action ? [action.before] : [],
  );
  const [to = 0] = actions.flatMap((action) =>
    (action.do === "release" || action.do === "start") && "after" in action ? [action.after] : [],
  );
  const snapshotBeforeHiddenSteps = run[from - 1]?.snapshot;
  const created = run.slice(from, to).flatMap(({ snapshot }) => [...snapshot].filter(([id]) => !snapshotBeforeHiddenSteps?.has(id)));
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
