import type { ApiObject } from "../../../src/kube/api/index.ts";
import { isKind } from "./history.ts";
import { disruptionOf, outcomeOf } from "./objects.ts";
import { existing, isLiving, type Life, type Past } from "./past.ts";
import { ACTIONS, demand, on, type Rule } from "./rule.ts";

const hasFinalizer = (object: ApiObject | undefined, name: string): boolean => object?.metadata.finalizers?.includes(name) === true;
const isWaiting = (object: ApiObject | undefined): boolean => hasFinalizer(object, "foregroundDeletion");

/** Controllers delete some of their own dependents. Other rules judge the pods among those. */
function isUpToController(life: Life, past: Past): boolean {
  const { now } = life;
  if (isKind(now, "Pod"))
    return disruptionOf(now) !== undefined || now.metadata.ownerReferences?.some(({ controller }) => controller) === true;
  if (isKind(now, "ReplicaSet")) return past.owner("Deployment", life) !== undefined && now.spec.replicas === 0;
  const cron = past.owner("CronJob", life);
  return isKind(now, "Job") && cron !== undefined && (outcomeOf(now) !== undefined || cron.now.spec.concurrencyPolicy === "Replace");
}

export const OWNERSHIP_RULES = {
  "only garbage is collected": (life, past) => {
    if (!ACTIONS.delete(life) || past.isDeletedOnRequest(life) || isUpToController(life, past)) return undefined;
    const owners = (life.now.metadata.ownerReferences ?? []).map(({ uid }) => past.byUid(uid));
    if (owners.length === 0) return demand(false, "it is deleted, and has no owner");
    const keeper = owners.find((owner) => owner !== undefined && !owner.isGone && !isWaiting(owner.deletion?.object));
    return demand(keeper === undefined, `it is deleted, and its owner ${keeper?.now.metadata.name} exists`);
  },

  "an owner waits for blocking dependents": (life, past) => {
    const isReleased = isWaiting(life.before) && (life.isGone || !isWaiting(life.now));
    // The namespace controller deletes everything again in the background, which removes the finalizer.
    if (!isReleased || !past.all("Namespace", life).every(isLiving)) return undefined;
    const blocks = ({ now }: Life) =>
      now.metadata.ownerReferences?.some((each) => each.uid === life.now.metadata.uid && each.blockOwnerDeletion);
    const blocking = past.around(life).filter((each) => !each.isGone && blocks(each));
    return demand(blocking.length === 0, `it is released before ${blocking[0]?.now.kind} ${blocking[0]?.now.metadata.name}`, {
      newDependent: blocking.every((each) => isLiving(each) && past.isRecent(each.first.atMs)),
    });
  },

  "a namespace goes last": on("remove", "Namespace", (namespace, past) => {
    const left = existing(past.around(namespace)).find(({ metadata }) => metadata.namespace !== undefined);
    return demand(left === undefined, `it is removed before ${left?.kind} ${left?.metadata.name}`);
  }),

  "nothing is created in a removed namespace": (life, past) =>
    ACTIONS.create(life) && life.now.metadata.namespace !== undefined
      ? demand(existing(past.all("Namespace", life)).length > 0, "its namespace is gone")
      : undefined,
} satisfies Record<string, Rule>;
