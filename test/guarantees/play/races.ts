// Random stories rarely meet these exceptions. Each race aims at one, to show that Kubernetes needs it.
import type { Exception } from "../checker/exceptions.ts";
import { ownedBy } from "./object-stories.ts";
import { APP, editsOf, FIRST_IMAGE, heal, numbers, requesting, type Story, templateOf, workloadOf } from "./steps.ts";
import type { User } from "./user.ts";
import { SLOW, type SLOW_WRITES } from "./webhook.ts";

const TRIES = 5;
const delay = (user: User, writes: keyof typeof SLOW_WRITES) =>
  user.patch("Namespace", user.scope, { metadata: { labels: { [SLOW]: writes } } });

export const RACES = {
  rolledMidway: async (user, machines) => {
    const { roll, undo } = editsOf(user, machines, "Deployment");
    await Promise.all([machines.add(1), delay(user, "deletions")]);
    await user.create(
      "Deployment",
      APP,
      workloadOf(user, APP, { replicas: 3, strategy: { rollingUpdate: { maxSurge: 3, maxUnavailable: 0 } } }),
    );
    await user.settle();
    await roll();
    machines.unready.clear();
    await user.until("the old ReplicaSet shrinks", () => user.all("ReplicaSet").some(({ spec }) => spec.replicas < 3));
    await undo();
  },

  recreatedMidway: async (user, machines) => {
    const { roll } = editsOf(user, machines, "Deployment");
    await Promise.all([machines.add(1), delay(user, "creations")]);
    await user.create("Deployment", APP, workloadOf(user, APP, { replicas: 2, strategy: { type: "Recreate" } }));
    for (const sets of [1, 2]) {
      await user.until("the next ReplicaSet exists", () => user.all("ReplicaSet").length === sets);
      await roll();
    }
    await heal(user, machines);
  },

  justAvailable: async (user, machines) => {
    machines.unready.add(FIRST_IMAGE);
    await Promise.all([machines.add(3), delay(user, "deletions")]);
    await user.create("DaemonSet", APP, workloadOf(user, APP, {}));
    await user.until("the pods run", () => user.all("Pod").filter(({ status }) => status?.phase === "Running").length === 3);
    await editsOf(user, machines, "DaemonSet").roll();
    await heal(user, machines);
  },

  quotaRecounted: async (user) => {
    const tryToCreate = (name: string) => Promise.allSettled([user.create("Pod", name, templateOf(user, APP, requesting("100m")))]);
    await delay(user, "status");
    await user.create("ResourceQuota", APP, { spec: { hard: { pods: "1" } } });
    await user.until("the quota is in force", () => user.all("ResourceQuota")[0]?.status?.used !== undefined);
    for (const i of numbers(2 * TRIES)) {
      await tryToCreate(`first-${i}`);
      // An edit of the quota makes the controller count again.
      const cpu = String(i + 1);
      await user.patch("ResourceQuota", APP, { spec: { hard: { "requests.cpu": cpu } } });
      await user.until("the quota is recounted", () => user.all("ResourceQuota")[0]?.status?.hard?.["requests.cpu"] === cpu);
      await tryToCreate(`second-${i}`);
      await Promise.all(user.all("Pod").map((each) => user.delete(each)));
      await user.sleep(1_000);
    }
  },

  newDependent: async (user) => {
    for (const i of numbers(TRIES)) {
      const owner = await user.create("ConfigMap", `owner-${i}`);
      await user.create("PodDisruptionBudget", `dependent-${i}`, { metadata: ownedBy(owner) });
      await user.delete(owner, "Foreground");
      await user.settle();
      await user.sleep(2_000);
    }
  },
} satisfies Partial<Record<Exception, Story>>;
