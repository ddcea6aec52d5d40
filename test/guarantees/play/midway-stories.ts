// These stories block a workload, change its settings meanwhile, and then unblock it. Their states are compared after each step.
import type { Kind } from "../checker/history.ts";
import { ordinalOf } from "../checker/objects.ts";
import { type Machines, SIGTERM_CODE } from "./machines.ts";
import { APP, addVolumes, claimOf, editsOf, FIRST_IMAGE, numbers, type Step, templateOf, workloadOf } from "./steps.ts";
import type { User } from "./user.ts";

/** `take` runs a step, and records the state in which the objects come to rest. */
type MidwayStory = (user: User, machines: Machines, take: (step: Step) => Promise<void>) => Promise<void>;
const HOLD = "example.com/hold";
const POLICIES = ["Retain", "Delete"];
/** The name of a pod has no room for this name and an index. */
const LONG_NAME = "j".repeat(59);

async function refusePods(user: User): Promise<void> {
  await user.create("ResourceQuota", APP, { spec: { hard: { pods: "0" } } });
  await user.until("the quota is in force", () => user.all("ResourceQuota")[0]?.status?.used !== undefined);
}
async function unblock(user: User, machines: Machines, kind: Kind): Promise<void> {
  await user.delete(user.all("ResourceQuota")[0]);
  for (const { metadata } of user.all("PersistentVolumeClaim").filter((claim) => claim.metadata.finalizers?.includes(HOLD)))
    await user.patch("PersistentVolumeClaim", metadata.name, { metadata: { finalizers: null } });
  // Controllers back off for minutes after refusals. A change makes them try again, once admission has seen that the quota is gone.
  await user.sleep(2_000);
  for (const { metadata } of user.all(kind)) await user.patch(kind, metadata.name, { metadata: { annotations: { [HOLD]: "ended" } } });
  machines.unready.clear();
  machines.holdsDeletedPods = false;
}

async function startStatefulSet(...[user, machines, take]: Parameters<MidwayStory>) {
  const { edit } = editsOf(user, machines, "StatefulSet");
  const policy = { whenDeleted: user.pick(POLICIES), whenScaled: user.pick([...POLICIES, "Delete"]) };
  const spec = {
    replicas: 3,
    podManagementPolicy: user.pick(["OrderedReady", "OrderedReady", "Parallel"]),
    persistentVolumeClaimRetentionPolicy: policy,
    volumeClaimTemplates: [{ metadata: { name: "data" }, ...claimOf(user) }],
  };
  await Promise.all([machines.add(1), addVolumes(user, numbers(7))]);
  await user.create("StatefulSet", APP, workloadOf(user, APP, spec));
  await take(() => user.settle());
  return {
    scale: (replicas: number) => edit({ replicas }),
    flip: (field: keyof typeof policy) => {
      policy[field] = policy[field] === "Retain" ? "Delete" : "Retain";
      return edit({ persistentVolumeClaimRetentionPolicy: policy });
    },
    pod: (ordinal: number) => user.all("Pod").find((pod) => ordinalOf(pod) === ordinal),
    end: async () => {
      if (user.pick([true, false])) await take(() => user.delete(user.all("StatefulSet")[0]));
      await take(() => unblock(user, machines, "StatefulSet"));
    },
  };
}

const retention: MidwayStory = async (user, machines, take) => {
  const { scale, flip, pod, end } = await startStatefulSet(user, machines, take);
  const changes = [() => flip("whenDeleted"), () => flip("whenScaled"), () => scale(user.pick([1, 4]))];
  if (user.pick([true, false])) {
    await take(async () => machines.unready.add(pod(user.pick([0, 1]))?.metadata.uid ?? ""));
    await take(() => flip("whenDeleted"));
  } else {
    machines.holdsDeletedPods = true;
    await take(() => scale(user.pick([1, 2])));
    await take(() => scale(3));
  }
  await take(user.pick(changes));
  await end();
};

const refusal: MidwayStory = async (user, machines, take) => {
  const { scale, flip, pod, end } = await startStatefulSet(user, machines, take);
  const holdClaim = async () =>
    user.delete(await user.patch("PersistentVolumeClaim", `data-${APP}-1`, { metadata: { finalizers: [HOLD] } }));
  await user.pick([holdClaim, () => refusePods(user)])();
  await take(user.pick([() => user.delete(pod(1)), () => user.delete(pod(1)), () => scale(4)]));
  await take(user.pick([() => user.delete(pod(2)), () => user.delete(pod(2)), () => scale(5)]));
  await take(() => flip("whenDeleted"));
  await end();
};

const strategy: MidwayStory = async (user, machines, take) => {
  const { edit, roll, undo } = editsOf(user, machines, "Deployment");
  const rolling = { type: "RollingUpdate", rollingUpdate: { maxSurge: 1, maxUnavailable: user.pick([0, 1]) } };
  const recreate = { type: "Recreate", rollingUpdate: null };
  const [first, second] = user.pick([
    [rolling, recreate],
    [rolling, recreate],
    [recreate, rolling],
  ]);
  await machines.add(1);
  await user.create("Deployment", APP, workloadOf(user, APP, { replicas: 2, strategy: first }));
  await take(() => user.settle());
  const obstacle = user.pick(["old pods", "old pods", "new pods", "quota"]);
  machines.holdsDeletedPods = obstacle === "old pods";
  if (obstacle === "new pods") machines.unready.add("app:2");
  if (obstacle === "quota") await refusePods(user);
  await take(roll);
  await take(() => edit({ strategy: second, replicas: user.pick([2, 4, 4]) }));
  await take(user.pick([roll, undo, () => edit({ replicas: user.pick([1, 3]) })]));
  if (user.pick([true, false])) for (const paused of [true, false]) await take(() => edit({ paused }));
  await take(() => unblock(user, machines, "ReplicaSet"));
};

const suspension: MidwayStory = async (user, machines, take) => {
  const name = user.pick([APP, LONG_NAME]);
  const edit = (spec: object) => user.patch("Job", name, { spec });
  const action = user.pick([undefined, "FailJob", "FailJob", "Ignore", "Count"]);
  const spec = {
    completions: 4,
    parallelism: 3,
    completionMode: user.pick(["NonIndexed", "Indexed"]),
    ...(action && { podFailurePolicy: { rules: [{ action, onExitCodes: { operator: "In", values: [SIGTERM_CODE] } }] } }),
    template: templateOf(user, APP, { spec: { restartPolicy: "Never" } }),
  };
  machines.unready.add(FIRST_IMAGE);
  machines.holdsDeletedPods = user.pick([true, false]);
  await machines.add(1);
  await user.create("Job", name, { spec });
  await take(() => user.until("the Job has its pods", () => user.all("Pod").length === spec.parallelism));
  if (user.pick([true, false, false])) await refusePods(user);
  await take(() => edit(user.pick([{ suspend: true }, { suspend: true }, { parallelism: 1 }, { parallelism: 0 }])));
  await take(() => edit({ suspend: false, parallelism: user.pick([2, 4]) }));
  await take(() => unblock(user, machines, "Job").then(() => user.settle()));
};

export const MIDWAY = { retention, refusal, strategy, suspension };
