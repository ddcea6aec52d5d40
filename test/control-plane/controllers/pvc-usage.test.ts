import { expect, test } from "vitest";
import { pvcProtectionController } from "../../../src/control-plane/controllers/volumeprotection/claims.ts";
import { CLAIM_FINALIZER } from "../../../src/control-plane/controllers/volumeprotection/plan.ts";
import type { PersistentVolumeClaim, Pod } from "../../../src/kube/api/index.ts";
import { PREVIOUS_RELEASE } from "../../../src/kube/meta/index.ts";
import { stored } from "../../kit/stored.ts";
import { type Describe, scripted } from "./decisions/scripted.ts";
import { decisions } from "./decisions/table.ts";
import { time } from "./objects.ts";

const claim = (unused?: "True" | "False", phase: "Bound" | "Pending" = "Bound") =>
  stored<PersistentVolumeClaim>({
    kind: "PersistentVolumeClaim",
    metadata: { name: "p-data", namespace: "ns", uid: "c", finalizers: [CLAIM_FINALIZER] },
    status: { phase, conditions: unused === undefined ? [] : [{ type: "Unused", status: unused }] },
  });
const pod = (status: object = {}, metadata: object = {}, volume: object = { persistentVolumeClaim: { claimName: "p-data" } }) =>
  stored<Pod>({
    kind: "Pod",
    metadata: { name: "p", namespace: "ns", uid: "p", ...metadata },
    spec: { containers: [], volumes: [{ name: "data", ...volume }] },
    status,
  });
const deleted = { deletionTimestamp: time(0), deletionGracePeriodSeconds: 30 };
const running = { containerStatuses: [{ state: { running: {} } }] };
const reasons: Describe = (_verb, _kind, object) => (object as PersistentVolumeClaim).status?.conditions?.map((c) => c.reason).join();

decisions("the condition Unused", scripted(pvcProtectionController, reasons), [
  ["updateUnusedCondition", "no pod references the PVC", [{ put: [claim()] }], "NoPodsUsingPVC"],
  ["updateUnusedCondition", "a pod without a node appears", [{ put: [claim("True")] }, { put: [pod()] }], "nothing | PodUsingPVC"],
  ["processPVC", "the PVC is not bound", [{ put: [claim(undefined, "Pending")] }], "nothing"],
  ["enqueuePVCs", "the pod is removed", [{ put: [claim("False"), pod()] }, { remove: [pod()] }], "nothing | NoPodsUsingPVC"],
  [
    "podUsesPVCForUnusedSince",
    "the pod succeeds",
    [{ put: [claim("False"), pod()] }, { put: [pod({ phase: "Succeeded" })] }],
    "nothing | NoPodsUsingPVC",
  ],
  [
    "IsPodTerminated",
    "a deleted pod counts until its containers stop",
    [{ put: [claim("False"), pod(running, deleted)] }, { put: [pod({}, deleted)] }],
    "nothing | NoPodsUsingPVC",
  ],
  [
    "VolumeIsForPod",
    "an ephemeral volume has its name but does not own it",
    [{ put: [claim(), pod({}, {}, { ephemeral: {} })] }],
    "NoPodsUsingPVC",
  ],
]);

test("the previous release writes no condition", async () => {
  const previous: typeof pvcProtectionController = {
    ...pvcProtectionController,
    create: (context) => pvcProtectionController.create({ ...context, release: PREVIOUS_RELEASE }),
  };
  expect(await scripted(previous, reasons)([{ put: [claim()] }])).toBe("nothing");
});
