import type { Pod, StatefulSet } from "../../../src/kube/api/index.ts";
import { imageOf, isAvailable, ordinalOf } from "./objects.ts";
import { existing, inView, isLiving, type Life, type Past, versionsOf } from "./past.ts";
import { demand, on, type Rule } from "./rule.ts";

const isOrdered = ({ spec }: StatefulSet): boolean => spec.podManagementPolicy !== "Parallel";
const partitionOf = ({ spec }: StatefulSet): number => spec.updateStrategy.rollingUpdate?.partition ?? 0;
const range = (from: number, to: number): readonly number[] => Array.from({ length: to - from }, (_, i) => from + i);
const recentlyAvailable = (set: Life<StatefulSet>, past: Past): readonly Pod[] =>
  past
    .owned("Pod", set)
    .flatMap((pod) => past.recent(pod))
    .filter((pod) => isAvailable(pod, set.now.spec.minReadySeconds, past.nowMs));

export const STATEFUL_RULES = {
  "StatefulSet creates in order": on("create", "Pod", (pod, past) => {
    const set = past.owner("StatefulSet", pod);
    if (set === undefined || !isOrdered(set.now)) return undefined;
    const available = recentlyAvailable(set, past).map(ordinalOf);
    const missing = range(0, ordinalOf(pod.now)).filter((ordinal) => !available.includes(ordinal));
    return demand(missing.length === 0, `pod ${missing[0]} is not available`);
  }),

  "StatefulSet deletes in order": on("delete", "Pod", (pod, past) => {
    const set = past.deleter("StatefulSet", pod);
    if (set === undefined) return undefined;
    const ordinal = ordinalOf(pod.now);
    const isLast = existing(past.owned("Pod", set)).every((each) => ordinalOf(each) <= ordinal);
    const isDue = (version: StatefulSet): boolean => {
      const { replicas = 1, template } = version.spec;
      if (ordinal >= replicas) return isLast || !isOrdered(version);
      const updated = recentlyAvailable(set, past)
        .filter((each) => imageOf(each) === imageOf(template))
        .map(ordinalOf);
      return imageOf(pod.now) !== imageOf(template) && range(ordinal + 1, replicas).every((higher) => updated.includes(higher));
    };
    return demand(inView(set).some(isDue), "it is not the next pod to be removed or updated");
  }),

  "StatefulSet keeps pods below the partition": on("delete", "Pod", (pod, past) => {
    const set = past.deleter("StatefulSet", pod);
    if (set === undefined) return undefined;
    const kept = Math.min(...inView(set).flatMap((version) => [partitionOf(version), version.spec.replicas ?? 1]));
    return demand(ordinalOf(pod.now) >= kept, `the first ${kept} pods must stay`);
  }),

  "StatefulSet restores pods below the partition": on("create", "Pod", (pod, past) => {
    const set = past.owner("StatefulSet", pod);
    if (set?.now.status?.currentRevision === undefined) return undefined;
    if (inView(set).some((version) => ordinalOf(pod.now) >= partitionOf(version))) return undefined;
    const revision = pod.now.metadata.labels?.["controller-revision-hash"];
    return demand(
      inView(set).some(({ status }) => status?.currentRevision === revision),
      `${revision} is not the current revision`,
    );
  }),

  "StatefulSet retains claims": on("delete", "PersistentVolumeClaim", (claim, past) => {
    const ordinal = ordinalOf(claim.now);
    const set = past.all("StatefulSet", claim).find(({ now }) => claim.now.metadata.name.endsWith(`-${now.metadata.name}-${ordinal}`));
    if (set === undefined || past.isDeletedOnRequest(claim)) return undefined;
    const { whenDeleted, whenScaled } = set.now.spec.persistentVolumeClaimRetentionPolicy ?? {};
    const sizes = versionsOf(set).map(({ spec }) => spec.replicas ?? 1);
    const wasScaledAway = sizes.some((size, i) => size <= ordinal && ordinal < (sizes[i - 1] ?? 0));
    const allows = ({ spec: { persistentVolumeClaimRetentionPolicy: policy } }: StatefulSet): boolean =>
      (policy?.whenDeleted === "Delete" && !isLiving(set)) || (policy?.whenScaled === "Delete" && wasScaledAway);
    return demand(allows(set.now), `the policy is whenDeleted: ${whenDeleted}, whenScaled: ${whenScaled}`, {
      retainedLate: versionsOf(set).some(allows),
    });
  }),
} satisfies Record<string, Rule>;
