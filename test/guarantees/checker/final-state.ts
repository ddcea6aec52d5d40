import type { ApiObject, Deployment, Job, Pod } from "../../../src/kube/api/index.ts";
import { isKind } from "./history.ts";
import { imageOf, isActive, isDeleting, isReady, isRolledOut, isWorkload, outcomeOf, selects, type Workload, wantedOf } from "./objects.ts";

const activePods = (objects: readonly ApiObject[]): readonly Pod[] => objects.filter((each) => isKind(each, "Pod")).filter(isActive);

/** Lists the objects of one history on which the cluster still has work to do. */
export const unsettled = (objects: readonly ApiObject[]): readonly string[] =>
  objects.flatMap((object) => {
    const why = workLeft(object, objects);
    return why === undefined ? [] : `${object.kind} ${object.metadata.name} ${why}`;
  });

function workLeft(object: ApiObject, objects: readonly ApiObject[]): string | undefined {
  if (isDeleting(object)) return "is being deleted";
  if (object.metadata.ownerReferences?.some(({ uid }) => !objects.some(({ metadata }) => metadata.uid === uid)))
    return "names an owner that is gone";
  if (isWorkload(object) && !(isRolledOut(object) && hasItsPods(object, objects))) return "is not rolled out";
  if (isKind(object, "Job") && outcomeOf(object) === undefined) return "has not finished";
  if (isKind(object, "PersistentVolumeClaim") && object.status?.phase !== "Bound") return "is not bound";
  if (!isKind(object, "Pod") || !isActive(object)) return undefined;
  return isReady(object) && objects.some(({ metadata }) => metadata.name === object.spec.nodeName) ? undefined : "is not ready on a node";
}
function hasItsPods(workload: Workload, objects: readonly ApiObject[]): boolean {
  const pods = activePods(objects).filter((pod) => selects(workload.spec.selector, pod));
  return pods.length === wantedOf(workload) && pods.every((pod) => imageOf(pod) === imageOf(workload.spec.template));
}

export const reportsCompletion = ({ status }: Deployment): boolean =>
  status?.conditions?.some(({ reason }) => reason === "NewReplicaSetAvailable") === true;
/** A Job has this condition only if its controller noticed a brief suspension. */
const RESUMED = "Suspended=False JobResumed";
export const conditionsOf = ({ status }: Workload | Job): readonly string[] =>
  (status?.conditions ?? []).map((each) => `${each.type}=${each.status} ${each.reason}`).sort();

/** Describes a settled history without what depends on timing: generated names, chosen nodes, ended pods and old revisions. */
export const finalState = (objects: readonly ApiObject[]): readonly string[] => objects.flatMap((object) => lineOf(object) ?? []).sort();

function lineOf(object: ApiObject): string | undefined {
  const { name, labels, ownerReferences = [] } = object.metadata;
  const owners = ownerReferences.map(({ kind }) => kind).join();
  if (isKind(object, "Pod")) return isActive(object) ? `Pod of ${labels?.["app"]} [${owners}] runs ${imageOf(object)}` : undefined;
  if (isKind(object, "Job"))
    return owners === ""
      ? `Job ${name} is ${outcomeOf(object)} with ${object.status?.succeeded} (${conditionsOf(object).filter((each) => each !== RESUMED)})`
      : undefined;
  if (!isWorkload(object)) return `${object.kind} ${name} [${ownerReferences.map((owner) => owner.name)}]`;
  return wantedOf(object) === 0
    ? undefined
    : `${object.kind} of ${labels?.["app"]} [${owners}] has ${wantedOf(object)} (${conditionsOf(object)})`;
}
