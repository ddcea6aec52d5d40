import { type ApiObject, RESOURCES } from "../../../src/kube/api/index.ts";
import { isAlreadyExists, isNotFound } from "../../../src/kube/client/index.ts";
import { unless } from "../../chaos/loops/workload.ts";
import { isDeleting } from "../checker/objects.ts";
import { APP, addVolumes, claimOf, harm, heal, numbers, requesting, type Story, wander, workloadOf } from "./steps.ts";
import type { User } from "./user.ts";

/** Kubernetes' collector discovers new versions every 30 s. */
const DISCOVERY_MS = 32_000;
const HOLD = "example.com/hold";

export const ownedBy = (...owners: readonly ApiObject[]) => ({
  ownerReferences: owners.map(({ apiVersion, kind, metadata: { name, uid } }) => ({
    apiVersion,
    kind,
    name,
    uid,
    blockOwnerDeletion: true,
  })),
});
const versionOf = (name: string) => ({ name, served: true, storage: name === "v1", schema: { openAPIV3Schema: { type: "object" } } });

async function defineThings(user: User): Promise<void> {
  const { group } = user.things;
  const spec = { group, scope: "Namespaced", names: { kind: "Thing", plural: "things" }, versions: [versionOf("v1")] };
  const definitions = user.client.resource(RESOURCES.customResourceDefinitions);
  await user.insist("define Things", () =>
    definitions.create({ metadata: { name: `things.${group}` }, spec }).catch(unless(isAlreadyExists)),
  );
  await user.until("Things are served", () =>
    user
      .api("Thing")
      .list()
      .then(Boolean, () => false),
  );
  await user.recorder.follow(user.things);
}

/** An owner waits for custom objects while their definition gains a preferred version. */
export const owners: Story = async (user) => {
  await defineThings(user);
  const [waiting, other, gone] = await Promise.all([
    user.create("ConfigMap", "waiting"),
    user.create("ConfigMap", "other"),
    user.create("ConfigMap", "gone"),
  ]);
  const middle = await user.create("ConfigMap", "middle", { metadata: ownedBy(waiting) });
  await user.create("Thing", "held", { metadata: { ...ownedBy(user.pick([waiting, middle])), finalizers: [HOLD] } });
  const shared = await user.create("ConfigMap", "shared", { metadata: ownedBy(user.pick([waiting, middle, gone]), other) });
  await user.create("ConfigMap", "leaf", { metadata: ownedBy(shared) });
  // Once the collector has deleted the last Thing, it knows of the earlier one.
  await user.create("Thing", "probe", { metadata: ownedBy(gone) });
  await user.delete(gone);
  await user.settle();
  await user.delete(waiting, "Foreground");
  await user.until("the held Thing is being deleted", () => user.all("Thing").every(isDeleting));
  const definitions = user.client.resource(RESOURCES.customResourceDefinitions);
  await user.insist("add a version", () =>
    definitions.patch(`things.${user.things.group}`, "merge", { spec: { versions: ["v1", "v2"].map(versionOf) } }),
  );
  await user.sleep(DISCOVERY_MS);
  await user.insist("release the Thing", () =>
    user
      .api("Thing")
      .patch("held", "merge", { metadata: { finalizers: null } })
      .catch(unless(isNotFound)),
  );
  await user.settle();
  await user.delete(other, user.pick(["Foreground", "Background", "Orphan"]));
};

/** A Deployment or its namespace is deleted while pods are still being created. */
export const teardown: Story = async (user, machines) => {
  await machines.add(1);
  const deployment = await user.create("Deployment", APP, workloadOf(user, APP, { replicas: 3 }));
  await wander(user, 1, [
    () => user.delete(deployment, "Foreground").then(() => user.settle()),
    () => user.patch("Deployment", APP, { spec: { replicas: 5 } }),
  ]);
  await user.delete(user.all("Namespace")[0]);
};

/** Services compete for an address and a port that become free, and claims for too few volumes. */
export const allocations: Story = async (user) => {
  const serviceOf = (clusterIP?: string, nodePort?: number) => ({ spec: { type: "NodePort", clusterIP, ports: [{ port: 80, nodePort }] } });
  let rivals = 0;
  const compete = (): Promise<unknown> => {
    const holder = user.anyOf(user.all("Service"));
    const wishes = [serviceOf(holder?.spec?.clusterIP), serviceOf(undefined, holder?.spec?.ports?.[0]?.nodePort)];
    const delayed = (ms: number) => wishes.map((wish) => user.sleep(ms).then(() => user.create("Service", `rival-${++rivals}`, wish)));
    return Promise.allSettled([user.delete(holder), ...[0, 200, 200].flatMap(delayed)]);
  };
  await addVolumes(user, numbers(2));
  await Promise.all(numbers(4).map((i) => user.create("PersistentVolumeClaim", `claim-${i}`, claimOf(user))));
  await Promise.all(numbers(2).map((i) => user.create("Service", `service-${i}`, serviceOf())));
  await wander(user, 2, [compete]);
  await user.delete(user.all("PersistentVolumeClaim").find(({ metadata }) => metadata.name === "claim-0"));
  await addVolumes(user, ["late", "last"]);
  await user.settle();
  await Promise.all(user.all("Service").map((service) => user.delete(service)));
};

export const quota: Story = async (user, machines) => {
  const apps = ["one", "two"];
  const scale = (app: string, replicas: number) => user.patch("ReplicaSet", app, { spec: { replicas } });
  await user.create("ResourceQuota", APP, { spec: { hard: user.pick([{ pods: "4" }, { "requests.cpu": "400m" }]) } });
  await user.until("the quota is in force", () => user.all("ResourceQuota")[0]?.status?.used !== undefined);
  await machines.add(1);
  await Promise.all(apps.map((app) => user.create("ReplicaSet", app, workloadOf(user, app, { replicas: 3 }, requesting("100m")))));
  await wander(user, 3, [() => scale(user.pick(apps), user.pick([1, 4])), () => harm(user, machines)]);
  await Promise.all(apps.map((app) => scale(app, 1)));
  await heal(user, machines);
};
