import { timeText } from "../../../src/kube/client/index.ts";
import type { Kind } from "../checker/history.ts";
import { ordinalOf } from "../checker/objects.ts";
import { APP, addVolumes, claimOf, editsOf, FIRST_IMAGE, heal, numbers, type Story, templateOf, wander, workloadOf } from "./steps.ts";
import type { User } from "./user.ts";

const MINUTE_MS = 60_000;
const MIN_READY_SECONDS = [0, 0, 2];
const RUNS_ONCE = { spec: { restartPolicy: "Never" } };

async function perhapsDelete(user: User, kind: Kind): Promise<void> {
  const policy = user.pick([undefined, undefined, "Foreground", "Background", "Orphan"]);
  if (policy !== undefined) await user.delete(user.all(kind)[0], policy);
}

const deploymentWith =
  (strategies: readonly object[]): Story =>
  async (user, machines) => {
    const { edit, roll, undo, harm } = editsOf(user, machines, "Deployment");
    const scale = () => edit({ replicas: user.pick([2, 3, 5]) });
    const pause = () => edit({ paused: true });
    const spec = { replicas: user.pick([3, 6]), strategy: user.pick(strategies), minReadySeconds: user.pick(MIN_READY_SECONDS) };
    await machines.add(2);
    await user.create("Deployment", APP, workloadOf(user, APP, spec));
    await user.settle();
    // The first rollout is neither scaled nor replaced, so no exception applies to it.
    for (const [count, steps] of [
      [user.pick([0, 1]), [pause, harm]],
      [3, [roll, roll, undo, scale, pause, harm]],
    ] as const) {
      await roll();
      await wander(user, count, steps);
      await edit({ paused: false });
      await heal(user, machines);
    }
    await perhapsDelete(user, "Deployment");
  };
const rollingWith = (maxSurge: number | string, maxUnavailable: number | string) => ({ rollingUpdate: { maxSurge, maxUnavailable } });
export const rolling = deploymentWith([rollingWith(2, 0), rollingWith("50%", 0), rollingWith(0, 1), rollingWith("25%", "25%")]);
export const recreate = deploymentWith([{ type: "Recreate" }]);

export const daemons: Story = async (user, machines) => {
  const { roll, undo, harm } = editsOf(user, machines, "DaemonSet");
  const updateStrategy = user.pick([rollingWith(0, 1), rollingWith(0, "50%"), rollingWith(1, 0), rollingWith("50%", 0)]);
  await machines.add(4);
  await user.create("DaemonSet", APP, workloadOf(user, APP, { updateStrategy, minReadySeconds: user.pick(MIN_READY_SECONDS) }));
  await user.until("each node has a pod", () => user.all("Pod").length >= user.all("Node").length);
  await user.settle();
  await roll();
  await wander(user, user.pick([0, 2, 3]), [roll, undo, harm]);
  await heal(user, machines);
  await perhapsDelete(user, "DaemonSet");
};

export const stateful: Story = async (user, machines) => {
  const { edit, roll, undo, harm } = editsOf(user, machines, "StatefulSet");
  const partition = (at: number) => edit({ updateStrategy: { rollingUpdate: { partition: at } } });
  const retention = { whenDeleted: user.pick(["Retain", "Delete"]), whenScaled: user.pick(["Retain", "Delete"]) };
  const spec = {
    replicas: 3,
    podManagementPolicy: user.pick(["OrderedReady", "OrderedReady", "Parallel"]),
    minReadySeconds: user.pick(MIN_READY_SECONDS),
    persistentVolumeClaimRetentionPolicy: retention,
    volumeClaimTemplates: [{ metadata: { name: "data" }, ...claimOf(user) }],
  };
  // A released volume is not bound again, so each claim that may be deleted on the way needs a spare one.
  await Promise.all([machines.add(1), addVolumes(user, numbers(retention.whenScaled === "Delete" ? 7 : 3))]);
  await user.create("StatefulSet", APP, workloadOf(user, APP, spec));
  await user.settle();
  await partition(user.pick([0, 1, 2]));
  await roll();
  await wander(user, 3, [roll, undo, harm, harm, () => edit({ replicas: user.pick([1, 2, 3]) })]);
  await edit({ replicas: 3 });
  await partition(0);
  await heal(user, machines);
  const replicas = user.pick([1, 2]);
  await edit({ replicas });
  if (retention.whenScaled === "Delete")
    await user.until("the surplus claims are gone", () => user.all("PersistentVolumeClaim").every((claim) => ordinalOf(claim) < replicas));
  await user.settle();
  await perhapsDelete(user, "StatefulSet");
};

export const job: Story = async (user, machines) => {
  const { edit, harm } = editsOf(user, machines, "Job");
  const spec = {
    completions: user.pick([3, 6]),
    parallelism: user.pick([2, 3]),
    backoffLimit: 100,
    completionMode: user.pick(["NonIndexed", "Indexed"]),
    podReplacementPolicy: user.pick(["Failed", "TerminatingOrFailed"]),
    template: templateOf(user, APP, RUNS_ONCE),
  };
  const deleteSucceeded = () => user.delete(user.anyOf(user.all("Pod").filter(({ status }) => status?.phase === "Succeeded")));
  await machines.add(1);
  await user.create("Job", APP, { spec });
  await wander(user, 3, [harm, deleteSucceeded, () => edit({ parallelism: user.pick([1, 4]) }), () => edit({ suspend: true })]);
  await edit({ suspend: false });
  await heal(user, machines);
  await perhapsDelete(user, "Job");
};

export const cron: Story = async (user, machines) => {
  const lastMs = (): number => Date.parse(user.all("CronJob")[0]?.status?.lastScheduleTime ?? "");
  const spec = {
    schedule: "* * * * *",
    suspend: true,
    concurrencyPolicy: user.pick(["Forbid", "Forbid", "Replace", "Allow"]),
    // Without a kept Job, its name no longer prevents a second one for the same time.
    successfulJobsHistoryLimit: user.pick([0, 1]),
    jobTemplate: { spec: { template: templateOf(user, APP, RUNS_ONCE) } },
  };
  if (user.pick([true, true, false])) machines.unready.add(FIRST_IMAGE);
  await machines.add(1);
  await user.create("CronJob", APP, { spec });
  // A missed time starts the first Job at once.
  const missedMs = user.client.clock.wallMs() - 2 * MINUTE_MS;
  await user.patch("CronJob", APP, { status: { lastScheduleTime: timeText(missedMs) } });
  await user.patch("CronJob", APP, { spec: { suspend: false } });
  await user.until("the first Job starts", () => lastMs() > missedMs);
  const nextMs = lastMs() + MINUTE_MS;
  await user.sleep(Math.max(0, nextMs - user.client.clock.wallMs()) + user.pick([0, 2_000]));
  machines.unready.clear();
  await user.until("the second Job starts", () => lastMs() >= nextMs);
  await user.delete(user.all("CronJob")[0], user.pick(["Foreground", "Background"]));
};
