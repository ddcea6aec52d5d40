import type { Pod } from "../../../src/kube/api/index.ts";
import { timeText } from "../../../src/kube/client/index.ts";
import { isActive } from "../checker/objects.ts";
import { HOST, RACK, RESERVED } from "./machines.ts";
import { APP, harm, heal, type PodOptions, requesting, type Story, selectorOf, wander, workloadOf } from "./steps.ts";
import type { User } from "./user.ts";

const MAINTENANCE = "example.com/maintenance";

export const drain: Story = async (user, machines) => {
  const budget = user.pick([{ minAvailable: 3 }, { minAvailable: "50%" }, { maxUnavailable: 1 }, { maxUnavailable: "30%" }]);
  await machines.add(1);
  await user.create("PodDisruptionBudget", APP, { spec: { selector: selectorOf(APP), ...budget } });
  await user.create("ReplicaSet", APP, workloadOf(user, APP, { replicas: 4 }));
  await user.settle();
  await user.until("the budget allows an eviction", () => (user.all("PodDisruptionBudget")[0]?.status?.disruptionsAllowed ?? 0) > 0);
  const evict = ({ metadata: { name } }: Pod) =>
    user.api("Pod").subresource("POST", name, "eviction", { apiVersion: "policy/v1", kind: "Eviction", metadata: { name } });
  // The budget refuses most of these, and the checker judges the others.
  const evictAll = () => Promise.allSettled(user.all("Pod").filter(isActive).map(evict));
  await evictAll();
  await wander(user, 3, [evictAll, evictAll, evictAll, () => harm(user, machines)]);
  await heal(user, machines);
};

export const lostNodes: Story = async (user, machines) => {
  const tolerationSeconds = user.pick([2, 4]);
  const tolerations = [MAINTENANCE, "node.kubernetes.io/unreachable"].map((key) => ({
    key,
    operator: "Exists",
    effect: "NoExecute",
    tolerationSeconds,
  }));
  await machines.add(3);
  await user.create("ReplicaSet", APP, workloadOf(user, APP, { replicas: 3 }, { tolerations, ...requesting("400m") }));
  await user.settle();
  const name = `${user.scope}.node-0`;
  const setTaints = (...taints: readonly object[]) =>
    user.patch("Node", name, { spec: { taints: [{ key: RESERVED, effect: "NoSchedule" }, ...taints] } });
  const taint = () =>
    setTaints(
      { key: MAINTENANCE, effect: "NoExecute", timeAdded: timeText(user.client.clock.wallMs()) },
      { key: MAINTENANCE, effect: "NoSchedule" },
    );
  await wander(user, 2, [taint, () => setTaints()]);
  await setTaints();
  const fate = user.pick(["tainted", "tainted", "tainted", "tainted", "silent", "deleted"]);
  if (fate === "tainted") await taint();
  if (fate === "silent") machines.silent.add(name);
  if (fate === "deleted") await user.delete(user.all("Node").find(({ metadata }) => metadata.name === name));
  await user.until("the node's pods are evicted", () => !user.all("Pod").some((pod) => isActive(pod) && pod.spec.nodeName === name));
  machines.silent.clear();
};

const required = (kind: string, terms: object): PodOptions => ({
  spec: { affinity: { [kind]: { requiredDuringSchedulingIgnoredDuringExecution: terms } } },
});
/** On three nodes, at least three pods of each app fit. */
const constraintsOf = (user: User) => ({
  large: requesting("600m"),
  port: { container: { ports: [{ containerPort: 80, hostPort: 8080 }] } },
  apart: required("podAntiAffinity", [{ labelSelector: selectorOf("apart"), topologyKey: HOST }]),
  together: required("podAffinity", [{ labelSelector: selectorOf("together"), topologyKey: RACK }]),
  pinned: required("nodeAffinity", {
    nodeSelectorTerms: [{ matchExpressions: [{ key: RACK, operator: user.pick(["In", "NotIn"]), values: [`${user.scope}.0`] }] }],
  }),
  spread: {
    spec: {
      topologySpreadConstraints: [
        { labelSelector: selectorOf("spread"), topologyKey: RACK, maxSkew: 1, whenUnsatisfiable: "DoNotSchedule" },
      ],
    },
  },
});

export const placement: Story = async (user, machines) => {
  const constraints = constraintsOf(user);
  const apps = [user.pick(["large", "port", "apart"]), user.pick(["together", "pinned", "spread"])];
  const scale = (app: string, replicas: number) => user.patch("ReplicaSet", app, { spec: { replicas } });
  await machines.add(3);
  await Promise.all(apps.map((app) => user.create("ReplicaSet", app, workloadOf(user, app, { replicas: 4 }, constraints[app]))));
  const rescale = () => scale(user.pick(apps), user.pick([1, 4, 6]));
  await wander(user, 5, [rescale, rescale, () => harm(user, machines)]);
  await Promise.all(apps.map((app) => scale(app, 3)));
  await heal(user, machines);
};
