import type { DaemonSet, Deployment, Pod, ReplicaSet } from "../../../src/kube/api/index.ts";
import { type Change, revisionOf } from "./history.ts";
import { amountOf, hasEnded, hasLabels, imageOf, isActive, isAvailable, isWorkload, reportedAvailable, sum } from "./objects.ts";
import { existing, inView, isEstablished, isLiving, type Life, type Past, sinceRolledOut, versionsOf } from "./past.ts";
import { demand, on, type Rule } from "./rule.ts";

const surgeOf = ({ spec }: Deployment): number => amountOf(spec.strategy.rollingUpdate?.maxSurge, spec.replicas, Math.ceil);
function minimumOf(deployment: Deployment): number {
  const { replicas, strategy } = deployment.spec;
  const unavailable = amountOf(strategy.rollingUpdate?.maxUnavailable, replicas, Math.floor);
  return replicas - (unavailable === 0 && surgeOf(deployment) === 0 ? 1 : unavailable);
}
const isRecreated = (deployment: Life<Deployment>): boolean => deployment.now.spec.strategy.type === "Recreate";
const podsOf = (deployment: Life, past: Past): readonly Life<Pod>[] =>
  past.owned("ReplicaSet", deployment).flatMap((set) => past.owned("Pod", set));

/** Counts the changes of the template and of the size since the last finished rollout. */
function editsOf(deployment: Life<Deployment>): { readonly rolls: number; readonly scalings: number } {
  const specs = sinceRolledOut(deployment).map(({ spec }) => spec);
  const changes = (values: readonly unknown[]): number => values.filter((value, i) => i > 0 && value !== values[i - 1]).length;
  return { rolls: changes(specs.map(({ template }) => imageOf(template))), scalings: changes(specs.map(({ replicas }) => replicas)) };
}

/** Returns by how much a set last grew, if that was since the last finished rollout. */
function lastGrowthOf(set: Life<ReplicaSet>, deployment: Life<Deployment>): number {
  const since = revisionOf(sinceRolledOut(deployment)[0] ?? deployment.now);
  const steps = versionsOf(set).map((version, i, all) =>
    revisionOf(version) > since ? version.spec.replicas - (all[i - 1]?.spec.replicas ?? 0) : 0,
  );
  return steps.findLast((step) => step > 0) ?? 0;
}

/** Returns the changes whose step from the version before satisfies `matches`. */
const stepsOf = <T extends Deployment | ReplicaSet>(
  life: Life<T> | undefined,
  matches: (from: T["spec"], to: T["spec"]) => boolean,
): readonly Change[] => (life?.changes ?? []).filter(({ object }, i, all) => matches((all[i - 1]?.object ?? object).spec, object.spec));

/** Returns whether the pod's set shrank close to one of the edits, and may still be deleting pods for that. */
function isShrunkNear(edits: readonly Change[], pod: Life<Pod>, past: Past): boolean {
  return stepsOf(past.owner("ReplicaSet", pod), (from, to) => to.replicas < from.replicas)
    .filter((shrink, i, all) => i === all.length - 1 || past.isRecent(shrink.atMs))
    .some((shrink) => edits.some((edit) => past.areClose(edit, shrink)));
}
/** Returns whether the pod was created at about the time at which its set was scaled to zero. */
const isStraggler = (pod: Life<Pod>, past: Past): boolean =>
  stepsOf(past.owner("ReplicaSet", pod), (from, to) => from.replicas > 0 && to.replicas === 0).some((stop) =>
    past.areClose(stop, pod.first),
  );
/** Returns whether the pod's set last grew from zero because of a pause, or from another size because the Deployment was scaled. */
function isGrownOutsideRollout(pod: Life<Pod>, deployment: Life<Deployment>, past: Past): boolean {
  const set = past.owner("ReplicaSet", pod);
  const growth = stepsOf(set, (from, to) => to.replicas > from.replicas).at(-1);
  if (growth === undefined) return false;
  const isStart = stepsOf(set, (from) => from.replicas === 0).includes(growth);
  const causes = stepsOf(deployment, (from, to) => to.paused === true || (!isStart && to.replicas !== from.replicas));
  return causes.some((cause) => revisionOf(cause.object) < revisionOf(growth.object) && past.areClose(cause, growth));
}
/** Returns whether the pod's set has neither been created nor grown since the Deployment changed its strategy. */
function isSizedByFormerStrategy(pod: Life<Pod>, deployment: Life<Deployment>, past: Past): boolean {
  const set = past.owner("ReplicaSet", pod);
  const growth = stepsOf(set, (from, to) => to.replicas > from.replicas).at(-1) ?? set?.first;
  const switches = stepsOf(deployment, (from, to) => from.strategy.type !== to.strategy.type);
  return growth !== undefined && switches.some(({ object }) => revisionOf(object) > revisionOf(growth.object));
}

/** A daemon pod names its node in its affinity before it is bound. */
const targetOf = ({ spec }: Pod): string | undefined =>
  spec.affinity?.nodeAffinity?.requiredDuringSchedulingIgnoredDuringExecution?.nodeSelectorTerms?.[0]?.matchFields?.[0]?.values?.[0];
function daemonsOf(set: Life<DaemonSet>, past: Past) {
  const { template, updateStrategy } = set.now.spec;
  const nodes = existing(past.all("Node", set)).filter((node) => hasLabels(node, template.spec?.nodeSelector));
  const pods = past.owned("Pod", set);
  return {
    byNode: nodes.map((node) => pods.filter(({ now }) => targetOf(now) === node.metadata.name)),
    surge: amountOf(updateStrategy.rollingUpdate?.maxSurge, nodes.length, Math.ceil),
    unavailable: amountOf(updateStrategy.rollingUpdate?.maxUnavailable, nodes.length, Math.ceil),
  };
}

export const ROLLOUT_RULES = {
  "Deployment maxUnavailable": on("delete", "Pod", (pod, past) => {
    const deployment = past.owner("Deployment", past.deleter("ReplicaSet", pod));
    if (deployment === undefined || !isLiving(deployment) || isRecreated(deployment)) return undefined;
    const { minReadySeconds } = deployment.now.spec;
    if (!isAvailable(pod.before ?? pod.now, minReadySeconds, past.nowMs)) return undefined;
    const left = podsOf(deployment, past).filter((each) => past.seemsAvailable(each, minReadySeconds)).length;
    const minimum = Math.min(...sinceRolledOut(deployment).map(minimumOf));
    const { rolls, scalings } = editsOf(deployment);
    const resizes = stepsOf(deployment, (from, to) => from.replicas !== to.replicas);
    // A template that changes during a pause takes effect when the pause ends.
    const starts = stepsOf(deployment, (from, to) => imageOf(from.template) !== imageOf(to.template) || from.paused !== to.paused);
    return demand(left >= minimum, `its deletion leaves ${left} available pods, and the minimum is ${minimum}`, {
      scaledMidway: rolls > 0 && scalings > 0 && isShrunkNear(resizes, pod, past),
      rolledMidway: rolls > 1 && isShrunkNear(starts, pod, past),
    });
  }),

  "Deployment maxSurge": on("write", "ReplicaSet", (set, past) => {
    const deployment = past.owner("Deployment", set);
    if (deployment === undefined || set.now.spec.replicas <= (set.before?.spec.replicas ?? 0)) return undefined;
    const total = sum(existing(past.owned("ReplicaSet", deployment).filter(isLiving)).map(({ spec }) => spec.replicas));
    const maximum = Math.max(...inView(deployment).map((version) => version.spec.replicas + surgeOf(version)));
    const unseen = past
      .owned("ReplicaSet", deployment)
      .filter((each) => each !== set)
      .map((each) => lastGrowthOf(each, deployment));
    return demand(total <= maximum, `the ReplicaSets grow to ${total} replicas, and the maximum is ${maximum}`, {
      unseenGrowth: editsOf(deployment).rolls > 0 && total - sum(unseen) <= maximum,
    });
  }),

  "Deployment Recreate": on("create", "Pod", (pod, past) => {
    const deployment = past.owner("Deployment", past.owner("ReplicaSet", pod));
    if (deployment === undefined || !isRecreated(deployment) || isSizedByFormerStrategy(pod, deployment, past)) return undefined;
    const others = podsOf(deployment, past).filter((each) => imageOf(each.now) !== imageOf(pod.now) && !each.isGone && !hasEnded(each.now));
    return demand(others.length === 0, `it overlaps with ${others[0]?.now.metadata.name}`, {
      recreatedMidway: others.every((other) => !isEstablished(other, deployment) && (isStraggler(other, past) || isStraggler(pod, past))),
      grownMidway: isGrownOutsideRollout(pod, deployment, past),
    });
  }),

  // A paused Deployment still follows its size, and drops old sets once the new one is complete.
  "Deployment paused": on("write", "ReplicaSet", (set, past) => {
    const deployment = past.owner("Deployment", set);
    if (deployment === undefined || !inView(deployment).every(({ spec }) => spec.paused)) return undefined;
    if (set.before === undefined) return demand(false, "it is created during a pause");
    const [from, to] = [set.before.spec.replicas, set.now.spec.replicas];
    const others = existing(past.owned("ReplicaSet", deployment).filter((each) => each !== set)).map(({ spec }) => spec.replicas);
    const starts = from === 0 && to > 0 && sum(others) > 0;
    const { replicas } = deployment.now.spec;
    const shrinks = to < Math.min(from, replicas) && editsOf(deployment).scalings === 0 && !others.includes(replicas);
    return demand(!starts && !shrinks, `it goes from ${from} to ${to} replicas during a pause`);
  }),

  minReadySeconds: (life, past) => {
    const { now, before } = life;
    if (before === undefined || !isWorkload(now) || !isWorkload(before) || !isLiving(life)) return undefined;
    if (!now.spec.minReadySeconds || reportedAvailable(now) <= reportedAvailable(before)) return undefined;
    const pods = [...past.owned("Pod", life), ...podsOf(life, past)];
    const available = pods.filter((pod) => past.recent(pod).some((each) => isAvailable(each, now.spec.minReadySeconds, past.nowMs))).length;
    return demand(reportedAvailable(now) <= available, `it reports ${reportedAvailable(now)} available pods, and has ${available}`);
  },

  "DaemonSet maxUnavailable": on("delete", "Pod", (pod, past) => {
    const set = past.deleter("DaemonSet", pod);
    if (set === undefined || !isAvailable(pod.before ?? pod.now, set.now.spec.minReadySeconds, past.nowMs)) return undefined;
    const { byNode, unavailable } = daemonsOf(set, past);
    const down = byNode.filter((pods) => !pods.some((each) => past.seemsAvailable(each, set.now.spec.minReadySeconds)));
    const holds = down.length <= unavailable || !down.some((pods) => pods.includes(pod));
    return demand(holds, `its deletion leaves ${down.length} nodes without an available pod, and the maximum is ${unavailable}`, {
      justAvailable: !isEstablished(pod, set) && past.mayLookUnavailable(pod, set.now.spec.minReadySeconds),
    });
  }),

  // A node whose old pod may look unavailable gets a new one regardless of the limit.
  "DaemonSet maxSurge": on("create", "Pod", (pod, past) => {
    const set = past.owner("DaemonSet", pod);
    if (set === undefined) return undefined;
    const { byNode, surge } = daemonsOf(set, past);
    const doubled = byNode.map((pods) => pods.filter((each) => isLiving(each) && isActive(each.now))).filter((pods) => pods.length > 1);
    const isSurging = (pods: readonly Life<Pod>[]): boolean =>
      pods.some((each) => isEstablished(each, set) && !past.isRecent(each.harmedMs)) &&
      !pods.every((each) => past.seemsAvailable(each, set.now.spec.minReadySeconds));
    const surging = surge === 0 ? doubled : doubled.filter(isSurging);
    const holds = surging.length <= surge || !surging.some((pods) => pods.includes(pod));
    return demand(holds, `${surging.length} nodes have a second pod, and the maximum is ${surge}`);
  }),
} satisfies Record<string, Rule>;
