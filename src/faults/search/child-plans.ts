import { type Baseline, firstRunOf } from "./baseline.ts";
import { hasOwner, idsCreatedBy, parseBody } from "./children.ts";
import { podPlans } from "./pod-plans.ts";
import { isReadinessField } from "./readiness.ts";
import { type Action, type Difference, type Item, idOf, type Plan } from "./types.ts";

// Generates the fault plans with which `trimast try` deletes or edits an object that the controller under test created (a child), to
// check that the controller repairs it. The children are found in the baseline, a recording of the user's test steps without faults.

/**
 * A controller need not recreate deleted objects of these types: a new PVC would not bring the data back, and a Job has already run.
 * Pods are tested separately, by `podPlans`.
 */
const RESOURCES_NOT_RECREATED = ["persistentvolumeclaims", "jobs.batch", "pods"];
/** This string is valid base64, so that it works for a Secret as well as for a ConfigMap. */
const EDITED_DATA = "edit";

interface Child {
  readonly item: Item;
  readonly createdInStep: number;
}
type Edit = Pick<Extract<Action, { readonly do: "edit child" }>, "path" | "value">;

export function childPlans(baseline: Baseline): readonly Plan[] {
  // A controller that has exited is not there to repair anything.
  if (baseline.exitsWhenDone) return [];

  const children = findRepairableChildren(baseline);
  const firstOfEachResource = children.filter((child) => child === children.find(({ item }) => item.resource === child.item.resource));
  return [...podPlans(baseline), ...firstOfEachResource.flatMap((child) => deleteAndEditPlans(child, baseline))];
}

function findRepairableChildren(baseline: Baseline): readonly Child[] {
  const run = firstRunOf(baseline);
  return run.flatMap(({ events, snapshot }, step) => {
    const isNew = (id: string): boolean => !run[step - 1]?.snapshot.has(id);
    // The controller notices damage only to the resources that it watches.
    const isWatched = (item: Item) => baseline.expectedAfterStep[step]?.watches.some(({ resource }) => resource === item.resource);

    return [...idsCreatedBy(events, snapshot)]
      .filter((id) => baseline.rules.occursInEveryRun(id) && isNew(id))
      .flatMap((id) => snapshot.get(id) ?? [])
      .filter((item) => hasOwner(item) && !RESOURCES_NOT_RECREATED.includes(item.resource) && isWatched(item))
      .map((item) => ({ item, createdInStep: step }));
  });
}

function deleteAndEditPlans({ item, createdInStep }: Child, baseline: Baseline): readonly Plan[] {
  const id = idOf(item);
  const nextStep = createdInStep + 1;
  const deletePlan: Plan = { kind: "child-deleted", text: `its ${id} is deleted`, actions: [{ before: nextStep, do: "delete child", id }] };

  const edit = chooseEdit(item, baseline);
  if (edit === undefined) return [deletePlan];
  const text = `${edit.path.join(".")} of its ${id} is edited`;
  return [deletePlan, { kind: "child-edited", text, actions: [{ before: nextStep, do: "edit child", id, ...edit }] }];
}

/** Chooses a change that the controller should revert. Returns undefined if the child has no suitable field. */
function chooseEdit(item: Item, { rules }: Baseline): Edit | undefined {
  const { spec, data = {}, immutable } = parseBody(item);
  if (typeof spec?.replicas === "number") return { path: ["spec", "replicas"], value: spec.replicas + 1 };

  const keys = Object.keys(data);
  if (immutable || keys[0] === undefined) return undefined;
  // Controllers typically write generated data, such as a password, only once and do not restore it.
  const variesBetweenRuns = keys.some((key) => rules.isMasked(idOf(item), `data.${key}`));
  return variesBetweenRuns ? undefined : { path: ["data", keys[0]], value: EDITED_DATA };
}

/**
 * Returns whether a difference from the baseline shows that the controller did not repair the effect of the `damage` action:
 * something is still missing, edited or unready.
 * Other differences are side effects of a repair, such as counters, new random values and the PVC of a removed replica.
 */
export const isUnrepaired = (damage: Action, { object, path, isMissing }: Difference): boolean =>
  isMissing === true || isReadinessField(path) || (damage.do === "edit child" && object === damage.id && path === damage.path.join("."));
