import { plan, statusOf } from "../../../../src/control-plane/controllers/replicaset/plan.ts";
import type { Pod } from "../../../../src/kube/api/index.ts";
import { stored } from "../../../kit/stored.ts";
import { NOW, pod, set } from "../objects.ts";
import { decisions, words } from "./table.ts";

interface Given {
  readonly replicas: number;
  readonly pods?: readonly Pod[];
  /** Why pods could not be made. */
  readonly failure?: string;
  readonly minReadySeconds?: number;
}
function decide({ replicas, pods = [], failure, minReadySeconds = 0 }: Given): string {
  const wanted = set("rs", { replicas, minReadySeconds });
  const action = plan({ set: wanted, active: pods, family: pods, nowMs: NOW });
  const status = statusOf({ set: wanted, active: pods, terminating: 0, failure, nowMs: NOW });
  return words(
    action.kind === "create" && `make ${action.count}`,
    action.kind === "delete" && `end ${action.pods.map((p) => p.metadata.name).join(" ")}`,
    `${status.availableReplicas ?? 0} of ${status.replicas} available`,
    ...(status.conditions ?? []).map((c) => `${c.type} ${c.reason}`),
  );
}
const many = (count: number): readonly Pod[] => Array.from({ length: count }, (_, i) => pod(`p${i}`));
const withRestartedInit = (one: Pod, more: object): Pod =>
  stored<Pod>({
    ...one,
    spec: { ...one.spec, initContainers: [{ name: "i", ...more }] },
    status: { ...one.status, initContainerStatuses: [{ name: "i", restartCount: 9 }] },
  });
const SIDECAR = { restartPolicy: "Always" };

decisions("replicaset", decide, [
  ["manageReplicas", "too few", { replicas: 3, pods: many(1) }, "make 2; 1 of 1 available"],
  ["manageReplicas", "as many as wanted", { replicas: 2, pods: many(2) }, "2 of 2 available"],
  ["manageReplicas", "far too few: a burst at a time", { replicas: 900 }, "make 500; 0 of 0 available"],
  [
    "getPodsToDelete",
    "none is wanted: all go, in no order",
    { replicas: 0, pods: [pod("a"), pod("b", { ready: false })] },
    "end a b; 1 of 2 available",
  ],
  [
    "ActivePodsWithRanks",
    "one without a node goes first",
    { replicas: 1, pods: [pod("a", { ready: false }), pod("b", { node: "" })] },
    "end b; 1 of 2 available",
  ],
  [
    "ActivePodsWithRanks",
    "then a pending one",
    { replicas: 1, pods: [pod("a", { ready: false }), pod("b", { phase: "Pending" })] },
    "end b; 1 of 2 available",
  ],
  [
    "ActivePodsWithRanks",
    "then one that is not ready",
    { replicas: 1, pods: [pod("a", { cost: "-9" }), pod("b", { ready: false })] },
    "end b; 1 of 2 available",
  ],
  [
    "ActivePodsWithRanks",
    "then the one that costs least",
    { replicas: 1, pods: [pod("a"), pod("b", { cost: "-9" })] },
    "end b; 2 of 2 available",
  ],
  [
    "ActivePodsWithRanks",
    "then one beside others of its kind",
    { replicas: 2, pods: [pod("a", { node: "n2" }), pod("b"), pod("c", { readySeconds: 4 })] },
    "end c; 3 of 3 available",
  ],
  [
    "ActivePodsWithRanks",
    "then the one that was restarted most",
    { replicas: 1, pods: [pod("a", { restarts: 1 }), pod("b", { restarts: 3 })] },
    "end b; 2 of 2 available",
  ],
  [
    "calculateStatus",
    "a pod is ready, but not for long enough",
    { replicas: 1, pods: [pod("a", { readySeconds: 5 })], minReadySeconds: 10 },
    "0 of 1 available",
  ],
  ["calculateStatus", "pods could not be made", { replicas: 1, failure: "quota" }, "make 1; 0 of 0 available; ReplicaFailure FailedCreate"],
  [
    "calculateStatus",
    "pods could not be ended",
    { replicas: 0, pods: many(1), failure: "denied" },
    "end p0; 1 of 1 available; ReplicaFailure FailedDelete",
  ],
  [
    "compareMaxContainerRestarts",
    "regular containers count before sidecars",
    { replicas: 1, pods: [withRestartedInit(pod("a"), SIDECAR), pod("b", { restarts: 1 })] },
    "end b; 2 of 2 available",
  ],
  [
    "maxContainerRestarts",
    "other init containers do not count",
    { replicas: 1, pods: [withRestartedInit(pod("a"), {}), withRestartedInit(pod("b"), SIDECAR)] },
    "end b; 2 of 2 available",
  ],
]);
