import type { ClientEvent } from "../table/index.ts";
import { type Baseline, firstRunOf, selectReconcileWrites, toSnapshotId } from "./baseline.ts";
import { findOwnerChain, findRunningPods, idsCreatedBy } from "./children.ts";
import { findReadyField, isReady, reportsAllPodsReady } from "./readiness.ts";
import { type Difference, type Finding, idOf, type Plan, type Snapshot, type StepRecord } from "./types.ts";

// Generates the fault plans with which `trimast try` fails, evicts or delays the pods of the controller under test. The pods are found
// in the baseline, a recording of the user's test steps without faults. The file also has the check for delayed pods: the controller must
// not report a resource as ready while its pods are still pending.

export function podPlans(baseline: Baseline): readonly Plan[] {
  const run = firstRunOf(baseline);
  const firstStepWithPods = run.findIndex(({ events, snapshot }) => findRunningPods(events, snapshot).length > 0);
  const record = run[firstStepWithPods];
  if (record === undefined) return [];
  const pendingPlans = [...run.keys()].flatMap((step) => pendingPodsPlan(baseline, step) ?? []);

  const createdIds = idsCreatedBy(record.events, record.snapshot);
  const createsPodsDirectly = findRunningPods(record.events, record.snapshot).some((pod) => createdIds.has(idOf(pod)));
  const watchesPods = baseline.expectedAfterStep[firstStepWithPods]?.watches.some(({ resource }) => resource === "pods");
  // Only the controller itself can replace a pod that it has created directly, and without a watch it cannot notice the pod's failure.
  if (createsPodsDirectly && !watchesPods) return pendingPlans;

  const nextStep = firstStepWithPods + 1;
  return [
    ...pendingPlans,
    { kind: "pod-fails", text: "one of its pods fails", actions: [{ before: nextStep, do: "fail pod" }] },
    { kind: "pod-evicted", text: "one of its pods is evicted", actions: [{ before: nextStep, do: "evict pod" }] },
  ];
}

const eventsThroughStep = (run: readonly StepRecord[], step: number): readonly ClientEvent[] =>
  run.slice(0, step + 1).flatMap(({ events }) => events);

/**
 * Returns a plan that cordons the nodes during this step, so that the step's new pods stay pending. Before the test runner uncordons
 * them, it calls `checkEarlyReadiness`. Returns undefined for step 0 (the controller's startup), and for a step that adds no pods.
 */
function pendingPodsPlan(baseline: Baseline, step: number): Plan | undefined {
  const run = firstRunOf(baseline);
  const previousSnapshot = run[step - 1]?.snapshot;
  const snapshot = run[step]?.snapshot;
  if (previousSnapshot === undefined || snapshot === undefined) return undefined;

  const events = eventsThroughStep(run, step);
  const runningPods = findRunningPods(events, snapshot);
  const addedPods = runningPods.filter((pod) => !previousSnapshot.has(idOf(pod)));
  if (addedPods.length === 0) return undefined;

  // Find the objects that must not report readiness while the new pods are pending. For the first pods, these are the objects that became
  // ready in this step. After scaling from 2 pods to 3, an object may rightly stay `Available`, so only those count whose status claims
  // that all pods are ready.
  const areFirstPods = findRunningPods(eventsThroughStep(run, step - 1), previousSnapshot).length === 0;
  const becameReady = (id: string): boolean => isReady(snapshot.get(id)) && !isReady(previousSnapshot.get(id));
  const claimsAllPodsReady = (id: string): boolean => reportsAllPodsReady(snapshot.get(id));
  const candidateIds = findReconciledIds(events, snapshot, baseline).filter(areFirstPods ? becameReady : claimsAllPodsReady);

  // A single candidate is assumed to own the new pods even without an owner reference.
  const podOwnerIds = addedPods.flatMap((pod) => findOwnerChain(pod, snapshot).map(idOf));
  const owners = candidateIds.length === 1 ? candidateIds : candidateIds.filter((id) => podOwnerIds.includes(id));

  return {
    kind: "pod-unready",
    text: `its ${areFirstPods ? "" : "new "}pods stay pending during step ${step}`,
    actions: [
      { before: step, do: "cordon" },
      { after: step, do: "uncordon", owners, ...(!areFirstPods && { pods: runningPods.length }) },
    ],
  };
}

/** Returns the objects that the controller writes but did not create. These are typically the user's custom resources. */
function findReconciledIds(events: readonly ClientEvent[], snapshot: Snapshot, { rules, bookkeepingIds }: Baseline): readonly string[] {
  const createdIds = idsCreatedBy(events, snapshot);
  const writtenIds = new Set(selectReconcileWrites(events, bookkeepingIds).map((write) => toSnapshotId(write, write.name)));
  return [...writtenIds].filter((id) => rules.occursInEveryRun(id) && !createdIds.has(id));
}

/** Checks that none of these owners reports readiness while fewer than `requiredPodCount` of the controller's pods are running. */
export function checkEarlyReadiness(
  { owners, pods: requiredPodCount = 1 }: { readonly owners: readonly string[]; readonly pods?: number },
  events: readonly ClientEvent[],
  snapshot: Snapshot,
): Finding | undefined {
  const runningCount = findRunningPods(events, snapshot).length;
  if (runningCount >= requiredPodCount) return undefined;

  const runningText = runningCount === 0 ? "no pod runs" : `only ${runningCount} of ${requiredPodCount} run`;
  const differences = owners.flatMap((ownerId): readonly Difference[] => {
    const owner = snapshot.get(ownerId);
    const readyField = owner && findReadyField(owner);
    if (readyField === undefined) return [];
    // While some pods run, a weaker claim such as `Available` is correct.
    if (runningCount > 0 && !reportsAllPodsReady(owner)) return [];

    const [path, value] = readyField;
    return [{ object: ownerId, path, expected: `${value}, and its pods run`, actual: `${value}, and ${runningText}`, breaksRule: true }];
  });
  if (differences.length === 0) return undefined;

  return {
    kind: "state",
    text: `it reports readiness before ${runningCount === 0 ? "any of its pods runs" : "its new pods run"}`,
    differences,
  };
}
